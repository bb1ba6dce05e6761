// A transaction's lock on slots of one primary. docs/transactions.md has the protocol.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "node/base/time.h"
#include "node/base/types.h"
#include "node/slots/slots.h"

namespace guccho::locks {

// Random, and not 0.
using LockId = uint64_t;

// After so long a lock ends, whatever has become of its coordinator.
inline constexpr Millis kLongestLock{60'000};

struct Lock {
  NodeId coordinator;
  std::vector<Slot> slots = {};
  bool logged = false;  // the replicas have it too
  Instant since{};
  UnixMillis clock{};  // of its first part. Keys do not expire between parts
  // The last part that wrote, for a coordinator that sends it again.
  uint64_t part = 0;
  std::string reply = {};  // empty: it was too long to keep
};

}  // namespace guccho::locks
