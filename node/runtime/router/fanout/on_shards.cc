// Commands about the data of all primaries.
#include <fmt/core.h>

#include <algorithm>

#include "node/resp/reply_reader.h"
#include "node/runtime/router/fanout/procedures.h"
#include "node/runtime/router/links/router_reply.h"

namespace guccho::runtime::procedures {

namespace {

// A primary of 0.5.0 answers DBSIZE as it would to a client, so it gets the older question too.
Steps ask_for_sizes(Job& job, std::vector<Call>& calls) {
  const Message older{.request = encode({"CLUSTER", "ROUTER", "SIZE"})};
  const bool plain = job.worker.routes().has_other_server;
  calls = for_each_shard(job, plain || !job.errand ? Message{.request = encode({"DBSIZE"})} : older);
  for (Call& call : calls) {
    call.purpose = plain ? Purpose::kCommands : purpose_of_listing(job);
    call.alone = call.purpose == Purpose::kAgedReads;
  }
  co_await job.at_owners(calls);
  if (plain) co_return;
  for (Call& call : calls) {
    if (call.ok() && call.reply.starts_with(':')) call = {.message = older, .route = Route(call.route.slot())};
  }
  co_await job.at_owners(calls);
}

// The error for a shard whose primary cannot be reached. Empty: all can.
std::string missing_shard(const Job& job) {
  for (Call& call : for_each_shard(job, {})) {
    const cluster::NodeView* node = call.route.next_node(job.view());
    if (node == nullptr || !is_reachable(*node)) return call.route.failure(job.view());
  }
  return {};
}

// One that is about to get slots needs the functions too, and may hold copies of keys.
std::vector<Call> for_primaries_without_slots(const Job& job) {
  std::vector<Call> calls;
  for (const cluster::NodeView& node : job.view().nodes) {
    if (node.is_primary() && node.slot_count == 0)
      calls.push_back({.message = {.request = job.command().request}, .node = node.id});
  }
  return calls;
}

// Waits up to router-max-wait until each replica that answers has applied its primary's log as it is now.
Steps await_replicas(Job& job) {
  std::vector<Call> primaries;
  std::vector<Call> replicas;
  for (const cluster::NodeView& node : job.view().nodes) {
    (node.is_primary() ? primaries : replicas)
        .push_back({.message = {.request = encode({"CLUSTER", "ROUTER", "OFFSET"})},
                    .purpose = Purpose::kQuestions,
                    .node = node.id});
  }
  const auto lags = [&](const Call& replica) {
    const cluster::NodeView* node = job.view().find(replica.node);
    const auto primary = std::ranges::find(primaries, node != nullptr ? node->primary_id : NodeId(), &Call::node);
    return primary != primaries.end() && primary->ok() && replica.ok() &&
           bytes_behind(replica.reply, primary->reply) > 0;
  };
  if (replicas.empty()) co_return;
  co_await job.at_nodes(primaries, kNodePatience);
  for (job.renew_deadline(); !job.is_overdue();) {
    co_await job.at_nodes(replicas, job.time_left());
    std::erase_if(replicas, std::not_fn(lags));
    if (replicas.empty()) co_return;
    co_await job.sleep();
  }
}

// The primaries that WAIT is about. All of them if the client has not written since they acknowledged everything.
std::vector<NodeId> nodes_written_to(Job& job) {
  const Connection::Routed& routed = job.client->routed;
  std::set<NodeId> nodes;
  for (const auto& written : routed.wrote_at) nodes.insert(job.upstreams.node_of(written.node));
  if (routed.wrote_here || job.client->wrote) nodes.insert(job.view().self().id);
  if (nodes.empty() && !routed.lost_writes) {
    for (const Slot slot : job.worker.routes().shard_slots) nodes.insert(job.view().owner_of(slot)->id);
  }
  return {nodes.begin(), nodes.end()};
}

// True if a primary that the client wrote to has restarted since, or was replaced and has become a primary again.
bool has_other_data_since_write(const Job& job) {
  const Connection& c = *job.client;
  const auto has_other_data = [&job](const Connection::Routed::Written& written) {
    const cluster::NodeView* node = job.view().find(job.upstreams.node_of(written.node));
    return node != nullptr && written.generation != DataGeneration() &&
           node->generation.generation != written.generation;
  };
  return (c.routed.wrote_here && c.written_in_term != job.worker.node().term()) ||
         std::ranges::any_of(c.routed.wrote_at, has_other_data);
}

}  // namespace

std::vector<Call> for_each_shard(const Job& job, const Message& message) {
  std::vector<Call> calls;
  for (const Slot slot : job.worker.routes().shard_slots) calls.push_back({.message = message, .route = Route(slot)});
  // A slot without an owner waits and fails as any command on it does, so that no answer leaves its keys out.
  if (job.view().slots->assigned < kSlotCount) {
    const auto& owners = job.view().slots->owner;
    const Slot slot(static_cast<uint16_t>(std::ranges::find(owners, cluster::kNoNode) - owners.begin()));
    calls.push_back({.message = message, .route = Route(slot)});
  }
  return calls;
}

Steps write_to_all(Job& job) {
  // Nothing is begun that is known not to end.
  for (std::string error; !(error = missing_shard(job)).empty();) {
    const auto is_given_up = [&job](const Call& call) { return job.upstreams.is_given_up(call.route.slot()); };
    if (job.is_overdue() || std::ranges::any_of(for_each_shard(job, {}), is_given_up))
      co_return job.fail(error + ". No primary has done it");
    co_await job.sleep();
  }
  std::vector<Call> others = for_primaries_without_slots(job);
  std::vector<Call> calls = for_each_shard(job, job.call_of_command(Slot()).message);
  co_await job.at_owners(calls);
  const auto done = std::ranges::count_if(calls, &Call::ok);
  if (done != 0) co_await job.at_nodes(others, kNodePatience);
  // A replica runs its own copy of a function that has keys of several primaries.
  if (done != 0 && job.command().spec->group == "scripting") co_await await_replicas(job);
  auto failed = std::ranges::find(calls, Call::State::kUnknown, &Call::state);
  if (failed == calls.end()) failed = std::ranges::find_if_not(calls, &Call::ok);
  if (failed == calls.end()) co_return job.answer(calls.front());
  if (done == 0) co_return job.answer(*failed);
  job.fail(fmt::format("{}, at {}. {} of {} primaries have done it", job.failure(*failed),
                       name_of(job.view(), failed->node), done, calls.size()));
}

int64_t KeyCounts::total() const {
  return std::ranges::fold_left(shards, int64_t{0}, [](int64_t sum, Shard shard) { return sum + shard.keys; });
}

// Slots that change hands meanwhile are in both answers or in none, which the count of slots shows.
Steps count_keys(Job& job, KeyCounts& counts) {
  for (job.renew_deadline();;) {
    std::vector<Call> calls;
    co_await ask_for_sizes(job, calls);
    if (const auto failed = std::ranges::find_if_not(calls, &Call::ok); failed != calls.end())
      co_return job.answer(*failed);
    const bool plain = calls.front().reply.starts_with(':');
    int64_t slots = 0;
    for (const Call& call : calls) {
      resp::Elements answer(call.reply);
      slots += resp::integer_of(answer.next());
      counts.shards.push_back(
          {call.route.slot(), resp::integer_of(plain ? std::string_view(call.reply) : answer.next())});
      if (const std::string_view age = answer.next(); age.starts_with(':'))
        counts.commit_age = std::min(counts.commit_age.value_or(Micros::max()), Micros(resp::integer_of(age)));
    }
    if (plain || slots == job.view().slots->assigned) co_return;
    counts = {};
    if (job.is_overdue()) co_return job.fail("TRYAGAIN The primaries do not agree on who owns the slots");
    co_await job.sleep();
  }
}

Steps dbsize(Job& job) {
  KeyCounts counts;
  co_await count_keys(job, counts);
  if (!counts.shards.empty()) job.answer_integer(counts.total());
}

Steps randomkey(Job& job) {
  KeyCounts counts;
  co_await count_keys(job, counts);
  if (counts.shards.empty()) co_return;
  // A primary may have only expired keys, or none any more.
  while (const int64_t total = counts.total()) {
    auto drawn = static_cast<int64_t>(job.jobs.random().below(static_cast<uint64_t>(total)));
    const auto shard = std::ranges::find_if(counts.shards, [&](KeyCounts::Shard s) { return (drawn -= s.keys) < 0; });
    Call call = job.call_of_command(shard->slot);
    call.purpose = purpose_of_listing(job);
    call.alone = call.purpose == Purpose::kAgedReads;
    co_await job.at_owner(call);
    if (!call.ok() || (call.reply != "$-1\r\n" && call.reply != "_\r\n")) co_return job.answer(call);
    shard->keys = 0;
  }
  job.answer(job.caller().resp == resp::Version::kResp3 ? "_\r\n" : "$-1\r\n");
}

// The least that any of the primaries answers. One that was replaced since may have taken the writes with it: 0.
Steps wait(Job& job) {
  job.jobs.count_as_blocked(job);
  job.endless = job.command().args.back() == "0";
  std::vector<Call> calls;
  for (const NodeId& id : nodes_written_to(job)) {
    const cluster::NodeView* node = job.view().find(id);
    // Another server waits for what this connection has seen, which an administrator's command moves to the log's end.
    const std::string preface = node != nullptr && node->is_other_server() ? encode({"SLOWLOG", "LEN"}) : "";
    calls.push_back({.message = {.request = job.command().request}, .preface = preface, .alone = true, .node = id});
  }
  co_await job.at_nodes(calls, std::nullopt);
  bool lost = calls.empty() || has_other_data_since_write(job);
  int64_t in_file = INT64_MAX;
  int64_t replicas = INT64_MAX;
  for (const Call& call : calls) {
    if (call.state == Call::State::kRefused) call.lease->spoil();
    const bool replaced = call.state != Call::State::kDone || call.fault == Fault::kIsReplica;
    if (!replaced && !call.ok()) co_return job.answer(call);
    lost |= replaced;
    resp::Elements pair(call.reply);
    in_file = std::min(in_file, resp::integer_of(pair.next()));
    replicas = std::min(replicas, resp::integer_of(pair.left() != 0 ? pair.next() : call.reply));
  }
  if (lost) in_file = replicas = 0;
  if (lost || replicas != 0) {
    job.client->note_logged(job.worker.node().log.head(), job.worker.node().term());
    job.client->has_waited = true;
    job.client->routed = {.lost_writes = lost};
  }
  job.command().spec->fanout == commands::Fanout::kWaitForReplicas
      ? job.answer_integer(replicas)
      : job.answer(fmt::format("*2\r\n:{}\r\n:{}\r\n", in_file, replicas));
}

}  // namespace guccho::runtime::procedures
