// Evaluates a compiled expression for one row.
#include "node/search/aggregate/expression.h"

#include "node/search/schema/arguments.h"

namespace guccho::search::aggregate {
namespace {

// The value that an instruction other than a jump pushes.
Result<Value> result_of(const Instruction& instruction, const Row& row, std::vector<Value>& stack) {
  using enum Instruction::Kind;
  if (instruction.kind == kConstant) return instruction.value;
  if (instruction.kind == kCall) {
    Result<Value> result = instruction.call(Operands(stack).last(instruction.argument));
    stack.resize(stack.size() - instruction.argument);
    return result;
  }
  const Value& value = row.values[instruction.argument];
  if (instruction.kind == kExists) return Value::boolean(value.exists());
  if (!value.is_missing()) return value;
  return fail("Could not find the value for a parameter name, consider using EXISTS if applicable for " +
              excerpt(instruction.value.text()));
}

}  // namespace

Result<Value> evaluate(const Expression& expression, const Row& row, Work& work) {
  constexpr size_t kUsualDepth = 4;
  std::vector<Value> stack;
  stack.reserve(kUsualDepth);
  for (size_t next = 0; next < expression.size();) {
    const Instruction& instruction = expression[next++];
    if (instruction.kind == Instruction::Kind::kJump) {
      next = instruction.argument;
    } else if (instruction.kind == Instruction::Kind::kJumpUnless) {
      if (!stack.back().is_true()) next = instruction.argument;
      stack.pop_back();
    } else {
      Result<Value> result = result_of(instruction, row, stack);
      if (!result) return result;
      // All functions take linear time, so this also pays for the call that consumes the value.
      work.charge_bytes(result->memory());
      if (Status allowed = work.check_row(); !allowed) return std::unexpected(allowed.error());
      stack.push_back(std::move(*result));
    }
  }
  return std::move(stack.back());
}

}  // namespace guccho::search::aggregate
