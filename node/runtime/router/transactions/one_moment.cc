// The order of the tries, and the tries of the commands that list keys.
#include "node/runtime/router/transactions/one_moment.h"

#include "node/base/clock.h"
#include "node/locks/commit_times.h"
#include "node/runtime/router/fanout/procedures.h"
#include "node/runtime/router/transactions/span_commands.h"

namespace guccho::runtime::procedures {
namespace {

// The count comes last, so its ages cover the whole read.
Steps list_without_locks(Job& job, std::string& reply, bool& is_final) {
  const commands::Fanout fanout = job.command().spec->fanout;
  const Instant began = monotonic_now();
  if (fanout != commands::Fanout::kCountKeys) {
    co_await of_fanout(fanout)(job);
    // Any key that has existed during the command is a right answer to RANDOMKEY.
    is_final = is_error_reply(reply) || !isolates_commands(job.worker) ||
               (fanout == commands::Fanout::kRandomKey && !is_null_reply(reply));
    if (is_final) co_return;
  }
  KeyCounts counts;
  co_await count_keys(job, counts);
  if (fanout == commands::Fanout::kCountKeys && !counts.shards.empty()) job.answer_integer(counts.total());
  const auto duration = std::chrono::ceil<Micros>(monotonic_now() - began);
  is_final = counts.shards.empty() || locks::CommitTimes::precedes_read(counts.commit_age, duration);
}

}  // namespace

Steps read_at_one_moment(Job& job, Coordinator& coordinator, const ReadOfAll& read, Status& status) {
  constexpr int kMostUnlockedReads = 2;
  Instant began;
  for (int reads = 0; reads < kMostUnlockedReads; ++reads) {
    bool is_final = false;
    began = monotonic_now();
    co_await read.unlocked(is_final);
    if (is_final || !isolates_commands(job.worker)) co_return;
  }
  if (monotonic_now() - began > locks::kLongestLock / 2) {
    status = fail(
        "TRYAGAIN The command takes too long to see one moment between other clients' writes; see "
        "router-atomic-commands");
    co_return;
  }
  job.renew_deadline();
  Span span{.job = job, .shared = coordinator.shared, .has_fallback = true, .needs = {.wants_all = true}};
  co_await span.run(read.locked);
  if (!span.ending.is_good() && !span.ending.is_for(Ending::Cause::kCannotLock)) status = fail(span.ending.error);
}

Steps list_at_one_moment(Job& job, Coordinator& coordinator) {
  std::string reply;
  MemoryReservation memory(MemoryUse::kRouter);
  job.answer_to = [&](std::string_view answer) {
    reply = answer;
    memory.hold(reply.size());
  };
  const SpanCommand command(*job.command().spec, job.command().args, reply);
  const ReadOfAll read{.unlocked = [&](bool& is_final) { return list_without_locks(job, reply, is_final); },
                       .locked = [&](Attempt& attempt) { return run_in_span(attempt, command); }};
  Status status;
  co_await read_at_one_moment(job, coordinator, read, status);
  job.answer_to = nullptr;
  status ? job.answer(reply) : job.fail(status.error().text);
}

}  // namespace guccho::runtime::procedures
