// HOTKEYS: the records of the command table. Only Guccho has TOP.
#include "node/commands/records.h"
#include "node/commands/server/handlers.h"

namespace guccho::commands::records {
namespace {

constexpr CommandSpec kHotKeysSubcommands[] = {
    {
        .name = "get",
        .handler = handlers::hotkeys_get,
        .arity = 2,
        .flags = kAdmin | kNoScript,
        .where = Where::kExclusive,
        .scope = Scope::kAllNodes,
        .fanout = Fanout::kHotKeySession,
        .tips = "nondeterministic_output request_policy:special response_policy:special",
        .since = "8.6.0",
        .group = "server",
        .summary = "Get the hottest keys of the last session",
        .complexity = "O(N) for N listed keys",
    },
    {
        .name = "help",
        .handler = handlers::hotkeys_help,
        .arity = 2,
        .flags = kLoading | kStale,
        .where = Where::kHome,
        .since = "8.6.1",
        .group = "server",
        .summary = "Show the subcommands",
        .complexity = "O(1)",
    },
    {
        .name = "reset",
        .handler = handlers::hotkeys_reset,
        .arity = 2,
        .flags = kAdmin | kNoScript,
        .where = Where::kExclusive,
        .scope = Scope::kAllNodes,
        .rule = ScopeRule::kOrder,
        .tips = "request_policy:special",
        .since = "8.6.0",
        .group = "server",
        .summary = "Drop the results of a session that has ended",
        .complexity = "O(1)",
    },
    {
        .name = "start",
        .handler = handlers::hotkeys_start,
        .arity = -2,
        .flags = kAdmin | kNoScript,
        .where = Where::kExclusive,
        .scope = Scope::kAllNodes,
        .rule = ScopeRule::kOrder,
        .tips = "request_policy:special",
        .since = "8.6.0",
        .group = "server",
        .summary = "Start a session that counts the cost of each key",
        .complexity = "O(1)",
        .arguments = "metrics/block=METRICS{count/integer cpu/pure-token=CPU? net/pure-token=NET?} k/integer=COUNT? "
                     "seconds/integer=DURATION? ratio/integer=SAMPLE? slots/block=SLOTS?{count/integer slot/integer*}",
    },
    {
        .name = "stop",
        .handler = handlers::hotkeys_stop,
        .arity = 2,
        .flags = kAdmin | kNoScript,
        .where = Where::kExclusive,
        .scope = Scope::kAllNodes,
        .rule = ScopeRule::kOrder,
        .tips = "request_policy:special",
        .since = "8.6.0",
        .group = "server",
        .summary = "End the session and keep its results",
        .complexity = "O(1)",
    },
    {
        .name = "top",
        .handler = handlers::hotkeys_top,
        .arity = -2,
        .flags = kAdmin | kNoScript | kLoading | kStale,
        .where = Where::kHome,
        .scope = Scope::kAllNodes,
        .fanout = Fanout::kTopKeys,
        .tips = "nondeterministic_output request_policy:special response_policy:special",
        .since = "8.6.0",
        .group = "server",
        .summary = "Get the hottest and the largest keys, without a session",
        .complexity = "O(N) for N listed keys",
        .arguments = "count/integer=COUNT?",
    },
};

constexpr CommandSpec kHotKeysRecords[] = {
    {
        .name = "hotkeys",
        .arity = -2,
        .where = Where::kHome,
        .subcommands = kHotKeysSubcommands,
        .scope = Scope::kNode,
        .since = "8.6.0",
        .group = "server",
        .summary = "A container for commands that find hot and big keys",
        .complexity = "Depends on subcommand.",
    },
};
static_assert(well_formed(kHotKeysRecords));

}  // namespace

std::span<const CommandSpec> hot_keys() {
  return kHotKeysRecords;
}

}  // namespace guccho::commands::records
