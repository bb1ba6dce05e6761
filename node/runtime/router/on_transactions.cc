// WATCH and EXEC at another node. A watch lives on a connection of its own, and the transaction is sent on the same
// one. Where the watch was lost with the connection or the slot, EXEC answers as if a key had changed: clients try
// again.
#include <fmt/core.h>

#include <algorithm>

#include "node/commands/scope.h"
#include "node/resp/reply_reader.h"
#include "node/runtime/router/procedures.h"
#include "node/runtime/router/router.h"

namespace guccho::runtime::procedures {

namespace {

// Commands about the connection or about this node run here, once the other node has run the rest.
bool runs_here(const commands::CommandSpec& spec) {
  using commands::Scope;
  return spec.scope == Scope::kConnection || spec.scope == Scope::kNode || spec.scope == Scope::kRefused ||
         spec.name.ends_with("subscribe") || spec.name == "info" || spec.name == "lastsave" ||
         (spec.scope == Scope::kAllNodes && spec.has(commands::kAdmin));
}

bool runs_there(const commands::CommandSpec& spec) {
  return !runs_here(spec) || spec.name == "select";
}

bool selects(const ExecJob& exec) {
  return std::ranges::any_of(exec.queue, [](const commands::QueuedCommand& q) { return q.spec->name == "select"; });
}

void answer_watch_broken(Job& job) {
  job.answer(job.client->resp == resp::Version::kResp3 ? "_\r\n" : "*-1\r\n");
}

// Nothing: the job was answered.
std::optional<Call> call_of_transaction(Job& job) {
  // It watched here, and the keys have left.
  if (job.exec->watch) {
    answer_watch_broken(job);
    return std::nullopt;
  }
  Call call{.message = {.commands = 0, .transaction = true}, .route = Route(job.slot)};
  resp::Buffer request;
  for (const commands::QueuedCommand& q : job.exec->queue) {
    if (!runs_there(*q.spec)) continue;
    const std::vector<std::string_view> args = views_of(q);
    resp::append_request(request, args);
    call.message.describe(job.worker, *q.spec, args);
    ++call.message.commands;
  }
  call.message.request = request.view();
  call.message.kept = call.message.writes;
  return call;
}

// Runs what is for this node, and puts its replies among those of the other one.
std::string complete_here(Job& job, resp::Elements theirs) {
  std::string reply = fmt::format("*{}\r\n", job.exec->queue.size());
  for (const commands::QueuedCommand& q : job.exec->queue) {
    const std::string_view there = runs_there(*q.spec) ? theirs.next() : "";
    if (q.spec->scope == commands::Scope::kRefused) {
      reply += fmt::format("-{}\r\n", commands::kNoClusterSupport);
    } else {
      reply += runs_here(*q.spec) && !there.starts_with('-') ? job.run_here(*q.spec, views_of(q)) : std::string(there);
    }
  }
  return reply;
}

Steps answer_transaction(Job& job, Call& call) {
  if (call.lease && selects(*job.exec)) call.lease->spoil();
  bool needs_this_node = false;
  bool needs_section = false;
  for (const commands::QueuedCommand& q : job.exec->queue) {
    needs_this_node |= runs_here(*q.spec);
    needs_section |= runs_here(*q.spec) && q.spec->where == commands::Where::kExclusive;
  }
  const bool ran = call.ok() && call.reply.starts_with('*') && !call.reply.starts_with("*-");
  if (!ran || !needs_this_node) co_return job.answer(call);
  const resp::Elements theirs(call.reply);
  if (!needs_section) co_return job.answer(complete_here(job, theirs));
  // It runs only while the client is there, and so long this job is.
  std::string reply;
  job.worker.section().request(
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

}  // namespace

Steps watch(Job& job) {
  Call call = job.call_of_command(job.slot);
  RemoteWatch watch = job.router.take_watch(*job.client);
  if (std::exchange(job.client->transaction.watches_elsewhere, true)) {
    co_await on_connection_of(job, watch, call);
    if (!call.ok()) co_return job.answer("+OK\r\n");  // EXEC will find no watch
  } else {
    watch = {};
    call.alone = true;
    call.preface = encode({"UNWATCH"});  // what an earlier lease left
    co_await job.at_owner(call);
    if (!call.ok()) co_return job.answer(call);
    watch = {.generation = call.generation, .db = job.client->db, .asking = call.route.asks()};
  }
  watch.lease = std::move(call.lease);
  job.router.keep_watch(*job.client, std::move(watch));
  job.answer(call);
}

Steps exec(Job& job) {
  std::optional<Call> call = call_of_transaction(job);
  if (!call) co_return;
  call->alone = selects(*job.exec);
  if (call->alone) call->preface = encode({"UNWATCH"});
  co_await job.at_owner(*call);
  co_await answer_transaction(job, *call);
}

Steps exec_watched(Job& job) {
  RemoteWatch watch = job.router.take_watch(*job.client);
  std::optional<Call> call = call_of_transaction(job);
  if (!call) co_return;
  co_await on_connection_of(job, watch, *call);
  const bool may_have_run =
      call->state == Call::State::kDone || (call->state == Call::State::kUnknown && call->message.writes);
  if (!may_have_run) co_return answer_watch_broken(job);
  co_await answer_transaction(job, *call);
}

}  // namespace guccho::runtime::procedures
