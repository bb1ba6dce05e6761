// The one place where a worker holds commands back, for a pause, a move of slots, a lock, or memory. A client's
// commands keep their order.
//
// A pause holds three things: a connection whose next command it forbids, a task that was on its way from another
// worker when the pause began, and a job that was waiting for the exclusive section.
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
#include "node/runtime/worker/core/worker_message.h"
#include "node/runtime/worker/execution/section.h"

namespace guccho::runtime {

class NodeState;
class Worker;

class HeldCommands {
 public:
  HeldCommands(Worker& worker, NodeState& node) : worker_(worker), node_(node) {}

  // ---- pauses ----
  // The connection's next command is dispatched again after release_paused().
  void pause_client(Connection& c, bool command_blocks);
  void pause_job(SectionJob job) { paused_jobs_.push_back(std::move(job)); }
  size_t paused_clients() const { return paused_clients_.size(); }
  // Connections and jobs try again.
  void release_paused();
  void release_jobs();
  void retry_tasks() { tasks_due_ = true; }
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
  // The task ran, and its reply of `bytes` did not fit.
  void wait_for_room(uint16_t from, Task& task, std::span<const std::string_view> args, uint64_t bytes);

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
  void run_paused_tasks();
  void run_queues();
  Queue& add(uint16_t from, Task& task, std::span<const std::string_view> args);
  void await_reader(Queue& queue);
  bool waits_for_other_replies(const Queue& queue, const ReplyBatch& replies) const;
  void drain(Queue& queue);
  bool run_first(Queue& queue, ReplyBatch& replies);

  Worker& worker_;
  NodeState& node_;
  std::vector<uint64_t> paused_clients_;
  std::vector<SectionJob> paused_jobs_;
  std::vector<HeldTask> paused_tasks_;                // in the order in which they came
  std::unordered_set<uint64_t> paused_task_clients_;  // their later tasks wait too
  std::map<uint64_t, Queue> queues_;                  // by client; each is bounded by Connection::kMaxOutstanding
  uint64_t last_served_ = 0;                          // the queues take turns, beginning behind this client
  std::vector<commands::KeyPosition> key_scratch_;
  size_t bytes_ = 0;
  CountedMemory awaited_{MemoryUse::kAwaited};
  bool due_ = false;
  bool tasks_due_ = false;  // not all paused tasks wait for a turn at a lock
};

}  // namespace guccho::runtime
