// The way of a task and of its reply.
#include "node/runtime/worker/tasks/task_runner.h"

#include <algorithm>
#include <utility>

#include "node/base/clock.h"
#include "node/commands/command.h"

namespace guccho::runtime {
namespace {

// A larger batch is worth a wake-up, since both workers then run at the same time.
constexpr size_t kMostTasksAtSleeper = 256;
constexpr size_t kMostBytesAtSleeper = size_t{64} << 10;

}  // namespace

void TaskRunner::hand_over(uint16_t to, Connection& connection, Task task, std::span<const std::string_view> args) {
  TaskBatch& batch = worker_.mailbox().tasks_to(to, worker_.routes_version());
  batch.all_short = batch.all_short && task.spec->is_short() && !task.route_here;
  task.client_id = connection.id;
  task.scripts_taken_back = connection.routed.scripts_taken_back;
  connection.handed_over = true;
  connection.routes_version = worker_.routes_version();
  const size_t before = batch.arguments.size();
  batch.add_arguments(task, args);
  uses_.eviction.count_sent(batch.arguments.size() - before);
  batch.tasks.push_back(std::move(task));
  worker_.stats().handover_commands.add();
}

void TaskRunner::run_due() {
  uses_.held.run_due();
  run_arrived();
  receive();
  run_arrived();
}

// This also runs before the input of clients. So once a PUBLISH or a write is acknowledged, its messages and
// invalidations arrive before the reply to any later command.
void TaskRunner::receive() {
  uses_.pubsub.collect();  // before the replies are read, so that each of these has its reply among them
  for (uint16_t from = 0; from < node_.workers.size(); ++from) {
    WorkerMessage message;
    while (worker_.mailbox().receive(from, message)) {
      if (message.replies) {
        deliver_replies(*message.replies);
        worker_.mailbox().give_back(from, std::move(message.replies));
      }
      deliver_news(message);
      if (message.tasks) {
        arrived_.push_back({.from = from, .tasks = std::move(message.tasks), .gone = std::move(message.gone)});
      } else {
        forget_blocked(message.gone);
        // The blocking command may be in an earlier message that has not run yet.
        if (arrived_run_ == arrived_.size()) continue;
        arrived_.back().gone.insert(arrived_.back().gone.end(), message.gone.begin(), message.gone.end());
      }
    }
  }
  uses_.pubsub.deliver_collected();
}

// This saves two wake-ups: one for the tasks, and one for their replies.
void TaskRunner::run_at_sleepers() {
  Mailbox& mailbox = worker_.mailbox();
  bool ran = false;
  for (uint16_t to = 0; to < node_.workers.size(); ++to) {
    std::unique_ptr<TaskBatch>& batch = mailbox.to(to).tasks;
    if (!batch || !batch->all_short) continue;
    if (batch->tasks.size() > kMostTasksAtSleeper || batch->arguments.size() > kMostBytesAtSleeper) continue;
    if (mailbox.has_news() || node_.exclusive.requested() || memory_pressure() != Pressure::kNone) break;
    TaskRunner& owner = at_worker(to);
    const std::unique_lock borrowed = owner.worker_.sleep_lock().borrow();
    if (!borrowed || !owner.run_for(worker_, *batch)) continue;
    mailbox.recycle(std::move(batch));
    ran = true;
  }
  if (ran) run_due();
}

bool TaskRunner::run_for(WorkerState& sender, TaskBatch& batch) {
  // Earlier messages come first. Serving a blocked client may need the exclusive section, which takes its own thread.
  if (worker_.mailbox().has_input() || !worker_.blocked().empty()) return false;
  if (worker_.routes_version() != node_.routes.version()) return false;
  sender.append_finished_units();
  worker_.clock() = {.now = wall_now(), .command_start = nanos_now()};
  worker_.databases().set_access_clock(worker_.now());
  run_tasks(sender.index(), batch);
  // Whether the sleeper has work now that its timeout does not know of.
  const bool has_work = worker_.sleep_lock().take_work() || !uses_.connections.scheduled().empty() ||
                        !uses_.connections.closed().empty() || uses_.held.is_holding() ||
                        worker_.databases().sum(&store::Keyspace::pending_frees) > 0;
  const bool broadcasts = !worker_.tracking().changed.empty();
  if (broadcasts) uses_.tracker.send_broadcasts();
  worker_.append_finished_units();
  worker_.mailbox().flush(&sender.mailbox());
  if (has_work || broadcasts) worker_.wake();
  sender.clock().command_start = worker_.clock().command_start;
  return true;
}

void TaskRunner::run_arrived() {
  while (arrived_run_ < arrived_.size()) {
    Arrived& a = arrived_[arrived_run_++];
    run_tasks(a.from, *a.tasks);
    worker_.mailbox().give_back(a.from, std::move(a.tasks));
    forget_blocked(a.gone);
  }
  arrived_.clear();
  arrived_run_ = 0;
}

void TaskRunner::run_tasks(uint16_t from, TaskBatch& batch) {
  ReplyBatch& replies = worker_.mailbox().replies_to(from);
  const bool look_again = batch.routes_version != worker_.routes_version();
  HeldCommands& held = uses_.held;
  bool may_pause = held.may_pause_tasks();
  ArgumentReader reader(batch);
  ArgumentReader ahead(batch);
  size_t number = 0;
  for (Task& task : batch.tasks) {
    if (number++ % resp::CommandBatch::kMaxCommands == 0)
      uses_.read_ahead.prefetch(ahead, std::span(batch.tasks).subspan(number - 1));
    const std::span<const std::string_view> args = reader.next(task);
    if (task.answered) continue;
    if (held.may_take(replies) && held.take(from, task, args, replies)) [[unlikely]]
      continue;
    if ((may_pause || !node_.locks.is_idle()) && held.take_if_paused(from, task, args)) [[unlikely]] {
      may_pause = true;
      continue;
    }
    tasks_behind_ = {.from = from, .tasks = std::span(batch.tasks).subspan(number), .client = task.client_id};
    held.run_or_defer(from, task, args, look_again, replies);
  }
  tasks_behind_ = {};
  uses_.eviction.count_done(batch.arguments.size());
}

// ---- replies ----

void TaskRunner::deliver_replies(ReplyBatch& batch) {
  std::string_view bytes = batch.bytes.view();
  uint64_t id = 0;  // of `c`; replies to one client often come together
  Connection* c = nullptr;
  for (const ReplyBatch::Header& h : batch.headers) {
    const std::string_view reply = bytes.substr(0, h.bytes);
    if (h.client_id != id) c = uses_.connections.find(id = h.client_id);
    deliver_reply(h, reply, c);
    bytes.remove_prefix(h.bytes);
  }
}

void TaskRunner::deliver_reply(const ReplyBatch::Header& h, std::string_view reply, Connection* c) {
  using Kind = ReplyBatch::Kind;
  if (h.kind == Kind::kRequest) return uses_.router->take_back(h.client_id, h.sequence, reply);
  if (h.kind == Kind::kDeferred) [[unlikely]]
    return c != nullptr ? c->note_deferred(h.worker, h.sequence) : uses_.held.resume_at(h.worker, h.client_id);
  if (c == nullptr) return;
  if (h.kind == Kind::kMessage) return c->push_message(reply);
  if (h.awaits_bus) c->bus_tickets.message = node_.bus_outbox.last_message();
  c->close_after_reply |= h.kind == Kind::kLastReply;
  c->take_reply(h.sequence, reply);
}

void TaskRunner::deliver_news(const WorkerMessage& message) {
  for (const Invalidation& i : message.invalidations) uses_.tracker.deliver_invalidation(i);
  for (const auto& b : message.broadcasts) uses_.tracker.deliver_broadcast(*b);
}

// This worker's own blocked clients get their replies. Their next commands may serve further clients.
void TaskRunner::deliver_own_replies() {
  while (worker_.mailbox().to(worker_.index()).replies) {
    const std::unique_ptr<ReplyBatch> batch = std::move(worker_.mailbox().to(worker_.index()).replies);
    deliver_replies(*batch);
    uses_.unit_end.finish();
  }
}

void TaskRunner::forget_blocked(std::span<const uint64_t> clients) {
  for (const uint64_t client : clients) {
    uses_.held.forget_client(client);
    uses_.blocking.forget_client(client);
  }
}

void TaskRunner::cancel_blocked(const Connection& c) {
  if (c.blocked_at == Connection::kNowhere) return;
  c.blocked_at == worker_.index() ? forget_blocked({&c.id, 1})
                                  : worker_.mailbox().to(c.blocked_at).gone.push_back(c.id);
  worker_.wake();
}

// ---- beside a script that takes long ----

void TaskRunner::refuse_tasks(uint16_t from, std::span<Task> tasks, uint64_t but_of_client) {
  ReplyBatch& replies = worker_.mailbox().replies_to(from);
  const std::string busy(worker_.serving_busy()->refusal());
  for (Task& task : tasks) {
    if (task.answered || task.client_id == but_of_client) continue;
    task.answered = true;
    uses_.task_executor.refuse(task, Refusal::other(task.exec ? exec_abort(busy) : busy), replies);
  }
}

void TaskRunner::refuse_rest_of_batch() {
  const TasksBehind behind = std::exchange(tasks_behind_, {});
  if (!behind.tasks.empty()) refuse_tasks(behind.from, behind.tasks, behind.client);
}

void TaskRunner::refuse_all() {
  for (size_t i = arrived_run_; i < arrived_.size(); ++i) {
    refuse_tasks(arrived_[i].from, arrived_[i].tasks->tasks, 0);
    forget_blocked(arrived_[i].gone);
  }
  uses_.pubsub.collect();
  for (uint16_t from = 0; from < node_.workers.size(); ++from) {
    WorkerMessage message;
    while (worker_.mailbox().receive(from, message)) {
      if (message.replies) {
        std::string_view bytes = message.replies->bytes.view();
        for (const ReplyBatch::Header& h : message.replies->headers) {
          late_replies_.push_back({h, std::string(bytes.substr(0, h.bytes))});
          bytes.remove_prefix(h.bytes);
        }
        deliver_late_replies();
      }
      deliver_news(message);
      if (message.tasks) {
        refuse_tasks(from, message.tasks->tasks, 0);
        uses_.eviction.count_done(message.tasks->arguments.size());
      }
      forget_blocked(message.gone);
    }
  }
  uses_.pubsub.deliver_collected();
}

void TaskRunner::defer_message(const Connection& c, std::string_view bytes) {
  late_replies_.push_back(
      {{.client_id = c.id, .sequence = 0, .bytes = bytes.size(), .kind = ReplyBatch::Kind::kMessage},
       std::string(bytes)});
}

// All but those for a connection in the middle of a command: that writes to its output.
void TaskRunner::deliver_late_replies() {
  for (LateReply& r : std::exchange(late_replies_, {})) {
    Connection* c = uses_.connections.find(r.header.client_id);
    if (c != nullptr && c->requests.processing() && worker_.running().in_script) {
      late_replies_.push_back(std::move(r));
    } else {
      deliver_reply(r.header, r.bytes, c);
    }
  }
}

}  // namespace guccho::runtime
