// Compares copies, and describes this node's copy to peers. An empty or partial copy must never look complete.
//
// Copies are compared by timeline history. Where a root is unknown, data generations, shard IDs and offsets are used.
#include "node/timelines/comparison.h"

#include "node/cluster/copy/local_copy.h"
#include "node/cluster/failures/failure_detector.h"
#include "node/cluster/in_sync/in_sync_replicas.h"
#include "node/cluster/links/links.h"
#include "node/cluster/moves/slot_moves.h"
#include "node/cluster/recovery/recovery.h"

namespace guccho::cluster {
namespace {

// A heartbeat to a node in a different shard carries only this many of the sender's newest timelines. The receiver
// needs the history only as a voter: if the sender fails, the voter tells the candidate how far the sender's log had
// reached (see witness_for()). The candidate can then work out how many bytes of writes it has missed.
constexpr size_t kTimelinesForOtherShards = 2;

}  // namespace

Origin LocalCopy::origin_of(const TimelineHistory& copy, const Node& primary) const {
  if (copy.root == TimelineName() || root_of(primary).name == TimelineName()) return Origin::kUnknown;
  return copy.root == root_of(primary).name ? Origin::kShard : Origin::kForeign;
}

bool LocalCopy::holds_nothing_of(const Node& primary) const {
  const Origin origin = origin_of(history_, primary);
  if (origin == Origin::kForeign) return true;
  if (origin == Origin::kShard && !non_empty_.empty()) return false;
  if (held_.source.is_null()) return true;
  if (held_.source == primary.id) return false;
  if (held_.source == self_->id) return non_empty_.empty();
  // The data came from neither this node nor `primary`. Count it as a copy of the primary's data, unless the node that
  // it came from is known to be in another shard.
  const Node* source = nodes_->find(held_.source);
  if (source == nullptr || source->primary == &primary) return false;
  return !source->shard_id.is_null() && !primary.shard_id.is_null() && source->shard_id != primary.shard_id;
}

// Returns the source and generation of the data that this node reports to its peers. This node reports no data if:
// - it is a replica without keys whose record still names itself as the source, like a former primary before a sync;
// - its copy began on a different timeline than the shard's data, and so is unrelated to that data.
HeldData LocalCopy::offered_copy() const {
  const bool is_empty = self_->is_replica() && held_.source == self_->id && non_empty_.empty();
  const Origin origin = self_->primary != nullptr ? origin_of(history_, *self_->primary) : Origin::kUnknown;
  if (is_empty || origin == Origin::kForeign) return {};
  const bool is_unnamed = origin == Origin::kShard && !non_empty_.empty() && held_.source.is_null();
  return is_unnamed ? HeldData{.source = self_->primary->id} : held_;
}

std::partial_ordering LocalCopy::rank_copies(const Node& first, const Node& second) const {
  const auto history_of = [&](const Node& n) -> const TimelineHistory& { return &n == self_ ? history_ : n.told.copy; };
  const auto offset_of = [&](const Node& n) { return &n == self_ ? replication_.offset : n.offset; };
  const std::partial_ordering order = timelines::rank(history_of(first), history_of(second));
  return order != std::partial_ordering::unordered ? order : offset_of(first) <=> offset_of(second);
}

bool LocalCopy::is_ahead(const Node& replica, const NodeId& primary, const Node& other) const {
  return replica.generation_heard && replica.generation.held_source == primary && rank_copies(replica, other) > 0;
}

// Suppose that this node's primary fails and then comes back with writes that this node lacks. The primary keeps its
// FAIL flag for a while, so this node could still be elected, and those writes would be lost. So while this function
// returns true, this node takes over only in a forced election. The primary will either sync this node or ask this node
// to take over.
bool LocalCopy::primary_is_back_with_more() const {
  const Node& primary = *self_->primary;
  const bool answers = links_->is_open(primary) && failures_->has_answered(primary) &&
                       now() - failures_->heard_at(primary) < config_.node_timeout;
  if (!answers || replication_.link_up) return false;
  return is_partial_ || (!primary.generation.awaiting_takeover && rank_copies(primary, *self_) > 0);
}

bus::GenerationInfo LocalCopy::generation_info() const {
  const HeldData offered = offered_copy();
  // The runtime may report that the link is up before it reports the finished sync (SyncedFrom). Between the two
  // reports this replica seems to hold no data, so it counts as still receiving.
  const bool is_receiving = !is_loaded_ || replication_.full_sync || (replication_.link_up && held_.source.is_null());
  bus::GenerationInfo info{.generation = generation_,
                           .base = base_,
                           .loss_accepted = is_loss_accepted_,
                           .held_source = offered.source,
                           .held_generation = offered.generation,
                           .held_partial = is_partial_ || !is_loaded_,
                           .receiving = self_->is_replica() && is_receiving,
                           .boot = replication_.boot,
                           .keeps_roster = in_sync_->is_required() && self_->is_primary(),
                           .files_fail = fitness_.files_fail};
  recovery_->describe(info);
  return info;
}

bus::HistoryInfo LocalCopy::history_info_for(const Node& receiver) const {
  const Node& primary = primary_or_self(receiver);
  return {.copy = are_of_one_shard(*self_, receiver) ? history_ : history_.last_timelines(kTimelinesForOtherShards),
          .is_loading = !is_loaded_,
          .has_complete_files = recovery_->has_outdated_complete_files(),
          .root = recovery_->has_settled_data() ? root_of(*self_) : bus::ShardRoot(),
          .move_target = short_name(moves_->target_of_move()),
          .receivers_primary = short_name(primary.id),
          .receivers_root = root_of(primary)};
}

std::optional<bus::Witness> LocalCopy::witness_for(const Node& candidate) const {
  const Node* primary = candidate.primary;
  if (!candidate.is_guccho() || primary == nullptr || primary == self_) return std::nullopt;
  if (!primary->told.copy.is_known() || primary->told.is_loading) return std::nullopt;
  return bus::Witness{primary->told.copy, std::chrono::duration_cast<Millis>(now() - primary->told_at)};
}

}  // namespace guccho::cluster
