// The steps that the source takes in one slot move, as a pure state machine. A driver performs each step and reports
// the result. The real driver is migration/slot_move.cc; the simulator has its own, with modelled sockets and keys.
//
// The source keeps serving while it copies. When little is left and the target's replicas keep up, the source tries the
// *switch*: it holds all commands on the slots and sends the rest, and the target offers a claim. If the switch takes
// too long, the source gives up and retries with more time. Writers that outrun the copy are slowed down, so a move
// ends at any write rate.
#pragma once

#include <cstdint>
#include <optional>

#include "node/base/time.h"

namespace guccho::cluster {

struct MoveStep {
  enum class Kind : uint8_t {
    kOpen,      // the target gets ready to receive keys
    kSend,      // the source sends keys, and later changes to them
    kRest,      // a short pause, in which the commands that had to wait can run
    kSave,      // the target and its replicas save the received keys in their snapshot files
    kSync,      // the target's shard confirms all that was sent
    kPrepare,   // like kSync; the target then offers a claim, which proposes it as the slots' new owner
    kHandOver,  // the voters decide whether the target becomes the owner
    kFinish,    // the target owns the slots now: the source deletes its keys
    kAbort,     // the move ends before the voters were asked: the target deletes its copy
    kLeave,     // the voters have not confirmed the move: the source stops, and the target finds out by itself
    kEnd,
  };
  // Says which commands on the moving slots must wait during the step.
  enum class Hold : uint8_t { kNone, kWrites, kAll };

  Kind kind = Kind::kOpen;
  Hold hold = Hold::kNone;
  Instant until{};  // the deadline: an unfinished step then reports kMore
};

struct StepResult {
  enum class Kind : uint8_t { kDone, kMore, kFailed };
  Kind kind = Kind::kDone;
  // Only a kSend step sets the fields below. That step reports kDone when nothing is left to send.
  bool scanned = false;  // true once every key has been sent at least once
  bool blocked = false;  // true if a big value cannot be sent until a snapshot of the source has ended
  uint64_t backlog = 0;  // bytes of changes that are left to send
  uint64_t memory = 0;   // bytes of memory that the backlog uses on the source
};

class MoveProtocol {
 public:
  explicit MoveProtocol(Instant now);

  const MoveStep& step() const { return step_; }
  void advance(Instant now, const StepResult& result);
  // Makes the next advance() abort the move. Has no effect once the voters have been asked.
  void cancel() { cancelled_ = true; }

 private:
  MoveStep next(Instant now, const StepResult& result);
  MoveStep after_send(Instant now, const StepResult& result);
  MoveStep after_sync(Instant now, bool done);
  MoveStep give_up_switch(Instant now);
  MoveStep send_step(Instant now) const;
  void pace(const StepResult& result);

  MoveStep step_;
  Instant step_began_;
  bool cancelled_ = false;
  bool saved_ = false;
  bool replicas_lag_ = false;
  int slow_syncs_ = 0;
  Micros switch_time_;
  std::optional<uint64_t> last_backlog_;
  int setbacks_ = 0;    // counts the sends that did not shrink the backlog
  Micros throttle_{0};  // how long writes wait during the next send
};

}  // namespace guccho::cluster
