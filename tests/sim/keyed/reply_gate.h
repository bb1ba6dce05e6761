// Holds a primary's replies until its files and its in-sync replicas have the writes, as far as the settings demand it.
#pragma once

#include <deque>
#include <map>

#include "node/cluster/events.h"
#include "node/cluster/view.h"
#include "tests/sim/keyed/key_set.h"

namespace guccho::sim {

class KeyedCluster;
class KeyedNode;

class ReplyGate {
 public:
  ReplyGate(KeyedCluster& cluster, KeyedNode& self) : cluster_(cluster), self_(self) {}

  void reset();
  // The keys are the last record of the log.
  void hold(KeySet keys);
  void release();
  void take_view(const cluster::View& view);
  void take_receipt(const KeyedNode& replica, const cluster::ReplicaProgress& receipt);
  void describe(cluster::ReplicationStatus& status);

 private:
  struct Reply {
    KeySet keys;
    ReplOffset end;
  };
  struct Feed {
    cluster::ReplicaProgress receipt;
    Instant heard;
  };

  void count(const cluster::ReplicaProgress& receipt);

  KeyedCluster& cluster_;
  KeyedNode& self_;
  cluster::MemberWait wait_;
  std::deque<Reply> replies_;
  std::map<int, Feed> feeds_;  // by the replica's index
};

}  // namespace guccho::sim
