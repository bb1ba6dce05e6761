// How good a replica's copy is: whole, behind, or none at all. An empty or partial copy must not pass for a whole one.
//
// The timeline histories decide. The data generations and shard IDs below them are for copies of an unknown root.
#include "node/cluster/queries/copy.h"

#include "node/cluster/failures/failure_detector.h"
#include "node/cluster/incarnations/incarnations.h"
#include "node/cluster/links/links.h"
#include "node/cluster/persisted.h"
#include "node/cluster/queries/move_checks.h"
#include "node/cluster/state/local_data.h"
#include "node/cluster/state/node_facts.h"
#include "node/timelines/comparison.h"

namespace guccho::cluster {
namespace {

// Nodes of other shards only tell a candidate how far its primary got.
constexpr size_t kTimelinesForOtherShards = 2;

}  // namespace

bool Copies::leaves_emptied_shard(const Node& primary) const {
  const Node& former = self_->shard_primary();
  if (former.owns_slots() || primary.shard_id == self_->shard_id) return false;
  // Replicas of a Redis 7.0 primary each have a shard ID of their own, which proves nothing.
  if (former.shard_id == self_->shard_id && !data_.shard_made_up && !primary.shard_id.is_null()) return true;
  const NodeId& ours = self_->primary_at_start;
  return !ours.is_null() && !primary.primary_at_start.is_null() && primary.primary_at_start != ours;
}

// This node's data as an empty primary, and the data of another shard, are nothing here. Where shards have no
// names (Redis 7.0 primaries) any replica's data may be the shard's.
bool Copies::holds_nothing_of(const Node& primary) const {
  const Origin origin = origin_of(data_.history, primary);
  if (origin == Origin::kForeign || (origin == Origin::kShard && !data_.non_empty.empty()))
    return origin == Origin::kForeign;
  const NodeId& source = own_.held.source;
  if (source.is_null()) return true;
  if (source == primary.id) return false;
  if (source == self_->id) return data_.non_empty.empty();
  const Node* node = nodes_->find(source);
  if (node == nullptr || node->primary == &primary) return false;
  const NodeId& shard = node->shard_id;
  return !shard.is_null() && !primary.shard_id.is_null() && shard != primary.shard_id;
}

// A former primary without keys has nothing to offer until it has synced. Neither has a node with another root.
HeldData Copies::offered_copy() const {
  const bool nothing = self_->is_replica() && own_.held.source == self_->id && data_.non_empty.empty();
  const Origin origin = self_->primary != nullptr ? origin_of(data_.history, *self_->primary) : Origin::kUnknown;
  if (nothing || origin == Origin::kForeign) return {};
  const bool is_unnamed = origin == Origin::kShard && !data_.non_empty.empty() && own_.held.source.is_null();
  return is_unnamed ? HeldData{.source = self_->primary->id, .generation = DataGeneration()} : own_.held;
}

std::partial_ordering Copies::rank_copies(const Node& first, const Node& second) const {
  const auto history = [&](const Node& n) -> const TimelineHistory& {
    return &n == self_ ? data_.history : n.told.copy;
  };
  const auto offset = [&](const Node& n) { return &n == self_ ? data_.replication.offset : n.offset; };
  const std::partial_ordering order = timelines::rank(history(first), history(second));
  return order != std::partial_ordering::unordered ? order : offset(first) <=> offset(second);
}

bool Copies::is_ahead(const Node& replica, const NodeId& primary, const Node& other) const {
  return replica.generation_heard && replica.generation.held_source == primary && rank_copies(replica, other) > 0;
}

// The runtime may report that the link is up before SyncedFrom arrives.
bool Copies::receives_copy() const {
  if (!self_->is_replica()) return false;
  return !data_.loaded || data_.replication.full_sync || (data_.replication.link_up && own_.held.source.is_null());
}

// FAIL outlasts a primary's return by twice the node timeout. Meanwhile the primary feeds us or asks us to take over.
bool Copies::primary_is_back_with_more() const {
  const Node& primary = *self_->primary;
  const bool answers = links_->is_open(primary) && failures_->has_answered(primary) &&
                       now() - failures_->heard_at(primary) < config_.node_timeout;
  if (!answers || data_.replication.link_up) return false;
  return data_.held_partial || (!primary.generation.awaiting_takeover && rank_copies(primary, *self_) > 0);
}

bus::GenerationInfo Copies::own_generation_info() const {
  const HeldData held = offered_copy();
  return {.generation = own_.generation,
          .base = own_.base,
          .awaiting_takeover = data_.awaiting.active,
          .loss_accepted = own_.loss_accepted,
          .candidate = data_.awaiting.candidate,
          .held_source = held.source,
          .held_generation = held.generation,
          .held_partial = data_.held_partial || !data_.loaded,
          .receiving = receives_copy(),
          .boot = data_.replication.boot,
          .keeps_roster = config_.acknowledge_replica && self_->is_primary(),
          .names_non_member = data_.awaiting.no_member_left,
          .files_fail = data_.fitness.files_fail};
}

std::optional<bus::Witness> Copies::witness_for(const Node& candidate) const {
  const Node* primary = candidate.primary;
  if (!candidate.version.knows_histories() || primary == nullptr || primary == self_) return std::nullopt;
  if (!primary->told.copy.is_known() || primary->told.is_loading) return std::nullopt;
  return bus::Witness{primary->told.copy, std::chrono::duration_cast<Millis>(now() - primary->told_at)};
}

bool Copies::has_settled_data() const {
  return self_->is_primary() && data_.loaded && !data_.awaiting.active && !data_.restart.waits &&
         !incarnations_->is_duplicate();
}

bus::HistoryInfo Copies::history_info_for(const Node& receiver) const {
  const Node& primary = receiver.primary != nullptr ? *receiver.primary : receiver;
  const bool is_shard_peer = are_of_one_shard(*self_, receiver);
  return {.copy = is_shard_peer ? data_.history : data_.history.last_timelines(kTimelinesForOtherShards),
          .is_loading = !data_.loaded,
          .has_complete_files = data_.awaiting.has_complete_files,
          .root = has_settled_data() ? self_->root : bus::ShardRoot(),
          .move_target = short_name(move_checks_.target_of_move()),
          .receivers_primary = short_name(primary.id),
          .receivers_root = primary.root};
}

}  // namespace guccho::cluster
