// WATCH and EXEC at other nodes. A watch lives on a connection of its own, and the transaction is sent on the same
// one. Where the watch was lost with the connection or the slot, EXEC answers as if a key had changed: clients try
// again.
#include <fmt/core.h>

#include <algorithm>
#include <map>

#include "node/resp/reply_reader.h"
#include "node/runtime/router/transactions/procedures.h"

namespace guccho::runtime::procedures {

namespace {

bool runs_there(const commands::CommandSpec& spec) {
  return !runs_here(spec) || spec.role == commands::Role::kSelect;
}

bool selects(const ExecJob& exec) {
  return std::ranges::any_of(exec.queue,
                             [](const commands::QueuedCommand& q) { return q.spec->role == commands::Role::kSelect; });
}

void answer_watch_broken(Job& job) {
  job.answer(job.client->resp == resp::Version::kResp3 ? "_\r\n" : "*-1\r\n");
}

// Nothing: the job was answered.
std::optional<Call> call_of_transaction(Job& job) {
  // It watched here, and the keys have left.
  if (job.command().exec->watch) {
    answer_watch_broken(job);
    return std::nullopt;
  }
  Call call{.message = {.commands = 0, .transaction = true}, .route = Route(job.command().slot), .is_exec = true};
  resp::Buffer request;
  for (const commands::QueuedCommand& q : job.command().exec->queue) {
    if (!runs_there(*q.spec)) continue;
    const std::span<const std::string_view> args = q.args;
    resp::append_request(request, args);
    call.message.describe(job.uses.script_inspector, *q.spec, args);
    ++call.message.commands;
  }
  call.message.request = request.view();
  call.message.kept = call.message.writes;
  return call;
}

// Runs what is for this node, and puts its replies among those of the other one.
std::string complete_here(Job& job, resp::Elements theirs) {
  std::string reply = fmt::format("*{}\r\n", job.command().exec->queue.size());
  Connection& c = *job.client;
  const auto tracking_at_exec = c.tracking;
  bool has_missed_keys = false;  // the router did not know of a CLIENT TRACKING ON before them
  for (const commands::QueuedCommand& q : job.command().exec->queue) {
    has_missed_keys |= c.tracking != tracking_at_exec && !q.spec->keys.empty();
    const std::string_view there = runs_there(*q.spec) ? theirs.next() : "";
    if (q.spec->scope == commands::Scope::kRefused) {
      reply += fmt::format("-{}\r\n", commands::kNoClusterSupport);
    } else {
      reply += runs_here(*q.spec) && !there.starts_with('-') ? job.run_here(*q.spec, q.args) : std::string(there);
    }
  }
  if (c.tracking) {
    c.tracking->caching = false;  // it ends with the transaction
    if (has_missed_keys) job.uses.tracker.send_invalidation(c, {});
  }
  return reply;
}

Steps answer_transaction(Job& job, Call& call) {
  if (call.lease && selects(*job.command().exec)) call.lease->spoil();
  bool needs_this_node = false;
  bool needs_section = false;
  for (const commands::QueuedCommand& q : job.command().exec->queue) {
    needs_this_node |= runs_here(*q.spec);
    needs_section |= runs_here(*q.spec) && q.spec->where == commands::Where::kExclusive;
  }
  const bool ran = call.ok() && call.reply.starts_with('*') && !call.reply.starts_with("*-");
  if (!ran || !needs_this_node) co_return job.answer(call);
  const resp::Elements theirs(call.reply);
  if (!needs_section) co_return job.answer(complete_here(job, theirs));
  // It runs only while the client is there, and so long this job is.
  std::string reply;
  job.uses.section_jobs.request(
      {.client_id = job.client->id, .run = [&](Connection&) { reply = complete_here(job, theirs); }});
  while (reply.empty()) co_await job.sleep();
  job.answer(reply);
}

// Sends the call on the connection of the watch, which the call holds from then on. It stays kNotDone if that is lost.
Steps on_connection_of(Job& job, RemoteWatch& watch, Call& call) {
  call.lease = std::move(watch.lease);
  if (!call.lease || call.lease->upstream().generation() != watch.generation) co_return;
  call.alone = true;
  call.node = call.lease->upstream().node();
  if (std::exchange(watch.db, job.client->db) != job.client->db) {
    call.lease->spoil();
    Message select{.request = encode({"SELECT", std::to_string(watch.db.value)})};
    std::swap(call.message, select);
    co_await job.at_node(call, std::nullopt);
    std::swap(call.message, select);
    const bool selected = call.ok() && call.lease->upstream().generation() == watch.generation;
    call.state = Call::State::kNotDone;
    if (!selected) co_return;
  }
  call.asking = watch.asking;
  co_await job.at_node(call, std::nullopt);
}

// One owner's keys of a WATCH. Not `good`: the job was answered with an error.
Steps watch_at(Job& job, RemoteWatches& watches, const NodeId& owner, Words words, bool& good) {
  Call call{.message = {.request = encode(words)}, .route = Route(key_slot(words[1]))};
  const auto known = std::ranges::find(watches.at, owner, &RemoteWatch::owner);
  if (known != watches.at.end()) {
    co_await on_connection_of(job, *known, call);
    known->lease = std::move(call.lease);
  } else {
    call.alone = true;
    call.preface = encode({"UNWATCH"});  // what an earlier lease left
    co_await job.at_owner(call);
    good = call.ok() || (call.keys_apart() && may_span_primaries(job.worker));
    watches.at.push_back({owner, std::move(call.lease), call.generation, job.client->db, call.route.asks()});
  }
  watches.lost |= !call.ok();
  if (!good) job.answer(call);
}

// With the locks held, no watched key can change any more. A watch counts only at the node that gave the lock.
Steps check_watches(Attempt& attempt, RemoteWatches& watches, bool& hold) {
  Job& job = attempt.job;
  const auto is_locked_here = [&](Slot slot) { return attempt.locks.holds_at(job.view().self().id, slot); };
  const std::shared_ptr<Watch>& own = job.command().exec->watch;
  hold =
      !watches.lost && (!own || (!own->is_broken(job.worker.now()) && std::ranges::all_of(own->slots, is_locked_here)));
  std::vector<Call> calls;
  for (RemoteWatch& watch : std::exchange(watches.at, {})) {
    hold = hold && watch.lease && watch.lease->upstream().generation() == watch.generation &&
           attempt.locks.holds_at(watch.lease->upstream().node());
    if (!hold) co_return;
    Call& call = calls.emplace_back(Call{.message = {.commands = 0, .transaction = true}, .alone = true});
    call.message.open_with(attempt.locks.part_for(attempt.locks.owners.front(), commands::Part::Step::kCheck,
                                                  commands::Part::Need::kRead));
    call.kind = watch.lease->upstream().kind();
    call.node = watch.lease->upstream().node();
    call.lease = std::move(watch.lease);
  }
  co_await job.at_nodes(calls, job.worker.config().router_max_wait);
  hold = hold && std::ranges::all_of(calls, [](const Call& call) { return call.ok() && call.reply.starts_with('+'); });
}

// `replies` has a place for each command that does not run here.
Steps run_queue(Attempt& attempt, const ExecJob& exec, std::vector<std::string>& replies) {
  size_t at = 0;
  attempt.in_exec = true;
  for (const commands::QueuedCommand& q : exec.queue) {
    if (!runs_there(*q.spec) || !attempt.is_good()) continue;
    const Words args = q.args;
    const SpanCommand command(*q.spec, args, replies[at++]);
    // A later EVALSHA runs at this node.
    if (q.spec->fanout == commands::Fanout::kLoadScript)
      (void)attempt.job.uses.script_inspector.evaluator().by_body(args[2]);
    if (q.spec->role == commands::Role::kSelect) {
      co_await select_in_span(attempt, args, command.reply);
    } else {
      co_await run_in_span(attempt, command);
    }
    if (attempt.is_full()) co_await attempt.flush();
  }
  attempt.in_exec = false;
}

Steps run_watched(Attempt& attempt, RemoteWatches& watches, bool& hold, const Span::Body& body) {
  co_await check_watches(attempt, watches, hold);
  if (hold) co_await body(attempt);
}

Steps exec_across(Job& job, Coordinator& coordinator, RemoteWatches watches) {
  const ExecJob& exec = *job.command().exec;
  job.worker.stats().commands[job.command().spec->id].cross_slot.add();
  job.worker.stats().router_spans.add();
  Span span{job, coordinator.shared};
  for (const commands::WatchedKey& key : exec.watched) span.need(key_slot(key.name), {});
  size_t count = 0;
  for (const commands::QueuedCommand& q : exec.queue) {
    span.need(*q.spec, q.args);
    count += runs_there(*q.spec) ? 1 : 0;
  }
  std::vector<std::string> replies(count);
  bool watches_hold = true;
  const Span::Body body = [&](Attempt& attempt) { return run_queue(attempt, exec, replies); };
  const Span::Body watched = [&](Attempt& attempt) { return run_watched(attempt, watches, watches_hold, body); };
  using enum SpanScheduler::Sharing;
  if (exec.watched.empty()) {
    const bool is_short =
        exec.queue.size() <= locks::Scheduler::kMostSlots / 2 && std::ranges::all_of(exec.queue, is_simple);
    co_await coordinator.scheduler.run(span, body, is_short ? kAnySlots : kSameSlots);
  } else {
    span.kind = Span::Kind::kWatched;
    co_await coordinator.scheduler.run(span, watched, kNever);
  }
  if (job.client == nullptr) co_return;
  if (span.ending.state == Ending::State::kFailed)
    co_return job.fail(span.ending.is_for(Ending::Cause::kRefused) ? exec_abort(span.ending.error) : span.ending.error);
  if (!watches_hold || !span.ending.is_good()) co_return answer_watch_broken(job);
  Call whole{.state = Call::State::kDone, .reply = array_of(replies)};
  co_await answer_transaction(job, whole);
}

Steps exec_one(Job& job, Coordinator& coordinator) {
  if (job.command().spans_primaries && may_span_primaries(job.worker))
    co_return co_await exec_across(job, coordinator, {});
  std::optional<Call> call = call_of_transaction(job);
  if (!call) co_return;
  call->alone = selects(*job.command().exec);
  if (call->alone) call->preface = encode({"UNWATCH"});
  co_await job.at_owner(*call);
  if (call->keys_apart() && may_span_primaries(job.worker)) co_return co_await exec_across(job, coordinator, {});
  co_await answer_transaction(job, *call);
}

}  // namespace

bool runs_here(const commands::CommandSpec& spec) {
  using commands::Scope;
  return spec.scope == Scope::kConnection || spec.scope == Scope::kNode || spec.scope == Scope::kRefused ||
         spec.has(commands::kLocalInExec) || (spec.scope == Scope::kAllNodes && spec.has(commands::kAdmin));
}

bool is_simple(const commands::QueuedCommand& q) {
  return q.spec->plain || q.spec->spanning == commands::Spanning::kByKey;
}

Steps watch(Job& job, Coordinator& coordinator) {
  RemoteWatches watches = coordinator.take_watches(*job.client);
  if (!std::exchange(job.client->transaction.watches_elsewhere, true)) watches = {};
  std::map<NodeId, std::vector<std::string_view>> by_owner;
  for (const std::string_view key : std::span(job.command().args).subspan(1)) {
    const cluster::NodeView* owner = job.view().owner_of(key_slot(key));
    by_owner.try_emplace(owner != nullptr ? owner->id : NodeId(), 1, job.command().args[0])
        .first->second.push_back(key);
  }
  bool good = true;
  for (const auto& [owner, words] : by_owner) {
    if (!watches.lost) co_await watch_at(job, watches, owner, words, good);
    if (!good) co_return;
  }
  coordinator.watches[job.client->id] = std::move(watches);
  job.answer("+OK\r\n");
}

Steps exec(Job& job, Coordinator& coordinator) {
  job.end_gathering();
  if (!job.followers.empty()) co_await commit_pipeline(job, coordinator);
  if (job.answer_to) co_return co_await exec_one(job, coordinator);
  while (job.client != nullptr) co_await exec_one(job, coordinator);
}

Steps exec_watched(Job& job, Coordinator& coordinator) {
  RemoteWatches watches = coordinator.take_watches(*job.client);
  if (may_span_primaries(job.worker) && (job.command().spans_primaries || watches.at.size() > 1)) {
    co_return co_await exec_across(job, coordinator, std::move(watches));
  }
  if (watches.lost || watches.at.size() != 1) co_return answer_watch_broken(job);
  std::optional<Call> call = call_of_transaction(job);
  if (!call) co_return;
  co_await on_connection_of(job, watches.at.front(), *call);
  const bool may_have_run =
      call->state == Call::State::kDone || (call->state == Call::State::kUnknown && call->message.writes);
  if (!may_have_run || (call->keys_apart() && may_span_primaries(job.worker))) co_return answer_watch_broken(job);
  co_await answer_transaction(job, *call);
}

}  // namespace guccho::runtime::procedures
