// A transaction that a router sends on behalf of a transaction over several primaries (docs/transactions.md). It begins
//
//   MULTI <step> <lock> <number> <need> <coordinator> <bytes>
//
// For all steps but PART and LASTPART, the queued commands only name the slots, and do not run.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "node/base/types.h"

namespace guccho::commands {

struct Part {
  enum class Step : uint8_t {
    kNone,
    kTryLock,
    kLock,       // waits for its turn
    kFirstLock,  // waits ahead of all others, since its transaction is running
    kCheck,      // the connection's watch
    kPart,
    kLastPart,  // releases the lock
    kUnlock,
  };
  // The node refuses the step as it would refuse such a command. A part's lock has been judged, so it needs kRead.
  enum class Need : uint8_t {
    kRead,
    kKeep,  // the transaction writes elsewhere, so a successor must keep the lock
    kWrite,
    kStore,  // writes that need memory
  };

  Step step = Step::kNone;
  Need need = Need::kRead;
  uint64_t lock = 0;
  uint64_t number = 0;  // a lock's parts count from 1
  NodeId coordinator = {};
  uint64_t bytes = 0;  // of a lock: its parts will store so much, as far as the coordinator knows

  explicit operator bool() const { return step != Step::kNone; }
  bool takes_lock() const { return step == Step::kTryLock || step == Step::kLock || step == Step::kFirstLock; }
  bool runs_commands() const { return step == Step::kPart || step == Step::kLastPart; }
};

inline constexpr size_t kPartWords = 7;
inline constexpr size_t kMostSpanningCommands = 100'000;
inline constexpr std::string_view kTooManyCommands =
    "CROSSSLOT A transaction over several primaries has at most 100000 commands";

Part::Need need_of(uint32_t command_flags);
uint32_t flags_of(Part::Need need);
std::vector<std::string> words_of(const Part& part);
// Nothing: these words of MULTI are no part.
std::optional<Part> parse_part(std::span<const std::string_view> words);

// The errors of a part. Nothing of it has run now.
inline constexpr std::string_view kLockBusy = "TRYAGAIN Another transaction over several primaries has the slots";
inline constexpr std::string_view kLockPaused = "TRYAGAIN Clients are paused";
inline constexpr std::string_view kLockUnknown = "NOLOCK This node does not know the lock";
inline constexpr std::string_view kLockEnded = "LOCKENDED The lock has ended without its coordinator";
inline constexpr std::string_view kPartRan = "PARTRAN The part has run, and its reply was not kept";
// The refusal of a command on a router's shared link begins so. The slot follows.
inline constexpr std::string_view kSlotLocked = "TRYAGAIN A transaction over several primaries holds slot ";

}  // namespace guccho::commands
