// Gives each protocol access to the settings, the current step, the known nodes and the other protocols.
//
// Each protocol derives from Context and keeps its own state private. A const method sees all other protocols as const.
// This file only declares the protocols' classes. So each source file must include the protocols that it calls.
#pragma once

#include <experimental/propagate_const>

#include "node/cluster/common/current_step.h"
#include "node/cluster/common/node_table.h"
#include "node/cluster/config.h"

namespace guccho::cluster {

struct Core;
class Acceptor;
class Availability;
class Election;
class FailureDetector;
class Gossip;
class GuardedOrders;
class InSyncReplicas;
class Incarnations;
class Leases;
class Leftovers;
class Links;
class LocalCopy;
class ManualFailover;
class Membership;
class Recovery;
class Reelection;
class Roles;
class SlotMoves;
class SlotOwnership;
class StateFiles;
class StepDown;
class Voters;

struct Context {
  template <class T>
  using Pointer = std::experimental::propagate_const<T*>;

  explicit Context(Core& core);
  Instant now() const { return step_->now; }

  const Config& config_;
  Pointer<CurrentStep> step_;
  Pointer<NodeTable> nodes_;
  const Node* const self_;

  Pointer<StateFiles> files_;
  Pointer<Membership> membership_;
  Pointer<Links> links_;
  Pointer<Gossip> gossip_;
  Pointer<FailureDetector> failures_;
  Pointer<Incarnations> incarnations_;
  Pointer<Voters> voters_;
  Pointer<Acceptor> acceptor_;
  Pointer<Election> election_;
  Pointer<Reelection> reelection_;
  Pointer<ManualFailover> manual_failover_;
  Pointer<StepDown> step_down_;
  Pointer<SlotOwnership> slots_;
  Pointer<SlotMoves> moves_;
  Pointer<Leftovers> leftovers_;
  Pointer<InSyncReplicas> in_sync_;
  Pointer<LocalCopy> copy_;
  Pointer<Recovery> recovery_;
  Pointer<Roles> roles_;
  Pointer<Availability> availability_;
  Pointer<Leases> leases_;
  Pointer<GuardedOrders> orders_;
};

}  // namespace guccho::cluster
