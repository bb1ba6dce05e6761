// Holding a client's commands, and running them later.
#include "node/runtime/worker/tasks/held_commands.h"

#include <algorithm>
#include <utility>

#include "node/base/clock.h"
#include "node/commands/scripts/scripting.h"
#include "node/runtime/worker/connection/rights.h"

namespace guccho::runtime {

namespace {

size_t memory_of(const HeldTask& held) {
  size_t bytes = sizeof held;
  for (const std::string& arg : held.args) bytes += sizeof(std::string) + arg.size();
  return bytes;
}

}  // namespace

// ---- pauses ----

bool HeldCommands::may_pause_tasks() const {
  return !paused_tasks_.empty() || node_.holds_writes(worker_.now());
}

// A script may use keys that it does not declare.
bool HeldCommands::may_touch_held(const commands::CommandSpec& spec, std::span<const std::string_view> args) {
  const SlotHold& hold = node_.slot_hold;
  const bool any_key = commands::is_script_call(spec) || (spec.keys.empty() && spec.has(commands::kWrite));
  if (any_key && hold.is_at_source()) return true;
  if (spec.keys.empty() || !commands::find_keys(spec, args, key_scratch_)) return false;
  return std::ranges::any_of(key_scratch_, [&](const auto& key) { return hold.contains(key_slot(args[key.index])); });
}

// The target's own router sends commands to the source, which holds them.
bool HeldCommands::waits_for_slots(const commands::Caller& caller, const commands::CommandSpec& spec,
                                   std::span<const std::string_view> args,
                                   std::span<const commands::QueuedCommand> queue, bool writes) {
  const SlotHold& hold = node_.slot_hold;
  if (!hold.holds(worker_.now(), writes) || caller.importing || (caller.router && !hold.is_at_source())) return false;
  if (caller.lock != 0) return false;  // the move waits for it
  return may_touch_held(spec, args) || std::ranges::any_of(queue, [this](const auto& queued) {
           return may_touch_held(*queued.spec, views_of(queued));
         });
}

// Whether clients are paused for this command, or its client has an earlier one that waits.
bool HeldCommands::must_wait(const Task& task, std::span<const std::string_view> args) {
  if (paused_task_clients_.contains(task.client_id)) return true;
  if (task.watch || (task.exec && task.exec->part.takes_lock())) return false;
  const bool writes = task.exec ? task.exec->effect : uses_.script_inspector.may_write(*task.spec, args);
  const auto queue = task.exec ? std::span(task.exec->queue) : std::span<commands::QueuedCommand>();
  return node_.pauses.holds(worker_.now(), writes) || waits_for_slots(task.caller, *task.spec, args, queue, writes);
}

locks::Verdict HeldCommands::ask_locks(uint16_t from, const Task& task, std::span<const std::string_view> args) {
  if (node_.locks.is_idle() || task.watch) return locks::Verdict::kGo;
  if (task.spec->plain && !node_.locks.is_marked(task.slot)) return locks::Verdict::kGo;
  LockGate& gate = uses_.lock_gate;
  const ExecJob* exec = task.exec.get();
  const locks::Request request = exec != nullptr ? gate.request_of(task.caller, exec->queue, exec->watched, exec->part)
                                                 : gate.request_of(task.caller, *task.spec, args);
  const locks::Verdict verdict = gate.admit(request);
  if (verdict == locks::Verdict::kRefuse) {
    uses_.task_executor.refuse(task, gate.refusal_of(request), worker_.mailbox().replies_to(from));
  }
  return verdict;
}

bool HeldCommands::take_if_paused(uint16_t from, Task& task, std::span<const std::string_view> args) {
  if (!may_pause_tasks() || !must_wait(task, args)) {
    const locks::Verdict verdict = ask_locks(from, task, args);
    task.answered |= verdict == locks::Verdict::kRefuse;
    if (verdict != locks::Verdict::kWait) return verdict == locks::Verdict::kRefuse;
  } else if (!paused_task_clients_.contains(task.client_id)) {
    tasks_due_ = true;
  }
  paused_task_clients_.insert(task.client_id);
  task.answered = true;  // not here and now: nobody else may answer the task in its batch
  paused_tasks_.push_back({.from = from, .task = std::move(task), .args = {args.begin(), args.end()}});
  return true;
}

// A read that has waited for a lock goes on during a pause of writes.
void HeldCommands::run_paused_tasks() {
  if (!std::exchange(has_turn_, false) && node_.holds_writes(worker_.now())) return;
  tasks_due_ = false;
  paused_task_clients_.clear();
  for (HeldTask& held : std::exchange(paused_tasks_, {})) {
    if (paused_task_clients_.contains(held.task.client_id)) {
      paused_tasks_.push_back(std::move(held));
      continue;
    }
    const std::vector<std::string_view> args(held.args.begin(), held.args.end());
    Task& task = held.task;
    ReplyBatch& replies = worker_.mailbox().replies_to(held.from);
    if (may_take(replies) && take(held.from, task, args, replies)) continue;
    if (take_if_paused(held.from, task, args)) continue;
    const std::string denied = task.watch ? "" : late_denial(node_, task.caller, *task.spec, args, task.exec.get());
    if (denied.empty()) {
      run_or_defer(held.from, task, args, true, replies);
    } else {
      uses_.task_executor.refuse(task, Refusal::other(denied), replies);
    }
  }
}

void HeldCommands::forget_client(uint64_t client) {
  std::erase_if(paused_tasks_, [this, client](const HeldTask& held) {
    if (held.task.client_id != client || !held.task.spec->has(commands::kBlocking)) return false;
    worker_.mailbox().replies_to(held.from).headers.push_back(
        {client, held.task.sequence, 0, ReplyBatch::Kind::kLastReply});
    return true;
  });
  paused_task_clients_.erase(client);  // nothing more comes from it
}

// Replies of executed commands may wait behind these.
void HeldCommands::refuse_paused_tasks() {
  const Refusal refusal = Refusal::other("CLUSTERDOWN The node is stopping; the command was not executed");
  for (const HeldTask& held : std::exchange(paused_tasks_, {})) {
    uses_.task_executor.refuse(held.task, refusal, worker_.mailbox().replies_to(held.from));
  }
  paused_task_clients_.clear();
}

// ---- memory ----

bool HeldCommands::take(uint16_t from, Task& task, std::span<const std::string_view> args, ReplyBatch& replies) {
  // A client sends these alone, so its own worker has judged them by all that it sent before.
  if (task.exec || task.watch || task.spec->has(commands::kBlocking)) return false;
  if (queues_.contains(task.client_id)) {
    add(from, task, args);
    return true;
  }
  if (paused_task_clients_.contains(task.client_id)) return false;
  if (is_too_much(replies.bytes.size())) {
    await_reader(add(from, task, args));
    return true;
  }
  if (task.admitted) return false;
  const MemoryGate::Verdict verdict =
      uses_.memory_gate.judge_write(uses_.script_inspector.effective_flags(*task.spec, args));
  if (verdict == MemoryGate::Verdict::kGo) return false;
  if (verdict == MemoryGate::Verdict::kWait) {
    add(from, task, args);
    due_ = true;
  } else {
    uses_.task_executor.refuse(task, Refusal::no_memory(kNoRoomToWrite), replies);
  }
  return true;
}

void HeldCommands::wait_for_room(uint16_t from, Task& task, std::span<const std::string_view> args, uint64_t bytes) {
  Queue& queue = add(from, task, args);
  queue.reply_bytes = bytes;
  queue.since = nanos_now();
  due_ = true;
}

HeldCommands::Queue& HeldCommands::add(uint16_t from, Task& task, std::span<const std::string_view> args) {
  Queue& queue = queues_[task.client_id];
  task.answered = true;  // not here and now: nobody else may answer the task in its batch
  queue.tasks.push_back({.from = from, .task = std::move(task), .args = {args.begin(), args.end()}});
  bytes_ += memory_of(queue.tasks.back());
  return queue;
}

void HeldCommands::await_reader(Queue& queue) {
  const HeldTask& first = queue.tasks.front();
  queue.awaits_reader = true;
  worker_.mailbox()
      .replies_to(first.from)
      .headers.push_back({first.task.client_id, first.task.sequence, 0, ReplyBatch::Kind::kDeferred, worker_.index()});
}

void HeldCommands::resume_at(uint16_t worker, uint64_t client) {
  worker_.at_worker(worker).post([&deferred = at_worker(worker), client] {
    const auto queue = deferred.queues_.find(client);
    if (queue == deferred.queues_.end()) return;
    queue->second.awaits_reader = false;
    queue->second.since = nanos_now();
    deferred.due_ = true;
  });
}

void HeldCommands::run_queues() {
  due_ = false;
  uint64_t awaited = 0;
  auto entry = queues_.upper_bound(last_served_);
  for (size_t left = queues_.size(); left > 0; --left) {
    if (entry == queues_.end()) entry = queues_.begin();
    Queue& queue = entry->second;
    if (!queue.awaits_reader) drain(queue);
    awaited += queue.reply_bytes;
    due_ |= !queue.tasks.empty() && !queue.awaits_reader;
    entry = queue.tasks.empty() ? queues_.erase(entry) : std::next(entry);
  }
  awaited_.set(awaited);
}

// Thousands of clients may be resumed at once. Short replies ask for no room, so their sum is limited here.
bool HeldCommands::waits_for_other_replies(const Queue& queue, const ReplyBatch& replies) const {
  if (is_too_much(replies.bytes.size())) return true;
  return memory_pressure() >= Pressure::kHold && !queue.tasks.front().task.admitted &&
         uses_.memory_gate.judge_reply(0, queue.since) == MemoryGate::Verdict::kWait;
}

void HeldCommands::drain(Queue& queue) {
  ReplyBatch& replies = worker_.mailbox().replies_to(queue.tasks.front().from);
  if (waits_for_other_replies(queue, replies)) return;
  const size_t before = replies.bytes.size();
  while (!queue.tasks.empty()) {
    if (replies.bytes.size() - before >= reply_allowance()) return await_reader(queue);
    if (!run_first(queue, replies)) return;
    last_served_ = queue.tasks.front().task.client_id;
    bytes_ -= memory_of(queue.tasks.front());
    queue.tasks.pop_front();
    queue.reply_bytes = 0;
  }
}

// False: it has to wait on.
bool HeldCommands::run_first(Queue& queue, ReplyBatch& replies) {
  using Verdict = MemoryGate::Verdict;
  const HeldTask& held = queue.tasks.front();
  const Task& task = held.task;
  const std::vector<std::string_view> args(held.args.begin(), held.args.end());
  const MemoryGate& gate = uses_.memory_gate;
  const Verdict write =
      task.admitted ? Verdict::kGo : gate.judge_write(uses_.script_inspector.effective_flags(*task.spec, args));
  const Verdict reply = queue.reply_bytes != 0 ? gate.judge_reply(queue.reply_bytes, queue.since) : Verdict::kGo;
  if (write == Verdict::kWait || reply == Verdict::kWait || must_wait(task, args)) return false;
  if (write == Verdict::kRefuse || reply == Verdict::kRefuse) {
    uses_.task_executor.refuse(task, Refusal::no_memory(write == Verdict::kRefuse ? kNoRoomToWrite : kNoRoomForReply),
                               replies);
    return true;
  }
  if (const std::string denied = late_denial(node_, task.caller, *task.spec, args, nullptr); !denied.empty()) {
    uses_.task_executor.refuse(task, Refusal::other(denied), replies);
    return true;
  }
  if (const locks::Verdict verdict = ask_locks(held.from, task, args); verdict != locks::Verdict::kGo) {
    return verdict == locks::Verdict::kRefuse;
  }
  const uint64_t missing = uses_.task_executor.run_task(held.from, task, args, true, replies);
  if (missing == 0) return true;
  if (std::exchange(queue.reply_bytes, missing) == 0) queue.since = nanos_now();
  return false;
}

void HeldCommands::set_user(uint64_t client, const acl::UserRef& user) {
  if (paused_task_clients_.contains(client)) {
    for (HeldTask& held : paused_tasks_) {
      if (held.task.client_id == client) held.task.caller.user = user;
    }
  }
  const auto queue = queues_.find(client);
  if (queue == queues_.end()) return;
  for (HeldTask& held : queue->second.tasks) held.task.caller.user = user;
}

}  // namespace guccho::runtime
