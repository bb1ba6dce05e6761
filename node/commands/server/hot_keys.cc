// HOTKEYS, except for START.
#include "node/commands/server/hot_keys.h"

#include <algorithm>
#include <chrono>
#include <optional>
#include <utility>
#include <vector>

#include "node/cluster/view.h"
#include "node/commands/help.h"
#include "node/commands/host.h"
#include "node/commands/numbers.h"
#include "node/commands/server/handlers.h"
#include "node/commands/text.h"
#include "node/hotkeys/hot_keys.h"

namespace guccho::commands {
namespace {

// A cut name could match a pattern that the whole name does not match.
bool may_see(const acl::User& user, const CommandSpec& command, const hotkeys::RankedKey& key) {
  const std::string_view arguments[] = {"hotkeys", command.name, key.name};
  const acl::Request::Key keys[] = {{.argument = 2, .access = acl::kRead}};
  return static_cast<bool>(
      user.check({.command = command.id, .arguments = arguments, .keys = keys, .reads_any_key = key.is_name_cut()}));
}

std::vector<std::pair<std::string_view, uint64_t>> totals_of(const hotkeys::HotKeys::SessionReport& report) {
  const auto& [options, is_active, start, end, result] = report;
  const auto millis = [](Micros time) {
    return static_cast<uint64_t>(std::chrono::floor<Millis>(std::max(time, Micros(0))).count());
  };
  const bool samples_slots = options.slots && options.sample_ratio > 1;
  std::vector<std::pair<std::string_view, uint64_t>> out;
  if (samples_slots) out.emplace_back("sampled-commands-selected-slots-us", result.sampled.nanos / 1000);
  if (options.slots) out.emplace_back("all-commands-selected-slots-us", result.selected.nanos / 1000);
  out.emplace_back("all-commands-all-slots-us", result.all.nanos / 1000);
  if (samples_slots) out.emplace_back("net-bytes-sampled-commands-selected-slots", result.sampled.bytes);
  if (options.slots) out.emplace_back("net-bytes-all-commands-selected-slots", result.selected.bytes);
  out.emplace_back("net-bytes-all-commands-all-slots", result.all.bytes);
  out.emplace_back("collection-start-time-unix-ms", millis(start.time.time_since_epoch()));
  out.emplace_back("collection-duration-ms", millis(end.time - start.time));
  if (options.by_cpu) {
    out.emplace_back("total-cpu-time-user-ms", millis(end.user_cpu - start.user_cpu));
    out.emplace_back("total-cpu-time-sys-ms", millis(end.system_cpu - start.system_cpu));
  }
  if (options.by_net) out.emplace_back("total-net-bytes", result.sampled.bytes);
  return out;
}

}  // namespace

Result<size_t> count_of_top_keys(std::span<const std::string_view> args) {
  if (args.size() == 2) return hotkeys::SessionOptions().count;
  if (args.size() != 4 || !equals_ignore_case("count", args[2])) return fail("ERR syntax error");
  const auto count = static_cast<size_t>(parse_integer(args[3]).value_or(0));
  if (count == 0 || count > hotkeys::kMostListed) return fail("ERR COUNT must be between 1 and 64");
  return count;
}

void write_ranking(resp::ReplyWriter& reply, hotkeys::Ranking keys, size_t most, const CommandSpec& command,
                   const acl::User* user) {
  if (user != nullptr)
    std::erase_if(keys, [&](const hotkeys::RankedKey& key) { return !may_see(*user, command, key); });
  keys.resize(std::min(keys.size(), most));
  const bool has_rows = command.fanout == Fanout::kTopKeys;
  reply.array(has_rows ? keys.size() : 2 * keys.size());
  for (const hotkeys::RankedKey& key : keys) {
    if (has_rows) reply.array(3);
    reply.bulk(key.name);
    reply.integer(static_cast<int64_t>(key.amount));
    if (has_rows) reply.integer(key.database);
  }
}

void write_selected_slots(resp::ReplyWriter& reply, const SlotSet& slots) {
  const std::vector<SlotRange> ranges = slots.ranges();
  reply.array(ranges.size());
  for (const auto& [first, last] : ranges) {
    reply.array(first == last ? 1 : 2);
    reply.integer(first.value);
    if (first != last) reply.integer(last.value);
  }
}

void handlers::hotkeys_get(Context& c) {
  const auto report = c.host.diagnostics.hot_keys().report_session(c.now);
  if (!report) return c.reply.null();
  const hotkeys::SessionOptions& options = report->options;
  const auto totals = totals_of(*report);
  const auto write_number = [&c](std::string_view name, uint64_t value) {
    c.reply.bulk(name);
    c.reply.integer(static_cast<int64_t>(value));
  };
  // A router cuts the joined lists itself, after it has applied its client's rights.
  const auto write_keys = [&](hotkeys::Measure measure, const hotkeys::Ranking& keys) {
    c.reply.bulk(hotkeys::field_of(measure));
    write_ranking(c.reply, keys, c.caller.of_router ? hotkeys::kMostListed : options.count, c.spec,
                  c.session->user.get());
  };
  c.reply.array(1);
  c.reply.map(3 + totals.size() + size_t{options.by_cpu} + size_t{options.by_net} + size_t{c.caller.of_router});
  if (c.caller.of_router) write_number("count", options.count);
  write_number("tracking-active", report->is_active ? 1 : 0);
  write_number("sample-ratio", options.sample_ratio);
  c.reply.bulk("selected-slots");
  write_selected_slots(c.reply, options.slots.value_or(slots_of_own_shard(*c.host.cluster.view())));
  for (const auto& [name, value] : totals) write_number(name, value);
  if (options.by_cpu) write_keys(hotkeys::kCpuMicros, report->result.by_cpu);
  if (options.by_net) write_keys(hotkeys::kNetBytes, report->result.by_net);
}

SlotSet slots_of_own_shard(const cluster::View& view) {
  const NodeId& primary = view.self().is_primary() ? view.self().id : view.self().primary_id;
  return SlotSet::where([&](Slot slot) {
    const cluster::NodeView* owner = view.owner_of(slot);
    return view.lone || (owner != nullptr && owner->id == primary);
  });
}

void handlers::hotkeys_help(Context& c) {
  reply_help(
      c,
      {"TOP [COUNT <count>]", "    Lists the keys with the most calls, CPU time, traffic and memory: 10 of each",
       "    by default, and 64 at most. It needs no session.",
       "START METRICS <count> [CPU] [NET] [COUNT <k>] [DURATION <seconds>] [SAMPLE <ratio>] [SLOTS <count> <slot> ...]",
       "    Begins a session that measures each key's CPU time, its traffic, or both.",
       "    COUNT is the length of the lists, and DURATION ends the session by itself.",
       "    SAMPLE measures one command in <ratio>, and SLOTS only the keys of those", "    slots.", "STOP",
       "    Ends the session, and keeps its results.", "GET",
       "    Reports the totals and the busiest keys of the running or last session.", "RESET",
       "    Drops the results of a session that has stopped."});
}

void handlers::hotkeys_reset(Context& c) {
  hotkeys::HotKeys& hot_keys = c.host.diagnostics.hot_keys();
  if (hot_keys.continue_session(c.now))
    return c.reply.error("ERR hotkey tracking session in progress, stop tracking first");
  hot_keys.drop_session();
  c.reply.ok();
}

void handlers::hotkeys_stop(Context& c) {
  hotkeys::HotKeys& hot_keys = c.host.diagnostics.hot_keys();
  if (!hot_keys.continue_session(c.now)) return c.reply.null();
  hot_keys.stop_session(c.now);
  c.reply.ok();
}

void handlers::hotkeys_top(Context& c) {
  const Result<size_t> count = count_of_top_keys(c.args);
  if (!count) return c.reply.error(count.error().text);
  hotkeys::Rankings lists = c.host.diagnostics.hot_keys().top();
  c.reply.map(lists.size());
  for (const hotkeys::Measure measure : hotkeys::kMeasures) {
    c.reply.bulk(hotkeys::field_of(measure));
    write_ranking(c.reply, std::move(lists[measure]), *count, c.spec, c.session->user.get());
  }
}

}  // namespace guccho::commands
