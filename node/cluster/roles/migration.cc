// Moves a spare replica to an *orphan*, a primary that has lost its last working replica. Redis does the same.
#include <fmt/core.h>

#include "node/cluster/availability/availability.h"
#include "node/cluster/copy/local_copy.h"
#include "node/cluster/failover/manual_failover.h"
#include "node/cluster/files/state_files.h"
#include "node/cluster/roles/roles.h"

namespace guccho::cluster {
namespace {

// A replica waits this long before it moves to an orphan, since the orphan's own replica might still come back.
constexpr Millis kMigrationDelay{5000};

size_t working_replicas(const Node& primary) {
  return static_cast<size_t>(
      std::ranges::count_if(primary.replicas, [](const Node* r) { return !r->has(kUnreachable); }));
}

}  // namespace

void Roles::track_orphans() {
  for (const Node* n : *nodes_) {
    std::optional<Orphan>& orphan = orphans_[*n];
    if (!is_slot_owner(*n) || n->has(kUnreachable) || !n->has(bus::kFlagMigrateTo) || working_replicas(*n) != 0) {
      orphan.reset();
    } else if (!orphan || orphan->replicas_gained != n->replicas_gained) {
      orphan = {now(), n->replicas_gained};
    }
  }
}

void Roles::migrate_to_orphan() {
  const Node* primary = self_->primary;
  if (!config_.allow_replica_migration || !availability_->is_serving() || manual_failover_->is_running()) return;
  if (primary == nullptr || primary->failed() ||
      working_replicas(*primary) <= static_cast<size_t>(config_.migration_barrier))
    return;
  const Node* target = nullptr;
  size_t most = 0;
  for (const Node* n : *nodes_) {
    if (n->is_primary()) most = std::max(most, working_replicas(*n));
    if (target == nullptr && orphans_[*n] && now() - orphans_[*n]->since > kMigrationDelay) target = n;
  }
  if (target == nullptr || most < 2) return;
  // Of the replicas in the largest shards, only the one with the smallest ID moves.
  const auto mover = std::ranges::find_if(*nodes_, [&](const Node* n) {
    return n->primary != nullptr && n->primary->is_primary() && !n->has(kUnreachable) &&
           working_replicas(*n->primary) == most;
  });
  if (*mover != self_) return;
  step_->notice(fmt::format("Following the primary {}, which has no working replica", target->id.view()));
  copy_->release_redundant_copy();
  follow(*target, "it has no working replica");
}

void Roles::tick() {
  if (!self_->is_replica() || (looked_at_ && now() - *looked_at_ < nodes_->pace())) return;
  looked_at_ = now();
  track_orphans();
  if (files_->can_save()) migrate_to_orphan();
}

}  // namespace guccho::cluster
