// How good a replica's copy is: whole, behind, or none at all. An empty or partial copy must not pass for a whole one.
//
// The timeline histories decide. The data generations and shard IDs below them are for copies of an unknown root.
#include "node/cluster/rules.h"
#include "node/timelines/comparison.h"

namespace guccho::cluster {

void on_event(Core& c, const DataDropped&) {
  if (c.self->is_primary()) return;
  c.own.held = {};
  c.history = {};
  c.held_partial = false;
  c.save_own = true;
  c.changed(Urgency::kNow);
  // Votes that are on their way were asked for with the dropped data.
  c.election.cancel();
  if (c.manual.may_start) end_manual_failover(c);
}

bool leaves_emptied_shard(Core& c, const Node& primary) {
  const Node& former = c.shard_primary();
  if (former.owns_slots() || primary.shard_id == c.own.shard_id) return false;
  // Replicas of a Redis 7.0 primary each have a shard ID of their own, which proves nothing.
  if (former.shard_id == c.own.shard_id && !c.shard_made_up && !primary.shard_id.is_null()) return true;
  const NodeId& ours = c.self->primary_at_start;
  return !ours.is_null() && !primary.primary_at_start.is_null() && primary.primary_at_start != ours;
}

// A node that joins a shard takes the shard's ID. Its former data would then count as the shard's, though it is none.
void forget_empty_copy(Core& c, const Node& primary) {
  if (c.own.held.source == primary.id) return;
  if (!primary.shard_id.is_null() && primary.shard_id == c.own.shard_id) return;
  SlotSet kept = c.non_empty;
  kept -= c.moves.remains;
  if (!kept.empty() && !leaves_emptied_shard(c, primary)) return;
  c.own.held = {};
  c.held_partial = false;
  c.save_own = true;
}

// This node's data as an empty primary, and the data of another shard, are nothing here. Where shards have no
// names (Redis 7.0 primaries) any replica's data may be the shard's.
bool holds_nothing_of(const Core& c, const Node& primary) {
  const Origin origin = origin_of(c.history, primary);
  if (origin == Origin::kForeign || (origin == Origin::kShard && !c.non_empty.empty()))
    return origin == Origin::kForeign;
  const NodeId& source = c.own.held.source;
  if (source.is_null()) return true;
  if (source == primary.id) return false;
  if (source == c.self->id) return c.non_empty.empty();
  const Node* node = c.find(source);
  if (node == nullptr || node->primary == &primary) return false;
  const NodeId& shard = node->shard_id;
  return !shard.is_null() && !primary.shard_id.is_null() && shard != primary.shard_id;
}

// A former primary without keys has nothing to offer until it has synced. Neither has a node with another root.
HeldData offered_copy(const Core& c) {
  const bool nothing = c.self->is_replica() && c.own.held.source == c.self->id && c.non_empty.empty();
  const Origin origin = c.self->primary != nullptr ? origin_of(c.history, *c.self->primary) : Origin::kUnknown;
  if (nothing || origin == Origin::kForeign) return {};
  const bool is_unnamed = origin == Origin::kShard && !c.non_empty.empty() && c.own.held.source.is_null();
  return is_unnamed ? HeldData{.source = c.self->primary->id, .generation = DataGeneration()} : c.own.held;
}

std::partial_ordering rank_copies(const Core& c, const Node& first, const Node& second) {
  const auto history = [&c](const Node& n) -> const TimelineHistory& { return &n == c.self ? c.history : n.told.copy; };
  const auto offset = [&c](const Node& n) { return &n == c.self ? c.replication.offset : n.offset; };
  const std::partial_ordering order = timelines::rank(history(first), history(second));
  return order != std::partial_ordering::unordered ? order : offset(first) <=> offset(second);
}

bool is_ahead(const Core& c, const Node& replica, const NodeId& primary, const Node& other) {
  return replica.generation_heard && replica.generation.held_source == primary && rank_copies(c, replica, other) > 0;
}

// The runtime may report that the link is up before SyncedFrom arrives.
bool receives_copy(const Core& c) {
  if (!c.self->is_replica()) return false;
  return !c.loaded || c.replication.full_sync || (c.replication.link_up && c.own.held.source.is_null());
}

// FAIL outlasts a primary's return by twice the node timeout. Meanwhile the primary feeds us or asks us to take over.
bool primary_is_back_with_more(const Core& c) {
  const Node& primary = *c.self->primary;
  const bool answers = primary.link_open && primary.answered_here && c.now - primary.heard < c.config.node_timeout;
  if (!answers || c.replication.link_up) return false;
  return c.held_partial || (!primary.generation.awaiting_takeover && rank_copies(c, primary, *c.self) > 0);
}

}  // namespace guccho::cluster
