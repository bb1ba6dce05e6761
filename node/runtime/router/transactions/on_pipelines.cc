// Short commands or transactions that follow each other in a pipeline, and share one job and one commit.
#include <algorithm>

#include "node/runtime/router/transactions/procedures.h"

namespace guccho::runtime::procedures {
namespace {

// Of each command or transaction.
constexpr size_t kMostKeysOfFollower = 16;
constexpr size_t kMostBytesOfFollower = locks::Scheduler::kMostBytes / (Job::kMaxFollowers + 1);

struct PipelinedCommand {
  const commands::CommandSpec& spec;
  Words args;
};

bool can_be_joined(const commands::CommandSpec& spec, Words args) {
  return spec.scope == commands::Scope::kEachKey && spec.spanning == commands::Spanning::kByKey &&
         has_whole_pairs(spec, args) && args.size() <= 1 + kMostKeysOfFollower * static_cast<size_t>(spec.key_step) &&
         resp::request_bytes(args) <= kMostBytesOfFollower;
}

bool can_be_joined(std::span<const commands::QueuedCommand> queue) {
  size_t keys = 0;
  size_t bytes = 0;
  for (const commands::QueuedCommand& q : queue) {
    if (!is_simple(q) || runs_here(*q.spec)) return false;
    keys += q.spec->plain ? 1 : q.args.size() - 1;
    bytes += q.args.bytes();
  }
  return keys <= kMostKeysOfFollower && bytes <= kMostBytesOfFollower;
}

Steps run_commands(Attempt& attempt, std::span<const PipelinedCommand> all, std::span<std::string> replies) {
  for (size_t i = 0; i < all.size() && attempt.is_good(); ++i) {
    const SpanCommand command(all[i].spec, all[i].args, replies[i]);
    co_await run_in_span(attempt, command);
  }
}

}  // namespace

bool may_lead(const Job& job) {
  const ExecJob* exec = job.command().exec.get();
  if (exec == nullptr) return can_be_joined(*job.command().spec, job.command().args);
  return exec->watched.empty() && !exec->watch && exec->searches.empty() && can_be_joined(exec->queue);
}

bool may_follow(const Job& job, const commands::CommandSpec& spec, Words args) {
  return job.takes_followers() && spec.has(commands::kWrite) == job.command().spec->has(commands::kWrite) &&
         can_be_joined(spec, args);
}

bool may_follow(const Job& job, const commands::Transaction& transaction) {
  return job.takes_followers() && !transaction.poisoned && transaction.searches.empty() &&
         can_be_joined(transaction.queue);
}

Steps commit_pipeline(Job& job, Coordinator& coordinator) {
  std::vector<PipelinedCommand> all;
  for (const JobCommand* each : job.all_commands()) {
    if (!each->exec) all.emplace_back(*each->spec, each->args);
    for (size_t i = 0; each->exec && i < each->exec->queue.size(); ++i)
      all.emplace_back(*each->exec->queue[i].spec, each->exec->queue[i].args);
  }
  std::vector<std::string> replies(all.size());
  // The first command must not wait long for the slots of a later one.
  Span span{.job = job, .shared = coordinator.shared, .kind = Span::Kind::kJoined, .longest_wait = Millis(50)};
  for (const auto& [spec, args] : all) span.need(spec, args);
  const Span::Body body = [&](Attempt& attempt) { return run_commands(attempt, all, replies); };
  co_await coordinator.scheduler.run(span, body, SpanScheduler::Sharing::kAnySlots);
  if (!span.ending.is_good() && !span.ending.is_for(Ending::Cause::kUncertain)) co_return;
  metrics::WorkerStats& stats = job.worker.stats();
  stats.router_spans.add(1 + job.followers.size());
  if (span.ending.is_good()) stats.transaction_commits.add(job.followers.size());
  for (auto reply = replies.begin(); job.client != nullptr;) {
    const JobCommand& command = job.command();
    if (command.exec) stats.commands[command.spec->id].cross_slot.add();
    if (command.spec->deletes_keys()) coordinator.note_deletion(*reply != ":0\r\n");
    const auto first = std::exchange(reply, reply + (command.exec ? std::ssize(command.exec->queue) : 1));
    if (!span.ending.is_good()) {
      job.fail(span.ending.error);
    } else {
      command.exec ? job.answer(array_of({first, reply})) : job.answer(*first);
    }
  }
}

}  // namespace guccho::runtime::procedures
