// LMOVE, SMOVE and their kin as one step at each key. The router, slot moves and imports use these steps where the two
// keys have different owners.
#pragma once

#include <array>
#include <optional>
#include <string_view>
#include <vector>

#include "node/store/entry.h"

namespace guccho::commands {

// The views point into the command's arguments, which must be valid.
struct ElementMove {
  // Reads at the source what `take` would answer, and changes nothing.
  std::array<std::string_view, 3> peek;
  // Removes the element from the source.
  std::vector<std::string_view> take;
  std::string_view put_command;
  std::string_view destination;
  // The element, if the arguments name it. Otherwise it is the reply to `peek` and to `take`.
  std::optional<std::string_view> named = {};
  // Without `named`: finds the element in the destination's value, just after the command has run.
  std::string_view (*find_moved)(const store::Entry& entry, store::IntText& scratch) = nullptr;

  // Adds the element to the destination.
  std::array<std::string_view, 3> put(std::string_view element) const { return {put_command, destination, element}; }
};

}  // namespace guccho::commands
