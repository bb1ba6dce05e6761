// The source's course through one move of slots, as a pure state machine. A driver performs each step and reports its
// result: migration/slot_move.cc with sockets and keys, and the simulator with a model of both.
//
// The source serves while it copies. When little is left and the target's replicas follow, it tries the switch: all
// commands on the slots wait, the rest is sent, and the target offers a claim. A switch that takes too long is given
// up, and tried again with more time. Writers that outrun the copy are slowed down, so a move ends at any rate.
#pragma once

#include <cstdint>
#include <optional>

#include "node/base/time.h"

namespace guccho::cluster {

struct MoveStep {
  enum class Kind : uint8_t {
    kOpen,      // the target begins to take copies
    kSend,      // keys, and changes of keys
    kRest,      // clients that waited get their turn
    kSave,      // the target's shard puts the copy into its snapshot files
    kSync,      // the target's shard confirms all that was sent
    kPrepare,   // the same, and the target offers a claim
    kHandOver,  // the voters decide on the claim
    kFinish,    // the slots are the target's: the source deletes its keys
    kAbort,     // no claim was made: the target deletes its copy
    kLeave,     // the claim has failed: the target finds that out itself
    kEnd,
  };
  // The commands on the moving slots that wait during the step.
  enum class Hold : uint8_t { kNone, kWrites, kAll };

  Kind kind = Kind::kOpen;
  Hold hold = Hold::kNone;
  Instant until{};  // the step reports kMore by then
};

struct StepResult {
  enum class Kind : uint8_t { kDone, kMore, kFailed };
  Kind kind = Kind::kDone;
  // Of kSend. It is done when nothing is left to send.
  bool scanned = false;  // each key has been sent once
  bool blocked = false;  // it waits for something other than the link
  uint64_t backlog = 0;  // bytes of changes that are left to send
  uint64_t memory = 0;   // that the source spends on them
};

class MoveProtocol {
 public:
  explicit MoveProtocol(Instant now);

  const MoveStep& step() const { return step_; }
  void advance(Instant now, const StepResult& result);
  // The next advance() ends the move, unless the voters have been asked.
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
  int setbacks_ = 0;    // sends after which the backlog was no smaller
  Micros throttle_{0};  // for so long writes wait during the next send
};

}  // namespace guccho::cluster
