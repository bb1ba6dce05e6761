// Which way a command takes within an attempt.
#include "node/runtime/router/transactions/span_commands.h"

#include <fmt/core.h>

#include <algorithm>
#include <utility>

#include "node/commands/numbers.h"
#include "node/commands/text.h"
#include "node/routing/cross_slot.h"
#include "node/runtime/router/fanout/procedures.h"
#include "node/runtime/worker/execution/trial.h"

namespace guccho::runtime {
namespace {

using SpanningWay = Steps (*)(Attempt&, const SpanCommand&);

Steps refuse_keys_apart(Attempt& /*attempt*/, const SpanCommand& c) {
  co_return void(c.reply = "-" +
                           routing::cross_slot_advice(c.key(0), c.key(c.keys.size() - 1), routing::Apart::kPrimaries) +
                           "\r\n");
}

// An owner does not know that a script calls, for which BY gives a set a fixed order.
bool sorts_on_copies(const Attempt& attempt, const SpanCommand& c) {
  const auto is_by = [](std::string_view word) { return commands::equals_ignore_case("by", word); };
  return c.spec.spanning == commands::Spanning::kSort && (commands::has_patterns_beyond_slot(c.spec, c.args) ||
                                                          (attempt.in_script && std::ranges::any_of(c.args, is_by)));
}

// The owner would count too few.
Steps publish_with_count(Attempt& attempt, const SpanCommand& c, Slot slot) {
  Channels& channels = attempt.job.worker.node().channels;
  const bool sharded = !c.keys.empty();
  uint64_t count = 0;
  co_await procedures::count_elsewhere(attempt.job, sharded, c.args[1], count);
  count += sharded ? channels.subscribers(true, c.args[1]) : channels.receivers(c.args[1]);
  attempt.add(slot, c.args, &c.reply);
  co_await attempt.flush();
  if (c.reply.starts_with(':')) c.reply = ":" + std::to_string(count) + "\r\n";
}

SpanningWay spanning_way_of(const commands::CommandSpec& spec) {
  using commands::Spanning;
  switch (spec.spanning) {
    case Spanning::kByKey:
      return spanning::by_key;
    case Spanning::kSetTogether:
      return spanning::set_together;
    case Spanning::kDryRunFirst:
      return spanning::dry_run_first;
    case Spanning::kPop:
      return spanning::pop_first;
    case Spanning::kStreams:
      return spanning::read_streams;
    case Spanning::kElement:
      return spanning::move_element;
    case Spanning::kElements:
      return spanning::move_elements;
    case Spanning::kMember:
      return spanning::move_member;
    case Spanning::kValue:
      return spanning::move_value;
    case Spanning::kSort:
      return spanning::sort_and_store;
    case Spanning::kCombine:
    case Spanning::kIntersect:
    case Spanning::kSubtract:
      return spanning::combine;
    case Spanning::kScript:
      return spanning::script;
    case Spanning::kNever:
    case Spanning::kOneSlot:
    case Spanning::kTransaction:
      break;
  }
  return refuse_keys_apart;
}

}  // namespace

SpanCommand::SpanCommand(const commands::CommandSpec& its_spec, Words its_args, std::string& its_reply)
    : spec(its_spec), args(its_args), reply(its_reply) {
  if (spec.keys.empty() || !commands::find_keys(spec, args, keys)) keys.clear();
}

std::vector<std::string_view> SpanCommand::with_keys(Words some, std::string& count) const {
  std::vector<std::string_view> words(args.begin(), args.begin() + keys.front().index);
  const Words behind = args.subspan(words.size() + keys.size());
  if (spec.counts_keys()) words.back() = count = std::to_string(some.size());
  words.append_range(some);
  const auto first = static_cast<size_t>(some.data() - key_names().data());
  words.append_range(spec.spanning == commands::Spanning::kStreams ? behind.subspan(first, some.size()) : behind);
  return words;
}

const std::string_view* SpanCommand::stream_option(std::string_view name) const {
  const std::string_view* found = nullptr;
  for (size_t i = 1; i + 1 < keys.front().index;) {
    const auto is = [&](std::string_view word) { return commands::equals_ignore_case(word, args[i]); };
    if (is(name)) found = &args[i + 1];
    i += is("noack") ? 1 : is("group") ? 3 : 2;
  }
  return found;
}

std::string array_of(std::span<const std::string> replies) {
  return std::ranges::fold_left(replies, fmt::format("*{}\r\n", replies.size()), std::plus());
}

Steps run_in_span(Attempt& attempt, const SpanCommand& command) {
  // Any script may reach other keys than it declares.
  if (command.spec.spanning == commands::Spanning::kScript) co_return co_await spanning::script(attempt, command);
  co_await attempt.use(attempt.db(), attempt.version());
  if (reads_all_keys(command.spec)) co_return co_await spanning::read_all_keys(attempt, command);
  if (clears_all_keys(command.spec)) co_return co_await spanning::clear_all_keys(attempt, command);
  if (sorts_on_copies(attempt, command)) co_return co_await spanning::combine(attempt, command);
  const Slot first = command.keys.empty() ? attempt.any_slot() : command.slot(0);
  if (is_publication(command.spec) && attempt.job.worker.node().bus_outbox.lacks_counts())
    co_return co_await publish_with_count(attempt, command, first);
  const auto is_with_first = [&](const commands::KeyPosition& key) {
    return attempt.group_of(key_slot(command.args[key.index])) == attempt.group_of(first);
  };
  if (std::ranges::all_of(command.keys, is_with_first)) co_return attempt.add(first, command.args, &command.reply);
  // Only RESTORE can stand for the event of STORE.
  if (command.spec.spanning == commands::Spanning::kSort && attempt.job.worker.config().notify_keyspace_events != 0)
    co_return co_await spanning::combine(attempt, command);
  co_await spanning_way_of(command.spec)(attempt, command);
}

Steps select_in_span(Attempt& attempt, Words args, std::string& reply) {
  const std::optional<int64_t> number = commands::parse_integer(args[1]);
  if (!number || !std::in_range<int32_t>(*number))
    co_return void(reply = "-ERR value is not an integer or out of range\r\n");
  if (*number < 0 || *number >= attempt.job.worker.config().database_count()) {
    co_return void(reply = "-ERR DB index is out of range\r\n");
  }
  reply = "+OK\r\n";
  co_await attempt.use(Database(static_cast<uint16_t>(*number)), attempt.version());
}

}  // namespace guccho::runtime
