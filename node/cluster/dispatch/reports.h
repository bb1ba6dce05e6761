// Takes in the start of the process, and what the runtime reports.
#pragma once

#include "node/cluster/config.h"
#include "node/cluster/messages/heartbeat.h"
#include "node/cluster/messages/messenger.h"
#include "node/cluster/peers/handshake.h"
#include "node/cluster/persisted.h"
#include "node/cluster/queries/shards.h"
#include "node/cluster/roles/manual_failover.h"
#include "node/cluster/state/failure_detector.h"
#include "node/cluster/state/local_data.h"
#include "node/cluster/state/membership.h"
#include "node/cluster/state/move_state.h"
#include "node/cluster/state/node.h"
#include "node/cluster/state/save_requests.h"
#include "node/cluster/state/service_state.h"
#include "node/cluster/state/slot_owners.h"
#include "node/cluster/state/step_context.h"
#include "node/cluster/state/voter_register.h"

namespace guccho::cluster {

struct ReportsUses {
  Config& config_;
  StepContext& step_;
  SaveRequests& saves_;
  Membership& nodes_;
  Node* const self_;
  SlotOwners& slots_;
  FailureDetector& failures_;
  OwnRecords& own_;
  const VoterRegister& electorate_;
  ListState& lists_;
  LocalData& data_;
  MoveState& moves_;
  ManualFailover& manual_;
  ServiceState& service_;
  const Shards& shards_;
  Messenger& messenger_;
  Heartbeats& heartbeats_;
  Handshakes& handshakes_;
  ManualFailovers& manual_failovers_;
};

class Reports : private ReportsUses {
 public:
  explicit Reports(const ReportsUses& uses) : ReportsUses(uses) {}

  void on_event(const FilesFound& e);
  void on_event(const Fitness& e);
  void on_event(const ConfigChanged& e);
  void on_event(const DatasetStatus& e);
  void on_event(const ReplicationStatus& e);
  void on_event(const PublishToCluster& e);
  void on_event(const LightMessages& e);
  void first_step();
};

}  // namespace guccho::cluster
