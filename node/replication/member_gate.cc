// The pure rule behind a lock, and its results as atomics.
#include "node/replication/member_gate.h"

#include <algorithm>

namespace guccho::replication {

// A worker reads `released` first. So it sees a loss, or fewer members, before the position that follows from it.
bool MemberGate::set_rule(const cluster::MemberRule& rule, int64_t head) {
  const std::lock_guard lock(mutex_);
  if (rule == wait_.rule()) return false;
  if (!wait_.set(rule, head)) losses_.fetch_add(1);
  for (const cluster::ReplicaProgress& p : replicas_) wait_.note_received({p.node, p.boot}, p.received.value);
  members_.store(rule.members);
  released_.store(wait_.released());
  active_.store(rule.active);
  return true;
}

bool MemberGate::note(const cluster::ReplicaProgress& progress) {
  const std::lock_guard lock(mutex_);
  const auto known = std::ranges::find(replicas_, progress.node, &cluster::ReplicaProgress::node);
  const bool is_new = known == replicas_.end() || known->boot != progress.boot;
  (known == replicas_.end() ? replicas_.emplace_back() : *known) = progress;
  wait_.note_received({progress.node, progress.boot}, progress.received.value);
  released_.store(wait_.released());
  return is_new;
}

void MemberGate::forget(const NodeId& replica, uint64_t boot) {
  const std::lock_guard lock(mutex_);
  std::erase_if(replicas_, [&](const cluster::ReplicaProgress& p) { return p.node == replica && p.boot == boot; });
}

void MemberGate::report(cluster::ReplicationStatus& status) const {
  const std::lock_guard lock(mutex_);
  status.rule_version = wait_.rule().version;
  status.replicas = replicas_;
}

}  // namespace guccho::replication
