// Records that this node serves less than its shard held.
#pragma once

#include "node/cluster/context.h"
#include "node/cluster/state/local_data.h"

namespace guccho::cluster {

class LostWrites : Context {
 public:
  using Context::Context;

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
