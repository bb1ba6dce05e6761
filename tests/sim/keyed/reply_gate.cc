// A model of node/replication/member_gate.cc and of a connection's output gate, around the real MemberWait.
#include "tests/sim/keyed/reply_gate.h"

#include "tests/sim/keyed/keyed_cluster.h"

namespace guccho::sim {

void ReplyGate::reset() {
  wait_ = {};
  replies_.clear();
  feeds_.clear();
}

void ReplyGate::hold(KeySet keys) {
  replies_.push_back({std::move(keys), self_.data().end()});
  release();
}

void ReplyGate::release() {
  const bool waits_for_disk = self_.files.mode() == Persistence::kAlways;
  while (!replies_.empty() && !self_.fenced()) {
    const Reply& reply = replies_.front();
    if (reply.end.value > wait_.released() || (waits_for_disk && reply.end > self_.files.synced())) return;
    cluster_.ledger.note_acknowledged(reply.keys, wait_.rule().active);
    replies_.pop_front();
  }
}

void ReplyGate::count(const cluster::ReplicaProgress& receipt) {
  wait_.note_received({receipt.node, receipt.boot}, receipt.received.value);
}

void ReplyGate::take_view(const cluster::View& view) {
  if (!wait_.set(view.member_rule, self_.data().end().value) || !view.self().is_primary()) replies_.clear();
  if (!view.self().is_primary()) feeds_.clear();
  for (const auto& [index, feed] : feeds_) count(feed.receipt);
  release();
}

void ReplyGate::take_receipt(const KeyedNode& replica, const cluster::ReplicaProgress& receipt) {
  const bool is_new = feeds_.insert_or_assign(replica.index(), Feed{receipt, cluster_.now()}).second;
  count(receipt);
  release();
  if (is_new) self_.report();
}

void ReplyGate::describe(cluster::ReplicationStatus& status) {
  // The primary notices a closed link at once, unless the network or the replica's machine is silent.
  std::erase_if(feeds_, [this](const auto& entry) {
    const KeyedNode& replica = cluster_.process(entry.first);
    const bool is_silent = replica.host_silent() || !cluster_.reaches(replica, self_);
    if (is_silent) return cluster_.now() - entry.second.heard > 2 * self_.node_timeout();
    return !replica.link.is_fed_by(self_) || replica.link.is_stalled();
  });
  status.rule_version = wait_.rule().version;
  for (const auto& [index, feed] : feeds_) status.replicas.push_back(feed.receipt);
}

}  // namespace guccho::sim
