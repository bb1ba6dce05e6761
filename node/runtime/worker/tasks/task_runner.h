// Commands for the slots of another worker: handing them over, running them there, and delivering their replies.
//
// A command may still be on its way when the cluster takes its slot away, or when writes are paused. Both happen inside
// the exclusive section and hold from then on, so the receiver checks again. A batch carries the version of the routes
// by which it was sent, and a write that finds a pause waits in HeldCommands.
#pragma once

#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "node/runtime/worker/connection/connection.h"
#include "node/runtime/worker/connection/connection_table.h"
#include "node/runtime/worker/connection/forwarder.h"
#include "node/runtime/worker/connection/read_ahead.h"
#include "node/runtime/worker/core/refusal.h"
#include "node/runtime/worker/core/worker_message.h"
#include "node/runtime/worker/core/worker_state.h"
#include "node/runtime/worker/execution/blocking.h"
#include "node/runtime/worker/execution/eviction.h"
#include "node/runtime/worker/execution/unit_end.h"
#include "node/runtime/worker/notify/invalidate.h"
#include "node/runtime/worker/notify/publish.h"
#include "node/runtime/worker/tasks/held_commands.h"
#include "node/runtime/worker/tasks/task_executor.h"

namespace guccho::runtime {

class TaskRunner : public PerWorker<TaskRunner> {
 public:
  struct Uses {
    ConnectionTable& connections;
    ReadAhead& read_ahead;
    PubSub& pubsub;
    Tracker& tracker;
    Eviction& eviction;
    Blocking& blocking;
    UnitEnd& unit_end;
    TaskExecutor& task_executor;
    HeldCommands& held;
    const ForwarderPtr& router;
  };
  TaskRunner(WorkerState& worker, const Uses& uses) : worker_(worker), uses_(uses) {}

  // Sends a command to the worker that owns its slot.
  void hand_over(uint16_t to, Connection& connection, Task task, std::span<const std::string_view> args);
  // Delivers the replies and news that have come, and keeps the tasks for run_due().
  void receive();
  void run_due();
  // Runs this turn's short tasks for sleeping workers on this thread, and delivers their replies.
  void run_at_sleepers();
  void deliver_own_replies();
  // Ends the blocking command of the connection if it waits at a worker. The connection then ends without a reply.
  void cancel_blocked(const Connection& c);

  // ---- turns within the turn of a script (nested_turn.h) ----
  // Answers BUSY to the tasks that came in one batch with the script.
  void refuse_rest_of_batch();
  // As run_due(), but each task is answered BUSY.
  void refuse_all();
  // For a connection in the middle of a command: it is sent after that.
  void defer_message(const Connection& c, std::string_view bytes);
  // A connection's commands have run. It gets the replies and messages that came meanwhile.
  void deliver_what_waited() {
    if (!late_replies_.empty()) [[unlikely]]
      deliver_late_replies();
  }

 private:
  // These clients are gone.
  void forget_blocked(std::span<const uint64_t> clients);
  void run_arrived();
  // On the thread of `sender`, while this worker sleeps. False: the batch must be sent.
  bool run_for(WorkerState& sender, TaskBatch& batch);
  void run_tasks(uint16_t from, TaskBatch& batch);
  void deliver_replies(ReplyBatch& batch);
  // To the client's connection, null when it is gone.
  void deliver_reply(const ReplyBatch::Header& header, std::string_view reply, Connection* c);
  void deliver_news(const WorkerMessage& message);
  // Passes over the tasks of one client; 0: of none.
  void refuse_tasks(uint16_t from, std::span<Task> tasks, uint64_t but_of_client);
  void deliver_late_replies();

  WorkerState& worker_;
  NodeState& node_ = worker_.node();
  const Uses uses_;
  // The tasks that came in one batch with the running one, and after it.
  struct TasksBehind {
    uint16_t from = 0;
    std::span<Task> tasks;
    uint64_t client = 0;  // of the running task
  };
  TasksBehind tasks_behind_;
  // Tasks of messages whose replies and news are delivered, and the clients that are gone once these have run.
  struct Arrived {
    uint16_t from = 0;
    std::unique_ptr<TaskBatch> tasks;
    std::vector<uint64_t> gone;
  };
  std::vector<Arrived> arrived_;
  size_t arrived_run_ = 0;  // how many of these have had their turn
  struct LateReply {
    ReplyBatch::Header header;
    std::string bytes;
  };
  std::vector<LateReply> late_replies_;  // and messages, for the connection whose script runs
};

}  // namespace guccho::runtime
