// Which places a node answers for, and the rights to the keys that were found.
#include "node/commands/gather.h"

#include <fmt/core.h>

#include <algorithm>

#include "node/cluster/view.h"
#include "node/commands/host.h"
#include "node/commands/keys/listing.h"
#include "node/commands/numbers.h"
#include "node/routing/routing.h"

namespace guccho::commands {
namespace {

bool asks_for_page(const Caller& caller) {
  return caller.of_router && !caller.in_exec;
}

bool shard_has_all_slots(const cluster::View& view) {
  if (view.size != 1) return view.size == 0;
  const cluster::NodeIndex owner = view.slots->owner.front();
  return owner == 0 || owner == view.self().primary;
}

// A page goes as far as this node has all keys of each slot, and has them committed.
uint64_t end_of_own_slots(const Context& c, const cluster::View& view, Slot first) {
  Slot end = first;
  while (end.value < kSlotCount && view.owns(end)) ++end.value;
  for (const cluster::SlotTable::Moving& leaving : view.slots->migrating) {
    if (leaving.slot > first) end = std::min(end, leaving.slot);
  }
  if (lists_committed_keys(c.caller))
    end = std::min(end, c.host.replicas.next_slot_with_open_writes(first).value_or(end));
  return KeyPlace::of(end.value);
}

// After ASKING, the page is all that the node has of one slot.
std::optional<Gathering> begin_page(Context& c) {
  const std::optional<Slot> first = first_slot_of_page(c.caller, c.args);
  const std::optional<uint64_t> end = first ? parse_cursor(c.arg(2)) : std::nullopt;
  if (!end) {
    c.syntax_error();
    return std::nullopt;
  }
  Gathering page{.args = {c.args.begin() + 2, c.args.end()}, .from = parse_cursor(c.arg(1)).value_or(0)};
  page.args.front() = c.arg(0);
  page.may_end_early = !c.caller.asking;
  page.end = KeyPlace::of(first->value + 1U);
  if (c.caller.asking) return page;
  const auto view = c.host.cluster.view();
  const routing::Decision decision = routing::route(*view, {.slot = first, .keys_missing = 1});
  if (!std::holds_alternative<routing::Serve>(decision)) {
    c.reply.error(routing::error_text(*view, decision, routing::client_of(c.caller)));
    return std::nullopt;
  }
  page.end = std::max(page.end, std::min(*end, end_of_own_slots(c, *view, *first)));
  return page;
}

bool may_read_rows(const CommandSpec& spec, const Caller& caller, std::span<const GatheredRow> rows) {
  return !caller.user || std::ranges::all_of(rows, [&](const GatheredRow& row) {
    const std::string_view words[] = {spec.name, row.key};
    const acl::Request::Key keys[] = {{.argument = 1, .access = acl::kRead}};
    return row.data.empty() ||
           static_cast<bool>(caller.user->check({.command = spec.id, .arguments = words, .keys = keys}));
  });
}

constexpr std::string_view kMayNotReadRows =
    "NOPERM TSDB: current user doesn't have read permission to one or more keys that match the specified filter";

}  // namespace

std::optional<Slot> first_slot_of_page(const Caller& caller, std::span<const std::string_view> args) {
  const std::optional<uint64_t> from = asks_for_page(caller) && args.size() > 3 ? parse_cursor(args[1]) : std::nullopt;
  return from && *from < KeyPlace::of(kSlotCount) ? std::optional(KeyPlace::slot_of(*from)) : std::nullopt;
}

std::optional<Gathering> begin_gathering(Context& c) {
  if (asks_for_page(c.caller)) return begin_page(c);
  if (shard_has_all_slots(*c.host.cluster.view())) return Gathering{.args = {c.args.begin(), c.args.end()}};
  c.reply.error(fmt::format(
      "CROSSSLOT '{}' needs all primaries. Send it outside of the transaction or script, or to the router port",
      c.spec.name));
  return std::nullopt;
}

void end_gathering(Context& c, const Gathering& gathering, std::vector<GatheredRow>& rows, uint64_t next) {
  if (!asks_for_page(c.caller)) return join_rows(c.spec, gathering.args, c.caller, rows, c.reply);
  if (!may_read_rows(c.spec, c.caller, rows)) return c.reply.error(kMayNotReadRows);
  c.reply.array(1 + 2 * rows.size());
  c.reply.integer(static_cast<int64_t>(next));
  for (const GatheredRow& row : rows) {
    c.reply.bulk(row.key);
    c.reply.bulk(row.data);
  }
}

// A key that moves between two nodes may be found at both. The later row is the newer one.
void join_rows(const CommandSpec& spec, std::span<const std::string_view> args, const Caller& caller,
               std::vector<GatheredRow>& rows, resp::ReplyWriter& reply) {
  if (!may_read_rows(spec, caller, rows)) return reply.error(kMayNotReadRows);
  std::ranges::reverse(rows);
  std::ranges::stable_sort(rows, {}, &GatheredRow::key);
  rows.erase(std::ranges::unique(rows, {}, &GatheredRow::key).begin(), rows.end());
  spec.join(args, rows, reply);
}

}  // namespace guccho::commands
