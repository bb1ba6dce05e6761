// MGET, MSET, DEL and their kin. Writes to several primaries take locks, and reads only when a commit came between.
#include <fmt/core.h>

#include <algorithm>
#include <deque>

#include "node/base/clock.h"
#include "node/locks/commit_times.h"
#include "node/resp/reply_reader.h"
#include "node/runtime/router/transactions/procedures.h"
#include "node/runtime/router/transactions/span_commands.h"
#include "node/runtime/router/transactions/split.h"

namespace guccho::runtime::procedures {

namespace {

bool has_several_owners(const Job& job) {
  const auto& owners = job.view().slots->owner;
  for (size_t i = 1; i < job.command().args.size(); i += static_cast<size_t>(job.command().spec->key_step)) {
    if (owners[key_slot(job.command().args[i]).value] != owners[job.command().slot.value]) return true;
  }
  return false;
}

// Removes the age of a commit from the reply (Session::wants_ages).
std::optional<Micros> take_commit_age(Call& call) {
  if (!call.reply.starts_with('%')) return std::nullopt;
  resp::Elements pair(call.reply.replace(0, 2, "*2"));
  const Micros age(resp::integer_of(pair.next()));
  call.reply.erase(0, call.reply.size() - pair.rest().size());
  return age;
}

// It answers, unless the command needs locks.
Steps try_without_locks(Job& job) {
  constexpr int kMostReads = 2;
  if (job.command().spec->has(commands::kWrite) && has_several_owners(job)) co_return;
  for (int reads = 0; reads < kMostReads; ++reads) {
    Split split(job, job.command());
    const std::span<Call> calls = split.newest_calls();
    if (calls.size() > 1 && job.command().spec->has(commands::kWrite)) co_return;  // slots without an owner
    for (Call& call : calls) call.purpose = calls.size() > 1 ? Purpose::kAgedReads : Purpose::kCommands;
    const Instant began = job.upstreams.now();
    co_await job.at_owners(calls);
    const auto duration = std::chrono::ceil<Micros>(monotonic_now() - began);
    bool is_isolated = true;
    for (Call& call : calls) is_isolated &= locks::CommitTimes::precedes_read(take_commit_age(call), duration);
    if (split.refine()) co_return;
    if (is_isolated || calls.size() == 1 || !std::ranges::all_of(calls, &Call::ok)) co_return split.answer();
  }
}

// It answers, unless the slots cannot be locked.
Steps try_with_locks(Job& job, Coordinator& coordinator) {
  job.worker.stats().router_spans.add();
  std::string reply;
  const SpanCommand command(*job.command().spec, job.command().args, reply);
  Span span{job, coordinator.shared};
  span.has_fallback = true;
  span.need(*job.command().spec, job.command().args);
  const Span::Body body = [&command](Attempt& attempt) { return run_in_span(attempt, command); };
  co_await coordinator.scheduler.run(span, body, SpanScheduler::Sharing::kAnySlots);
  if (lacks_memory(span.ending.fault) && job.command().spec->deletes_keys()) {
    const Span::Body deferred = [&command](Attempt& attempt) { return spanning::delete_at_commit(attempt, command); };
    co_await span.run(deferred);
  }
  if (!span.ending.is_for(Ending::Cause::kCannotLock))
    span.ending.is_good() ? job.answer(reply) : job.fail(span.ending.error);
}

bool has_whole_pairs(const commands::CommandSpec& spec, Words args) {
  return (args.size() - 1) % static_cast<size_t>(spec.key_step) == 0;
}

Steps run_one(Job& job, Coordinator& coordinator) {
  if (!has_whole_pairs(*job.command().spec, job.command().args))
    co_return job.fail(fmt::format("ERR wrong number of arguments for '{}' command", job.command().spec->name));
  const auto is_answered = [&job, place = job.sequence] { return job.client == nullptr || job.sequence != place; };
  if (isolates_commands(job.worker)) {
    co_await try_without_locks(job);
    if (!is_answered()) co_await try_with_locks(job, coordinator);
    if (is_answered()) co_return;
  }
  Split split(job, job.command());
  do {
    co_await job.at_owners(split.newest_calls());
  } while (split.refine());
  split.answer();
}

std::vector<const JobCommand*> commands_of(const Job& job) {
  std::vector<const JobCommand*> all{&job.command()};
  for (const Job::Follower& follower : job.followers) all.push_back(follower.command.get());
  return all;
}

// It answers up to the first read that needs another try. The later ones must not be older than that one's result.
Steps read_together(Job& job) {
  std::deque<Split> splits;
  std::vector<Call> calls;
  for (const JobCommand* read : commands_of(job)) {
    for (Call& call : splits.emplace_back(job, *read).newest_calls()) {
      const cluster::NodeView* owner = call.route.next_node(job.view());
      if (owner == nullptr || !is_reachable(*owner)) co_return;
      call.node = owner->id;
      call.purpose = Purpose::kAgedReads;
      calls.push_back(std::move(call));
    }
  }
  // A silent owner must not hold back the reads that do not need it.
  constexpr Millis kPatience{250};
  const Instant began = job.upstreams.now();
  co_await job.at_nodes(calls, kPatience);
  const auto duration = std::chrono::ceil<Micros>(monotonic_now() - began);
  Call* answered = calls.data();
  for (Split& split : splits) {
    for (Call& call : split.newest_calls()) {
      call = std::move(*answered++);
      if (!call.ok() || !locks::CommitTimes::precedes_read(take_commit_age(call), duration)) co_return;
    }
    if (job.client == nullptr) co_return;
    split.answer();
  }
}

Steps run_commands(Attempt& attempt, std::span<const JobCommand* const> writes, std::span<std::string> replies) {
  for (size_t i = 0; i < writes.size() && attempt.is_good(); ++i) {
    const SpanCommand command(*writes[i]->spec, writes[i]->args, replies[i]);
    co_await run_in_span(attempt, command);
  }
}

// It answers all commands or none.
Steps write_together(Job& job, Coordinator& coordinator) {
  const std::vector<const JobCommand*> writes = commands_of(job);
  std::vector<std::string> replies(writes.size());
  Span span = coordinator.pipeline_span(job);
  for (const JobCommand* write : writes) span.need(*write->spec, write->args);
  const Span::Body body = [&](Attempt& attempt) { return run_commands(attempt, writes, replies); };
  co_await coordinator.scheduler.run(span, body, SpanScheduler::Sharing::kAnySlots);
  if (!span.ending.is_good() && !span.ending.is_for(Ending::Cause::kUncertain)) co_return;
  job.worker.stats().router_spans.add(writes.size());
  if (span.ending.is_good()) job.worker.stats().transaction_commits.add(writes.size() - 1);
  for (const std::string& reply : replies) span.ending.is_good() ? job.answer(reply) : job.fail(span.ending.error);
}

bool can_be_joined(const commands::CommandSpec& spec, Words args) {
  return spec.scope == commands::Scope::kEachKey && spec.spanning == commands::Spanning::kByKey &&
         has_whole_pairs(spec, args);
}

}  // namespace

bool may_lead(const Job& job) {
  return can_be_joined(*job.command().spec, job.command().args);
}

bool may_follow(const Job& job, const commands::CommandSpec& spec, Words args) {
  const auto is_small = [](const commands::CommandSpec& command, Words words) {
    return words.size() <= 1 + Coordinator::kMostKeysOfFollower * static_cast<size_t>(command.key_step) &&
           resp::request_bytes(words) <= Coordinator::kMostBytesOfFollower;
  };
  return job.takes_followers() && can_be_joined(spec, args) &&
         spec.has(commands::kWrite) == job.command().spec->has(commands::kWrite) && is_small(spec, args) &&
         (!job.followers.empty() || is_small(*job.command().spec, job.command().args));
}

Steps each_key(Job& job, Coordinator& coordinator) {
  job.end_gathering();
  if (!job.followers.empty() && job.command().spec->has(commands::kWrite)) {
    co_await write_together(job, coordinator);
  } else if (!job.followers.empty()) {
    co_await read_together(job);
  }
  while (job.client != nullptr) co_await run_one(job, coordinator);
}

}  // namespace guccho::runtime::procedures
