// The requests that an owner serves. Each function that returns a Call only builds the request.
#pragma once

#include "node/locks/known_owners.h"
#include "tests/sim/commit/shard.h"

namespace guccho::sim::commit {

struct Step {
  enum class Kind : uint8_t { kRun, kExtend, kConfirm, kPrepare, kDecide };
  Kind kind = Kind::kRun;
  locks::LockId lock = 0;
  uint64_t number = 0;
  std::vector<Slot> slots = {};  // kRun reads them, kExtend locks them, and kDecide records them as the owners.
  Postings writes = {};
  locks::Decider decider = {};

  // The step first tries the lock of these slots, and reads them.
  struct AtOnce {
    NodeId coordinator;
    std::vector<Slot> slots;
    locks::KnownOwner known;
    UnixMillis clock;
  };
  std::optional<AtOnce> at_once = {};
  Event on_decision = [] {};
};

// What a decider logs of its replies. It ends like a whole command.
std::string print_replies(int64_t sum);

// The request's client is the ID of the lock.
Call lock_call(World& world, Node& node, const NodeId& coordinator, const locks::Request& request, bool writes);
Call step_call(World& world, Node& node, const Step& step);
Call finish_call(World& world, Node& node, locks::LockId id, locks::Decision decision);
Call ask_call(World& world, const locks::Decider& decider);
// A node that does not own `slot` refuses.
Call prepares_call(Node& node, uint64_t lineage, std::optional<Slot> slot);

void carry_out(World& world, Node& node, const locks::Ruling& ruling);
void wake_waiters(World& world, Node& node);

}  // namespace guccho::sim::commit
