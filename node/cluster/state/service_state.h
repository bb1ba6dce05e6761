// Whether this node serves its slots, and all that can keep it from that.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

#include "node/cluster/view.h"

namespace guccho::cluster {

// A manual failover, as the primary or as its replica (manual_failover.cc).
struct ManualFailover {
  std::optional<Instant> until;              // nothing: none is under way
  NodeId replica;                            // primary side: who asked
  bool writes_stopped = false;               // primary side: the runtime said so, our offset is final
  std::optional<ReplOffset> primary_offset;  // replica side: the final offset of the primary
  bool may_start = false;                    // replica side: ask for votes now, with FORCEACK
  bool accepts_loss = false;                 // replica side: also as no member
  std::optional<Instant> catches_up_until;   // replica side: it then starts without the primary's last writes
};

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
