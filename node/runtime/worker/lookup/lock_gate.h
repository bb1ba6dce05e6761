// Keeps a worker's commands off the slots that transactions over several primaries have locked.
//
// A lock is taken by its slots' worker, or in the exclusive section. So a command that asks on the thread where it
// runs, just before it runs, cannot meet one.
#pragma once

#include <span>
#include <string_view>
#include <vector>

#include "node/locks/lock_table.h"
#include "node/runtime/worker/core/exec_job.h"
#include "node/runtime/worker/core/refusal.h"
#include "node/runtime/worker/core/worker_state.h"
#include "node/runtime/worker/lookup/script_inspector.h"

namespace guccho::runtime {

class LockGate {
 public:
  // How often step() is due while the node has locks or waiters.
  static constexpr Millis kTick{5};

  struct Uses {
    ScriptInspector& script_inspector;
  };
  LockGate(WorkerState& worker, const Uses& uses) : worker_(worker), uses_(uses) {}

  locks::Request request_of(const commands::Caller& caller, const commands::CommandSpec& spec,
                            std::span<const std::string_view> args);
  locks::Request request_of(const commands::Caller& caller, std::span<const commands::QueuedCommand> queue,
                            std::span<const commands::WatchedKey> watched, const commands::Part& part);
  locks::Verdict admit(const locks::Request& request);
  Refusal refusal_of(const locks::Request& request);
  // Why no lock is granted now, though the slots may be free. Empty: there is no such reason. Call it under the mutex
  // of the locks, since a move begins its hold before it looks for locks.
  std::string_view obstacle_to_lock(std::span<const Slot> slots, bool writes) const;

  // For a script's command, which cannot wait.
  bool is_locked_against(const commands::Caller& caller, const commands::CommandSpec& spec,
                         std::span<const std::string_view> args);

  void step();

 private:
  void add_command(locks::Request& request, const commands::Caller& caller, const commands::CommandSpec& spec,
                   std::span<const std::string_view> args);

  WorkerState& worker_;
  NodeState& node_ = worker_.node();
  const Uses uses_;
  std::vector<commands::KeyPosition> key_scratch_;
  Instant next_tick_{};
};

}  // namespace guccho::runtime
