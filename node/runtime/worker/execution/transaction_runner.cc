// A transaction is one unit of the log.
#include "node/runtime/worker/execution/transaction_runner.h"

#include "node/base/clock.h"
#include "node/runtime/worker/connection/rights.h"
#include "node/runtime/worker/core/atomic_unit.h"
#include "node/runtime/worker/core/refusal.h"

namespace guccho::runtime {

using commands::QueuedCommand;

void TransactionRunner::execute_watch(const std::shared_ptr<Watch>& watch, Database db,
                                      std::span<const std::string_view> keys) {
  for (const std::string_view key : keys) {
    const Slot slot = key_slot(key);
    Partition& owner = worker_.partition_of(slot);
    watch->slots.push_back(slot);
    const store::Entry* entry = owner.databases[db].find({slot, key});
    const auto expiry = entry == nullptr ? std::nullopt : entry->expiry();
    const bool stale = expiry && worker_.now() > *expiry;
    if (expiry && !stale) watch->note_expiry(*expiry);
    owner.watches.add(key, watch, stale, db);
  }
}

void TransactionRunner::execute_exec(const ExecJob& job, commands::Caller caller, commands::Session* session,
                                     resp::Buffer& out) {
  resp::ReplyWriter reply(out, caller.resp);
  // To monitors EXEC comes last, as in redis-server, which shows a command after it ran.
  const auto show_exec = [&] {
    if (!job.shown) return;
    const std::string_view request[] = {job.shown->word};
    uses_.executor.feed_monitors(job.shown->client, caller.db, request, commands::exec_command());
  };
  if (job.watch && job.watch->is_broken(worker_.now())) {
    show_exec();
    return reply.null_array();
  }
  const size_t mark = out.size();
  caller.in_exec = true;
  caller.may_block = false;
  const auto run = [&] { run_queue(job, caller, session, out); };
  const bool is_for_router = uses_.script_inspector.has_trials(caller) && !job.watch;
  if (job.part.is_about_lock()) {
    uses_.owner_steps.execute(job, caller, out, run);
  } else if (job.part) {
    reply.ok();  // the watch holds
  } else if (!caller.from_primary && has_script(job.queue) && can_be_undone(job.queue)) {
    run_trial(job, caller, session, out, is_for_router);
    if (worker_.running().must_repeat) return;
  } else {
    worker_.log_batch().begin_unit(LogBatch::Wrap::kAlways);
    run();
    worker_.log_batch().end_unit();
  }
  show_exec();
  if (caller.kept_number != 0) uses_.executor.keep_outcome(caller, out.view().substr(mark));
  worker_.clock().now = wall_now();  // time stood still for the transaction
}

void TransactionRunner::run_trial(const ExecJob& job, commands::Caller& caller, commands::Session* session,
                                  resp::Buffer& out, bool is_for_router) {
  const size_t mark = out.size();
  uses_.trial.begin(LogBatch::Wrap::kAlways, is_for_router);
  run_queue(job, caller, session, out);
  if (uses_.trial.end(caller)) return;
  out.truncate(mark);
  if (uses_.trial.has_lacked_memory())
    return resp::ReplyWriter(out, caller.resp).error(exec_abort(scripting::kNoRoomForScript));
  if (caller.router || worker_.running().must_repeat) return;
  std::string error(commands::kScriptSpans);
  const QueuedCommand& first = job.queue.front();
  if (job.queue.size() == 1 && caller.reach == commands::Reach::kSlot &&
      commands::find_keys(*first.spec, first.args, key_scratch_) && !key_scratch_.empty()) {
    // The link's later commands for the slot must not overtake the script.
    const Slot slot = key_slot(first.args[key_scratch_.front().index]);
    worker_.node().locks.with([&](locks::LockTable& table) { table.close(caller.client_id, slot, monotonic_now()); });
    error += std::to_string(slot.value);
  } else {
    error += "its own";
  }
  resp::ReplyWriter(out, caller.resp).error(error);
}

void TransactionRunner::run_queue(const ExecJob& job, commands::Caller& caller, commands::Session* session,
                                  resp::Buffer& out) {
  resp::ReplyWriter reply(out, caller.resp);
  const AtomicUnit unit;
  const size_t count = job.queue.size() - (job.part.wants_copies ? 1 : 0);
  reply.array(count);
  // An import's transaction ends with a checkpoint, which must not vouch for a write that has failed.
  const bool stops_at_error = session != nullptr && session->intake_run != 0;
  const auto remembers = [session] {
    return session != nullptr && session->tracking && session->tracking->remembers();
  };
  size_t last_reply = out.size();
  for (size_t i = 0; i < count && !uses_.trial.has_failed(); ++i) {
    if (stops_at_error && out.view().substr(last_reply).starts_with('-')) {
      reply.error("ERR An earlier command of the import has failed");
      continue;
    }
    last_reply = out.size();
    const QueuedCommand& q = job.queue[i];
    const std::span<const std::string_view> args = q.args;
    // The user is asked now: the transaction itself may have changed it (AUTH).
    std::string denial;
    if (session != nullptr && !session->user->unrestricted()) {
      denial = exec_denial(*session, *session->user, *q.spec, args);
    }
    if (caller.router && q.spec->scope == commands::Scope::kRefused) denial = commands::kNoClusterSupport;
    if (!denial.empty()) {
      count_refusal(worker_.stats(), q.spec, Refusal::other(denial));
      reply.error(denial);
      continue;
    }
    Slot slot;
    if (!q.spec->keys.empty() && commands::find_keys(*q.spec, args, key_scratch_) && !key_scratch_.empty()) {
      slot = key_slot(args[key_scratch_.front().index]);
    }
    if (session != nullptr) caller.user = session->user->unrestricted() ? nullptr : session->user;
    if (job.on_behalf_of) caller.user = job.on_behalf_of;
    if (job.shown) uses_.executor.feed_monitors(job.shown->client, caller.db, args, *q.spec);
    const bool remembered = remembers();
    uses_.executor.execute(*q.spec, args, slot, caller, session, out);
    if (remembers() != remembered) caller.tracked = !remembered;  // after CLIENT CACHING or CLIENT TRACKING
    if (session != nullptr) caller.db = session->db;
  }
}

}  // namespace guccho::runtime
