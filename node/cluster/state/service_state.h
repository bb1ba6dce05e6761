// Whether this node serves its slots, and all that can keep it from that.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

#include "node/cluster/view.h"

namespace guccho::cluster {

// Back after not running for a while (absence.cc).
struct Absence {
  bool active = false;
  uint64_t number = 0;
  Instant since{};           // the return
  CurrentEpoch epoch;        // what we knew then
  bool long_enough = false;  // for others to have replaced us
};

struct ServiceState {
  bool state_ok = false;
  DownReason down_reason = DownReason::kLoading;
  std::string_view shard_waits;  // see shard_wait.cc

  bool started_as_primary = false;        // and nothing has changed that since
  std::optional<Instant> minority_since;  // last time we could not reach a majority
  std::optional<Instant> served_until;    // the last time that this process served slots
  Absence absence;
};

}  // namespace guccho::cluster
