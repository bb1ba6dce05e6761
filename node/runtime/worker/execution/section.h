// Commands on keys of several workers. Their worker seizes the exclusive section in the middle of its turn and runs
// them on the data of all. To park the others costs more than many commands do, so it keeps the section for the turn's
// other commands, up to kLongestHold.
//
// While the section is held, any worker's log batch may get writes to any slot. So one batch is appended before another
// one is written to.
#pragma once

#include <cstdint>
#include <functional>

#include "node/runtime/worker/core/worker_state.h"

namespace guccho::runtime {

class SectionAccess {
 public:
  explicit SectionAccess(WorkerState& worker) : worker_(worker) {}

  // True: the data of all workers may be used until the unit ends. False: the next turn tries again.
  bool take();
  bool was_refused() const { return wants_section_; }
  // A script has seized the section by itself.
  void note_seized();
  bool is_seized() const { return seized_; }
  // While the section is held: runs `work`, in which `other` executes commands.
  void act_for(WorkerState& other, const std::function<void()>& work);
  void release();
  void release_if_held_long();

 private:
  WorkerState& worker_;
  NodeState& node_ = worker_.node();
  bool seized_ = false;         // this worker holds the exclusive section
  bool wants_section_ = false;  // it was refused
  uint64_t seized_at_ = 0;
};

}  // namespace guccho::runtime
