// How good a replica's copy is: whole, behind, or none at all. An empty or partial copy must not pass for a whole one,
// and a node that serves such a copy records the loss.
#include <fmt/core.h>

#include <algorithm>

#include "node/cluster/rules.h"

namespace guccho::cluster {

namespace {

// A heartbeat that arrives sooner after the replication link broke may have left before that.
constexpr Millis kHeartbeatInFlight{500};

// The greatest offset that a member of the shard is known to have reached. A sibling that kept running is left out: its
// announced offset may only be newer than the one that our runtime reported last.
ReplOffset furthest_offset(const Core& c, const Node& primary) {
  ReplOffset furthest = c.primary_reached;
  for (const Node* sibling : primary.replicas) {
    const bool stopped = sibling->has(bus::kFlagPfail | bus::kFlagFail) || sibling->generation.held_partial;
    if (sibling != c.self && stopped && is_ahead(*sibling, primary.id, furthest)) furthest = sibling->offset;
  }
  return furthest;
}

}  // namespace

void on_event(Core& c, const DataDropped&) {
  if (c.self->is_primary()) return;
  c.own.held = {};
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
  const NodeId& source = c.own.held.source;
  if (source.is_null()) return true;
  if (source == primary.id) return false;
  if (source == c.self->id) return c.non_empty.empty();
  const Node* node = c.find(source);
  if (node == nullptr || node->primary == &primary) return false;
  const NodeId& shard = node->shard_id;
  return !shard.is_null() && !primary.shard_id.is_null() && shard != primary.shard_id;
}

// A former primary without keys has nothing to offer until it has synced.
HeldData offered_copy(const Core& c) {
  const bool nothing = c.self->is_replica() && c.own.held.source == c.self->id && c.non_empty.empty();
  return nothing ? HeldData() : c.own.held;
}

bool is_ahead(const Node& replica, const NodeId& primary, ReplOffset offset) {
  return replica.generation_heard && replica.generation.held_source == primary && replica.offset > offset;
}

// The runtime may report that the link is up before SyncedFrom arrives.
bool receives_copy(const Core& c) {
  if (!c.self->is_replica()) return false;
  return !c.loaded || c.replication.full_sync || (c.replication.link_up && c.own.held.source.is_null());
}

void note_primary_offset(Core& c, const Node& sender) {
  if (&sender != c.self->primary || c.replication.link_up || sender.generation.awaiting_takeover) return;
  if (c.replication.down_since && c.now - *c.replication.down_since < kHeartbeatInFlight) return;
  c.primary_reached = std::max(c.primary_reached, sender.offset);
}

// FAIL outlasts a primary's return by twice the node timeout. Meanwhile the primary feeds us or asks us to take over.
bool primary_is_back_with_more(const Core& c) {
  const Node& primary = *c.self->primary;
  const bool answers = primary.link_open && primary.answered_here && c.now - primary.heard < c.config.node_timeout;
  if (!answers || c.replication.link_up) return false;
  return c.held_partial || (!primary.generation.awaiting_takeover && primary.offset > c.replication.offset);
}

void record_loss(Core& c, DataLoss::Kind kind, uint64_t missed_bytes) {
  c.own.loss = {.kind = kind, .at = c.wall, .missed_bytes = missed_bytes};
  c.save_own = true;
}

void record_loss_by_promotion(Core& c, const Node& primary) {
  if (is_member(c) && !c.replication.diverged) return;
  // A former primary without keys may follow a shard that has none either.
  if (c.own.held.source != c.self->id && holds_nothing_of(c, primary) && !c.replication.link_up) {
    c.log(LogLevel::kWarning, "DataLost: this replica takes over without a copy of its primary's data.");
    return record_loss(c, DataLoss::Kind::kPromotedEmpty);
  }
  const int64_t missed = std::max<int64_t>(furthest_offset(c, primary).value - c.replication.offset.value, 0);
  const bool never_followed = c.own.held.source == c.self->id && primary.failed();
  if (missed == 0 && !never_followed && !c.held_partial && !c.replication.diverged && !is_non_member(c)) return;
  c.log(LogLevel::kWarning, fmt::format("DataLost: this replica was not in sync and takes over: it {}.",
                                        missed == 0 ? "may lack the last writes"
                                                    : fmt::format("lacks at least {} bytes of writes", missed)));
  record_loss(c, DataLoss::Kind::kPromotedOutOfSync, static_cast<uint64_t>(missed));
}

}  // namespace guccho::cluster
