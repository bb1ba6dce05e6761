// Transactions: the records of the command table. Facts as COMMAND and COMMAND DOCS of Redis print them.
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
        .summary = "Discard all commands issued after MULTI",
        .complexity = "O(N), when N is the number of queued commands",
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
        .summary = "Execute all commands issued after MULTI",
        .complexity = "Depends on commands in the transaction",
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
        .summary = "Mark the start of a transaction block",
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
        .summary = "Forget about all watched keys",
        .complexity = "O(1)",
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
        .summary = "Watch the given keys to determine execution of the MULTI/EXEC block",
        .complexity = "O(1) for every key.",
        .arguments = "key/key#0*",
    },
};
static_assert(well_formed(kTransactionRecords));

}  // namespace

std::span<const CommandSpec> transaction() {
  return kTransactionRecords;
}

}  // namespace guccho::commands::records
