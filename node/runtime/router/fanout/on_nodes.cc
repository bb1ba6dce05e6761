// How a job asks all members, and the orders that each of them executes as they are.
#include <fmt/core.h>

#include <algorithm>

#include "node/resp/reply_reader.h"
#include "node/runtime/router/fanout/procedures.h"

namespace guccho::runtime::procedures {

namespace {

// On the client's own connection, which the command may spare or close after its reply.
Steps run_in_section(Job& job, Call& call) {
  // The section runs it only while the client is there, and so long this job is.
  job.uses.section_jobs.request({.client_id = job.client->id, .run = [&](Connection&) {
                                   call.reply = job.run_here(*job.command().spec, job.command().args);
                                   call.state = Call::State::kDone;
                                   job.worker.post([&jobs = job.jobs] { jobs.wake_sleepers(); });
                                 }});
  while (call.state != Call::State::kDone) co_await job.sleep();
}

}  // namespace

std::vector<Call> for_other_nodes(const Job& job, const std::string& request) {
  std::vector<Call> calls;
  for (const cluster::NodeView& node : std::span(job.view().nodes).subspan(1)) {
    if (node.has(bus::kFlagHandshake)) continue;
    calls.push_back({.message = {.request = request}, .purpose = Purpose::kQuestions, .node = node.id});
  }
  return calls;
}

std::vector<Call> for_all_nodes(const Job& job, const std::string& request) {
  std::vector<Call> calls = for_other_nodes(job, request);
  calls.push_back({.message = {.request = request}, .purpose = Purpose::kQuestions, .node = job.view().self().id});
  return calls;
}

// This node comes last, since the command may change its password for the others, or end the client and so the job.
Steps others_then_here(Job& job, std::vector<Call>& calls, std::optional<Millis> patience) {
  co_await job.at_nodes(calls, patience);
  Call here{
      .message = {.request = job.command().request}, .purpose = Purpose::kQuestions, .node = job.view().self().id};
  here.alone = job.command().spec->has(commands::kWritesFile);
  if (job.command().spec->where == commands::Where::kExclusive) {
    co_await run_in_section(job, here);
  } else {
    co_await job.at_node(here, std::nullopt);
  }
  if (here.reply.empty()) here.reply = "-ERR The router could not ask its own node\r\n";
  calls.push_back(std::move(here));
}

std::string missed_nodes(const Job& job, std::span<const Call> calls, bool all) {
  std::string missed;
  for (const Call& call : calls) {
    const cluster::NodeView* node = job.view().find(call.node);
    if (call.ok() || node == nullptr || (!all && node->has(bus::kFlagFail) && node->slot_count == 0)) continue;
    missed += fmt::format("{}{} ({})", missed.empty() ? "" : ", ", name_of(job.view(), call.node),
                          call.reply.empty() ? "not reached" : resp::text_of(call.reply));
  }
  return missed;
}

void answer_for_nodes(Job& job, std::span<const Call> calls, bool all, std::string_view reply) {
  const std::string missed = missed_nodes(job, calls, all);
  missed.empty() ? job.answer(reply) : job.fail("ERR It was done at all nodes but " + missed);
}

void answer_order(Job& job, std::span<const Call> calls, bool all) {
  if (std::ranges::none_of(calls, &Call::ok)) return job.answer(calls.back().reply);
  answer_for_nodes(job, calls, all, calls.back().reply);
}

Steps order(Job& job) {
  std::vector<Call> calls = for_other_nodes(job, job.command().request);
  // Other clients' questions must not wait behind a file that is being written.
  for (Call& call : calls) call.alone = job.command().spec->has(commands::kWritesFile);
  co_await others_then_here(job, calls, std::nullopt);
  // A failed node may come back with the users that it had.
  answer_order(job, calls, job.command().spec->has(commands::kNeedsFailedNodes));
}

// A backup job waits until it changes, so it is the time of the oldest file.
Steps lastsave(Job& job) {
  std::vector<Call> calls = for_other_nodes(job, job.command().request);
  co_await others_then_here(job, calls, job.worker.config().router_max_wait + kNodePatience);
  if (const std::string missed = missed_nodes(job, calls, false); !missed.empty()) {
    co_return job.fail("ERR The time of the last save is not known of " + missed);
  }
  int64_t oldest = INT64_MAX;
  for (const Call& call : calls) {
    if (call.ok()) oldest = std::min(oldest, resp::integer_of(call.reply));
  }
  job.answer_integer(oldest);
}

}  // namespace guccho::runtime::procedures
