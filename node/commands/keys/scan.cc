// Commands about all keys of the node: SCAN, KEYS, RANDOMKEY, DBSIZE, FLUSHALL. They run while all workers stand still.
#include <fmt/core.h>

#include <charconv>
#include <limits>

#include "node/base/copy.h"
#include "node/base/glob.h"
#include "node/cluster/view.h"
#include "node/commands/cluster/cluster_request.h"
#include "node/commands/gather.h"
#include "node/commands/host.h"
#include "node/commands/keys/all_keys.h"
#include "node/commands/keys/handlers.h"
#include "node/commands/keys/listing.h"
#include "node/commands/numbers.h"
#include "node/commands/room.h"
#include "node/commands/scan_options.h"
#include "node/commands/search/handlers.h"
#include "node/commands/text.h"
#include "node/routing/routing.h"
#include "node/store/keyspace.h"

namespace guccho::commands {

bool ScanOptions::matches(std::string_view name) const {
  return !pattern || glob_match(*pattern, name);
}

bool parse_scan_options(Context& c, size_t first, Scanned what, ScanOptions& out) {
  const bool with_type = what == Scanned::kKeys || what == Scanned::kCluster;
  for (size_t i = first; i < c.argc(); i += 2) {
    const bool has_value = i + 1 < c.argc();
    if (has_value && equals_ignore_case("count", c.arg(i))) {
      const auto count = parse_integer(c.arg(i + 1));
      if (!count) {
        c.not_an_integer();
        return false;
      }
      if (*count < 1) {
        c.syntax_error();
        return false;
      }
      // COUNT is a hint, and a table lists so many items before it visits the first.
      constexpr int64_t kAlwaysFits = 100'000;
      const bool is_too_many = *count > kAlwaysFits && !fits(c, std::min<uint64_t>(*count, UINT32_MAX) * 3 * sizeof(void*));
      out.count = static_cast<size_t>(is_too_many ? kAlwaysFits : *count);
    } else if (has_value && equals_ignore_case("match", c.arg(i))) {
      out.pattern = c.arg(i + 1);
      if (*out.pattern == "*") out.pattern.reset();
    } else if (has_value && with_type && equals_ignore_case("type", c.arg(i))) {
      out.type = c.arg(i + 1);
    } else if (has_value && what == Scanned::kCluster && !out.slot && equals_ignore_case("slot", c.arg(i))) {
      out.slot = read_slot(c, c.arg(i + 1));
      if (!out.slot) return false;
    } else if ((what == Scanned::kHash && equals_ignore_case("novalues", c.arg(i))) ||
               (what == Scanned::kZset && equals_ignore_case("noscores", c.arg(i)))) {
      out.names_only = true;
      --i;
    } else {
      c.syntax_error();
      return false;
    }
  }
  return true;
}

std::optional<uint64_t> read_cursor(Context& c, std::string_view text) {
  const auto cursor = parse_cursor(text);
  if (!cursor) c.reply.error("ERR invalid cursor");
  return cursor;
}

void reply_cursor(resp::ReplyWriter& reply, uint64_t cursor) {
  char digits[24];
  const char* end = std::to_chars(digits, digits + sizeof digits, cursor).ptr;
  reply.bulk({digits, static_cast<size_t>(end - digits)});
}

void end_scan_reply(Context& c, size_t mark, std::string_view cursor, size_t count) {
  resp::Buffer head;
  resp::ReplyWriter writer(head, c.reply.version());
  writer.array(2);
  writer.bulk(cursor);
  writer.array(count);
  copy_bytes(head.view(), c.reply.buffer().open_gap(mark, head.size()));
}

namespace handlers {
namespace {

using store::Entry;
using store::ScanCursor;

struct AnySlot {
  bool operator()(Slot) const { return true; }
};

// Visits at least `count` entries from the cursor on, where there are as many, slot by slot. Stops before the first
// slot for which `takes` is false, and before `end`. Returns the next cursor, which is 0 behind the last slot.
template <class Takes>
ScanCursor walk(Context& c, ScanCursor cursor, size_t count, Takes takes, const store::Keyspace::Visit& visit,
                std::optional<Slot> end = std::nullopt) {
  size_t visited = 0;
  const store::Keyspace::Visit counting = [&](const Entry& entry) {
    ++visited;
    visit(entry);
  };
  constexpr bool kSkipsEmpty = std::is_same_v<Takes, AnySlot>;
  const auto keyspaces = kSkipsEmpty ? c.host.data.keyspaces(c.caller.db) : std::vector<store::Keyspace*>();
  for (; cursor.slot.value < kSlotCount; ++cursor.slot.value, cursor.position = 0) {
    size_t next = kSkipsEmpty ? kSlotCount : cursor.slot.value;
    for (const store::Keyspace* each : keyspaces) next = std::min(next, each->next_slot_with_keys(cursor.slot.value, next));
    if (end && next >= end->value) return {*end, 0};
    if (next == kSlotCount) break;
    if (next != cursor.slot.value) cursor = {Slot(static_cast<uint16_t>(next)), 0};
    if (!takes(cursor.slot)) return cursor;
    if (!kSkipsEmpty && c.host.data.keys_in_slot(cursor.slot, c.caller.db) == 0) continue;
    if (visited >= count) return cursor;
    store::Keyspace& data = c.host.data.keyspace_of(cursor.slot, c.caller.db);
    if (const auto position = data.scan_slot(cursor.slot, cursor.position, count - visited, counting)) {
      return {cursor.slot, *position};
    }
  }
  return {};
}

// The page has waited only for its first slot.
std::optional<Slot> end_of_page(const Context& c, ScanCursor from) {
  return c.is_primary && lists_committed_keys(c.caller) ? c.host.replicas.next_slot_with_open_writes(from.slot) : std::nullopt;
}

// A router's SCAN goes as far as this node has all keys of each slot, and is redirected like a command on a key where
// it has not. After ASKING it takes all that is here of one slot. Nothing after an error reply.
std::optional<ScanCursor> walk_for_router(Context& c, ScanCursor from, size_t count,
                                          const store::Keyspace::Visit& visit) {
  if (c.caller.asking)
    return walk(
        c, from, SIZE_MAX, [&](Slot s) { return s == from.slot; }, visit);
  const auto view = c.host.cluster.view();
  const auto decide = [&](Slot s) { return routing::route(*view, {.slot = s, .keys_missing = 1}); };
  const auto is_here = [&](Slot s) { return std::holds_alternative<routing::Serve>(decide(s)); };
  if (is_here(from.slot)) return walk(c, from, count, is_here, visit, end_of_page(c, from));
  c.reply.error(routing::error_text(*view, decide(from.slot), routing::client_of(c.caller)));
  return std::nullopt;
}

// The keys that a scan answers.
class FoundKeys {
 public:
  FoundKeys(Context& c, const ScanOptions& options) : c_(c), options_(options) {}
  void operator()(const Entry& entry) {
    // A restore looks for the expired keys that it has written.
    if ((entry.expired(c_.now) && !c_.caller.from_primary) || !options_.matches(entry.key())) return;
    if (options_.type && !std::ranges::equal(store::type_name(entry.type()), *options_.type, {}, to_upper, to_upper))
      return;
    c_.reply.bulk(entry.key());
    ++count_;
  }
  void reply(std::string_view cursor) const { end_scan_reply(c_, mark_, cursor, count_); }

