// Transactions: the records of the command table.
#include "node/commands/connection/handlers.h"
#include "node/commands/key_specs.h"
#include "node/commands/records.h"

namespace guccho::commands::records {
namespace {

constexpr CommandSpec kTransactionRecords[] = {
    {
        .name = "discard",
        .handler = handlers::discard,
        .arity = 1,
        .flags = kNoScript | kLoading | kStale | kFast | kAllowBusy,
        .categories = kCatTransaction,
        .where = Where::kHome,
        .scope = Scope::kConnection,
        .role = Role::kDiscard,
        .since = "2.0.0",
        .group = "transactions",
        .summary = "Drops the commands queued since MULTI, and forgets the watched keys.",
        .complexity = "O(N) for N queued commands and watched keys",
    },
    {
        .name = "exec",
        .arity = 1,
        .flags = kNoScript | kLoading | kStale | kSkipSlowlog,
        .categories = kCatTransaction,
        .where = Where::kHome,
        .scope = Scope::kKeys,
        .spanning = Spanning::kTransaction,
        .role = Role::kExec,
        .since = "1.2.0",
        .group = "transactions",
        .summary = "Runs the commands queued since MULTI as one atomic step, unless a watched key has changed.",
        .complexity = "The sum of the queued commands' costs",
    },
    {
        .name = "multi",
        .handler = handlers::multi,
        .arity = 1,
        .flags = kNoScript | kLoading | kStale | kFast | kAllowBusy,
        .categories = kCatTransaction,
        .where = Where::kHome,
        .scope = Scope::kConnection,
        .role = Role::kMulti,
        .since = "1.2.0",
        .group = "transactions",
        .summary = "Begins a transaction: the commands that follow are queued until EXEC.",
        .complexity = "O(1)",
    },
    {
        .name = "unwatch",
        .handler = handlers::unwatch,
        .arity = 1,
        .flags = kNoScript | kLoading | kStale | kFast | kAllowBusy,
        .categories = kCatTransaction,
        .where = Where::kHome,
        .scope = Scope::kConnection,
        .role = Role::kUnwatch,
        .since = "2.2.0",
        .group = "transactions",
        .summary = "Stops watching every key that this connection watches.",
        .complexity = "O(N) for N watched keys",
    },
    {
        .name = "watch",
        .arity = -2,
        .flags = kNoScript | kLoading | kStale | kFast | kAllowBusy,
        .categories = kCatTransaction,
        .keys = kProbeKeys,
        .spanning = Spanning::kTransaction,
        .role = Role::kWatch,
        .since = "2.2.0",
        .group = "transactions",
        .summary = "Makes the next EXEC run nothing if one of these keys changes before it.",
        .complexity = "O(N) for N named keys",
        .arguments = "key/key#0*",
    },
};
static_assert(well_formed(kTransactionRecords));

}  // namespace

std::span<const CommandSpec> transaction() {
  return kTransactionRecords;
}

}  // namespace guccho::commands::records
