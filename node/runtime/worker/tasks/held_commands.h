// Holds back the tasks that other workers have sent, for a pause, a move of slots, a lock, or memory. A client's
// commands keep their order.
//
// A pause holds a task that was on its way when the pause began. WaitingClients holds connections, and SectionJobs
// holds the jobs that were waiting for the exclusive section.
//
// Memory holds tasks. A client's worker hands over thousands of commands before it sees the size of the first reply. So
// the slot's worker stops when its replies have grown large, tells the client's worker, and goes on once the client has
// read. Writes also wait here when the node reached its write line after they were sent.
#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <span>
#include <string_view>
#include <unordered_set>
#include <vector>

#include "node/acl/users.h"
#include "node/base/memory_limit.h"
#include "node/runtime/worker/connection/connection.h"
#include "node/runtime/worker/connection/memory_gate.h"
#include "node/runtime/worker/core/worker_message.h"
#include "node/runtime/worker/core/worker_state.h"
#include "node/runtime/worker/lookup/lock_gate.h"
#include "node/runtime/worker/lookup/script_inspector.h"
#include "node/runtime/worker/tasks/task_executor.h"

namespace guccho::runtime {

class HeldCommands : public PerWorker<HeldCommands> {
 public:
  struct Uses {
    ScriptInspector& script_inspector;
    LockGate& lock_gate;
    MemoryGate& memory_gate;
    TaskExecutor& task_executor;
  };
  HeldCommands(WorkerState& worker, const Uses& uses) : worker_(worker), uses_(uses) {}

  // ---- pauses ----
  // Some task has its turn at a lock.
  void retry_tasks() { tasks_due_ = has_turn_ = true; }
  // Whether a command, or the transaction `queue` of an EXEC, waits for the switch of a move (state/slot_hold.h).
  bool waits_for_slots(const commands::Caller& caller, const commands::CommandSpec& spec,
                       std::span<const std::string_view> args, std::span<const commands::QueuedCommand> queue,
                       bool writes);
  // False for nearly every batch: take_if_paused() would take none of its tasks.
  bool may_pause_tasks() const;
  // True: the task waits here, or was refused for a lock.
  bool take_if_paused(uint16_t from, Task& task, std::span<const std::string_view> args);
  // The client is gone, or has closed its side: its blocking command does not wait for the pause.
  void forget_client(uint64_t client);
  // The node stops, so the pause does not end any more.
  void refuse_paused_tasks();

  // ---- memory ----
  // False for nearly every command: take() would not.
  bool may_take(const ReplyBatch& replies) const {
    return !queues_.empty() || memory_pressure() >= Pressure::kHold || is_too_much(replies.bytes.size());
  }
  // True: the task waits here or was refused.
  bool take(uint16_t from, Task& task, std::span<const std::string_view> args, ReplyBatch& replies);
  // Runs the task. If its reply does not fit, it waits here.
  void run_or_defer(uint16_t from, Task& task, std::span<const std::string_view> args, bool look_again,
                    ReplyBatch& replies) {
    const uint64_t missing = uses_.task_executor.run_task(from, task, args, look_again, replies);
    if (missing != 0) [[unlikely]]
      wait_for_room(from, task, args, missing);
  }

  // On the client's worker: the client has read, or is gone.
  void resume_at(uint16_t worker, uint64_t client);

  // Whether tasks wait for memory, which nobody announces.
  bool is_due() const { return due_; }

  // ---- both ----
  bool is_holding() const { return !paused_tasks_.empty() || !queues_.empty(); }
  // Runs the tasks that need not wait any longer.
  void run_due() {
    if (!paused_tasks_.empty() && tasks_due_) [[unlikely]]
      run_paused_tasks();
    if (due_) [[unlikely]]
      run_queues();
  }

  void set_user(uint64_t client, const acl::UserRef& user);
  size_t bytes() const { return bytes_; }

 private:
  // Replies to one worker that are always made in one turn.
  static constexpr size_t kLeastBatch = size_t{256} << 10;
  static bool is_too_much(size_t bytes) { return bytes > kLeastBatch && bytes > reply_allowance(); }

  struct Queue {
    std::deque<HeldTask> tasks;
    bool awaits_reader = false;
    uint64_t reply_bytes = 0;  // that the first task needs
    uint64_t since = 0;        // it waits for room, by nanos_now()
  };

  bool may_touch_held(const commands::CommandSpec& spec, std::span<const std::string_view> args);
  bool must_wait(const Task& task, std::span<const std::string_view> args);
  // A refused task is answered.
  locks::Verdict ask_locks(uint16_t from, const Task& task, std::span<const std::string_view> args);
  // The task ran, and its reply of `bytes` did not fit.
  void wait_for_room(uint16_t from, Task& task, std::span<const std::string_view> args, uint64_t bytes);
  void run_paused_tasks();
  void run_queues();
  Queue& add(uint16_t from, Task& task, std::span<const std::string_view> args);
  void await_reader(Queue& queue);
  bool waits_for_other_replies(const Queue& queue, const ReplyBatch& replies) const;
  void drain(Queue& queue);
  bool run_first(Queue& queue, ReplyBatch& replies);

  WorkerState& worker_;
  NodeState& node_ = worker_.node();
  const Uses uses_;
  std::vector<HeldTask> paused_tasks_;                // in the order in which they came
  std::unordered_set<uint64_t> paused_task_clients_;  // their later tasks wait too
  std::map<uint64_t, Queue> queues_;                  // by client; each is bounded by Connection::kMaxOutstanding
  uint64_t last_served_ = 0;                          // the queues take turns, beginning behind this client
  std::vector<commands::KeyPosition> key_scratch_;
  size_t bytes_ = 0;
  AwaitedMemory awaited_;
  bool due_ = false;
  bool tasks_due_ = false;  // not all paused tasks wait for a turn at a lock
  bool has_turn_ = false;
};

}  // namespace guccho::runtime
