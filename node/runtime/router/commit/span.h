// A transaction over several primaries, at its coordinator: what it needs, and what its attempts have learned.
// docs/internals/transactions.md has the protocol.
#pragma once

#include <flat_map>
#include <functional>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "node/locks/known_owners.h"
#include "node/runtime/router/commit/ending.h"
#include "node/runtime/router/commit/finishes.h"
#include "node/runtime/router/commit/script_fiber.h"
#include "node/runtime/router/forwarding/client.h"

namespace guccho::runtime {

class Attempt;
using Words = std::span<const std::string_view>;

struct Span {
  // Adds the transaction's commands. It runs once for each attempt.
  using Body = std::function<Steps(Attempt&)>;

  // One for each worker.
  struct Shared {
    ScriptFibers fibers;
    Finishes finishes;
    locks::KnownOwners owners;
  };
  enum class Kind : uint8_t {
    kRepeatable,
    kWatched,  // it cannot begin again, so it gives its owners more time
    kJoined,   // of several transactions that can also run apart. It takes its locks once, and does not pause
  };
  struct SlotNeed {
    commands::Part::Need need = commands::Part::Need::kRead;
    uint64_t stored_bytes = 0;
  };
  struct Needs {
    std::flat_map<Slot, SlotNeed> slots;
    std::vector<std::string> copied_keys;  // their copies come with the locks
    bool predicts = false;                 // see copies.h
    bool wants_all = false;                // each lock is a primary lock
  };
  struct Setbacks {
    uint32_t conflicts = 0;    // attempts that could not lock a further slot
    uint32_t lost_places = 0;  // waits for a lock that timed out
    uint32_t silent_steps = 0;
    std::set<NodeId> refusers;     // the owners that could not grant their last lock, other than for a conflict
    std::vector<Slot> stalled_at;  // of the owner whose lock it lacks now
  };

  Job& job;
  Shared& shared;
  const commands::Caller caller = job.caller();
  Kind kind = Kind::kRepeatable;
  bool has_fallback = false;                      // it can run without locks: see Ending::Cause::kCannotLock
  std::optional<std::vector<Slot>> awaited = {};  // if this is set, it only tries its other slots
  std::optional<Millis> longest_wait = {};        // for each lock
  // Set while a key is reserved for the job's client (peeks.h). It is called before any wait for a lock.
  std::function<void()> end_turn = {};
  Needs needs = {};
  Setbacks setbacks = {};
  Ending ending = {};  // of the last attempt

  void need(Slot slot, SlotNeed more);
  void need(const commands::CommandSpec& spec, Words args);

  // Tells the job of the writes in `ending`, for WAIT.
  void note_writes() const;
  // Makes attempts until one commits or fails for good. The job outlives its client meanwhile.
  Steps run(const Body& body);
  // Without locks, each slot's commands are a transaction of their own, and an error is their reply.
  Steps run_unlocked(const Body& body);
};

}  // namespace guccho::runtime
