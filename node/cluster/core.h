// All state of one node. Only member.cc sees it.
#pragma once

#include "node/cluster/acceptor/acceptor.h"
#include "node/cluster/availability/availability.h"
#include "node/cluster/copy/local_copy.h"
#include "node/cluster/dispatch/dispatcher.h"
#include "node/cluster/election/election.h"
#include "node/cluster/failover/manual_failover.h"
#include "node/cluster/failures/failure_detector.h"
#include "node/cluster/files/state_files.h"
#include "node/cluster/gossip/gossip.h"
#include "node/cluster/in_sync/in_sync_replicas.h"
#include "node/cluster/incarnations/incarnations.h"
#include "node/cluster/leases/leases.h"
#include "node/cluster/leftovers/leftovers.h"
#include "node/cluster/links/links.h"
#include "node/cluster/membership/membership.h"
#include "node/cluster/moves/slot_moves.h"
#include "node/cluster/orders/guarded_orders.h"
#include "node/cluster/ownership/slot_ownership.h"
#include "node/cluster/recovery/recovery.h"
#include "node/cluster/reelection/reelection.h"
#include "node/cluster/roles/roles.h"
#include "node/cluster/step_down/step_down.h"
#include "node/cluster/voters/voters.h"

namespace guccho::cluster {

struct Core {
  Core(Config settings, const PersistedData& stored, Rng rng);

  Config config;
  CurrentStep step;
  NodeTable nodes;
  StateFiles files{*this};
  Membership membership{*this};
  Links links{*this};
  Gossip gossip{*this};
  FailureDetector failures{*this};
  Incarnations incarnations{*this};
  Voters voters{*this};
  Acceptor acceptor{*this};
  Election election{*this};
  Reelection reelection{*this};
  ManualFailover manual_failover{*this};
  StepDown step_down{*this};
  SlotOwnership slots{*this};
  SlotMoves moves{*this};
  Leftovers leftovers{*this};
  InSyncReplicas in_sync{*this};
  LocalCopy copy{*this};
  Recovery recovery{*this};
  Roles roles{*this};
  Availability availability{*this};
  Leases leases{*this};
  GuardedOrders orders{*this};
  Dispatcher dispatcher{*this};
};

}  // namespace guccho::cluster
