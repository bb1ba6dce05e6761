// Whether a replica may replace its data by a full sync.
#include "node/cluster/generation.h"

namespace guccho::cluster {

SyncDecision decide_full_sync(const HeldData& mine, const NodeId& primary, const GenerationInfo& theirs) {
  if (theirs.awaiting_takeover) return SyncDecision::kRefuseAwaiting;
  if (mine.source != primary || mine.generation.value == 0) return SyncDecision::kAccept;
  if (theirs.generation.value == 0 || theirs.loss_accepted) return SyncDecision::kAccept;
  const bool contained = theirs.base <= mine.generation && mine.generation <= theirs.generation;
  return contained ? SyncDecision::kAccept : SyncDecision::kRefuseEmptier;
}

}  // namespace guccho::cluster
