// Commands about whole databases: the records of the command table.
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
        .summary = "Returns the next page of the whole cluster's keys, with a cursor that clients route like a key.",
        .complexity = "O(C) for a COUNT of C, plus the empty slots that it passes",
        .arguments = "cursor/string pattern/pattern=MATCH? count/integer=COUNT? type/string=TYPE? slot/integer=SLOT?",
    },
    {
        .name = "dbsize",
        .handler = handlers::dbsize,
        .arity = 1,
        .flags = kReadonly | kFast,
        .categories = kCatKeyspace,
        .where = Where::kExclusive,
        .scope = Scope::kAllShards,
        .fanout = Fanout::kCountKeys,
        .tips = "request_policy:all_shards response_policy:agg_sum",
        .since = "1.0.0",
        .group = "server",
        .summary = "Counts the selected database's keys: this node's, or on the router port those of all primaries.",
        .complexity = "O(W) for W workers; the router port sums over all slots",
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
        .summary = "Deletes the keys of every database, and drops the search indexes. On the router port it reaches "
                   "all primaries.",
        .complexity = "O(N) for N keys; with ASYNC, O(S) for S slots, and the memory is freed after the reply",
        .history = "4.0.0 Takes `ASYNC`.\n"
                   "6.2.0 Takes `SYNC`.",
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
        .summary = "Deletes the selected database's keys, and in database 0 the search indexes. On the router port it "
                   "reaches all primaries.",
        .complexity = "O(N) for N keys; with ASYNC, O(S) for S slots, and the memory is freed after the reply",
        .history = "4.0.0 Takes `ASYNC`.\n"
                   "6.2.0 Takes `SYNC`.",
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
        .summary = "Switches this connection to another numbered database. It works in a cluster too.",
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
        .summary = "Exchanges the contents of two databases. Refused in a cluster with several primaries.",
        .complexity = "Independent of the number of keys; grows with the watched keys and blocked clients",
        .arguments = "index1/integer index2/integer",
    },
};
static_assert(well_formed(kDatabasesRecords));

}  // namespace

std::span<const CommandSpec> databases() {
  return kDatabasesRecords;
}

}  // namespace guccho::commands::records
