// Commands about whole databases: the records of the command table. Facts as COMMAND DOCS of Redis prints them.
#include "node/commands/keys/handlers.h"
#include "node/commands/records.h"

namespace guccho::commands::records {
namespace {

constexpr CommandSpec kDatabasesRecords[] = {
    {
        .name = "clusterscan",
        .handler = handlers::clusterscan,
        .arity = -2,
        .flags = kReadonly,
        .categories = kCatKeyspace,
        .where = Where::kExclusive,
        .scope = Scope::kRefused,
        .tips = "nondeterministic_output request_policy:special response_policy:special",
        .since = "9.1.0",
        .group = "cluster",
        .summary = "Walk over the keys of the cluster, with a cursor that is redirected like a key",
        .complexity = "O(N) for N keys in all",
        .arguments = "cursor/string pattern/pattern=MATCH? count/integer=COUNT? type/string=TYPE? slot/integer=SLOT?",
    },
    {
        .name = "dbsize",
        .handler = handlers::dbsize,
        .arity = 1,
        .flags = kReadonly | kFast,
        .categories = kCatKeyspace,
        .where = Where::kHome,
        .scope = Scope::kAllShards,
        .fanout = Fanout::kCountKeys,
        .tips = "request_policy:all_shards response_policy:agg_sum",
        .since = "1.0.0",
        .group = "server",
        .summary = "Return the number of keys in the selected database",
        .complexity = "O(1)",
    },
    {
        .name = "flushall",
        .handler = handlers::flushall,
        .arity = -1,
        .flags = kWrite,
        .categories = kCatKeyspace | kCatDangerous,
        .where = Where::kExclusive,
        .scope = Scope::kAllShards,
        .effect = ShardEffect::kClearsAll,
        .needs_all_slots = always,
        .tips = "request_policy:all_shards response_policy:all_succeeded",
        .since = "1.0.0",
        .group = "server",
        .summary = "Remove all keys from all databases",
        .complexity = "O(N) where N is the total number of keys in all databases",
        .history = "4.0.0 Added the `ASYNC` flushing mode modifier.\n"
                   "6.2.0 Added the `SYNC` flushing mode modifier.",
        .arguments = "async/oneof?{async/pure-token=ASYNC@4.0.0 sync/pure-token=SYNC@6.2.0}",
    },
    {
        .name = "flushdb",
        .handler = handlers::flushdb,
        .arity = -1,
        .flags = kWrite,
        .categories = kCatKeyspace | kCatDangerous,
        .where = Where::kExclusive,
        .scope = Scope::kAllShards,
        .effect = ShardEffect::kClearsDatabase,
        .needs_all_slots = always,
        .tips = "request_policy:all_shards response_policy:all_succeeded",
        .since = "1.0.0",
        .group = "server",
        .summary = "Remove all keys from the current database",
        .complexity = "O(N) where N is the number of keys in the selected database",
        .history = "4.0.0 Added the `ASYNC` flushing mode modifier.\n"
                   "6.2.0 Added the `SYNC` flushing mode modifier.",
        .arguments = "async/oneof?{async/pure-token=ASYNC@4.0.0 sync/pure-token=SYNC@6.2.0}",
    },
    {
        .name = "select",
        .handler = handlers::select,
        .arity = 2,
        .flags = kLoading | kStale | kFast,
        .categories = kCatConnection,
        .where = Where::kHome,
        .scope = Scope::kConnection,
        .role = Role::kSelect,
        .named_databases = arguments_from<1>,
        .since = "1.0.0",
        .group = "connection",
        .summary = "Change the selected database for the current connection",
        .complexity = "O(1)",
        .arguments = "index/integer",
    },
    {
        .name = "swapdb",
        .handler = handlers::swapdb,
        .arity = 3,
        .flags = kWrite | kFast,
        .categories = kCatKeyspace | kCatDangerous,
        .where = Where::kExclusive,
        .scope = Scope::kOnePrimary,
        .effect = ShardEffect::kSwapsDatabases,
        .named_databases = arguments_from<1>,
        .needs_all_slots = always,
        .since = "4.0.0",
        .group = "server",
        .summary = "Swaps two Redis databases",
        .complexity = "O(N) where N is the count of clients watching or blocking on keys from both databases.",
        .arguments = "index1/integer index2/integer",
    },
};
static_assert(well_formed(kDatabasesRecords));

}  // namespace

std::span<const CommandSpec> databases() {
  return kDatabasesRecords;
}

}  // namespace guccho::commands::records
