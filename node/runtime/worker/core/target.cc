// routing::route() for keys of one slot, and what holds beyond it for callers that may name any keys.
#include "node/runtime/worker/core/target.h"

#include "node/routing/cross_slot.h"

namespace guccho::runtime {

void KeySurvey::add_key(std::string_view key) {
  const Slot slot = key_slot(key);
  all_served_ = all_served_ && routes_.served.contains(slot);
  partitions_ |= PartitionSet::of(workers_ == 1 ? 0 : slot.value % workers_);
  if (!query_.slot) {
    query_.slot = slot;
    first_key_ = key;
    return;
  }
  query_.multiple_keys = query_.multiple_keys || key != first_key_;
  if (slot == *query_.slot) return;
  query_.crosses_slots = true;
  if (!of_other_slot_) of_other_slot_ = key;
  if (all_served_ || of_other_primary_) return;
  const auto& owner = routes_.view->slots->owner;
  if (owner[slot.value] == cluster::kNoNode) {
    unowned_ = slot;
  } else if (owner[slot.value] != owner[query_.slot->value]) {
    of_other_primary_ = key;
  }
}

void KeySurvey::add_command(const commands::CommandSpec& spec, std::span<const std::string_view> args,
                            std::vector<commands::KeyPosition>& positions) {
  if (spec.keys.empty()) return;
  const bool channel = (spec.keys.front().flags & commands::kKeyNotKey) != 0;
  // Who may name any keys may also subscribe to any shard channels. As in Redis 8, each client may leave any.
  if (channel && spec.where == commands::Where::kHome && (caller_.any_keys || !spec.subscribes)) return;
  query_.shard_channel = channel && (!query_.slot || query_.shard_channel);
  query_.asking = spec.has(commands::kAsking) && (!query_.slot || query_.asking);
  if (spec.one_key) return add_key(args[1]);
  const bool has_keys = commands::find_keys(spec, args, positions);
  // Its handler gets the keyspace of slot 0.
  if ((!has_keys || positions.empty()) && !commands::is_script_call(spec)) partitions_ |= PartitionSet::of(0);
  if (!has_keys) return;
  query_.migrate_command = !query_.slot && spec.has(commands::kSendsKeysAway);
  for (const commands::KeyPosition& k : positions) {
    if (!of_other_primary_) add_key(args[k.index]);
  }
  if (!caller_.any_keys || !commands::has_patterns_beyond_slot(spec, args)) return;
  add_all_slots(!routes_.has_other_server);
}

void KeySurvey::add_watched(std::string_view key) {
  const auto of_commands = of_other_slot_;
  add_key(key);
  of_other_slot_ = of_commands;
}

void KeySurvey::add_all_slots(bool may_span) {
  needs_one_primary_ |= !may_span;
  all_slots_ = true;
  partitions_ = PartitionSet::all(workers_);
  all_served_ = all_served_ && routes_.serves_all;
}

std::string KeySurvey::why_nowhere_whole(Slot first) const {
  const cluster::NodeIndex owner = routes_.view->slots->owner[first.value];
  if (owner == cluster::kNoNode) return {};
  if (of_other_primary_) return routing::cross_slot_advice(first_key_, *of_other_primary_, routing::Apart::kPrimaries);
  if (all_slots_ && !routes_.has_one_primary) return std::string(routing::kNeedsOnePrimary);
  if (!of_other_slot_ || !routes_.needs_one_slot[owner]) return {};
  return routing::cross_slot_advice(first_key_, *of_other_slot_, routing::Apart::kSlotsOfMixedShard);
}

Target KeySurvey::target(bool writes) const {
  routing::Query query = query_;
  if (!query.slot && all_slots_) query.slot = Slot();
  const bool goes_home = !query.slot && any_slot_;
  if (goes_home) query.slot = routes_.home_slot;
  Target target{.slot = query.slot, .partitions = partitions_};
  if (!query.slot) return target;
  const bool spreads = caller_.any_keys && !query.migrate_command && (query.crosses_slots || all_slots_);
  if (spreads) {
    target.reach = all_slots_ ? commands::Reach::kAll : commands::Reach::kKeys;
    if (all_served_ && !goes_home && !all_slots_ && !routes_.has_other_server) return target;
    target.refusal = Refusal::other(why_nowhere_whole(*query.slot));
    target.nowhere_whole = static_cast<bool>(target.refusal);
    target.spans_primaries =
        target.nowhere_whole && !needs_one_primary_ && (of_other_primary_ || (all_slots_ && !routes_.has_one_primary));
    if (target.nowhere_whole) return target;
    query.crosses_slots = false;
    if (unowned_) query.slot = unowned_;
  }
  if (all_served_ && !goes_home && !query.crosses_slots) return target;

  const cluster::View& view = *routes_.view;
  query.writes = writes;
  query.asking = !spreads && (query.asking || caller_.asking);
  query.readonly_connection = !spreads && caller_.readonly;
  target.route_at_owner = !spreads && !query.crosses_slots && routing::must_look_up_keys(view, query);
  if (target.route_at_owner) return target;
  const routing::Decision decision = routing::route(view, query);
  if (std::holds_alternative<routing::Serve>(decision)) {
    target.route_at_owner = spreads;
  } else {
    target.elsewhere = !std::holds_alternative<routing::CrossSlot>(decision);
    target.refusal = Refusal::of(view, decision, routing::client_of(caller_));
  }
  return target;
}

}  // namespace guccho::runtime
