// The commands that wait for the exclusive section.
#pragma once

#include <functional>
#include <vector>

#include "node/locks/lock_table.h"
#include "node/runtime/worker/connection/connection.h"
#include "node/runtime/worker/connection/connection_table.h"
#include "node/runtime/worker/core/worker_state.h"
#include "node/runtime/worker/execution/unit_end.h"
#include "node/runtime/worker/lookup/lock_gate.h"

namespace guccho::runtime {

// A command or transaction of a connection, to be run in the exclusive section.
struct SectionJob {
  uint64_t client_id = 0;
  bool writes = false;        // a pause of writes holds it back
  locks::Request slots = {};  // so do locks on these
  std::function<void(Connection&)> run;
};

class SectionJobs {
 public:
  struct Uses {
    LockGate& lock_gate;
    ConnectionTable& connections;
    UnitEnd& unit_end;
  };
  SectionJobs(WorkerState& worker, const Uses& uses) : worker_(worker), uses_(uses) {}

  // Queues the job for a section of its own.
  void request(SectionJob job);
  // The jobs that a pause or a lock has held back try again.
  void release_paused();

 private:
  bool is_paused(const SectionJob& job) const;

  WorkerState& worker_;
  NodeState& node_ = worker_.node();
  const Uses uses_;
  std::vector<SectionJob> paused_;
};

}  // namespace guccho::runtime
