// The invariants that span several parts. They are checked at the end of each step, before any of its effects.
#include "node/cluster/dispatch/step_check.h"

#include "node/cluster/acceptor/acceptor.h"
#include "node/cluster/in_sync/in_sync_replicas.h"
#include "node/cluster/incarnations/incarnations.h"
#include "node/cluster/invariant.h"
#include "node/cluster/recovery/recovery.h"

namespace guccho::cluster {

StepCheck::Commitments StepCheck::commitments() const {
  return {.last_vote = acceptor_->last_vote(), .config_epoch = self_->config_epoch, .is_primary = self_->is_primary()};
}

void StepCheck::check(const Commitments& before) const {
  const bool saves =
      std::ranges::count(step_->fx.persist.files(), PersistFile::Kind::kNodesConf, &PersistFile::kind) != 0;
  const bool commits = acceptor_->last_vote() > before.last_vote || self_->config_epoch > before.config_epoch ||
                       (self_->is_primary() && !before.is_primary);
  require(!commits || saves, "a vote, an epoch and a promotion are saved in their own step");
  recovery_->check();
  incarnations_->check();
  in_sync_->check();
}

}  // namespace guccho::cluster
