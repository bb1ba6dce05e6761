// Simulated migrations: some slots with each step. Each group is open at both ends before it changes its owner, so that
// who dies in between leaves open slots behind.
#include <fmt/format.h>

#include <algorithm>

#include "operator/backend/fake/sim_nodes.h"

namespace guccho::ops {
namespace {

bool runs(const SimNode& node) {
  return node.migration && node.migration->state == Migration::State::kRunning;
}

}  // namespace

bool SimNodes::takes_part_in_migration(const NodeId& id) const {
  return std::ranges::any_of(nodes_, [&](const auto& entry) {
    const SimNode& node = entry.second;
    return runs(node) && (node.state.id == id || node.migration->target == id);
  });
}

Answer SimNodes::migrate(SimNode& node, const MigrationOrder& order) {
  move_orders.push_back(order);
  if (!move_faults.refusal.empty()) return Answer::refused(move_faults.refusal);
  if (runs(node) && node.migration->id == order.id) return Answer::accepted();
  if (node.state.role != Role::kPrimary) return Answer::conflict("this node is a replica");
  const auto view = node.state.peers.find(order.target);
  if (view == node.state.peers.end()) return Answer::conflict("the target is unknown");
  if (view->second.role != Role::kPrimary) return Answer::conflict("the target is a replica");
  SlotSet leaving = SlotSet::of(order.slots);
  leaving -= SlotSet::of(view->second.slots);
  SlotSet strange = leaving;
  strange -= SlotSet::of(node.state.slots);
  if (!strange.empty()) return Answer::conflict(fmt::format("slots {} are not this node's", strange.str()));
  if (takes_part_in_migration(node.state.id) || takes_part_in_migration(order.target)) {
    return Answer::refused("one migration at a time");
  }
  SimNode* target = find_running(order.target);
  if (!target) return Answer::refused("the target cannot be reached");
  node.migration = Migration{
      .id = order.id, .target = order.target, .slots_total = static_cast<uint32_t>(SlotSet::of(order.slots).size())};
  node.leaving = leaving;
  node.migrating.clear();
  open_next(node, *target);
  return Answer::accepted();
}

Answer SimNodes::cancel_migration(SimNode& node, const std::string& id) {
  if (runs(node) && node.migration->id == id) roll_back(node, "cancelled");
  return Answer::accepted();
}

void SimNodes::roll_back(SimNode& source, const std::string& reason) {
  source.migration->state = Migration::State::kRolledBack;
  source.migration->reason = reason;
  if (SimNode* target = find_running(source.migration->target)) target->importing -= source.migrating;
  source.migrating.clear();
}

void SimNodes::open_next(SimNode& source, SimNode& target) {
  size_t count = 0;
  source.leaving.for_each([&](Slot slot) {
    if (count++ < kSlotsPerStep) source.migrating.insert(slot);
  });
  target.importing |= source.migrating;
}

void SimNodes::move_slots(SimNode& source) {
  if (!runs(source)) return;
  Migration& migration = *source.migration;
  SimNode* target = find_running(migration.target);
  if (!target || target->state.role != Role::kPrimary || source.state.role != Role::kPrimary) {
    migration.state = Migration::State::kRolledBack;
    migration.reason = "the target or this node is no primary any more";
    source.migrating.clear();  // as a real source does; the target learns nothing of it
    return;
  }
  if (!move_faults.failure.empty()) return roll_back(source, move_faults.failure);
  migration.waits_for = move_faults.wait;
  if (!migration.waits_for.empty()) return;
  const SlotSet moving = source.migrating;
  give(source, *target, moving);
  source.leaving -= moving;
  source.migrating.clear();
  target->importing -= moving;
  migration.slots_moved = migration.slots_total - static_cast<uint32_t>(source.leaving.size());
  if (source.leaving.empty()) {
    migration.state = Migration::State::kDone;
  } else {
    open_next(source, *target);
  }
}

void SimNodes::give(SimNode& source, SimNode& target, const SlotSet& slots) {
  SlotSet owned = SlotSet::of(source.state.slots);
  SlotSet given = slots;
  given &= owned;
  if (given.empty()) return;
  slots_moved_ += given.size();
  const uint64_t keys = source.state.keys * given.size() / owned.size();
  owned -= given;
  source.state.slots = owned.ranges();
  source.state.keys -= keys;
  SlotSet theirs = SlotSet::of(target.state.slots);
  theirs |= given;
  target.state.slots = theirs.ranges();
  target.state.keys += keys;
  target.state.held_data = target.state.held_data || keys > 0;
  target.state.config_epoch = new_epoch();
  source.state.peers[target.state.id] = introduce_as(target);
  tell_replicas(target, source);
  tell_replicas(source, target);
  if (!owned.empty()) return;
  source.state.held_data = false;
  if (!drained_primaries_follow) return;
  source.state.role = Role::kReplica;
  for (auto& [place, node] : nodes_) {
    if (&node != &source && (!node.alive() || node.state.primary != source.state.id)) continue;
    node.state.primary = target.state.id;
    node.in_sync = false;
  }
}

// The stream of replication has the move in its order, so that whoever is in sync knows it before it counts.
void SimNodes::tell_replicas(const SimNode& primary, const SimNode& peer) {
  for (auto& [place, node] : nodes_) {
    if (!node.alive() || !node.in_sync || node.state.role != Role::kReplica) continue;
    if (node.state.primary != primary.state.id) continue;
    node.state.peers[primary.state.id] = introduce_as(primary);
    node.state.peers[peer.state.id] = introduce_as(peer);
    node.state.keys = primary.state.keys;
    node.state.held_data = node.state.keys > 0;
  }
}

}  // namespace guccho::ops
