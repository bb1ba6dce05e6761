// A transaction's lock on slots of one primary. docs/internals/transactions.md has the protocol.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "node/base/time.h"
#include "node/base/types.h"
#include "node/slots/slots.h"

namespace guccho::locks {

// Random, and not 0.
using LockId = uint64_t;

// After so long a lock ends, whatever has become of its coordinator, unless it is prepared.
inline constexpr Millis kLongestLock{60'000};

enum class Decision : uint8_t { kCommitted, kAborted, kUnknown };

// The owner whose record decides a transaction.
struct Decider {
  LockId lock = 0;       // also the name of the transaction
  uint64_t lineage = 0;  // see Participant
  NodeId shard = {};
  Slot slot = {};  // its owner is asked if the shard has no slots any more
};

struct Prepared {
  Decider decider;
  std::shared_ptr<const std::string> writes = nullptr;  // see writes.h

  // The log has none of the following.
  enum class Doubt : uint8_t {
    kNone,
    kAsking,   // the coordinator has not told the decision, so this owner asks the decider
    kOverdue,  // commands on the slots are refused
    kUnknown,  // likewise, and only an administrator can decide
  };
  Doubt doubt = Doubt::kNone;
  std::optional<Decision> order = {};  // of an administrator
};

struct Lock {
  NodeId coordinator;
  std::vector<Slot> slots = {};
  Instant since{};
  uint64_t part = 0;                      // the last step that has run
  Instant confirmed{};                    // when its coordinator was last known to use it
  std::optional<Prepared> prepared = {};  // the log has such a lock, and no other
};

}  // namespace guccho::locks
