// A worker's pool of fibers for scripts on keys of several primaries.
#pragma once

#include <memory>
#include <vector>

#include "node/runtime/router/commit/script_fiber.h"
#include "node/runtime/router/forwarding/job.h"

namespace guccho::runtime {

class ScriptFibers {
 public:
  // Further scripts wait.
  static constexpr size_t kMostFibers = 16;

  // Returns null if all are in use.
  std::unique_ptr<ScriptFiber> take(const Job& job);
  void give_back(const Job& job, std::unique_ptr<ScriptFiber> fiber);

 private:
  std::vector<std::unique_ptr<ScriptFiber>> idle_;
  size_t count_ = 0;
};

}  // namespace guccho::runtime
