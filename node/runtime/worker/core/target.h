// Where a command or a transaction can run, by its keys. Pure.
#pragma once

#include <optional>
#include <string>

#include "node/commands/command.h"
#include "node/commands/scripts/scripting.h"
#include "node/commands/session.h"
#include "node/routing/route_table.h"
#include "node/routing/routing.h"
#include "node/runtime/worker/core/partition_set.h"
#include "node/runtime/worker/core/refusal.h"

namespace guccho::runtime {

using routing::RouteTable;

struct Target {
  std::optional<Slot> slot;  // of the first key; nothing: it has none
  commands::Reach reach = commands::Reach::kSlot;
  PartitionSet partitions = {};  // of its keys; Locator::partitions_of() has all that a command needs
  bool route_at_owner = false;   // a slot is moving, so it matters whether the keys are there
  bool elsewhere = false;        // not served here (now)
  bool nowhere_whole = false;    // the caller may name any keys, but no node takes all of these
  bool spans_primaries = false;  // ... only since they lie on several primaries
  bool runs_alone = false;       // among the commands of its connection
  Refusal refusal;
};

// It may need any keys, so it runs alone among the commands of its connection.
inline bool is_script_without_keys(const commands::CommandSpec& spec, std::span<const std::string_view> args) {
  return commands::is_script_call(spec) && args[2] == "0";
}

// KEYS, SCAN, DBSIZE or RANDOMKEY.
inline bool reads_all_keys(const commands::CommandSpec& spec) {
  return spec.scope == commands::Scope::kAllShards && spec.has(commands::kReadonly);
}

// The other workers must be parked while it runs. A command that only reads all keys needs just their partitions.
inline bool needs_section(const commands::CommandSpec& spec) {
  return spec.where == commands::Where::kExclusive && !reads_all_keys(spec);
}

// FLUSHDB or FLUSHALL.
inline bool clears_all_keys(const commands::CommandSpec& spec) {
  return spec.effect == commands::ShardEffect::kClearsDatabase || spec.effect == commands::ShardEffect::kClearsAll;
}

// Whether a command about all keys can be a part of a transaction over several primaries.
inline bool may_span_all_keys(const commands::CommandSpec& spec, const RouteTable& routes) {
  return (reads_all_keys(spec) || clears_all_keys(spec)) && !routes.has_other_server;
}

// Whether a value may use a key of another slot that it names. Such a command then takes all partitions.
inline bool allows_links_between_slots(const RouteTable& routes) {
  return routes.is_primary ? routes.serves_all : routes.has_one_primary;
}

// Collects keys. It keeps views of them.
class KeySurvey {
 public:
  KeySurvey(const RouteTable& routes, uint16_t workers, const commands::Caller& caller)
      : routes_(routes), workers_(workers), caller_(caller) {}

  // `positions` is scratch. Arguments that do not fit add nothing: the handler words the error.
  void add_command(const commands::CommandSpec& spec, std::span<const std::string_view> args,
                   std::vector<commands::KeyPosition>& positions);
  void add_key(std::string_view key);
  // After the commands.
  void add_watched(std::string_view key);
  void add_all_slots(bool may_span = false);
  void add_all_partitions() { partitions_ = PartitionSet::all(workers_); }
  // It needs a primary even if it has no keys.
  void add_any_slot() { any_slot_ = true; }

  bool spans_primaries() const { return of_other_primary_.has_value(); }
  // Whether target() does without `writes`.
  bool is_all_served() const { return all_served_; }
  Target target(bool writes) const;

 private:
  std::string why_nowhere_whole(Slot first) const;

  const RouteTable& routes_;
  const uint16_t workers_;
  const commands::Caller& caller_;
  routing::Query query_;
  std::string_view first_key_;
  std::optional<std::string_view> of_other_slot_;  // watched keys do not count here
  std::optional<std::string_view> of_other_primary_;
  std::optional<Slot> unowned_;
  PartitionSet partitions_;
  bool all_served_ = true;
  bool all_slots_ = false;
  bool needs_one_primary_ = false;
  bool any_slot_ = false;
};

}  // namespace guccho::runtime
