// INFO and CONFIG SET, and how all members are asked.
#include <fmt/core.h>

#include <algorithm>

#include "node/commands/text.h"
#include "node/metrics/info.h"
#include "node/metrics/standalone.h"
#include "node/resp/reply_reader.h"
#include "node/runtime/node.h"
#include "node/runtime/router/procedures.h"

namespace guccho::runtime::procedures {

namespace {

// CONFIG SET with the directives that are about data and not about a node.
std::vector<std::string_view> shared_part(std::span<const std::string_view> args) {
  std::vector<std::string_view> request = {"CONFIG", "SET"};
  for (size_t i = 2; i + 1 < args.size(); i += 2) {
    for (const std::string_view name : {"maxmemory-policy", "notify-keyspace-events"}) {
      if (commands::equals_ignore_case(name, args[i])) request.insert(request.end(), {name, args[i + 1]});
    }
  }
  return request;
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

void answer_for_nodes(Job& job, std::span<const Call> calls, bool all) {
  std::string missed;
  for (const Call& call : calls) {
    const cluster::NodeView* node = job.view().find(call.node);
    if (call.ok() || node == nullptr || (!all && node->has(bus::kFlagFail))) continue;
    missed += fmt::format("{} {} ({})", missed.empty() ? "" : ",", name_of(job.view(), call.node),
                          call.reply.empty() ? "not reached" : resp::text_of(call.reply));
  }
  missed.empty() ? job.answer("+OK\r\n") : job.fail("ERR It was done at all nodes but" + missed);
}

// Clients ask it to learn whether the server is up. So it never fails: the sums lack a primary that does not answer.
Steps info(Job& job) {
  std::vector<Call> calls;
  const std::string request = encode({"INFO", "memory", "keyspace"});
  for (const Slot slot : job.worker.routes().shard_slots) {
    calls.push_back(
        {.message = {.request = request}, .purpose = Purpose::kQuestions, .node = job.view().owner_of(slot)->id});
  }
  co_await job.at_nodes(calls, kNodePatience);
  std::vector<std::string_view> texts;
  for (const Call& call : calls) {
    if (call.ok()) texts.push_back(resp::text_of(call.reply));
  }
  metrics::Snapshot snapshot = job.worker.node().measure();
  metrics::show_as_standalone(snapshot);
  metrics::sum_primaries(snapshot, texts);
  resp::Buffer reply;
  resp::ReplyWriter(reply, job.client->resp).verbatim("txt", metrics::info(snapshot, std::span(job.args).subspan(1)));
  job.answer(reply.view());
}

bool sets_shared_directive(std::span<const std::string_view> args) {
  return shared_part(args).size() > 2;
}

// This node first, so that no other one takes a part of what is wrong as a whole.
Steps config_set(Job& job) {
  Call here{.message = {.request = job.request}, .purpose = Purpose::kQuestions, .node = job.view().self().id};
  co_await job.at_node(here, std::nullopt);
  if (!here.ok()) co_return job.answer(here);
  std::vector<Call> calls = for_other_nodes(job, encode(shared_part(job.args)));
  co_await job.at_nodes(calls, std::nullopt);
  answer_for_nodes(job, calls, false);
}

}  // namespace guccho::runtime::procedures
