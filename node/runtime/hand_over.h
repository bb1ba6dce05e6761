// Handing the primary role to a replica, before a shutdown or by an order. One at a time.
#pragma once

#include <functional>
#include <mutex>
#include <string>
#include <vector>

#include "node/base/result.h"
#include "node/base/time.h"
#include "node/base/types.h"
#include "node/runtime/single_job.h"

namespace guccho::runtime {

class Node;
class NodeState;

class HandOver {
 public:
  HandOver(Node& node, NodeState& state) : node_(node), state_(state) {}

  // Waits until the most advanced replica in sync has taken over, the deadline has come, or `go_on` says no.
  Result<std::string> run(Instant deadline, const std::function<bool()>& go_on);
  // The same on a thread of its own, which then calls `done`. A refusal calls it at once: another hand-over is under
  // way, or the node has stopped.
  void begin(const std::function<void(Result<std::string>)>& done);
  void stop() { job_.stop(); }
  // Our replicas that are online.
  std::vector<NodeId> synced_replicas() const;

 private:
  Node& node_;
  NodeState& state_;
  std::mutex mutex_;  // the hand-over of a shutdown waits for one that was ordered
  SingleJob job_;
};

}  // namespace guccho::runtime
