// Decides which replicas this primary waits for.
#pragma once

#include <vector>

#include "node/cluster/config.h"
#include "node/cluster/messages/heartbeat.h"
#include "node/cluster/messages/messenger.h"
#include "node/cluster/queries/bus_timing.h"
#include "node/cluster/queries/shards.h"
#include "node/cluster/quorum/acceptor.h"
#include "node/cluster/quorum/voters.h"
#include "node/cluster/roles/roster.h"
#include "node/cluster/state/local_data.h"
#include "node/cluster/state/membership.h"
#include "node/cluster/state/node.h"
#include "node/cluster/state/save_requests.h"
#include "node/cluster/state/service_state.h"
#include "node/cluster/state/step_context.h"

namespace guccho::cluster {

struct InSyncReplicasUses {
  const Config& config_;
  StepContext& step_;
  const SaveRequests& saves_;
  const Membership& nodes_;
  Node* const self_;
  const LocalData& data_;
  MemberState& members_;
  const ServiceState& service_;
  const Acceptor& acceptor_;
  const Voters& voters_;
  const BusTiming& timing_;
  const Shards& shards_;
  Messenger& messenger_;
  Heartbeats& heartbeats_;
  Rosters& rosters_;
};

class InSyncReplicas : private InSyncReplicasUses {
 public:
  explicit InSyncReplicas(const InSyncReplicasUses& uses) : InSyncReplicasUses(uses) {}

  // After each event.
  void review();

 private:
  const ReplicaProgress* progress_of(const bus::Roster::Entry& member) const;
  void follow_progress(MemberState::Awaited& a, bool stood_still);
  bool is_awaited(const NodeId& node) const;
  void admit_replicas();
  std::vector<bus::Roster::Entry> wanted_members() const;
  bool gathers_members(const std::vector<bus::Roster::Entry>& members);
  bool reaches_majority();
  bool voters_get_through();
  bool ask_judges_about_port();
  bool has_checked_port();
  bool drops_running_replica(const bus::Roster& roster, const std::vector<bus::Roster::Entry>& members) const;
  void update_roster();
  void take_confirmation();
  void lead();
  void set_rule(bool active);
};

}  // namespace guccho::cluster
