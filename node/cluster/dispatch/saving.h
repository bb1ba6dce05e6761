// Writes the two state files at the end of a step.
#pragma once

#include <optional>
#include <utility>
#include <vector>

#include "node/cluster/dispatch/snapshot.h"
#include "node/cluster/persisted.h"
#include "node/cluster/quorum/acceptor.h"
#include "node/cluster/roles/roots.h"
#include "node/cluster/state/candidacy.h"
#include "node/cluster/state/membership.h"
#include "node/cluster/state/node.h"
#include "node/cluster/state/save_requests.h"
#include "node/cluster/state/step_context.h"
#include "node/cluster/state/voter_register.h"

namespace guccho::cluster {

struct SavingUses {
  StepContext& step_;
  SaveRequests& saves_;
  Membership& nodes_;
  Node* const self_;
  OwnRecords& own_;
  const VoterRegister& electorate_;
  ListState& lists_;
  Candidacy& election_;
  const Acceptor& acceptor_;
  Roots& roots_;
  Snapshots& snapshots_;
};

class Saving : private SavingUses {
 public:
  explicit Saving(const SavingUses& uses) : SavingUses(uses) {}

  // At the end of a step: fills its persist group.
  void save_if_due();
  void on_event(const DiskStatus& e);

 private:
  void note_what_is_due();
  std::vector<NodeId> shard_members() const;
  std::vector<std::pair<NodeId, NodeId>> shards_to_remember() const;

  std::optional<Instant> saved_at_;
  std::optional<Instant> save_later_since_;
};

}  // namespace guccho::cluster
