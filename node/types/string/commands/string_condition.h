// IFEQ, IFNE, IFDEQ and IFDNE: what SET and DELEX ask of the value that is there.
#pragma once

#include <optional>
#include <string_view>

#include "node/commands/context.h"

namespace guccho::commands {

struct StringCondition {
  // Nothing for other words.
  static std::optional<StringCondition> named(std::string_view word, std::string_view operand);
  // `entry` is a string, or null. Nothing after an error reply.
  std::optional<bool> holds(Context& c, const store::Entry* entry) const;

  std::string_view operand;
  bool of_digest = false;
  bool equal = true;
};

}  // namespace guccho::commands
