// Commands on keys of several workers. Their worker seizes the exclusive section in the middle of its turn and runs
// them on the data of all. To park the others costs more than many commands do, so it keeps the section for the turn's
// other commands, up to kLongestHold.
//
// While the section is held, any worker's log batch may get writes to any slot. So one batch is appended before another
// one is written to.
#pragma once

#include <cstdint>
#include <functional>
#include <vector>

#include "node/locks/lock_table.h"
#include "node/runtime/worker/connection/connection.h"

namespace guccho::runtime {

class NodeState;
class Worker;

// A command or transaction of a connection, to be run in the exclusive section.
struct SectionJob {
  uint64_t client_id = 0;
  bool writes = false;        // a pause of writes holds it back
  locks::Request slots = {};  // so do locks on these
  std::function<void(Connection&)> run;
};

class SectionAccess {
 public:
  SectionAccess(Worker& worker, NodeState& node) : worker_(worker), node_(node) {}

  // Queues the job for a section of its own.
  void request(SectionJob job);

  // True: the data of all workers may be used until the unit ends. False: the next turn tries again.
  bool take();
  // False: the connection is held, and dispatched again in a later turn.
  bool take_for(Connection& c);
  // A script has seized the section by itself.
  void note_seized();
  bool is_seized() const { return seized_; }
  // While the section is held: runs `work`, in which `other` executes commands.
  void act_for(Worker& other, const std::function<void()>& work);
  void release();
  void release_if_held_long();

  // Whether retry() has work.
  bool is_wanted() const;
  void retry();

 private:
  Worker& worker_;
  NodeState& node_;
  bool seized_ = false;         // this worker holds the exclusive section
  bool wants_section_ = false;  // it was refused
  uint64_t seized_at_ = 0;
  std::vector<uint64_t> section_waiters_;  // connections
};

}  // namespace guccho::runtime
