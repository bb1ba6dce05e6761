// The expressions of filters, with the RFC's rules for the types of operands.
#include <algorithm>

#include "node/types/json/brackets.h"
#include "node/types/json/limits.h"
#include "node/types/json/parser.h"
#include "node/types/json/path_parser.h"

namespace guccho::json {
namespace {

using Op = Expression::Operator;
using NamedOperator = std::pair<std::string_view, Op>;

// A name stands before the names that are its prefixes.
constexpr NamedOperator kComparisons[] = {{"==", Op::kEqual},          {"!=", Op::kUnequal},   {"<=", Op::kLessOrEqual},
                                          {">=", Op::kGreaterOrEqual}, {"<", Op::kLess},       {">", Op::kGreater},
                                          {"=~", Op::kRegex},          {"in", Op::kIn},        {"nin", Op::kNotIn},
                                          {"subsetof", Op::kSubsetOf}, {"anyof", Op::kAnyOf},  {"noneof", Op::kNoneOf},
                                          {"sizeof", Op::kHasSize},    {"size", Op::kHasSize}, {"empty", Op::kIsEmpty}};
constexpr NamedOperator kFunctions[] = {{"length", Op::kLength},
                                        {"count", Op::kCount},
                                        {"value", Op::kValue},
                                        {"match", Op::kMatch},
                                        {"search", Op::kSearch}};

Expression with_operand(Op op, Expression operand) {
  Expression made{.op = op};
  made.operands.push_back(std::move(operand));
  return made;
}

// The length of the array or object with which the text begins.
size_t bracketed_size(std::string_view text) {
  Brackets brackets;
  size_t size = 0;
  do {
    brackets.pass(text[size]);
  } while (++size < std::min(text.size(), kMostPathBytes) && !brackets.open().empty());
  return size;
}

}  // namespace

void PathParser::deepen() {
  if (++depth_ > kMostFilterDepth) refuse("filters, parentheses and functions nest at most 16 deep");
}

Expression PathParser::read_filter() {
  deepen();
  Expression filter = read_chain(Op::kOr);
  --depth_;
  return filter;
}

// `op` is kOr or kAnd.
Expression PathParser::read_chain(Op op) {
  Expression chain{.op = op};
  do {
    chain.operands.push_back(op == Op::kOr ? read_chain(Op::kAnd) : read_condition());
  } while (consume_token(op == Op::kOr ? "||" : "&&"));
  return std::move(chain.operands.size() == 1 ? chain.operands.front() : chain);
}

Expression PathParser::read_condition() {
  const bool is_negated = consume_token("!");
  if (consume_token("(")) {
    Expression inner = read_filter();
    expect(")");
    return is_negated ? with_operand(Op::kNot, std::move(inner)) : std::move(inner);
  }
  Expression left = read_operand();
  if (is_negated) return with_operand(Op::kNot, as_test(std::move(left)));
  const auto* named =
      std::ranges::find_if(kComparisons, [this](const auto& each) { return consume_token(each.first); });
  if (named == std::end(kComparisons)) return as_test(std::move(left));
  Expression comparison = with_operand(named->second, as_value(std::move(left)));
  comparison.operands.push_back(as_value(read_operand()));
  return comparison;
}

Expression PathParser::read_operand() {
  skip_blanks();
  if (peek() == '@' || peek() == '$') {
    Expression query{.op = Op::kQuery, .starts_at_root = take(1) == "$"};
    read_segments(query.query);
    return query;
  }
  if (peek() == '"' || peek() == '\'') {
    const std::string_view text = read_string();
    Buffer packed;
    if (status_) pack_string(packed, text);
    return {.literal = std::string(packed.view())};
  }
  if (peek() == '[' || peek() == '{') return read_literal(bracketed_size(rest_));
  const std::string_view near = rest_.substr(0, kMostPathBytes);
  const std::string_view word = near.substr(0, near.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789E+-."));
  return rest_.substr(word.size()).starts_with('(') ? read_call(word) : read_literal(word.size());
}

Expression PathParser::read_literal(size_t bytes) {
  Buffer packed;
  if (!parse_as_stream(rest_.substr(0, bytes), packed)) refuse("expected '@', '$', a function or a JSON value");
  take(bytes);
  return {.literal = std::string(packed.view())};
}

Expression PathParser::read_call(std::string_view name) {
  const auto* function = std::ranges::find(kFunctions, name, &NamedOperator::first);
  if (function == std::end(kFunctions)) {
    refuse("expected one of the functions length, count, value, match and search");
    return {};
  }
  const Op op = function->second;
  take(name.size() + 1);
  deepen();
  const bool takes_matches = op == Op::kCount || op == Op::kValue;
  Expression call = with_operand(op, takes_matches ? read_operand() : as_value(read_operand()));
  if (takes_matches && call.operands.front().op != Op::kQuery) refuse("the function's argument must be a query");
  if (op == Op::kMatch || op == Op::kSearch) {
    expect(",");
    call.operands.push_back(as_value(read_operand()));
  }
  --depth_;
  expect(")");
  return call;
}

Expression PathParser::as_value(Expression operand) {
  if (operand.op > Op::kValue) refuse("match() and search() are conditions, and have no value");
  if (!is_singular(operand.query)) refuse("a query that stands for a value may have only names and indexes");
  return operand;
}

Expression PathParser::as_test(Expression operand) {
  if (operand.op <= Op::kValue && operand.op != Op::kQuery) refuse("expected a comparison");
  return operand;
}

}  // namespace guccho::json
