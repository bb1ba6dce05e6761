// A router's record of the shards that do not serve, so that each command need not detect the outage again. Pure.
#pragma once

#include <map>
#include <optional>
#include <set>

#include "node/base/time.h"
#include "node/cluster/view.h"
#include "node/runtime/router/links/router_reply.h"

namespace guccho::runtime {

class Outages {
 public:
  // A node's refusals belong to one outage while they follow each other within this time.
  static constexpr Millis kLongestGap{1000};

  void observe(const cluster::View& view, Instant now);
  // A node can answer on the bus and still refuse all commands, as it does during a load.
  void note_refusal(const NodeId& node, Fault fault, Instant now);
  // Whether the slot has had no primary that serves it for the last `time`.
  bool has_lasted(const cluster::View& view, Slot slot, Millis time, Instant now) const;

  // A node is *stalled* from a step of a transaction that met silence or a pause until it answers a request for a lock.
  void set_stalled(const NodeId& node, bool is_stalled);
  bool is_stalled(const NodeId& node) const { return stalled_.contains(node); }

 private:
  struct Refusals {
    Instant first;
    Instant last;
  };

  uint64_t seen_view_ = 0;
  std::optional<Instant> cluster_down_since_;
  std::optional<Instant> uncovered_since_;
  std::map<NodeId, Instant> absent_since_;
  std::map<NodeId, Refusals> refusals_;
  std::set<NodeId> stalled_;
};

}  // namespace guccho::runtime
