// What the command table and the commands for all keys ask of a value type.
#pragma once

#include <span>
#include <vector>

#include "node/commands/command.h"
#include "node/store/entry.h"
#include "node/store/stored_type.h"

namespace guccho::commands {

using Families = std::vector<std::span<const CommandSpec>>;

class TypeCommands {
 public:
  virtual ~TypeCommands() = default;
  virtual Families records() const = 0;
  // RESTORE has made `entry` of a payload that Redis 7.0 refuses. This function replicates `request` with a payload
  // that every replica takes, which is our own by default.
  virtual void replicate_restored(Context& c, std::span<std::string_view> request, const store::Entry& entry) const;
  // RENAME or COPY has brought a value to the key `to`. A type whose values name other keys updates those links.
  virtual void after_rename(Context& /*c*/, const store::KeyRef& /*from*/, const store::KeyRef& /*to*/) const {}
  virtual void after_copy(store::Keyspace& /*keyspace*/, const store::KeyRef& /*to*/) const {}
};

// Defined in node/types/registry.cc.
const TypeCommands& commands_of(store::Type type);
Families records_of_all_types();

}  // namespace guccho::commands
