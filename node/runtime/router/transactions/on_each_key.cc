// MGET, MSET, DEL and their kin. Writes to several primaries take locks, and reads only when writes came between.
// A deletion that finds no key is a read.
#include <fmt/core.h>

#include <algorithm>
#include <deque>

#include "node/resp/reply_reader.h"
#include "node/runtime/router/transactions/procedures.h"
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

bool deletes(const JobCommand& command) {
  return command.spec->deletes_keys();
}

resp::Marks marks_of_read(const JobCommand& command) {
  return resp::kAsksAge | (deletes(command) ? resp::kCountsNothing : 0);
}

// Whether a deletion must go on with a commit.
bool has_found_keys(const JobCommand& command, std::span<const Call> calls) {
  return deletes(command) && std::ranges::any_of(calls, [](const Call& call) { return call.reply != ":0\r\n"; });
}

// It answers, unless the command needs locks. All parts hold at the moment when they were sent, unless their slots have
// changed since. If only one has, it holds at the moment when it ran. The others are then read again, and must still be
// unchanged.
Steps try_without_locks(Job& job, const Coordinator& coordinator) {
  const JobCommand& command = job.command();
  const bool writes = command.spec->has(commands::kWrite);
  const bool only_looks = writes && has_several_owners(job);
  if (only_looks && !(deletes(command) && coordinator.expects_absent_keys())) co_return;
  Split split(job, command, only_looks);
  const std::span<Call> calls = split.newest_calls();
  if (calls.size() > 1 && writes && !only_looks) co_return;  // slots without an owner
  for (Call& call : calls) call.marks = calls.size() > 1 ? marks_of_read(command) : 0;
  const Instant began = job.upstreams.now();
  const auto has_changed = [began](const Call& call) { return call.marks != 0 && call.unchanged_since >= began; };
  co_await job.at_owners(calls);
  if (!only_looks && std::ranges::count_if(calls, has_changed) == 1 && std::ranges::all_of(calls, &Call::ok)) {
    for (Call& call : calls) has_changed(call) ? void(call.marks = 0) : void(call.state = Call::State::kNotDone);
    co_await job.at_owners(calls);
  }
  if (only_looks && has_found_keys(command, calls)) co_return;
  const bool is_final = std::ranges::none_of(calls, has_changed) || !std::ranges::all_of(calls, &Call::ok);
  if (!split.refine() && is_final) split.answer();
}

// It answers, unless the slots cannot be locked.
Steps try_with_locks(Job& job, Coordinator& coordinator) {
  job.worker.stats().router_spans.add();
  std::string reply;
  const SpanCommand command(*job.command().spec, job.command().args, reply);
  Span span{.job = job, .shared = coordinator.shared, .has_fallback = true};
  span.need(*job.command().spec, job.command().args);
  const Span::Body body = [&command](Attempt& attempt) { return run_in_span(attempt, command); };
  co_await coordinator.scheduler.run(span, body, SpanScheduler::Sharing::kAnySlots);
  if (lacks_memory(span.ending.fault) && job.command().spec->deletes_keys()) {
    const Span::Body deferred = [&command](Attempt& attempt) { return spanning::delete_at_commit(attempt, command); };
    co_await span.run(deferred);
  }
  if (deletes(job.command())) coordinator.note_deletion(reply != ":0\r\n");
  if (!span.ending.is_for(Ending::Cause::kCannotLock))
    span.ending.is_good() ? job.answer(reply) : job.fail(span.ending.error);
}

Steps run_one(Job& job, Coordinator& coordinator) {
  if (!has_whole_pairs(*job.command().spec, job.command().args))
    co_return job.fail(fmt::format("ERR wrong number of arguments for '{}' command", job.command().spec->name));
  const auto is_answered = [&job, place = job.sequence] { return job.client == nullptr || job.sequence != place; };
  if (isolates_commands(job.worker)) {
    co_await try_without_locks(job, coordinator);
    if (!is_answered()) co_await try_with_locks(job, coordinator);
    if (is_answered()) co_return;
  }
  Split split(job, job.command());
  do {
    co_await job.at_owners(split.newest_calls());
  } while (split.refine());
  split.answer();
}

// It answers up to the first read that needs another try, or the first deletion that finds a key. The later ones must
// not be older than that one's result.
Steps read_together(Job& job) {
  std::deque<Split> splits;
  std::vector<Call> calls;
  for (const JobCommand* read : job.all_commands()) {
    for (Call& call : splits.emplace_back(job, *read, deletes(*read)).newest_calls()) {
      const cluster::NodeView* owner = call.route.next_node(job.view());
      if (owner == nullptr || !is_reachable(*owner)) co_return;
      call.node = owner->id;
      call.marks = marks_of_read(*read);
      calls.push_back(std::move(call));
    }
  }
  // A silent owner must not hold back the reads that do not need it.
  constexpr Millis kPatience{250};
  const Instant began = job.upstreams.now();
  co_await job.at_nodes(calls, kPatience);
  Call* answered = calls.data();
  for (Split& split : splits) {
    for (Call& call : split.newest_calls()) {
      call = std::move(*answered++);
      if (!call.ok() || call.unchanged_since >= began) co_return;
    }
    if (job.client == nullptr || has_found_keys(job.command(), split.newest_calls())) co_return;
    split.answer();
  }
}

}  // namespace

Steps prove_absent(Job& job, Words keys, bool& are_absent) {
  std::vector<std::string_view> words{"EXISTS"};
  words.append_range(keys);
  const JobCommand::Ptr exists = JobCommand::of(*commands::resolve(words), words, job.command().slot);
  Split split(job, *exists);
  const std::span<Call> calls = split.newest_calls();
  for (Call& call : calls) call.marks = resp::kAsksAge | resp::kCountsNothing;
  const Instant began = job.upstreams.now();
  co_await job.at_owners(calls);
  are_absent = std::ranges::all_of(
      calls, [began](const Call& call) { return call.ok() && call.reply == ":0\r\n" && call.unchanged_since < began; });
}

Steps each_key(Job& job, Coordinator& coordinator) {
  job.end_gathering();
  const bool writes = job.command().spec->has(commands::kWrite);
  const auto is_deletion = [](const JobCommand* command) { return deletes(*command); };
  if (!job.followers.empty() &&
      (!writes || (coordinator.expects_absent_keys() && std::ranges::all_of(job.all_commands(), is_deletion))))
    co_await read_together(job);
  if (writes && job.client != nullptr && !job.followers.empty()) co_await commit_pipeline(job, coordinator);
  while (job.client != nullptr) co_await run_one(job, coordinator);
}

}  // namespace guccho::runtime::procedures
