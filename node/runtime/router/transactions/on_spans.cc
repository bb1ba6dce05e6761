// One command whose keys lie on several primaries, with and without a wait.
#include <algorithm>
#include <map>

#include "node/commands/numbers.h"
#include "node/resp/reply_reader.h"
#include "node/runtime/router/commit/scratch.h"
#include "node/runtime/router/transactions/procedures.h"

namespace guccho::runtime::procedures {
namespace {

// Runs the command once. A failure is its reply.
Steps run_once(SpanScheduler& scheduler, Span& span, const SpanCommand& command, bool locks) {
  const Span::Body body = [&command](Attempt& attempt) { return run_in_span(attempt, command); };
  if (locks) co_await scheduler.run(span, body, SpanScheduler::Sharing::kSameSlots);
  if (!locks || span.ending.is_for(Ending::Cause::kCannotLock)) co_await span.run_unlocked(body);
  if (!span.ending.is_good()) command.reply = "-" + span.ending.error + "\r\n";
}

void answer_with(Job& job, std::string_view reply) {
  is_error_reply(reply) ? job.fail(resp::text_of(reply)) : job.answer(reply);
}

// Nothing: it does not wait. 0: for ever.
std::optional<Millis> timeout_of(Span& span, const SpanCommand& c) {
  if (c.spec.spanning == commands::Spanning::kStreams) {
    const std::string_view* block = c.stream_option("block");
    return block != nullptr ? std::optional(Millis(commands::parse_integer(*block).value_or(0))) : std::nullopt;
  }
  Scratch scratch(span.job, span.caller);
  scratch.run(c.args);
  return scratch.timeout();
}

// From a reply to XINFO GROUPS. If the group is gone, any entry ends the wait.
std::string_view last_delivered(std::string_view groups, std::string_view name) {
  for (resp::Elements all(groups); all.left() != 0;) {
    std::map<std::string_view, std::string_view> fields;
    for (resp::Elements group(all.next()); group.left() >= 2;) {
      const std::string_view field = resp::text_of(group.next());
      fields[field] = resp::text_of(group.next());
    }
    if (fields["name"] == name) return fields["last-delivered-id"];
  }
  return "0-0";
}

Steps ask_for_groups(Attempt& attempt, const SpanCommand& c, std::vector<std::string>& ids) {
  co_await attempt.use(attempt.db(), resp::Version::kResp2);
  for (size_t i = 0; i < ids.size(); ++i) {
    const std::string_view words[] = {"XINFO", "GROUPS", c.key(i)};
    attempt.add(c.slot(i), words, &ids[i]);
  }
}

// The IDs behind which entries would serve the command.
Steps find_positions(Span& span, const SpanCommand& c, bool stands_in_line, std::vector<std::string>& ids) {
  const Words given = c.args.subspan(c.keys.front().index + c.keys.size());
  ids.assign(given.begin(), given.end());
  if (!c.spec.has(commands::kWrite) || stands_in_line) co_return;
  const Span::Body body = [&](Attempt& attempt) { return ask_for_groups(attempt, c, ids); };
  co_await span.run_unlocked(body);
  for (std::string& id : ids) id = std::string(last_delivered(id, *c.stream_option("group")));
}

// The words of a peek before its keys.
std::vector<std::string_view> peek_command(const SpanCommand& c, bool stands_in_line) {
  if (c.spec.spanning != commands::Spanning::kStreams) return {c.spec.group == "list" ? "BLPOP" : "BZPOPMIN"};
  if (!stands_in_line) return {"XREAD", "COUNT", "1", "BLOCK", Peeks::kMillis, "STREAMS"};
  std::vector<std::string_view> words{"XREADGROUP",   "GROUP",  *c.stream_option("group"), "peek", "BLOCK",
                                      Peeks::kMillis, "STREAMS"};
  if (const std::string_view* idle = c.stream_option("claim")) words.insert(words.end() - 1, {"CLAIM", *idle});
  return words;
}

// One for each owner. `ids` is empty unless the keys are streams.
std::vector<Peeks::Peek> peeks_for(const Span& span, const SpanCommand& c, std::span<const std::string> ids,
                                   bool stands_in_line) {
  std::map<cluster::NodeIndex, std::vector<size_t>> by_owner;
  const size_t keys = c.spec.split_move != nullptr ? 1 : c.keys.size();
  for (size_t i = 0; i < keys; ++i) by_owner[span.job.view().slots->owner[c.slot(i).value]].push_back(i);
  std::vector<Peeks::Peek> peeks;
  for (const auto& [owner, own] : by_owner) {
    std::vector<std::string_view> words = peek_command(c, stands_in_line);
    for (const size_t i : own) words.push_back(c.key(i));
    // As a peek, BLPOP fits keys of any type.
    std::vector<std::string_view> farewell{"BLPOP"};
    farewell.insert(farewell.end(), words.end() - std::ssize(own), words.end());
    farewell.emplace_back("0.001");
    if (ids.empty()) words.push_back(Peeks::kSeconds);
    for (const size_t i : ids.empty() ? std::span<const size_t>() : own) words.emplace_back(ids[i]);
    peeks.push_back(
        {span.caller.db, c.slot(own.front()), encode(words), stands_in_line ? encode(farewell) : "", !ids.empty()});
  }
  return peeks;
}

bool is_pop(const Job& job) {
  return job.command().spec->spanning == commands::Spanning::kPop;
}

bool takes_locks(const Job& job) {
  return job.command().spec->split_move != nullptr || (!is_pop(job) && isolates_commands(job.worker));
}

// Runs the command with only these of its keys. A pop takes from a later key only while locks keep the earlier ones
// empty.
Steps run_with_keys(SpanScheduler& scheduler, const Span& whole, const SpanCommand& command, Words keys) {
  std::string count;
  const std::vector<std::string_view> words = command.with_keys(keys, count);
  const SpanCommand reduced(command.spec, words, command.reply);
  Span span{.job = whole.job, .shared = whole.shared, .has_fallback = true, .end_turn = whole.end_turn};
  span.need(command.spec, words);
  co_await run_once(scheduler, span, reduced, keys.size() > 1);
}

Steps probe_keys(Attempt& attempt, const SpanCommand& c, std::span<std::string> exists) {
  std::string count;
  attempt.add(c.slot(0), c.with_keys(c.key_names().first(1), count), &c.reply);
  for (size_t i = 1; i < c.keys.size(); ++i) attempt.add({"EXISTS", c.key(i)}, &exists[i]);
  co_return;
}

// A pop from the first key needs no lock. A null reply only says that each key was empty at some moment.
Steps pop_once(SpanScheduler& scheduler, Span& span, const SpanCommand& command) {
  do {
    std::vector<std::string> exists(command.keys.size(), ":0\r\n");
    const Span::Body probe = [&](Attempt& attempt) { return probe_keys(attempt, command, exists); };
    co_await span.run_unlocked(probe);
    const auto found = std::ranges::find_if(exists, [](const std::string& reply) { return reply != ":0\r\n"; });
    if (!is_null_reply(command.reply) || found == exists.end()) co_return;
    if (is_error_reply(*found)) co_return void(command.reply = *found);
    co_await run_with_keys(scheduler, span, command,
                           command.key_names().first(1 + static_cast<size_t>(found - exists.begin())));
  } while (is_null_reply(command.reply) && span.job.client != nullptr);
}

// A pop may answer null only if all its keys were empty at one moment, since an element can move between them.
Steps confirm_null(SpanScheduler& scheduler, const Span& span, const SpanCommand& command) {
  Job& job = span.job;
  if (!is_pop(job) || !isolates_commands(job.worker) || job.client == nullptr) co_return;
  job.renew_deadline();
  bool are_absent = false;
  co_await prove_absent(job, command.key_names(), are_absent);
  if (!are_absent && job.client != nullptr) co_await run_with_keys(scheduler, span, command, command.key_names());
}

// The keys behind the one that has woken a pop may be reserved for other clients.
Steps take_turn(SpanScheduler& scheduler, Span& span, const SpanCommand& command, Peeks::Wait& wait) {
  Job& job = span.job;
  const commands::RoutedClient before = job.routed_for;
  job.routed_for.id = span.caller.client_id;
  span.end_turn = [&wait] { wait.end_turn(); };
  const Words keys = command.key_names();
  const auto reserved = std::ranges::find(keys, *wait.reserved_key());
  if (takes_locks(job) || reserved == keys.end()) {
    co_await run_once(scheduler, span, command, true);
  } else {
    const bool is_ordered = is_pop(job) && isolates_commands(job.worker);
    co_await run_with_keys(scheduler, span, command, Words(is_ordered ? keys.begin() : reserved, reserved + 1));
  }
  std::exchange(span.end_turn, {})();
  job.routed_for = before;
}

}  // namespace

Steps across(Job& job, Coordinator& coordinator) {
  job.worker.stats().commands[job.command().spec->id].cross_slot.add();
  job.worker.stats().router_spans.add();
  std::string reply;
  const SpanCommand command(*job.command().spec, job.command().args, reply);
  Span span{job, coordinator.shared};
  span.need(*job.command().spec, job.command().args);
  co_await run_once(coordinator.scheduler, span, command, true);
  answer_with(job, reply);
}

Steps blocking_across(Job& job, Coordinator& coordinator) {
  job.jobs.end_blocking(job);
  job.worker.stats().commands[job.command().spec->id].cross_slot.add();
  job.worker.stats().router_spans.add();
  bool failed = false;
  co_await pin_stream_positions(job, failed);
  if (failed) co_return;
  const Instant began = job.upstreams.now();
  std::string reply;
  const SpanCommand command(*job.command().spec, job.command().args, reply);
  Span span{job, coordinator.shared};
  span.need(*job.command().spec, job.command().args);
  span.has_fallback = job.command().spec->split_move == nullptr;
  std::vector<std::string> ids;
  std::optional<Peeks::Wait> wait;
  for (;;) {
    job.renew_deadline();
    if (wait && wait->reserved_key()) {
      co_await take_turn(coordinator.scheduler, span, command, *wait);
    } else if (is_pop(job) && isolates_commands(job.worker)) {
      co_await pop_once(coordinator.scheduler, span, command);
    } else {
      co_await run_once(coordinator.scheduler, span, command, takes_locks(job));
    }
    const std::optional<Millis> timeout = is_null_reply(reply) ? timeout_of(span, command) : std::nullopt;
    if (!timeout || job.client == nullptr) break;
    // An older owner would run XREADGROUP instead of peeking.
    const bool stands_in_line = job.command().spec->has(commands::kWrite) && !job.worker.routes().has_other_server;
    if (job.command().spec->spanning == commands::Spanning::kStreams)
      co_await find_positions(span, command, stands_in_line, ids);
    job.endless = *timeout == Millis(0);
    const auto is_late = [&] {
      return !job.endless && std::chrono::floor<Millis>(job.upstreams.now() - began) >= *timeout;
    };
    wait.emplace(coordinator.peeks, job, peeks_for(span, command, ids, stands_in_line));
    job.jobs.count_as_blocked(job);
    job.rights_changed();
    if (job.client->socket.client_closed()) job.client_closed();
    while (!wait->is_over() && job.interruption.empty() && !is_late()) co_await job.sleep();
    if (!job.interruption.empty()) co_return job.answer(job.interruption);
    job.jobs.end_blocking(job);
    if (!wait->is_over()) {
      reply = span.caller.resp == resp::Version::kResp3 ? "_\r\n" : "*-1\r\n";
      break;
    }
  }
  wait.reset();
  if (is_null_reply(reply)) co_await confirm_null(coordinator.scheduler, span, command);
  answer_with(job, reply);
}

}  // namespace guccho::runtime::procedures
