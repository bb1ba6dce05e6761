// Passes each message of the type kClaim to its rule.
#pragma once

#include "node/cluster/decisions/claims.h"
#include "node/cluster/decisions/election.h"
#include "node/cluster/decisions/epochs.h"
#include "node/cluster/decisions/reelection.h"
#include "node/cluster/messages/heartbeat.h"
#include "node/cluster/messages/messenger.h"
#include "node/cluster/quorum/acceptor.h"
#include "node/cluster/quorum/voters.h"
#include "node/cluster/roles/arrival.h"
#include "node/cluster/roles/ownership.h"
#include "node/cluster/roles/roster.h"
#include "node/cluster/state/node.h"
#include "node/cluster/state/step_context.h"

namespace guccho::cluster {

struct ClaimMessagesUses {
  const StepContext& step_;
  Node* const self_;
  Acceptor& acceptor_;
  const Voters& voters_;
  Messenger& messenger_;
  Heartbeats& heartbeats_;
  Rosters& rosters_;
  Arrivals& arrivals_;
  Ownership& ownership_;
  Election& elections_;
  Reelection& reelection_;
  Claims& claims_;
  EpochGrants& epochs_;
};

class ClaimMessages : private ClaimMessagesUses {
 public:
  explicit ClaimMessages(const ClaimMessagesUses& uses) : ClaimMessagesUses(uses) {}

  void on_claim_message(Node& sender, const bus::Message& m);
};

}  // namespace guccho::cluster
