// Queueing a transaction, planning it, and running or forwarding it.
#include "node/runtime/worker/dispatch/transaction.h"

#include <fmt/core.h>

#include <algorithm>
#include <set>

#include "node/base/clock.h"
#include "node/commands/permission.h"
#include "node/commands/scripts/scripting.h"
#include "node/runtime/exec_requests.h"
#include "node/runtime/worker/connection/callers.h"
#include "node/runtime/worker/connection/rights.h"
#include "node/runtime/worker/core/proxy_exec.h"

namespace guccho::runtime {

using commands::CommandSpec;
using commands::QueuedCommand;
using commands::Where;

namespace {

// Whether the reply comes later: there are requests to the member core in it, which only commands about more than keys
// make.
bool execute_whole(TransactionRunner& runner, const ExecJob& job, const commands::Caller& caller, Connection& c,
                   bool may_ask_core) {
  if (!may_ask_core) {
    runner.execute_exec(job, caller, &c, c.replies.target());
    return false;
  }
  resp::Buffer reply;
  ExecRequests requests(reply);
  runner.execute_exec(job, caller, &c, reply);
  if (requests.empty()) {
    c.replies.target().append(reply.view());
    return false;
  }
  requests.submit(c.home().node(), {.worker = c.worker, .client_id = c.id});
  return true;
}

// Answers a command about the transaction with an error. Unlike a refusal, this does not make EXEC fail.
void fail_command(WorkerState& worker, Connection& c, const CommandSpec& spec, std::string_view error) {
  worker.stats().commands[spec.id].failed.add();
  worker.stats().errors.record(error);
  resp::ReplyWriter(c.replies.target(), c.resp).error(error);
}

void end_transaction(Connection& c) {
  c.transaction = {};
}

// The watch that run_watch() made.
std::shared_ptr<Watch> watch_of(const commands::Transaction& transaction) {
  return std::static_pointer_cast<Watch>(transaction.watch_broken);
}

// Adds the keys to those that are watched, which are in order; returns those that were not.
std::vector<std::string_view> note_watched(std::vector<commands::WatchedKey>& watched, Database db,
                                           std::span<const std::string_view> keys) {
  std::vector<std::string_view> fresh(keys.begin(), keys.end());
  std::ranges::sort(fresh);
  const auto repeated = std::ranges::unique(fresh);
  fresh.erase(repeated.begin(), repeated.end());
  std::erase_if(fresh, [&](std::string_view key) {
    return std::ranges::binary_search(watched, commands::WatchedKey{db, std::string(key)});
  });
  const auto old = static_cast<std::ptrdiff_t>(watched.size());
  for (const std::string_view key : fresh) watched.push_back({db, std::string(key)});
  std::inplace_merge(watched.begin(), watched.begin() + old, watched.end());
  return fresh;
}

}  // namespace

// An FT command runs after all others, so no command may follow that would change its result.
Refusal Transactions::refusal_beside_searches(const commands::Transaction& transaction, const CommandSpec& spec,
                                              uint32_t flags) const {
  if (spec.search != commands::SearchAction::kNone) {
    const bool can_check_watch = transaction.watched_keys.empty() || uses_.router->may_span();
    return can_check_watch ? Refusal() : Refusal::other("ERR An FT command after WATCH needs router-span-primaries");
  }
  const bool is_script = commands::is_script_call(spec);
  const bool writes = (flags & commands::kWrite) != 0 || (is_script && (flags & commands::kMayReplicate) != 0);
  if (!writes && spec.role != commands::Role::kSelect) return {};
  const bool writes_keys = writes && !is_script && !spec.keys.empty();
  for (const commands::QueuedSearch& earlier : transaction.searches) {
    // A new index takes in the keys that exist, so its place among their writes does not matter.
    const commands::SearchAction action = earlier.command.spec->search;
    if (writes_keys && (action == commands::SearchAction::kCreate || action == commands::SearchAction::kAlter)) continue;
    return Refusal::other(fmt::format("ERR In a transaction, '{}' runs after the commit, so '{}' cannot follow it; "
                                      "send it last, or outside of MULTI",
                                      earlier.command.spec->name, spec.name));
  }
  return {};
}

// Client libraries expect an error at a queued command. phpredis takes any reply to EXEC for an array, and waits.
Refusal Transactions::refusal_of_spanning(Connection& c, const Target& target) {
  commands::Transaction& t = c.transaction;
  if (target.slot) {
    if (!t.first_slot) t.first_slot = t.watched_keys.empty() ? *target.slot : key_slot(t.watched_keys.front().name);
    const auto& owners = worker_.view().slots->owner;
    t.spans_primaries |= target.spans_primaries || owners[t.first_slot->value] != owners[target.slot->value];
  }
  if (!t.spans_primaries || uses_.router->may_span()) return {};
  const Target whole = plan_exec(c).target;
  t.spans_primaries = whole.spans_primaries;
  return whole.spans_primaries ? whole.refusal : Refusal();
}

void Transactions::queue_command(Connection& c, const Dispatch& d) {
  const CommandSpec& spec = d.spec;
  const std::span<const std::string_view> args = d.args;
  const uint32_t flags = d.flags;
  if (c.transaction.poisoned) {  // it will not run: nothing is kept of it, and EXEC does not look at its slot
    resp::ReplyWriter(c.replies.target(), c.resp).simple("QUEUED");
    return;
  }
  QueuedCommand queued{.spec = &spec, .args = OwnedWords(args)};
  c.transaction.queued_bytes += queued.args.bytes();
  if (const Refusal refusal = refusal_beside_searches(c.transaction, spec, flags)) return refuse(c, &spec, refusal);
  if (spec.search != commands::SearchAction::kNone) {
    c.transaction.searches.push_back({std::move(queued), c.transaction.queue.size()});
    return resp::ReplyWriter(c.replies.target(), c.resp).simple("QUEUED");
  }
  c.transaction.queue.push_back(std::move(queued));
  c.transaction.flags_of_any |= flags;
  c.transaction.flags_of_all &= (flags & commands::kViewOnly) ? flags | commands::kLoading : flags;
  if (const Refusal refusal = c.router ? refusal_of_spanning(c, d.plan.target) : Refusal()) {
    return refuse(c, &spec, refusal);
  }
  resp::ReplyWriter(c.replies.target(), c.resp).simple("QUEUED");
}

void Transactions::run_command(Connection& c, const Dispatch& d) {
  const CommandSpec& spec = d.spec;
  const std::span<const std::string_view> args = d.args;
  resp::ReplyWriter reply(c.replies.target(), c.resp);
  worker_.stats().commands_processed.add();
  worker_.stats().commands[spec.id].record(0);
  if (spec.role == commands::Role::kMulti) {
    const std::optional<commands::Part> part = commands::parse_part(args);
    if (c.transaction.active && !(part && part->is_about_lock()))
      return fail_command(worker_, c, spec, "ERR MULTI calls can not be nested");
    if (!c.transaction.active) c.is_only_unhurried = c.replies.ready().size() == c.unhurried_bytes;
    if (part) {
      if (part->step != commands::Part::Step::kCheck) end_transaction(c);
      c.transaction.part = *part;
      c.transaction.flags_of_any = uses_.owner_steps.flags_of(*part);
    }
    c.transaction.active = true;
    reply.ok();
  } else if (spec.role == commands::Role::kDiscard) {
    if (!c.transaction.active) return fail_command(worker_, c, spec, "ERR DISCARD without MULTI");
    end_transaction(c);
    reply.ok();
  } else if (spec.role == commands::Role::kUnwatch) {
    if (c.transaction.active) return queue_command(c, d);
    end_transaction(c);
    reply.ok();
  } else if (spec.role == commands::Role::kWatch) {
    if (c.transaction.active) return fail_command(worker_, c, spec, "ERR WATCH inside MULTI is not allowed");
    run_watch(c, d);
  } else if (!d.runs_queue) {
    return fail_command(worker_, c, spec, "ERR EXEC without MULTI");
  } else {
    return run_exec(c, args, d.plan);
  }
}

void Transactions::run_watch(Connection& c, const Dispatch& d) {
  const std::vector<std::string_view> fresh = note_watched(c.transaction.watched_keys, c.db, d.args.subspan(1));
  if (d.plan.forward) return uses_.router->take(c, d.spec, d.args, d.plan.target);
  if (!c.transaction.watch_broken) c.transaction.watch_broken = std::make_shared<Watch>();
  uses_.transaction_runner.execute_watch(watch_of(c.transaction), c.db, fresh);
  resp::ReplyWriter(c.replies.target(), c.resp).ok();
}

ExecPlan Transactions::plan_exec(const Connection& c) {
  const commands::Transaction& transaction = c.transaction;
  const commands::Caller caller = caller_of(c);
  ExecPlan plan{.target = uses_.locator.find_target(caller, transaction.queue, transaction.watched_keys)};
  plan.partitions = plan.target.partitions;
  for (const commands::WatchedKey& key : transaction.watched_keys)
    plan.partitions |= PartitionSet::of(worker_.partition_index(key_slot(key.name)));
  const bool has_trial = can_be_undone(transaction.queue);
  for (const QueuedCommand& q : transaction.queue) {
    // PUBLISH is a barrier of its connection and needs nothing of it.
    plan.session |= q.spec->where == Where::kHome && !q.spec->has(commands::kMayReplicate);
    plan.exclusive |= needs_section(*q.spec);
    if (q.spec->keys.empty()) plan.partitions |= uses_.locator.partitions_of(*q.spec, {});
    if (plan.target.refusal || !commands::is_script_call(*q.spec) || node_.workers.size() == 1) continue;
    if (!has_trial || uses_.script_inspector.needs_all_partitions(caller, *q.spec, q.args))
      plan.partitions = worker_.held().all();
  }
  if (transaction.part.is_about_lock())
    plan.partitions |= uses_.owner_steps.partitions_of(transaction.part, plan.target.slot.has_value());
  return plan;
}

uint32_t Transactions::exec_flags(const CommandSpec& exec, const commands::Transaction& transaction) {
  constexpr uint32_t kOfAny = commands::kWrite | commands::kDenyOom | commands::kMayReplicate;
  constexpr uint32_t kOfAll = commands::kStale | commands::kLoading;
  return (exec.flags | (transaction.flags_of_any & kOfAny)) & ~(~transaction.flags_of_all & kOfAll);
}

void Transactions::run_exec(Connection& c, std::span<const std::string_view> args, const ExecPlan& plan) {
  const CommandSpec& spec = commands::exec_command();
  resp::ReplyWriter reply(c.replies.target(), c.resp);
  const Target& target = plan.target;
  // After the slots of the queued commands, as in Redis.
  if (c.transaction.poisoned) {
    end_transaction(c);
    if (node_.channels.has_monitors()) uses_.executor.feed_monitors(uses_.executor.monitored_name(c), c.db, args, spec);
    return fail_command(worker_, c, spec, "EXECABORT Transaction discarded because of previous errors.");
  }
  Result<acl::UserRef> on_behalf_of;
  if (is_proxy_exec(args)) on_behalf_of = user_of_proxy_exec(args, worker_.config(), c.user);
  if (!on_behalf_of) {
    return refuse(c, &spec, Refusal::other(exec_abort("NOPERM " + on_behalf_of.error().text)));
  }
  auto job = std::make_unique<ExecJob>();
  job->queue = std::move(c.transaction.queue);
  job->watch = watch_of(c.transaction);
  job->effect = has_effect(c.transaction.flags_of_any) && !c.transaction.part.is_about_lock();  // a step waits for no pause
  job->watched = std::move(c.transaction.watched_keys);
  job->part = c.transaction.part;
  job->searches = std::move(c.transaction.searches);
  if (plan.forward) return forward_exec(c, args[0], std::move(job), target);
  job->on_behalf_of = std::move(*on_behalf_of);
  if (node_.channels.has_monitors() && !c.internal) {
    job->shown = ExecJob::Shown{.client = uses_.executor.monitored_name(c), .word = std::string(args[0])};
  }
  commands::Transaction ended = std::exchange(c.transaction, {});
  commands::Caller caller = caller_of(c);
  caller.reach = target.reach;
  caller.lock = job->part.lock;

  if (plan.exclusive) {
    run_exec_in_section(c, std::move(job), caller, plan);
  } else if (const Refusal refusal = target.route_at_owner ? uses_.locator.recheck_route(*job, caller) : Refusal()) {
    // The router has left it here only because of its watch, which nobody kept where the keys are now.
    if (!c.router) return refuse(c, &spec, refusal);
    reply.null_array();
  } else if (execute_whole(uses_.transaction_runner, *job, caller, c, plan.session)) {
    c.hold(Hold::kDeferred);
  } else if (worker_.running().must_repeat) {
    c.transaction = std::move(ended);
    c.transaction.queue = std::move(job->queue);
    c.transaction.watched_keys = std::move(job->watched);
  } else if (std::exchange(worker_.running().is_handed_back, false)) {
    uses_.router->take_exec(c, std::move(job), {.slot = target.slot, .spans_primaries = true}, false);
  } else if (c.is_only_unhurried && job->part.detail == commands::Part::kUnhurried) {
    c.unhurried_bytes = c.replies.ready().size();
  }
}

void Transactions::run_exec_in_section(Connection& c, const std::shared_ptr<ExecJob>& job,
                                       const commands::Caller& caller, const ExecPlan& plan) {
  const auto run = [this, job, caller, session = plan.session](Connection& connection) {
    bool deferred = false;
    if (const Refusal refusal = uses_.locator.recheck_route(*job, caller); !refusal) {
      deferred = execute_whole(uses_.transaction_runner, *job, caller, connection, session);
      connection.note_published();
      if (connection.tracking) connection.tracking->caching = false;  // it ends with the transaction
    } else if (!connection.router) {
      refuse(connection, &commands::exec_command(), refusal);
    } else if (job->watch) {
      resp::ReplyWriter(connection.replies.target(), connection.resp).null_array();
    } else {
      return uses_.waiting.forward_later(connection.id, request_of(*job));
    }
    deferred ? connection.hold(Hold::kDeferred) : uses_.connections.release_later(connection.id);
  };
  c.hold(Hold::kExclusive);
  uses_.section_jobs.request({.client_id = c.id,
                              .writes = job->effect,
                              .slots = uses_.lock_gate.request_of(caller, job->queue, job->watched, job->part),
                              .run = run});
}

// The other node knows nothing of the user, nor our monitors of that node.
void Transactions::forward_exec(Connection& c, std::string_view word, std::unique_ptr<ExecJob> job,
                                const Target& target) {
  const CommandSpec& spec = commands::exec_command();
  const bool watches_elsewhere = c.transaction.watches_elsewhere;
  end_transaction(c);
  for (const QueuedCommand& q : job->queue) {
    const std::string denial = c.user->unrestricted() ? "" : exec_denial(c, *c.user, *q.spec, q.args);
    if (!denial.empty()) return refuse(c, &spec, Refusal::other(exec_abort(denial)));
  }
  for (const auto& [q, place] : job->searches) {
    if (const std::string denial = exec_denial(c, *c.user, *q.spec, q.args); !denial.empty())
      return refuse(c, &spec, Refusal::other(exec_abort(denial)));
  }
  if (node_.channels.has_monitors()) {
    const std::string who = uses_.executor.monitored_name(c);
    for (const QueuedCommand& q : job->queue) uses_.executor.feed_monitors(who, c.db, q.args, *q.spec);
    for (const auto& [q, place] : job->searches) uses_.executor.feed_monitors(who, c.db, q.args, *q.spec);
    uses_.executor.feed_monitors(who, c.db, std::array{word}, spec);
  }
  uses_.router->take_exec(c, std::move(job), target, watches_elsewhere);
}

}  // namespace guccho::runtime
