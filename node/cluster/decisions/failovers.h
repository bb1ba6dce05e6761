// Begins a failover on the order of an administrator, a Valkey primary or another rule.
#pragma once

#include "node/cluster/config.h"
#include "node/cluster/decisions/list_adoption.h"
#include "node/cluster/messages/messenger.h"
#include "node/cluster/queries/roster_checks.h"
#include "node/cluster/refusal.h"
#include "node/cluster/roles/manual_failover.h"
#include "node/cluster/roles/role_changes.h"
#include "node/cluster/state/candidacy.h"
#include "node/cluster/state/local_data.h"
#include "node/cluster/state/move_state.h"
#include "node/cluster/state/node.h"
#include "node/cluster/state/save_requests.h"
#include "node/cluster/state/service_state.h"
#include "node/cluster/state/step_context.h"

namespace guccho::cluster {

struct FailoversUses {
  const Config& config_;
  StepContext& step_;
  const SaveRequests& saves_;
  Node* const self_;
  const LocalData& data_;
  MoveState& moves_;
  Candidacy& election_;
  ManualFailover& manual_;
  const RosterChecks& roster_checks_;
  Messenger& messenger_;
  ManualFailovers& manual_failovers_;
  RoleChanges& roles_;
  ListAdoption& list_adoption_;
};

class Failovers : private FailoversUses {
 public:
  explicit Failovers(const FailoversUses& uses) : FailoversUses(uses) {}

  Answer request_failover(const request::Failover& order);
  void on_event(const PrimaryOrder& e);
};

}  // namespace guccho::cluster