 private:
  Context& c_;
  const ScanOptions& options_;
  const size_t mark_ = c_.reply.begin_deferred();
  size_t count_ = 0;
};

// CLUSTERSCAN's cursor is MARK-{TAG}-POSITION. Clients route it by the tag. The mark says whose tables the position is
// about: a node of another kind begins the slot again.
constexpr std::string_view kCursorMark = "guccho";

std::string print_cluster_cursor(ScanCursor at) {
  return fmt::format("{}-{{{}}}-{}", at.position == 0 ? "0" : kCursorMark, name_in_slot(at.slot),
                     at.position == 0 ? 0 : at.encode());
}

std::optional<ScanCursor> parse_cluster_cursor(std::string_view text) {
  const size_t open = text.find("-{");
  const size_t close = text.find("}-", open);
  const auto number = close == std::string_view::npos ? std::nullopt : parse_cursor(text.substr(close + 2));
  if (!number) return std::nullopt;
  return ScanCursor{key_slot(text), text.substr(0, open) == kCursorMark ? ScanCursor::decode(*number).position : 0};
}

// The slot of all names that match, if the pattern has a hash tag before its first wildcard.
std::optional<Slot> slot_of_matches(std::string_view pattern) {
  const std::string_view fixed = pattern.substr(0, pattern.find_first_of("*?[\\"));
  const size_t open = fixed.find('{');
  const size_t close = fixed.find('}', open);
  if (close == std::string_view::npos || close == open + 1) return std::nullopt;
  return key_slot(fixed);
}

ScanCursor decode_scan_cursor(const Caller& caller, uint64_t cursor) {
  return caller.any_keys ? ScanCursor::decode_short(cursor) : ScanCursor::decode(cursor);
}

uint64_t keys_of(std::span<store::Keyspace* const> keyspaces) {
  uint64_t total = 0;
  for (const store::Keyspace* k : keyspaces) total += k->keys();
  return total;
}

// ASYNC, SYNC, or what lazyfree-lazy-user-flush says; nothing after an error reply.
std::optional<bool> flush_now(Context& c) {
  if (c.argc() == 1) return !c.config.lazyfree_lazy_user_flush;
  if (c.argc() == 2 && equals_ignore_case("sync", c.arg(1))) return true;
  if (c.argc() == 2 && equals_ignore_case("async", c.arg(1))) return false;
  c.syntax_error();
  return std::nullopt;
}

void flush(Context& c, std::span<store::Keyspace* const> keyspaces) {
  const auto now = flush_now(c);
  if (!now || refuse_script_on_a_part(c)) return;
  if (keys_of(keyspaces) == c.host.data.key_count()) {
    c.effects.removing_all_keys();
  } else {
    c.effects.replacing_databases(c.caller.db, c.caller.db);
  }
  constexpr size_t kFreeInCommand = 1024;
  for (store::Keyspace* k : keyspaces) {
    k->flush_all();
    if (!*now || !k->free_step(kFreeInCommand) || c.effects.reply_after_frees()) continue;
    while (k->free_step(SIZE_MAX)) {
    }
  }
  c.mark_dirty();
  if (c.spec.effect == ShardEffect::kClearsAll || c.caller.db == Database()) drop_indexes_after_flush(c);
  c.reply.ok();
}

}  // namespace

void scan(Context& c) {
  const auto cursor = read_cursor(c, c.arg(1));
  if (!cursor) return;
  ScanOptions options;
  if (!parse_scan_options(c, 2, Scanned::kKeys, options)) return;
  if (refuse_script_on_a_part(c, slot_of_matches(options.pattern.value_or("")))) return;
  FoundKeys found(c, options);
  const auto collect = std::ref(found);
  const ScanCursor from = decode_scan_cursor(c.caller, *cursor);
  const bool of_router = c.session != nullptr && c.session->of_router && !c.caller.in_exec;
  const auto next =
      of_router ? walk_for_router(c, from, options.count, collect) : walk(c, from, options.count, AnySlot(), collect, end_of_page(c, from));
  if (next) found.reply(std::to_string(c.caller.any_keys ? next->encode_short() : next->encode()));
}

void clusterscan(Context& c) {
  ScanOptions options;
  if (!parse_scan_options(c, 2, Scanned::kCluster, options)) return;
  FoundKeys found(c, options);
  const std::optional<Slot> only = options.slot ? options.slot : slot_of_matches(options.pattern.value_or(""));
  if (c.arg(1) == "0") return found.reply(print_cluster_cursor({only.value_or(Slot())}));
  const auto from = parse_cluster_cursor(c.arg(1));
  if (!from) return c.reply.error("ERR Invalid cursor");
  if (options.slot && options.slot != from->slot) return c.reply.error("ERR Cursor slot mismatch with SLOT argument");
  if (only && only != from->slot) return found.reply(*only > from->slot ? print_cluster_cursor({*only}) : "0");

  const auto view = c.host.cluster.view();
  const auto decide = [&](Slot s) {
    return routing::route(*view, {.slot = s, .readonly_connection = c.caller.readonly, .keys_present = 1});
  };
  const auto takes = [&](Slot s) { return s == only.value_or(s) && std::holds_alternative<routing::Serve>(decide(s)); };
  if (!takes(from->slot)) {
    return c.reply.error(routing::error_text(*view, decide(from->slot), routing::client_of(c.caller)));
  }
  const ScanCursor next = walk(c, *from, options.count, takes, std::ref(found), end_of_page(c, *from));
  found.reply(next.encode() == 0 || (only && only != next.slot) ? "0" : print_cluster_cursor(next));
}

void keys(Context& c) {
  if (refuse_script_on_a_part(c, slot_of_matches(c.arg(1)))) return;
  const bool all = c.arg(1) == "*";
  const size_t mark = c.reply.begin_deferred();
  size_t found = 0;
  walk(c, {}, std::numeric_limits<size_t>::max(), AnySlot(), [&](const Entry& entry) {
    if (entry.expired(c.now) || !(all || glob_match(c.arg(1), entry.key()))) return;
    c.reply.bulk(entry.key());
    ++found;
  });
  c.reply.end_array(mark, found);
}

// A worker by its share of the keys, then a key of it. A few expired ones may be met; where only such are, there is
// none.
void randomkey(Context& c) {
  if (refuse_script_on_a_part(c)) return;
  constexpr int kTries = 100;
  const auto keyspaces = c.host.data.keyspaces(c.caller.db);
  const uint64_t total = keys_of(keyspaces);
  for (int i = 0; total > 0 && i < kTries; ++i) {
    uint64_t pick = c.host.system.next_random() % total;
    size_t worker = 0;
    while (pick >= keyspaces[worker]->keys()) pick -= keyspaces[worker++]->keys();
    const Entry* entry = keyspaces[worker]->random_entry();
    if (entry != nullptr && !entry->expired(c.now)) return c.reply.bulk(entry->key());
  }
  c.reply.null();
}

void dbsize(Context& c) {
  if (c.caller.wants_ages && !c.caller.in_exec) return reply_shard_size(c);
  if (refuse_script_on_a_part(c)) return;
  c.reply.integer(static_cast<int64_t>(keys_of(c.host.data.keyspaces(c.caller.db))));
}

void flushall(Context& c) {
  flush(c, c.host.data.keyspaces());
}

void flushdb(Context& c) {
  flush(c, c.host.data.keyspaces(c.caller.db));
}

}  // namespace handlers

std::optional<Listing> listing_of(const Caller& caller, const CommandSpec& spec, std::span<const std::string_view> args) {
  if (spec.where != Where::kExclusive || !lists_committed_keys(caller)) return std::nullopt;
  if (spec.fanout == Fanout::kGather) return Listing{first_slot_of_page(caller, args)};
  if (spec.handler == handlers::dbsize || spec.handler == handlers::randomkey) return Listing();
  if (spec.handler == handlers::keys) return Listing{handlers::slot_of_matches(args[1])};
  if (spec.handler == handlers::clusterscan) return Listing{key_slot(args[1])};
  if (spec.handler != handlers::scan) return std::nullopt;
  const Slot first = handlers::decode_scan_cursor(caller, parse_cursor(args[1]).value_or(0)).slot;
  return first.value < kSlotCount ? std::optional(Listing{first}) : std::nullopt;
}
}  // namespace guccho::commands
