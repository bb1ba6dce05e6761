// A primary's own jobs about older locks and decisions, on worker 0. locks/recovery.h has the rules. The jobs end a
// lock by a step to this node itself, so that the lock's workers do it.
#pragma once

#include <set>

#include "node/locks/lock.h"
#include "node/runtime/router/forwarding/job.h"
#include "node/runtime/worker/execution/owner_steps.h"

namespace guccho::runtime {

class LockRecovery {
 public:
  struct Uses {
    OwnerSteps& owner_steps;
    Jobs& jobs;
  };
  LockRecovery(WorkerState& worker, const Uses& uses) : worker_(worker), uses_(uses) {}

  // A slot move or a shutdown waits for step().
  bool is_urgent() const;
  void step(Instant now);

 private:
  Steps check_lock(Job& job, locks::LockId id);
  Steps forget_decisions(Job& job);
  Steps survey_all(Job& job);

  WorkerState& worker_;
  const Uses uses_;
  Instant next_step_{};
  // The jobs that run.
  std::set<locks::LockId> checked_;
  bool forgets_ = false;
  bool surveys_ = false;
};

}  // namespace guccho::runtime
