// One step of a transaction over several primaries (docs/internals/transactions.md). A router sends it as a
// transaction:
//
//   MULTI
//   MULTI <step> <lock> <number> <need> <coordinator> <bytes> <clock> <copies> <detail>
//
// A node that does not know the second line discards the transaction. CHECK has only one MULTI, without the last three
// words. Unless runs_commands() holds, the queued commands only name slots.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "node/base/time.h"
#include "node/base/types.h"

namespace guccho::commands {

struct Part {
  enum class Step : uint8_t {
    kNone,
    kCheck,  // the connection's watch
    kTryLock,
    kLock,       // waits for its turn
    kFirstLock,  // waits ahead of all others, since its transaction is running
    kPart,
    kUnlock,  // also aborts a prepared lock
    kConfirm,
    kPrepare,  // the detail is the decider
    kDecide,   // the detail has a slot of each prepared owner
    kFinish,
    kGiveUp,        // ends the lock unless it is prepared
    kAsk,           // the detail is the decider
    kListPrepared,  // for the lineage `lock`; the detail has slots that the node must own
    // These two try the lock, run the commands, and prepare or decide. After a refusal the lock does not exist.
    kPrepareAtOnce,  // the detail is that of kPrepare
    kDecideAtOnce,   // the detail is that of kDecide, the permit and the lineage
    kProbe,          // does nothing
  };
  // The node refuses the step as it would refuse such a command. A part's lock has been judged, so it needs kRead.
  enum class Need : uint8_t {
    kRead,
    kKeep,  // the transaction writes elsewhere, so a successor must keep the lock
    kWrite,
    kStore,  // writes that need memory
  };

  // The details of other steps.
  static constexpr std::string_view kWholePrimary = "all";  // of a lock: see locks/lock_table.h
  // Of kPart: its changes are announced as the event whose class and name follow. Class 0 announces nothing.
  static constexpr std::string_view kAsEvent = "event ";
  // Of the last kPart: its commands run only at the commit, so they need no journal. They must not be able to fail.
  static constexpr std::string_view kDeferred = "deferred";
  // Ends the detail of a prepare or a decision, if the lock has the commands of several transactions.
  static constexpr std::string_view kShared = "shared";
  // Ends the detail of kAsk. The answer "committed" is then the reply to kDecideAtOnce, if there was one.
  static constexpr std::string_view kWithReplies = "replies";
  // Of kFinish: nobody waits for the reply, so it may leave with the link's next one.
  static constexpr std::string_view kUnhurried = "unhurried";

  Step step = Step::kNone;
  Need need = Need::kRead;
  uint64_t lock = 0;
  uint64_t number = 0;  // a lock's parts count from 1; not 0 if a lock gets further slots
  NodeId coordinator = {};
  uint64_t bytes = 0;  // of a lock: its parts will store so much, as far as the coordinator knows

  UnixMillis clock{};
  bool wants_copies = false;  // of the keys of the last queued command, which does not run
  std::string detail = {};

  explicit operator bool() const { return step != Step::kNone; }
  bool is_about_lock() const { return step > Step::kCheck; }
  bool is_at_once() const { return step == Step::kPrepareAtOnce || step == Step::kDecideAtOnce; }
  bool tries_lock() const { return step == Step::kTryLock || is_at_once(); }
  bool takes_lock() const { return tries_lock() || step == Step::kLock || step == Step::kFirstLock; }
  bool takes_primary_lock() const { return takes_lock() && detail == kWholePrimary; }
  bool runs_commands() const {
    return step == Step::kPart || step == Step::kConfirm || step == Step::kPrepare || is_at_once();
  }
  // Whether it may commit or undo the tentative writes of an earlier step.
  bool ends_lock() const { return step >= Step::kUnlock && step <= Step::kAsk && step != Step::kPrepare; }
};

Part::Need need_of(uint32_t command_flags);
uint32_t flags_of(Part::Need need);
// The words are valid during the call.
void with_words(const Part& part, const std::function<void(std::span<const std::string_view>)>& use);
// Nothing: these words of MULTI are no part.
std::optional<Part> parse_part(std::span<const std::string_view> words);

// The errors of a part. Nothing of it has run now.
inline constexpr std::string_view kLockBusy = "TRYAGAIN Another transaction over several primaries has the slots";
inline constexpr std::string_view kLockPaused = "TRYAGAIN Clients are paused";
inline constexpr std::string_view kSlotMoving = "TRYAGAIN A slot of the transaction is moving";
inline constexpr std::string_view kOtherServer =
    "CROSSSLOT A member runs Redis or Valkey, so a command cannot use keys of several primaries";
inline constexpr std::string_view kLockEnded = "LOCKENDED The lock has ended without its coordinator";
inline constexpr std::string_view kNotAtOnce = "TRYAGAIN The transaction must take its locks first";
inline constexpr std::string_view kWouldWake =
    "WOULDWAKE A client waits for a key, so the transactions need a commit each";
// The refusal of a command on a router's shared link begins so. The slot follows.
inline constexpr std::string_view kSlotLocked = "TRYAGAIN A transaction over several primaries holds slot ";
// It follows kLockBusy or the slot, if the lock waits for a decider.
inline constexpr std::string_view kInDoubt = ". It is in doubt: ";

// Likewise for a script that was undone. The router runs it again, with locks.
inline constexpr std::string_view kScriptSpans = "TRYAGAIN The script needs other slots than ";
// See resp::kFollowsInChain.
inline constexpr std::string_view kBehindFailure = "TRYAGAIN An earlier command of the pipeline has failed";

}  // namespace guccho::commands
