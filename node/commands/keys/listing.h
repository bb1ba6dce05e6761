// The slots that KEYS, SCAN, CLUSTERSCAN, DBSIZE and RANDOMKEY wait for, so that they show only committed keys.
#pragma once

#include <optional>
#include <span>
#include <string_view>

#include "node/commands/command.h"
#include "node/commands/session.h"

namespace guccho::commands {

struct Listing {
  // Nullopt: all slots. A scan names only its first slot, and ends its page before any other that has open writes.
  std::optional<Slot> slot;
};

// False for a router's ordinary links. A transaction asks on those under its own locks, and must see its own writes.
inline bool lists_committed_keys(const Caller& caller) {
  return !caller.from_primary && (!caller.of_router || caller.wants_ages || caller.in_script);
}

// Returns nullopt for any other command, and for a caller that does not wait.
std::optional<Listing> listing_of(const Caller& caller, const CommandSpec& spec,
                                  std::span<const std::string_view> args);

}  // namespace guccho::commands
