// Pub/sub as on one server: subscribers of all nodes count. A node that does not answer has none.
#include <fmt/core.h>

#include <algorithm>
#include <set>

#include "node/resp/reply_reader.h"
#include "node/runtime/router/fanout/procedures.h"

namespace guccho::runtime::procedures {

namespace {

// Of an integer, or of the reply of PUBSUB NUMSUB for one channel.
int64_t sum_of_counts(std::span<const Call> calls) {
  int64_t sum = 0;
  for (const Call& call : calls) {
    resp::Elements pair(call.reply);
    sum += resp::integer_of(pair.next().empty() ? std::string_view(call.reply) : pair.next());
  }
  return sum;
}

void ask_older_nodes(const Job& job, std::span<Call> calls, const std::string& request) {
  for (Call& call : calls) {
    if (job.view().find(call.node)->is_other_server()) call.message.request = request;
  }
}

}  // namespace

Steps list_channels(Job& job) {
  const std::string own = job.run_here(*job.command().spec, job.command().args);
  if (own.starts_with('-')) co_return job.answer(own);
  std::vector<Call> calls = for_other_nodes(job, job.command().request);
  co_await job.at_nodes(calls, kNodePatience);
  calls.push_back({.reply = own});
  std::set<std::string_view> channels;
  for (const Call& call : calls) {
    for (resp::Elements names(call.reply); names.left() != 0;) channels.insert(names.next());
  }
  std::string reply = fmt::format("*{}\r\n", channels.size());
  for (const std::string_view channel : channels) reply += channel;
  job.answer(reply);
}

Steps count_subscribers(Job& job) {
  std::vector<Call> calls = for_other_nodes(job, job.command().request);
  co_await job.at_nodes(calls, kNodePatience);
  calls.push_back({.reply = job.run_here(*job.command().spec, job.command().args)});
  std::vector<resp::Elements> answers;
  for (const Call& call : calls) answers.emplace_back(call.reply);
  resp::Buffer out;
  resp::ReplyWriter reply(out, job.client->resp);
  reply.array(answers.back().left());
  for (const std::string_view channel : std::span(job.command().args).subspan(2)) {
    int64_t count = 0;
    for (resp::Elements& answer : answers) {
      answer.next();
      count += resp::integer_of(answer.next());
    }
    reply.bulk(channel);
    reply.integer(count);
  }
  job.answer(out.view());
}

// A pattern counts once, wherever its subscribers are. Another server only tells how many it has.
Steps count_patterns(Job& job) {
  std::vector<Call> calls = for_other_nodes(job, encode({"CLUSTER", "ROUTER", "PATTERNS"}));
  ask_older_nodes(job, calls, job.command().request);
  co_await job.at_nodes(calls, kNodePatience);
  const std::vector<std::string> own = job.worker.node().channels.pattern_names();
  std::set<std::string_view> patterns(own.begin(), own.end());
  int64_t unnamed = 0;
  for (const Call& call : calls) {
    unnamed += resp::integer_of(call.reply);
    for (resp::Elements names(call.reply); names.left() != 0;) patterns.insert(resp::text_of(names.next()));
  }
  job.answer_integer(unnamed + std::ssize(patterns));
}

Steps count_elsewhere(Job& job, bool sharded, std::string_view channel, uint64_t& count) {
  std::vector<Call> calls = for_other_nodes(
      job, sharded ? encode({"PUBSUB", "SHARDNUMSUB", channel}) : encode({"CLUSTER", "ROUTER", "RECEIVERS", channel}));
  if (!sharded) ask_older_nodes(job, calls, encode({"PUBSUB", "NUMSUB", channel}));
  co_await job.at_nodes(calls, kNodePatience);
  count = static_cast<uint64_t>(sum_of_counts(calls));
}

// The owner's count is whole if all nodes tell their subscribers.
Steps spublish(Job& job) {
  NodeState& node = job.worker.node();
  const auto tells_all = [](const cluster::NodeView& member) { return has_numbered_messages(member.version); };
  const bool asks = node.bus_outbox.lacks_counts() || !node.bus_outbox.is_informed(job.upstreams.now()) ||
                    !std::ranges::all_of(job.view().nodes, tells_all);
  uint64_t count = 0;
  if (asks) co_await count_elsewhere(job, true, job.command().args[1], count);
  count += node.channels.subscribers(true, job.command().args[1]);
  Call call = job.call_of_command(job.command().slot);
  co_await job.at_owner(call);
  asks&& call.ok() ? job.answer_integer(static_cast<int64_t>(count)) : job.answer(call);
}

// The members drop this node's bus messages, but still serve its router.
Steps publish_at_member(Job& job) {
  const std::vector<Slot>& slots = job.worker.routes().shard_slots;
  const auto is_elsewhere = [&job](Slot slot) { return job.view().owner_of(slot) != &job.view().self(); };
  const auto slot = std::ranges::find_if(slots, is_elsewhere);
  if (slot == slots.end())
    co_return job.fail("CLUSTERDOWN This node was removed from the cluster; connect to another one");
  Call call = job.call_of_command(*slot);
  co_await job.at_owner(call);
  job.answer(call);
}

// For a node that lacks the subscriptions of some peer. It asks before the message leaves, since a subscriber may go as
// soon as it has it.
Steps count_receivers(Job& job, CountedReceivers& counted) {
  const BusOutbox& outbox = job.worker.node().bus_outbox;
  while (outbox.is_cut_off() && !job.is_overdue()) co_await job.sleep();
  if (outbox.is_cut_off()) co_return job.fail("CLUSTERDOWN This node is cut off from the subscribers of the cluster");
  uint64_t count = 0;
  co_await count_elsewhere(job, false, job.command().args[1], count);
  counted = {job.client->id, job.command().args[1], count};
  job.proceed();
  counted = {};
}

}  // namespace guccho::runtime::procedures
