// The conditions and functions of filters.
#include <cmath>

#include "node/types/json/evaluator.h"

namespace guccho::json {
namespace {

using Op = Expression::Operator;

bool has_kind(Value value, Kind kind) {
  return value && value.kind() == kind;
}

struct MatchCounter final : MatchSink {
  explicit MatchCounter(int64_t limit) : most(limit) {}
  bool add(Value value, Location /*location*/) override {
    last = value;
    return ++count < most;
  }

  const int64_t most;
  int64_t count = 0;
  Value last;
};

}  // namespace

bool Evaluator::holds(const Expression& condition, Value current) {
  if (!budget_.spend(2)) return false;
  const auto operand_holds = [&](const Expression& operand) { return holds(operand, current); };
  if (condition.op == Op::kOr) return std::ranges::any_of(condition.operands, operand_holds);
  if (condition.op == Op::kAnd) return std::ranges::all_of(condition.operands, operand_holds);
  if (condition.op == Op::kNot) return !operand_holds(condition.operands[0]);
  if (condition.op == Op::kQuery) return count_matches(condition, current, 1).first != 0;
  NumberBytes left{};
  NumberBytes right{};
  return compare(condition.op, value_of(condition.operands[0], current, left),
                 value_of(condition.operands[1], current, right));
}

bool Evaluator::compare(Op op, Value left, Value right) {
  switch (op) {
    case Op::kEqual:
    case Op::kUnequal:
      return are_equal(left, right, budget_) == (op == Op::kEqual);
    case Op::kLess:
    case Op::kLessOrEqual:
      return is_less(left, right, budget_) || (op == Op::kLessOrEqual && are_equal(left, right, budget_));
    case Op::kGreater:
    case Op::kGreaterOrEqual:
      return is_less(right, left, budget_) || (op == Op::kGreaterOrEqual && are_equal(left, right, budget_));
    case Op::kIn:
    case Op::kNotIn:
      return is_item_of(left, right) == (op == Op::kIn);
    case Op::kSubsetOf:
    case Op::kAnyOf:
    case Op::kNoneOf:
      return compare_as_sets(op, left, right);
    case Op::kHasSize:
      return right && right.is_number() && length_of(left) == std::trunc(right.exact());
    case Op::kIsEmpty:
      return has_kind(right, Kind::kBoolean) && (right.boolean() ? length_of(left) == 0 : length_of(left) > 0);
    default:
      return has_kind(left, Kind::kString) && has_kind(right, Kind::kString) &&
             patterns_.matches(op, left.string(), right.string(), budget_);
  }
}

Value Evaluator::value_of(const Expression& operand, Value current, NumberBytes& number) {
  if (operand.op == Op::kLiteral) return Value(operand.literal.data());
  if (operand.op == Op::kQuery) return count_matches(operand, current, 1).second;
  const Expression& argument = operand.operands[0];
  if (operand.op == Op::kValue) {
    const auto [count, last] = count_matches(argument, current, 2);
    return count == 1 ? last : Value();
  }
  const std::optional<int64_t> result = operand.op == Op::kCount ? count_matches(argument, current, INT64_MAX).first
                                                                 : length_of(value_of(argument, current, number));
  if (!result) return {};
  number[0] = static_cast<char>(kInt64);
  std::memcpy(&number[1], &*result, sizeof(int64_t));
  return Value(number.data());
}

std::pair<int64_t, Value> Evaluator::count_matches(const Expression& query, Value current, int64_t most) {
  MatchCounter counter(most);
  run(query.query, query.starts_at_root ? root_ : current, counter);
  return {counter.count, counter.last};
}

std::optional<int64_t> Evaluator::length_of(Value value) {
  if (value && value.is_container()) return value.count();
  if (!has_kind(value, Kind::kString) || !budget_.spend(steps_to_read(value.string()))) return std::nullopt;
  const auto begins_code_point = [](char byte) { return (static_cast<uint8_t>(byte) & 0xc0) != 0x80; };
  return std::ranges::count_if(value.string(), begins_code_point);
}

bool Evaluator::is_item_of(Value item, Value array) {
  if (!budget_.spend(1) || !has_kind(array, Kind::kArray)) return false;
  for (const Element element : array.children()) {
    if (are_equal(item, element.value, budget_)) return true;
  }
  return false;
}

bool Evaluator::compare_as_sets(Op op, Value left, Value right) {
  if (!has_kind(left, Kind::kArray) || !has_kind(right, Kind::kArray)) return false;
  uint32_t shared = 0;
  for (const Element element : left.children()) shared += is_item_of(element.value, right) ? 1 : 0;
  return op == Op::kSubsetOf ? shared == left.count() : (shared != 0) == (op == Op::kAnyOf);
}

}  // namespace guccho::json
