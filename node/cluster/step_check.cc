// The invariants that span several parts. They are checked at the end of each step, before any of its effects.
#include <algorithm>

#include "node/cluster/invariant.h"
#include "node/cluster/rules.h"

namespace guccho::cluster {

Commitments commitments_of(const Core& c) {
  return {.last_vote = c.epochs.last_vote(), .config_epoch = c.self->config_epoch, .is_primary = c.self->is_primary()};
}

void check_step(const Core& c, const Commitments& before) {
  const bool saves = std::ranges::count(c.fx.persist.files(), PersistFile::Kind::kNodesConf, &PersistFile::kind) != 0;
  const bool commits = c.epochs.last_vote() > before.last_vote || c.self->config_epoch > before.config_epoch ||
                       (c.self->is_primary() && !before.is_primary);
  require(!commits || saves, "a vote, an epoch and a promotion are saved in their own step");
  require(!c.view->cluster_ok || (c.loaded && !c.awaiting.active && !c.restart.waits),
          "a node without its data serves nothing");
  require(!c.view->cluster_ok || !c.twin.is_duplicate, "a second process with a node's ID serves nothing");
  const MemberRule& rule = c.view->member_rule;
  require(!rule.active || rule.closed || c.members.opened || !c.self->owns_slots(),
          "a primary acknowledges nothing before a majority has its roster");
}

}  // namespace guccho::cluster
