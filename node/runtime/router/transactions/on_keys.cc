// Commands that go to one primary as they are, with and without a wait.
#include <fmt/core.h>

#include <algorithm>

#include "node/base/random.h"
#include "node/commands/text.h"
#include "node/resp/reply_reader.h"
#include "node/runtime/router/transactions/procedures.h"

namespace guccho::runtime::procedures {

namespace {

// The timeout is the last argument, the first one of BLMPOP and BZMPOP, or what comes after BLOCK.
bool waits_for_ever(const commands::CommandSpec& spec, std::span<const std::string_view> args) {
  std::string_view timeout = args.back();
  if (spec.counts_keys()) timeout = args[1];
  if (spec.spanning == commands::Spanning::kStreams) {
    const auto word =
        std::ranges::find_if(args, [](std::string_view a) { return commands::equals_ignore_case("block", a); });
    timeout = args.end() - word < 2 ? "" : word[1];
  }
  return timeout.find_first_not_of("0.") == std::string_view::npos;
}

// After the connection of a blocking write broke: asks the primary's successor for the receipt (receipts.h).
// Without one the call becomes kNotDone.
Steps look_for_receipt(Job& job, Call& call, const std::string& receipt, Instant sent) {
  job.renew_deadline();
  const auto has_successor = [&] {
    const cluster::NodeView* owner = job.view().owner_of(job.command().slot);
    return owner != nullptr && owner->id != call.node;
  };
  while (!has_successor()) {
    if (job.is_overdue() || !job.interruption.empty()) co_return;
    co_await job.sleep();
  }
  const auto age = std::chrono::ceil<Millis>(job.upstreams.now() - sent) + job.worker.config().router_max_wait;
  const std::string within = std::to_string(std::min<int64_t>(age.count(), INT32_MAX));
  Call question{.message = {.request = encode({"CLUSTER", "ROUTER", "TAKEN", receipt, within})},
                .route = Route(job.command().slot),
                .purpose = Purpose::kQuestions};
  co_await job.at_owner(question);
  if (question.ok() && resp::integer_of(question.reply) == 0) call.state = Call::State::kNotDone;
}

}  // namespace

Steps pin_stream_positions(Job& job, bool& failed) {
  if (job.command().spec->spanning != commands::Spanning::kStreams || job.command().spec->has(commands::kWrite))
    co_return;
  std::vector<commands::KeyPosition> keys;
  if (!commands::find_keys(*job.command().spec, job.command().args, keys) || keys.empty()) co_return;
  const size_t first_key = keys.front().index;
  const auto is_block = [](std::string_view word) { return commands::equals_ignore_case("block", word); };
  if (first_key + 2 * keys.size() != job.command().args.size()) co_return;
  if (std::ranges::none_of(std::span(job.command().args).first(first_key), is_block)) co_return;
  std::vector<size_t> positions;
  std::vector<Call> calls;
  for (size_t at = first_key + keys.size(); at < job.command().args.size(); ++at) {
    if (job.command().args[at] != "$" && job.command().args[at] != "+") continue;
    const std::string_view key = job.command().args[at - keys.size()];
    positions.push_back(at);
    calls.push_back(
        {.message = {.request = encode({"XREVRANGE", key, "+", "-", "COUNT", "1"})}, .route = Route(key_slot(key))});
  }
  if (calls.empty()) co_return;
  co_await job.at_owners(calls);
  std::vector<std::string_view> args = job.command().args;
  for (size_t i = 0; i < calls.size(); ++i) {
    failed = calls[i].state != Call::State::kDone;
    if (failed) co_return job.answer(calls[i]);
    if (!calls[i].ok()) continue;  // XREAD gives its own error
    resp::Elements entries(calls[i].reply);
    if (entries.left() == 0) {
      args[positions[i]] = "0-0";
    } else if (args[positions[i]] == "$") {
      args[positions[i]] = resp::text_of(resp::Elements(entries.next()).next());
    }
  }
  job.set_command(JobCommand::of(*job.command().spec, args, job.command().slot));
}

Steps whole(Job& job, Coordinator& coordinator) {
  if (job.uses.script_inspector.begins_with_locks(*job.command().spec, job.command().args))
    co_return co_await across(job, coordinator);
  Call call = job.call_of_command(job.command().slot);
  co_await job.at_owner(call);
  if (call.keys_apart() && may_span_primaries(job.worker)) co_return co_await across(job, coordinator);
  job.answer(call);
}

// It follows its slot, and its timeout begins again then.
Steps blocking(Job& job, Coordinator& coordinator) {
  bool failed = false;
  co_await pin_stream_positions(job, failed);
  if (failed) co_return;
  job.jobs.count_as_blocked(job);
  if (job.client->socket.client_closed()) job.uses.connections.schedule(*job.client);  // which ends the wait
  job.endless = waits_for_ever(*job.command().spec, job.command().args);
  Call call = job.call_of_command(job.command().slot);
  call.alone = true;
  const std::string receipt = std::to_string(job.jobs.random().below(UINT32_MAX) + 1);
  if (call.message.writes && !job.worker.routes().has_other_server && !job.upstreams.retries_writes())
    call.preface = encode({"CLUSTER", "ROUTER", "RECEIPT", receipt});
  for (;;) {
    const Instant sent = job.upstreams.now();
    co_await job.at_owner(call);
    if (call.keys_apart() && may_span_primaries(job.worker) && job.interruption.empty())
      co_return co_await blocking_across(job, coordinator);
    if (call.state != Call::State::kUnknown || !job.interruption.empty()) co_return job.answer(call);
    if (!call.preface.empty() && call.lease->upstream().is_marked())
      co_await look_for_receipt(job, call, receipt, sent);
    if (call.state != Call::State::kNotDone) break;
    call.route.forget_redirections();
  }
  const cluster::NodeView* node = job.view().find(call.node);
  const bool lives = node != nullptr && node->is_primary() && is_reachable(*node);
  job.fail(fmt::format("UNCERTAIN {} while the command waited; an element may have been taken and lost",
                       lives ? "the connection to the primary broke" : "the primary failed"));
}

}  // namespace guccho::runtime::procedures
