// Decides what `acknowledge auto` means at present. It means `replica`, unless a member cannot take part in that mode.
#include <utility>

#include "node/cluster/in_sync/in_sync_replicas.h"

namespace guccho::cluster {

// A silent member gives no reason for the weaker mode, since a restart could otherwise end the promise.
void InSyncReplicas::review_mode() {
  if (obstacle_version_ == step_->changes.version()) return;
  std::string_view obstacle;
  for (const Node* n : *nodes_) {
    if (!n->is_peer()) continue;
    if (n->is_other_server()) obstacle = "OtherServer";
    if (obstacle.empty() && n->is_guccho() && !n->version.is_safe_by_default()) obstacle = "OlderRelease";
  }
  if (std::exchange(obstacle_, obstacle) != obstacle) step_->changed(Urgency::kNow);
  obstacle_version_ = step_->changes.version();
}

std::string_view InSyncReplicas::fallback() const {
  return config_.acknowledge == Acknowledge::kAuto ? obstacle_ : std::string_view();
}

bool InSyncReplicas::is_required() const {
  return config_.acknowledge != Acknowledge::kPrimary && fallback().empty();
}

bool InSyncReplicas::binds_shard() const {
  return is_required() || acceptor_->in_sync_sets().binding(primary_or_self(*self_).id) != nullptr;
}

}  // namespace guccho::cluster
