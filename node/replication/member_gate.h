// Which replies may leave with `acknowledge replica`. The control thread sets the rule, the replication thread brings
// the replicas' acknowledgements, and workers read the result without a lock.
#pragma once

#include <atomic>
#include <cstdint>
#include <mutex>
#include <vector>

#include "node/cluster/events.h"
#include "node/cluster/member_wait.h"

namespace guccho::replication {

class MemberGate {
 public:
  bool is_active() const { return active_.load(); }
  // Replies may leave that were made before the log passed this position.
  int64_t released() const { return released_.load(); }
  uint32_t members() const { return members_.load(); }
  // Grows when the replies that wait must never leave.
  uint64_t losses() const { return losses_.load(); }

  // `head` is the end of the log. A rule that tells of a loss is set in the exclusive section. False: nothing changed.
  bool set_rule(const cluster::MemberRule& rule, int64_t head);
  // True: the core has to hear of it at once.
  bool note(const cluster::ReplicaProgress& progress);
  void forget(const NodeId& replica, uint64_t boot);
  // Fills in the replicas and the rule's version.
  void report(cluster::ReplicationStatus& status) const;

 private:
  mutable std::mutex mutex_;
  cluster::MemberWait wait_;
  std::vector<cluster::ReplicaProgress> replicas_;
  std::atomic<bool> active_{false};
  std::atomic<int64_t> released_{cluster::MemberWait::kEverything};
  std::atomic<uint32_t> members_{0};
  std::atomic<uint64_t> losses_{0};
};

}  // namespace guccho::replication
