// Replica migration: a primary that lost its last working replica is given one of a primary that has several.
#include "node/cluster/roles/replica_migration.h"

#include <fmt/core.h>

#include "node/cluster/copy/local_copy.h"
#include "node/cluster/failover/manual_failover.h"
#include "node/cluster/files/state_files.h"
#include "node/cluster/roles/role_changes.h"
#include "node/cluster/state/service_state.h"

namespace guccho::cluster {
namespace {

// Time for the failed replica to come back, or for a failover to settle (Redis' number).
constexpr Millis kMigrationDelay{5000};

size_t working_replicas(const Node& primary) {
  return static_cast<size_t>(std::count_if(primary.replicas.begin(), primary.replicas.end(),
                                           [](const Node* r) { return !r->has(bus::kFlagFail | bus::kFlagPfail); }));
}

bool is_orphan(const Node& n) {
  return n.is_primary() && !n.has(bus::kFlagFail | bus::kFlagPfail) && n.owns_slots() && n.has(bus::kFlagMigrateTo) &&
         working_replicas(n) == 0;
}

}  // namespace

void ReplicaMigration::track_orphans() {
  for (const Node* n : *nodes_) {
    if (!is_orphan(*n)) {
      n->orphaned_since.reset();
    } else if (!n->orphaned_since) {
      n->orphaned_since = now();
    }
  }
}

void ReplicaMigration::migrate_to_orphan() {
  const Node* mine = self_->primary;
  if (!config_.allow_replica_migration || !service_.state_ok || mine == nullptr || manual_failover_->is_running() ||
      mine->failed())
    return;
  if (working_replicas(*mine) <= static_cast<size_t>(config_.migration_barrier)) return;
  const Node* target = nullptr;
  size_t most = 0;
  for (const Node* n : *nodes_) {
    if (!n->is_primary()) continue;
    most = std::max(most, working_replicas(*n));
    if (target == nullptr && n->orphaned_since && now() - *n->orphaned_since > kMigrationDelay) target = n;
  }
  // Only from the primaries with the most replicas, and of those replicas only the one with the smallest name moves.
  if (target == nullptr || most < 2) return;
  const Node* mover = nullptr;
  for (const Node* n : *nodes_) {
    if (!n->is_primary() || working_replicas(*n) != most) continue;
    for (const Node* r : n->replicas) {
      if (!r->has(bus::kFlagFail | bus::kFlagPfail) && (mover == nullptr || r->id < mover->id)) mover = r;
    }
  }
  if (mover != self_) return;
  step_->notice(fmt::format("Following the primary {}, which has no working replica", target->id.view()));
  copy_->release_redundant_copy();
  roles_.follow(*target, "it has no working replica");
}

void ReplicaMigration::look_for_orphans() {
  if (!self_->is_replica() || (looked_at_ && now() - *looked_at_ < nodes_->pace())) return;
  looked_at_ = now();
  track_orphans();
  if (files_->can_save()) migrate_to_orphan();
}

}  // namespace guccho::cluster
