// Makes fibers on demand, and keeps them.
#include "node/runtime/router/commit/script_fibers.h"

namespace guccho::runtime {

std::unique_ptr<ScriptFiber> ScriptFibers::take(const Job& job) {
  if (idle_.empty()) {
    if (count_ == kMostFibers) return nullptr;
    auto fiber = std::make_unique<ScriptFiber>(job.worker.node());
    if (!fiber->is_usable()) return nullptr;
    ++count_;
    return fiber;
  }
  std::unique_ptr<ScriptFiber> fiber = std::move(idle_.back());
  idle_.pop_back();
  return fiber;
}

void ScriptFibers::give_back(const Job& job, std::unique_ptr<ScriptFiber> fiber) {
  if (idle_.empty() && count_ == kMostFibers) job.jobs.wake_sleepers();
  idle_.push_back(std::move(fiber));
}

}  // namespace guccho::runtime
