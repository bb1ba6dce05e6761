// The orders of an operator that has proof of a node's end.
#pragma once

#include <vector>

#include "node/cluster/decisions/election.h"
#include "node/cluster/decisions/failovers.h"
#include "node/cluster/decisions/list_adoption.h"
#include "node/cluster/dispatch/node_requests.h"
#include "node/cluster/persisted.h"
#include "node/cluster/quorum/voters.h"
#include "node/cluster/refusal.h"
#include "node/cluster/roles/role_changes.h"
#include "node/cluster/state/local_data.h"
#include "node/cluster/state/membership.h"
#include "node/cluster/state/node.h"
#include "node/cluster/state/step_context.h"
#include "node/cluster/state/voter_register.h"

namespace guccho::cluster {

struct ProofRequestsUses {
  StepContext& step_;
  const Membership& nodes_;
  Node* const self_;
  const OwnRecords& own_;
  const VoterRegister& electorate_;
  const LocalData& data_;
  const Voters& voters_;
  RoleChanges& roles_;
  ListAdoption& list_adoption_;
  Election& elections_;
  Failovers& failovers_;
  NodeRequests& node_requests_;
};

class ProofRequests : private ProofRequestsUses {
 public:
  explicit ProofRequests(const ProofRequestsUses& uses) : ProofRequestsUses(uses) {}

  Answer handle(const request::ElectOnProof& r);
  Answer handle(const request::DropVoters& r);
  Answer handle(const request::TakeoverOnProof& r);
  Answer handle(const request::ForgetOnProof& r);

 private:
  bool is_replica_of(const NodeId& primary) const;
  bool majority_has_ended(const std::vector<NodeId>& ended);
  bool too_few_to_agree();
};

}  // namespace guccho::cluster
