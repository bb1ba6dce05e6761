// Decides what a call of the admin service asks of the cluster core. It needs no gRPC, so the simulator uses it too.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "node/cluster/events.h"
#include "node/cluster/refusal.h"
#include "node/cluster/view.h"

namespace guccho::admin {

struct Decision {
  // A conflict means that the caller has seen another state than the present one.
  enum class Verdict : uint8_t { kAccepted, kRefused, kConflict };

  Verdict verdict = Verdict::kAccepted;
  std::string reason = {};
  // The call submits these in order, and ends at the first refusal.
  std::vector<cluster::Request> requests = {};
  std::optional<cluster::Refusal::Kind> already_done = {};  // a refusal of this kind counts as success
};

struct FailoverOrder {
  cluster::request::Failover::Mode mode = cluster::request::Failover::Mode::kDefault;
  NodeId dead = {};  // the node whose end is proven; null: there is no proof
  bool is_data_gone = false;
  std::vector<NodeId> ended_voters = {};
};

Decision decide_assignment(const cluster::View& view, const SlotSet& wanted, ConfigEpoch epoch);
Decision decide_replication(const cluster::View& view, const NodeId& primary);
Decision decide_failover(const cluster::View& view, FailoverOrder order);
Decision decide_forgetting(const cluster::View& view, const NodeId& id, bool is_data_gone);
// An accepted move has no requests, since the migration thread carries it out.
Decision decide_move(const cluster::View& view, const SlotSet& slots, const NodeId& target);

}  // namespace guccho::admin
