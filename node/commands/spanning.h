// How each command runs on the router port when its keys lie on several primaries. The router and docs/commands.md both
// follow this table.
#pragma once

#include <cstdint>
#include <string_view>

#include "node/commands/command.h"

namespace guccho::commands {

enum class Spanning : uint8_t {
  kNever,  // it has at most one key, or is refused
  kByKey,
  kSetTogether,
  kPop,
  kStreams,
  kElement,
  kMember,
  kValue,
  kSort,
  kCombine,
  kScript,
  kTransaction,
};

Spanning spanning_of(const CommandSpec& spec);
std::string_view meaning_of(Spanning spanning);

}  // namespace guccho::commands
