// Notices that this node's files are older than what its shard knows.
#pragma once

#include "node/cluster/config.h"
#include "node/cluster/messages/heartbeat.h"
#include "node/cluster/persisted.h"
#include "node/cluster/quorum/acceptor.h"
#include "node/cluster/roles/lost_writes.h"
#include "node/cluster/roles/manual_failover.h"
#include "node/cluster/roles/outdated_copy.h"
#include "node/cluster/roles/recovery.h"
#include "node/cluster/state/candidacy.h"
#include "node/cluster/state/local_data.h"
#include "node/cluster/state/membership.h"
#include "node/cluster/state/node.h"
#include "node/cluster/state/save_requests.h"
#include "node/cluster/state/service_state.h"
#include "node/cluster/state/slot_owners.h"
#include "node/cluster/state/step_context.h"

namespace guccho::cluster {

struct RestartChecksUses {
  const Config& config_;
  StepContext& step_;
  SaveRequests& saves_;
  Membership& nodes_;
  Node* const self_;
  SlotOwners& slots_;
  const OwnRecords& own_;
  LocalData& data_;
  Candidacy& election_;
  const ServiceState& service_;
  Acceptor& acceptor_;
  Heartbeats& heartbeats_;
  LostWrites& lost_writes_;
  OutdatedCopy& outdated_copy_;
  ManualFailovers& manual_failovers_;
  Recovery& recovery_;
};

class RestartChecks : private RestartChecksUses {
 public:
  explicit RestartChecks(const RestartChecksUses& uses) : RestartChecksUses(uses) {}

  // Peers list this replica as a slot owner, in an epoch that it does not remember.
  void resume_forgotten_role(const bus::UpdateBody& told);
  // The same for a primary that has not served since its start.
  void resume_forgotten_slots(const bus::UpdateBody& told);
  // After each event.
  void review();

 private:
  bool continues_files(const Node& replica) const;
  bool beats_files(const Node& replica) const;
  bool is_about_to_answer(const Node& replica) const;
  void report_late_answer(const Node& replica);
  bool has_newer_owner(Slot slot, ConfigEpoch epoch) const;
  void set_waiting(bool waits);
};

}  // namespace guccho::cluster
