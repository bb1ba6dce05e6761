// The operators and functions of expressions.
#pragma once

#include "node/base/result.h"
#include "node/search/aggregate/value.h"

namespace guccho::search::aggregate {

using Operands = std::span<const Value>;
using Implementation = Result<Value> (*)(Operands);

struct Function {
  std::string_view name;
  size_t least_operands = 0;
  size_t most_operands = 0;
  Implementation call = nullptr;
};

std::span<const Function> number_functions();
std::span<const Function> text_functions();
std::span<const Function> time_functions();

struct BinaryOperator {
  std::string_view symbol;
  int precedence = 0;  // at least 1; a higher one binds more tightly
  Implementation call = nullptr;
  bool right_associative = false;
};

// Returns the longest operator that `text` starts with, or null. The parser compiles && and || to jumps instead.
const BinaryOperator* leading_operator(std::string_view text);

Result<Value> unary_plus(Operands operands);
Result<Value> unary_minus(Operands operands);
Result<Value> logical_not(Operands operands);
Result<Value> truth_of(Operands operands);
Result<Value> existence_of(Operands operands);

}  // namespace guccho::search::aggregate
