// Whether this node serves its slots, and all that can keep it from that.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

#include "node/cluster/member_wait.h"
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

// A primary's side of `acknowledge replica` (members.cc).
struct MemberState {
  // A replica that replies wait for.
  struct Awaited {
    bus::Roster::Entry member;
    uint64_t since_version = 0;            // of the rule
    std::optional<ReplOffset> needs = {};  // to have each write that was acknowledged without it
    ReplOffset received = {};
    Instant progress_at{};
    bool keeps_up = true;
    bool listed = false;  // some roster has named it
    bool is_whole() const { return needs && received >= *needs; }
  };
  MemberRule rule;
  std::vector<Awaited> awaited;
  bool proposed = false;  // this node has made a roster since the rule became active
  bool opened = false;    // ... and a majority has stored one
  Instant serves_since{};
  Instant reviewed_at{};
  // The end of the log at the last two marks. A replica that has the older one is near enough to join.
  ReplOffset older_mark;
  ReplOffset newer_mark;
  Instant marked_at{};
  Instant query_at{};
  std::optional<Instant> port_check_until = {};  // set while a running replica is about to be dropped
  std::vector<NodeId> confirmed_members;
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
