// Finds a checkpoint in a chain by a binary search over the heads of its segments.
#pragma once

#include "operator/transfer/backups/chain.h"

namespace guccho::transfer {

struct FoundCheckpoint {
  Moment moment;                      // with only its own time
  std::vector<std::string> segments;  // that a restore needs; an empty name stands for a missing one
  // The state at the wanted time lies between these two. Nullopt: the later one is not known.
  LogPlace place;
  std::optional<LogPlace> next = std::nullopt;

  UnixMillis time() const { return moment.times.front(); }
};

// The last checkpoint up to `time`, which lies in a window of the tip.
Result<FoundCheckpoint> find_checkpoint(Store& store, const Backup& base, const ChainTip& tip, UnixMillis time);

}  // namespace guccho::transfer
