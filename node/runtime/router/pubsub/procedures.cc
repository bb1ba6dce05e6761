// Waits for the relay, and searches for the connection that a REDIRECT names.
#include "node/runtime/router/pubsub/procedures.h"

#include <algorithm>

#include "node/commands/numbers.h"
#include "node/commands/text.h"
#include "node/resp/reply_reader.h"
#include "node/runtime/router/fanout/procedures.h"
#include "node/runtime/router/links/client_ids.h"

namespace guccho::runtime::procedures {
namespace {

// Empty: the arguments of CLIENT TRACKING have no REDIRECT.
std::string_view redirect_in(std::span<const std::string_view> args) {
  for (size_t i = 3; i + 1 < args.size(); ++i) {
    if (commands::equals_ignore_case("redirect", args[i])) return args[i + 1];
    if (commands::equals_ignore_case("prefix", args[i])) ++i;
  }
  return {};
}

// Sets Session::redirect_found_at.
Steps find_redirect(Job& job) {
  job.client->redirect_found_at.reset();
  if (!redirects_to_other_node(*job.client, job.command().args)) co_return;
  const std::string_view id = redirect_in(job.command().args);
  std::vector<Call> calls = for_other_nodes(job, encode({"CLUSTER", "ROUTER", "INVALIDATE", id}));
  co_await job.at_nodes(calls, kNodePatience);
  for (const Call& call : calls) {
    if (call.ok() && resp::integer_of(call.reply) != 0) job.client->redirect_found_at = call.node;
  }
}

}  // namespace

// The job's request is the write's reply. Invalidations that arrive meanwhile queue behind that reply's place, so the
// client reads both together.
Steps await_invalidations(Job& job, Relay& relay, std::string reply) {
  std::vector<NodeId> nodes;
  for (const auto& written : job.client->routed.wrote_at) nodes.push_back(job.upstreams.node_of(written.node));
  const uint64_t round = relay.ping(nodes);
  const auto has_answered = [&](const NodeId& node) { return relay.has_answered(node, round); };
  const Instant until = job.upstreams.now() + kNodePatience;
  while (!std::ranges::all_of(nodes, has_answered) && job.upstreams.now() < until) co_await job.sleep();
  job.answer(reply);
}

bool redirects_to_other_node(const Connection& c, std::span<const std::string_view> args) {
  const int64_t id = commands::parse_integer(redirect_in(args)).value_or(0);
  const uint64_t prefix = id > 0 ? client_id_prefix(static_cast<uint64_t>(id)) : 0;
  return prefix != 0 && prefix != client_id_prefix(c.id);
}

Steps open_relay(Job& job, Relay& relay) {
  const Relay::Interest interest(relay, Relay::topics_of(*job.command().spec, job.command().args));
  const uint64_t round = relay.begin_round();
  if (!job.command().spec->subscribes) co_await find_redirect(job);
  const Instant until = job.upstreams.now() + kNodePatience;
  while (!relay.has_ended(round) && job.upstreams.now() < until) co_await job.sleep();
  if (job.command().spec->subscribes) relay.give_up(round);
  job.proceed();
}

}  // namespace guccho::runtime::procedures
