// The arithmetic, comparison and logical operators of expressions.
#include <cmath>
#include <compare>

#include "node/search/aggregate/functions.h"
#include "node/search/schema/arguments.h"

namespace guccho::search::aggregate {
namespace {

std::unexpected<Error> not_a_number(const Value& value) {
  if (!value.is_text()) return fail("Could not convert a list or null to a number");
  return fail("Could not convert `" + excerpt(value.text()) + "` to a number");
}

Result<Value> calculate(Operands operands, double (*operation)(double, double)) {
  const std::optional<double> left = operands[0].to_number();
  const std::optional<double> right = operands[1].to_number();
  if (!left || !right) return not_a_number(operands[left ? 1 : 0]);
  return Value(operation(*left, *right));
}

double sum_of(double a, double b) {
  return a + b;
}
double difference_of(double a, double b) {
  return a - b;
}
double product_of(double a, double b) {
  return a * b;
}
// Redis gives NaN for a division by zero, and not infinity.
double quotient_of(double a, double b) {
  return b == 0 ? NAN : a / b;
}

// Returns nullopt for a number and a value that cannot be converted to one.
std::optional<std::partial_ordering> order_of(const Value& a, const Value& b) {
  if (!a.exists() || !b.exists()) return a.exists() <=> b.exists();
  if (a.is_text() && b.is_text()) return a.text() <=> b.text();
  if (a.is_number() || b.is_number()) {
    const std::optional<double> left = a.to_number();
    const std::optional<double> right = b.to_number();
    if (!left || !right) return std::nullopt;
    return *left <=> *right;
  }
  std::string left;
  std::string right;
  a.append_sort_key(left);
  b.append_sort_key(right);
  return left <=> right;
}

bool are_equal(Operands operands) {
  return order_of(operands[0], operands[1]) == std::partial_ordering::equivalent;
}

Result<Value> compare(Operands operands, bool (*holds)(std::partial_ordering)) {
  const std::optional<std::partial_ordering> order = order_of(operands[0], operands[1]);
  if (!order) return not_a_number(operands[operands[0].is_number() ? 1 : 0]);
  return Value::boolean(holds(*order));
}

// A symbol precedes its own prefixes.
constexpr BinaryOperator kBinaryOperators[] = {
    {"==", 1, [](Operands in) -> Result<Value> { return Value::boolean(are_equal(in)); }},
    {"!=", 1, [](Operands in) -> Result<Value> { return Value::boolean(!are_equal(in)); }},
    {"<=", 2, [](Operands in) { return compare(in, std::is_lteq); }},
    {">=", 2, [](Operands in) { return compare(in, std::is_gteq); }},
    {"<", 2, [](Operands in) { return compare(in, std::is_lt); }},
    {">", 2, [](Operands in) { return compare(in, std::is_gt); }},
    {"+", 3, [](Operands in) { return calculate(in, sum_of); }},
    {"-", 3, [](Operands in) { return calculate(in, difference_of); }},
    {"*", 4, [](Operands in) { return calculate(in, product_of); }},
    {"/", 4, [](Operands in) { return calculate(in, quotient_of); }},
    {"%", 4, [](Operands in) { return calculate(in, std::fmod); }},
    {"^", 5, [](Operands in) { return calculate(in, std::pow); }, true},
};

}  // namespace

const BinaryOperator* leading_operator(std::string_view text) {
  for (const BinaryOperator& candidate : kBinaryOperators) {
    if (text.starts_with(candidate.symbol)) return &candidate;
  }
  return nullptr;
}

Result<Value> unary_plus(Operands operands) {
  if (const std::optional<double> number = operands[0].to_number()) return Value(*number);
  return not_a_number(operands[0]);
}

Result<Value> unary_minus(Operands operands) {
  if (const std::optional<double> number = operands[0].to_number()) return Value(-*number);
  return not_a_number(operands[0]);
}

Result<Value> logical_not(Operands operands) {
  return Value::boolean(!operands[0].is_true());
}

Result<Value> truth_of(Operands operands) {
  return Value::boolean(operands[0].is_true());
}

Result<Value> existence_of(Operands operands) {
  return Value::boolean(operands[0].exists());
}

}  // namespace guccho::search::aggregate
