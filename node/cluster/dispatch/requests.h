// Passes each request of a client or of the admin service to its rule.
#pragma once

#include "node/cluster/decisions/claims.h"
#include "node/cluster/dispatch/node_requests.h"
#include "node/cluster/dispatch/proof_requests.h"
#include "node/cluster/dispatch/slot_requests.h"
#include "node/cluster/queries/fitness.h"
#include "node/cluster/roles/arrival.h"
#include "node/cluster/roles/shard_moves.h"
#include "node/cluster/roles/whole_slots.h"
#include "node/cluster/state/node.h"
#include "node/cluster/state/save_requests.h"
#include "node/cluster/state/step_context.h"

namespace guccho::cluster {

struct RequestsUses {
  StepContext& step_;
  const SaveRequests& saves_;
  Node* const self_;
  const FitnessChecks& fitness_;
  MoveNews& move_news_;
  WholeSlotMoves& whole_slots_;
  Arrivals& arrivals_;
  Claims& claims_;
  NodeRequests& node_requests_;
  SlotRequests& slot_requests_;
  ProofRequests& proof_requests_;
};

class Requests : private RequestsUses {
 public:
  explicit Requests(const RequestsUses& uses) : RequestsUses(uses) {}

  void on_event(const ClientRequest& e);

 private:
  // Whether the request is refused while nothing can be saved.
  bool needs_disk(const Request& r) const;
};

}  // namespace guccho::cluster
