// Records that this node serves less than its shard held.
#pragma once

#include "node/cluster/config.h"
#include "node/cluster/generation.h"
#include "node/cluster/persisted.h"
#include "node/cluster/queries/copy.h"
#include "node/cluster/queries/roster_checks.h"
#include "node/cluster/state/local_data.h"
#include "node/cluster/state/node.h"
#include "node/cluster/state/save_requests.h"
#include "node/cluster/state/step_context.h"

namespace guccho::cluster {

struct LostWritesUses {
  const Config& config_;
  StepContext& step_;
  SaveRequests& saves_;
  Node* const self_;
  OwnRecords& own_;
  LocalData& data_;
  const RosterChecks& roster_checks_;
  const Copies& copies_;
};

class LostWrites : private LostWritesUses {
 public:
  explicit LostWrites(const LostWritesUses& uses) : LostWritesUses(uses) {}

  void note_primary_offset(const Node& sender);
  void record_loss(DataLoss::Kind kind, uint64_t missed_bytes = 0);
  // Before this replica takes the slots of `primary`.
  void record_loss_by_promotion(const Node& primary);

 private:
  int64_t bytes_missed_while_cut_off(const PrimarySighting& sighting) const;
  int64_t bytes_only_in_stopped_sibling(const Node& sibling, const Node& primary) const;
  int64_t missed_bytes_of(const Node& primary) const;
  bool may_be_outdated(const Node& primary) const;
};

}  // namespace guccho::cluster
