// Finds the replica with the best copy of the data that this primary lost in a restart.
//
// Copies are compared by their timeline histories. A *timeline* is an unbroken run of a primary's log, and a history
// lists the timelines that a copy has followed. Where histories give no answer, the comparison uses replication offsets
// and *data generations*. A data generation identifies the data of a single start of a node.
#include <tuple>

#include "node/cluster/copy/local_copy.h"
#include "node/cluster/failures/failure_detector.h"
#include "node/cluster/links/links.h"
#include "node/cluster/recovery/recovery.h"
#include "node/timelines/comparison.h"

namespace guccho::cluster {

// True if a copy that was synced from the node `source` may hold this shard's data. `source` need not be this node,
// because a copy from an earlier primary of the shard may be all that is left.
bool Recovery::is_of_this_shard(const NodeId& source) const {
  if (source.is_null()) return false;
  const Node* node = nodes_->find(source);
  // A source that is unknown, or whose shard is unknown, could be such an earlier primary.
  return node == nullptr || node == self_ || node->primary == self_ || node->shard_id.is_null() ||
         node->shard_id == self_->shard_id;
}

// True if `node` may belong to this shard, and so may hold the lost data.
bool Recovery::was_in_this_shard(const Node& node) const {
  if (node.primary == self_) return true;
  if (node.owns_slots() || primary_or_self(node).owns_slots()) return false;
  // The roles in the table may come from outdated files. Suppose that `node` was this node's primary when the files
  // were written, and became this node's replica later. The table then does not list `node` as a replica. So also
  // accept a node that has this shard's ID, or that nodes.conf placed in the same shard as this node.
  return node.shard_id == self_->shard_id ||
         (!node.primary_at_start.is_null() && node.primary_at_start == self_->primary_at_start);
}

bool Recovery::holds_lost_data(const Node& replica) const {
  const NodeId& source = replica.generation.held_source;
  const Origin origin = copy_->origin_of(replica.told.copy, *self_);
  if (origin != Origin::kUnknown) return origin == Origin::kShard && !replica.told.is_loading && !source.is_null();
  // A replica that was a primary offers its own data. Accept that data even if the replica lacks this shard's ID.
  return source == replica.id || is_of_this_shard(source);
}

bool Recovery::is_better(const Node& replica, const Node* best) const {
  if (best == nullptr) return true;
  if (const std::partial_ordering order = timelines::rank(replica.told.copy, best->told.copy); order > 0 || order < 0)
    return order > 0;
  // Prefer the copy that reaches further in the same replication stream, even if that copy was loaded from files.
  const auto extends = [&](const Node& one, const Node& other) {
    const bool is_same_stream =
        other.generation.held_source != self_->id || other.generation.held_generation == one.generation.held_generation;
    return is_same_stream && copy_->is_ahead(one, self_->id, other);
  };
  if (extends(replica, *best) || extends(*best, replica)) return extends(replica, *best);
  // Otherwise prefer a copy that was not loaded from files, and then a copy that was synced from this node.
  const auto rank = [&](const Node& n) {
    return std::tuple(!n.generation.held_partial, n.generation.held_source == self_->id, n.generation.held_generation,
                      n.offset);
  };
  return rank(replica) > rank(*best);
}

bool Recovery::holds_more_than(const Node& replica, const OlderCopy& files) const {
  if (copy_->origin_of(files.history, *self_) == Origin::kForeign && replica.told.copy.last_write > ReplOffset())
    return true;
  // Suppose that the replica's copy and this node's files reach equally far, but the files were written before this
  // node's last data generation. This node cannot tell whether later writes are missing, so serving the files would
  // make it report a possible loss. A takeover can avoid that report. So the replica wins the tie, unless its copy was
  // loaded from disk too (`held_partial`).
  const bool wins_tie = files.is_of_earlier_generation && !replica.generation.held_partial;
  const std::partial_ordering order = timelines::rank(replica.told.copy, files.history);
  if (order == std::partial_ordering::unordered) return replica.offset > files.offset || wins_tie;
  return order > 0 || (order == 0 && wins_tie);
}

// Sums up which nodes may hold the lost data. Looks at all nodes, not only at the known replicas: a node that began to
// follow this primary just before the primary stopped is not listed as a replica in nodes.conf.
Recovery::Holders Recovery::find_holders(const AwaitingTakeover& wait) const {
  Holders holders;
  for (const Node* n : *nodes_) {
    // A Redis node never reports which data it holds, so it is never asked to take over. This primary waits a limited
    // time for its own Redis replicas, and ignores all other Redis nodes.
    const bool is_redis = failures_->has_answered(*n) && !n->is_guccho();
    const bool is_replica = n->primary == self_;
    if (!n->is_peer() || (is_redis && !is_replica)) continue;
    if (!n->generation_heard) {
      holders.some_silent = true;
      holders.silent_in_shard |= !is_redis && was_in_this_shard(*n);
      holders.silent_replica_is_up |= !is_redis && is_replica && !n->has(kUnreachable);
      holders.forbids_timeout |= !is_redis && (is_replica || !n->owns_slots());
    }
    if (!is_replica) continue;
    const bool has_more =
        n->generation_heard && holds_lost_data(*n) && (!wait.files || holds_more_than(*n, *wait.files));
    const bool can_be_asked = links_->is_open(*n) && !n->failed();
    if (has_more && can_be_asked && is_better(*n, holders.best)) holders.best = n;
    const Origin origin = copy_->origin_of(n->told.copy, *self_);
    holders.some_foreign |= origin == Origin::kForeign;
    // A shard's *root* is the timeline on which its data began. Suppose that the replica's copy has the shard's current
    // root, but the replica still believes that the shard has a different root (`its_root`). The replica then takes its
    // own copy for unrelated data, and reports that it holds nothing. So this node counts the replica as unavailable
    // until the replica has learned the current root.
    const TimelineName its_root = n->told.receivers_root.name;
    const bool lacks_root =
        origin == Origin::kShard && its_root != TimelineName() && its_root != copy_->root_of(*self_).name;
    holders.some_unavailable |=
        (has_more && !can_be_asked) || n->generation.receiving || n->told.is_loading || lacks_root;
  }
  holders.forbids_timeout |= holders.some_unavailable;
  return holders;
}

}  // namespace guccho::cluster
