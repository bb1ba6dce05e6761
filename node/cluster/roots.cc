// The root of a shard says which data the shard should hold. See docs/internals/timelines.md.
//
// A serving primary announces its root. The shard's nodes and the voters store it. Each heartbeat also tells the
// receiver the root of its own shard, so a node that has lost its files learns the root from any peer.
#include <algorithm>
#include <utility>

#include "node/cluster/electorate.h"
#include "node/cluster/rules.h"

namespace guccho::cluster {
namespace {

// Nodes of other shards only tell a candidate how far its primary got.
constexpr size_t kTimelinesForOtherShards = 2;

uint64_t short_name(const NodeId& id) {
  return timelines::name_of(id.view()).value;
}

bool must_store_root(Core& c, const Node& primary) {
  return &primary == &c.shard_primary() || (primary.owns_slots() && is_voter(c, *c.self));
}

void set_root(Core& c, Node& primary, const bus::ShardRoot& root) {
  if (primary.root == root) return;
  primary.root = root;
  if (&primary == &c.shard_primary()) {
    c.save_own = true;
    c.changed(Urgency::kNow);
  } else if (must_store_root(c, primary)) {
    c.own_outdated = c.save_later = true;
  }
}

void rename_root(Core& c, Node& primary, TimelineName name) {
  if (name != primary.root.name) set_root(c, primary, {name, primary.root.version + 1});
}

// A serving primary keeps its root, and outbids a peer that remembers an older one.
void learn_root_of_own_shard(Core& c, const Node& sender, const bus::ShardRoot& told) {
  Node& primary = c.shard_primary();
  const bool wins_tie = &sender == &primary || has_settled_data(c);
  if (told.version < primary.root.version || (told.version == primary.root.version && !wins_tie)) return;
  if (!has_settled_data(c) || told.name == primary.root.name) return set_root(c, primary, told);
  set_root(c, primary, {primary.root.name, told.version + 1});
}

// The target of the move that this primary runs, or a null ID.
NodeId target_of_move(const Core& c) {
  const auto claim = std::ranges::find(c.own.claims, c.self->id, &bus::Claim::from);
  return claim != c.own.claims.end() ? claim->to : c.moves.leaving.peer;
}

bool has_moved_its_slots_to(const Core& c, const Node& former, const Node& target) {
  if (former.owns_slots()) return false;
  if (&former != c.self) {
    const auto goes_to_target = [&](const auto& move) { return move.second == target.id; };
    return has_announced_move(former, target) || std::ranges::any_of(c.moves.of_primary.migrating, goes_to_target);
  }
  SlotSet kept = c.non_empty;
  kept -= c.moves.remains;
  return (c.loaded && kept.empty()) || target_of_move(c) == target.id;
}

}  // namespace

bool has_settled_data(const Core& c) {
  return c.self->is_primary() && c.loaded && !c.awaiting.active && !c.restart.waits && !c.twin.is_duplicate;
}

bool has_announced_move(const Node& source, const Node& target) {
  return source.told.move_target == short_name(target.id);
}

bus::HistoryInfo history_info_for(Core& c, const Node& receiver) {
  const Node& primary = receiver.primary != nullptr ? *receiver.primary : receiver;
  const bool is_shard_peer = are_of_one_shard(*c.self, receiver);
  return {.copy = is_shard_peer ? c.history : c.history.last_timelines(kTimelinesForOtherShards),
          .is_loading = !c.loaded,
          .has_complete_files = c.awaiting.has_complete_files,
          .root = has_settled_data(c) ? c.self->root : bus::ShardRoot(),
          .move_target = short_name(target_of_move(c)),
          .receivers_primary = short_name(primary.id),
          .receivers_root = primary.root};
}

void on_history_info(Core& c, Node& sender, const bus::HistoryInfo& info) {
  sender.told = info;
  sender.told_at = c.now;
  if (info.root.name != TimelineName() && sender.is_primary()) set_root(c, sender, info.root);
  if (info.receivers_root.name != TimelineName() && info.receivers_primary == short_name(c.shard_primary().id)) {
    learn_root_of_own_shard(c, sender, info.receivers_root);
  }
}

// Data of an unknown root gets the shard's last root, so that a way through an older release changes nothing.
void review_root(Core& c) {
  if (!has_settled_data(c) || !c.history.is_known()) return;
  if (c.history.root != TimelineName()) return rename_root(c, *c.self, c.history.root);
  if (c.self->root.name == TimelineName()) rename_root(c, *c.self, c.history.timelines.back().name);
}

void note_root_of_sync(Core& c, Node& primary) {
  if (c.history.root != TimelineName()) rename_root(c, primary, c.history.root);
  if (std::exchange(c.own.released_root, TimelineName()) == TimelineName()) return;
  c.save_own = true;
  c.changed(Urgency::kTick);
}

Origin origin_of(const TimelineHistory& copy, const Node& primary) {
  if (copy.root == TimelineName() || primary.root.name == TimelineName()) return Origin::kUnknown;
  return copy.root == primary.root.name ? Origin::kShard : Origin::kForeign;
}

void release_redundant_copy(Core& c) {
  const Node* primary = c.self->primary;
  if (primary == nullptr || !primary->is_primary() || !reachable(c, *primary)) return;
  if (primary->told.root.name == c.history.root) c.own.released_root = c.history.root;
}

// A replica has no history while it loads a full sync, and will hold its primary's root.
void release_moved_copy(Core& c, const Node& target) {
  const Node& former = c.shard_primary();
  if (!has_moved_its_slots_to(c, former, target)) return;
  c.own.released_root = c.replication.full_sync && !c.history.is_known() ? former.root.name : c.history.root;
}

std::vector<std::pair<NodeId, bus::ShardRoot>> roots_to_store(Core& c) {
  std::vector<std::pair<NodeId, bus::ShardRoot>> roots;
  for (const Node* n : c.nodes) {
    if (n->root.name != TimelineName() && must_store_root(c, *n)) roots.emplace_back(n->id, n->root);
  }
  return roots;
}

}  // namespace guccho::cluster
