// An expression of APPLY or FILTER, compiled for a stack machine, so that long chains of operators need no recursion.
#pragma once

#include "node/search/aggregate/functions.h"
#include "node/search/aggregate/scope.h"
#include "node/search/aggregate/work.h"

namespace guccho::search::aggregate {

struct Instruction {
  enum class Kind : uint8_t {
    kConstant,    // pushes `value`
    kProperty,    // pushes the column `argument`, whose name is `value`
    kExists,      // pushes whether the column `argument` has a value
    kCall,        // replaces `argument` operands by the result of `call`
    kJump,        // continues at the instruction `argument`
    kJumpUnless,  // pops a value, and jumps if it is false
  };
  Kind kind = Kind::kConstant;
  size_t argument = 0;
  Value value;
  Implementation call = nullptr;
};

using Expression = std::vector<Instruction>;

Result<Expression> parse_expression(std::string_view text, Scope& scope);
Result<Value> evaluate(const Expression& expression, const Row& row, Work& work);

}  // namespace guccho::search::aggregate
