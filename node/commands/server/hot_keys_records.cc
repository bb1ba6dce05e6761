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
        .summary = "Reports the totals and the busiest keys of the running or last measuring session.",
        .complexity = "O(S + K log K) for S slots and K tracked keys",
    },
    {
        .name = "help",
        .handler = handlers::hotkeys_help,
        .arity = 2,
        .flags = kLoading | kStale,
        .where = Where::kHome,
        .since = "8.6.1",
        .group = "server",
        .summary = "Explains how to call each subcommand of HOTKEYS.",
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
        .summary = "Drops the results of a measuring session that has stopped.",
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
        .summary = "Begins a session that measures the CPU time or traffic of each key.",
        .complexity = "O(1); each measured command costs more until the session ends",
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
        .summary = "Ends the measuring session, and keeps its results for HOTKEYS GET.",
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
        .summary = "Lists the keys with the most calls, CPU time, traffic and memory. It needs no session.",
        .complexity = "O(K log K) for K tracked keys, however many keys the node has",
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
        .summary = "Groups the subcommands that find busy and big keys.",
        .complexity = "Each subcommand has its own cost",
    },
};
static_assert(well_formed(kHotKeysRecords));

}  // namespace

std::span<const CommandSpec> hot_keys() {
  return kHotKeysRecords;
}

}  // namespace guccho::commands::records
