// Commands that name a database: SELECT, MOVE, COPY, SWAPDB.
#include <utility>

#include "node/cluster/view.h"
#include "node/commands/host.h"
#include "node/commands/keys/handlers.h"
#include "node/commands/numbers.h"
#include "node/commands/ranges.h"
#include "node/commands/room.h"
#include "node/commands/text.h"
#include "node/commands/type_commands.h"
#include "node/store/keyspace.h"

namespace guccho::commands {

namespace {

constexpr std::string_view kSameObjects = "ERR source and destination objects are the same";
constexpr std::string_view kNoSuchDatabase = "ERR DB index is out of range";

// With `databases 1` the cluster port refuses in the words of a Redis cluster.
bool has_no_databases(const Context& c) {
  return c.config.databases == 1 && !c.caller.any_keys;
}

// Nothing after an error reply.
std::optional<Database> usable_database(Context& c, int64_t number) {
  if (number < 0 || number >= c.config.database_count()) {
    c.reply.error(kNoSuchDatabase);
    return std::nullopt;
  }
  if (number != 0 && !c.caller.from_primary) {
    if (const Status known = cluster::check_databases(*c.host.cluster.view()); !known) {
      c.reply.error(known.error().text);
      return std::nullopt;
    }
  }
  return Database(static_cast<uint16_t>(number));
}

// While keys leave one by one, the other node may have a key of this name already. False after an error reply.
bool may_change_database(Context& c, const store::KeyRef& key) {
  const auto view = c.host.cluster.view();
  const cluster::SlotTable::Moving* leaving = view->slots->migration_of(key.slot);
  const bool open = (leaving != nullptr && !leaving->whole) || view->slots->import_of(key.slot) != nullptr;
  if (c.caller.from_primary || !open) return true;
  c.reply.error("TRYAGAIN A key cannot change its database while its slot is migrated");
  return false;
}

struct CopyOptions {
  bool replace = false;
  Database db;
};

// Nothing after an error reply.
std::optional<CopyOptions> parse_copy_options(Context& c) {
  constexpr int64_t kOfRedisServer = 16;
  CopyOptions options{.db = c.caller.db};
  for (size_t i = 3; i < c.argc(); ++i) {
    if (equals_ignore_case("replace", c.arg(i))) {
      options.replace = true;
      continue;
    }
    if (!equals_ignore_case("db", c.arg(i)) || i + 1 == c.argc()) {
      c.syntax_error();
      return std::nullopt;
    }
    const auto number = read_int32(c, c.arg(++i));
    if (!number) return std::nullopt;
    const bool refused_below = has_no_databases(c) && *number > 0 && *number < kOfRedisServer;
    const auto db = refused_below ? Database(1) : usable_database(c, *number);
    if (!db) return std::nullopt;
    options.db = *db;
  }
  if (!has_no_databases(c) || options.db == Database()) return options;
  c.reply.error("ERR Copying to another database is not allowed in cluster mode");
  return std::nullopt;
}

}  // namespace

void handlers::select(Context& c) {
  const auto number = read_int32(c, c.arg(1));
  if (!number) return;
  if (*number != 0 && has_no_databases(c)) return c.reply.error("ERR SELECT is not allowed in cluster mode");
  const auto db = usable_database(c, *number);
  if (!db) return;
  c.session->db = *db;
  c.reply.ok();
}

void handlers::move(Context& c) {
  if (has_no_databases(c)) return c.reply.error("ERR MOVE is not allowed in cluster mode");
  const bool replaces = c.argc() == 4 && equals_ignore_case("replace", c.arg(3));
  if (c.argc() > 3 && !replaces) return c.syntax_error();
  const auto number = read_int32(c, c.arg(2));
  const auto db = number ? usable_database(c, *number) : std::nullopt;
  if (!db) return;
  if (*db == c.caller.db) return c.reply.error(kSameObjects);
  const store::KeyRef key = c.key(1);
  if (!may_change_database(c, key)) return;
  const store::Entry* entry = c.find_for_write(key);
  if (entry == nullptr) return c.reply.integer(0);
  store::Keyspace& source = c.data(key);
  const size_t bytes = source.memory_usage(*entry);
  c.use_database(*db);
  const bool moves = c.find_for_write(key) == nullptr || replaces;
  if (moves && !check_room(c, bytes)) return c.use_database(c.caller.db);  // it moves by a copy
  if (moves) {
    c.data(key).move_from(source, key, key);
    c.created(key.bytes);
    c.use_database(c.caller.db);
    c.changed(key.bytes, config::kNotifyGeneric, "move_from");
    c.use_database(*db);
    c.changed(key.bytes, config::kNotifyGeneric, "move_to");
  }
  // Older replicas lack that word.
  if (replaces) {
    c.replicate_together([&] {
      c.replicate_as({"DEL", key.bytes});
      c.use_database(c.caller.db);
      c.replicate_as(c.args.first(3));
    });
  }
  c.use_database(c.caller.db);
  c.reply.integer(moves ? 1 : 0);
}

void handlers::copy(Context& c) {
  const auto options = parse_copy_options(c);
  if (!options) return;
  const store::KeyRef from = c.key(1);
  const store::KeyRef to = c.key(2);
  if (options->db == c.caller.db && from.bytes == to.bytes) return c.reply.error(kSameObjects);
  if (options->db != c.caller.db && !may_change_database(c, to)) return;
  const store::Entry* entry = c.find_for_read(from);
  if (entry == nullptr) return c.reply.integer(0);
  store::Keyspace& source = c.data(from);
  const size_t bytes = source.memory_usage(*entry);
  c.use_database(options->db);
  const bool copies = c.find_for_write(to) == nullptr || options->replace;
  if (copies && !check_room(c, bytes)) return c.use_database(c.caller.db);
  if (copies) {
    commands_of(c.data(to).copy_from(source, from, to)->type()).after_copy(c.data(to), to);
    c.created(to.bytes);
    c.changed(to.bytes, config::kNotifyGeneric, "copy_to");
  }
  c.use_database(c.caller.db);
  c.reply.integer(copies ? 1 : 0);
}

void handlers::swapdb(Context& c) {
  if (has_no_databases(c)) return c.reply.error("ERR SWAPDB is not allowed in cluster mode");
  const auto first = parse_integer(c.arg(1));
  if (!first || !std::in_range<int32_t>(*first)) return c.reply.error("ERR invalid first DB index");
  const auto second = parse_integer(c.arg(2));
  if (!second || !std::in_range<int32_t>(*second)) return c.reply.error("ERR invalid second DB index");
  const auto a = usable_database(c, *first);
  const auto b = a ? usable_database(c, *second) : std::nullopt;
  if (!a || !b) return;
  const auto view = c.host.cluster.view();
  const bool has_all = view->lone || (view->self().slot_count == kSlotCount && view->slots->migrating.empty());
  if (!has_all && !c.caller.from_primary) return c.reply.error("ERR SWAPDB needs a cluster of one primary");
  if (*a != *b) {
    c.effects.replacing_databases(*a, *b);
    c.host.data.swap_databases(*a, *b);
    c.mark_dirty();
  }
  c.reply.ok();
}

}  // namespace guccho::commands
