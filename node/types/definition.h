// All that the product asks of a value type. A type that lacks an answer is abstract, so its type.cc does not compile.
#pragma once

#include <memory>
#include <span>
#include <vector>

#include "node/commands/type_commands.h"
#include "node/rdb/codec.h"
#include "node/store/stored_type.h"
#include "node/types/digest.h"
#include "node/types/rebuilder.h"

namespace guccho::types {

class Definition : public store::StoredType, public commands::TypeCommands {
 public:
  using Requests = std::vector<std::vector<std::string_view>>;

  virtual const rdb::Codec& codec() const = 0;
  // For the comparison of an import with its source.
  virtual std::unique_ptr<Digest> digest(UnixMillis now) const = 0;

  virtual std::unique_ptr<Recipe> recipe(Rebuilder& out) const = 0;
  // One request for each command that the recipe makes of records. A restore first checks its user's rights with them.
  virtual Requests sample_requests() const = 0;
  // A slot move sends a value that is too small for a walk.
  virtual void rebuild_small(const store::Entry& entry, Rebuilder& out) const { out.add_payload("RESTORE", entry); }

  // False if some command changes a value without breaking a WATCH.
  virtual bool watch_sees_all_changes() const { return true; }
};

const Definition& definition_of(store::Type type);
std::span<const Definition* const> all_definitions();

}  // namespace guccho::types
