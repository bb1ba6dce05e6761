// Moves this replica to a primary that has none left.
#pragma once

#include <optional>

#include "node/cluster/config.h"
#include "node/cluster/roles/role_changes.h"
#include "node/cluster/roles/roots.h"
#include "node/cluster/state/membership.h"
#include "node/cluster/state/node.h"
#include "node/cluster/state/save_requests.h"
#include "node/cluster/state/service_state.h"
#include "node/cluster/state/step_context.h"

namespace guccho::cluster {

struct ReplicaMigrationUses {
  const Config& config_;
  StepContext& step_;
  const SaveRequests& saves_;
  const Membership& nodes_;
  Node* const self_;
  const ManualFailover& manual_;
  const ServiceState& service_;
  Roots& roots_;
  RoleChanges& roles_;
};

class ReplicaMigration : private ReplicaMigrationUses {
 public:
  explicit ReplicaMigration(const ReplicaMigrationUses& uses) : ReplicaMigrationUses(uses) {}

  void look_for_orphans();

 private:
  void track_orphans();
  void migrate_to_orphan();

  std::optional<Instant> looked_at_;
};

}  // namespace guccho::cluster
