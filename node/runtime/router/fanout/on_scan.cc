// SCAN and KEYS over the cluster. A cursor is a slot and a position in it, which means the same at every node. So each
// page is a command on a slot, and follows it through failovers and moves.
#include <fmt/core.h>

#include <algorithm>
#include <set>

#include "node/commands/numbers.h"
#include "node/commands/text.h"
#include "node/resp/reply_reader.h"
#include "node/runtime/router/fanout/procedures.h"

namespace guccho::runtime::procedures {

namespace {

struct Walk {
  std::vector<std::string_view> request;  // SCAN, a place for the cursor, the options
  uint64_t cursor = 0;
  std::string keys;  // as elements of a reply
  size_t count = 0;
  std::string error;

  Slot slot() const { return store::ScanCursor::decode_short(cursor).slot; }

  // Returns the page's keys.
  resp::Elements turn_page(const Call& call) {
    resp::Elements page(call.reply);
    cursor = commands::parse_cursor(resp::text_of(page.next())).value_or(0);
    return resp::Elements(page.next());
  }

  void add(const resp::Elements& more) {
    keys += more.rest();
    count += more.left();
  }
};

std::string page_failure(const Job& job, const Call& call) {
  if (!call.ok()) return job.failure(call);
  if (call.marked) return {};
  return fmt::format(
      "ERR SCAN cannot walk {} from the router port: it is not Guccho, or the router's user lacks +cluster|router",
      name_of(job.view(), call.node));
}

// The slot's keys go one by one from the node that said ASK to the one that it named. Whatever leaves the first after
// it was read is at the second.
Steps read_open_slot(Job& job, Walk& walk, Call& call) {
  const cluster::NodeView* target = call.route.next_node(job.view());
  const std::array<NodeId, 2> nodes = {call.node, target != nullptr ? target->id : NodeId()};
  std::set<std::string> seen;
  call.asking = true;
  for (const NodeId& node : nodes) {
    call.node = node;
    co_await job.at_node(call, std::nullopt);
    walk.error = page_failure(job, call);
    if (!walk.error.empty()) co_return;
    for (resp::Elements keys = walk.turn_page(call); keys.left() != 0;) seen.emplace(keys.next());
  }
  for (const std::string& key : seen) walk.keys += key;
  walk.count += seen.size();
}

Steps read_page(Job& job, Walk& walk) {
  const std::string cursor = std::to_string(walk.cursor);
  walk.request[1] = cursor;
  Call call{.message = {.request = encode(walk.request)},
            .route = Route(walk.slot()),
            .purpose = purpose_of_listing(job),
            .stops_at = Fault::kAsk};
  job.renew_deadline();
  co_await job.at_owner(call);
  if (call.state == Call::State::kRefused) {
    co_await read_open_slot(job, walk, call);
    co_return;
  }
  walk.error = page_failure(job, call);
  if (walk.error.empty()) walk.add(walk.turn_page(call));
}

size_t count_option(std::span<const std::string_view> args) {
  size_t count = 10;
  for (size_t i = 2; i + 1 < args.size(); i += 2) {
    if (commands::equals_ignore_case("count", args[i])) count = commands::parse_cursor(args[i + 1]).value_or(count);
  }
  return count;
}

// Other servers have cursors of their own.
Steps ask_each_for_keys(Job& job, Walk& walk) {
  std::vector<Call> calls = for_each_shard(job, job.call_of_command(Slot()).message);
  co_await job.at_owners(calls);
  for (const Call& call : calls) {
    if (!call.ok()) walk.error = job.failure(call);
    walk.add(resp::Elements(call.reply));
  }
}

}  // namespace

Steps scan(Job& job) {
  // A node ends a page with its own slots, or before a locked one. The walk goes on, so that few keys need one call as
  // on one server.
  constexpr int kMostPages = 16;
  const std::optional<uint64_t> cursor = commands::parse_cursor(job.command().args[1]);
  if (!cursor) co_return job.fail("ERR invalid cursor");
  Walk walk{.request = job.command().args, .cursor = *cursor};
  for (int page = 0; page < kMostPages; ++page) {
    co_await read_page(job, walk);
    if (!walk.error.empty()) co_return job.fail(walk.error);
    if (walk.cursor == 0 || job.view().owner_of(walk.slot()) == nullptr ||
        walk.count >= count_option(job.command().args))
      break;
  }
  const std::string next = std::to_string(walk.cursor);
  job.answer(walk.keys.insert(0, fmt::format("*2\r\n${}\r\n{}\r\n*{}\r\n", next.size(), next, walk.count)));
}

// In pages, so that no node stands still for it.
Steps keys(Job& job) {
  Walk walk{.request = {"SCAN", "", "MATCH", job.command().args[1], "COUNT", "10000"}};
  const bool in_pages = !job.worker.routes().has_other_server;
  if (!in_pages) co_await ask_each_for_keys(job, walk);
  MemoryReservation found(MemoryUse::kRouter);
  for (bool more = in_pages; more; more = walk.cursor != 0 && walk.error.empty()) {
    co_await read_page(job, walk);
    found.hold(walk.keys.capacity());
    if (walk.keys.size() <= job.worker.config().proto_max_bulk_len) continue;
    walk.error = "ERR The reply would be larger than proto-max-bulk-len; use SCAN";
  }
  if (!walk.error.empty()) {
    co_return job.fail(fmt::format("{}. KEYS had found {} keys, and changed nothing", walk.error, walk.count));
  }
  job.answer(walk.keys.insert(0, fmt::format("*{}\r\n", walk.count)));
}

}  // namespace guccho::runtime::procedures
