// MEMORY and LATENCY: the records of the command table.
#include "node/commands/key_specs.h"
#include "node/commands/records.h"
#include "node/commands/server/handlers.h"

namespace guccho::commands::records {
namespace {

constexpr CommandSpec kLatencySubcommands[] = {
    {
        .name = "doctor",
        .handler = handlers::latency_doctor,
        .arity = 2,
        .flags = kAdmin | kNoScript | kLoading | kStale,
        .where = Where::kHome,
        .tips = "nondeterministic_output request_policy:all_nodes response_policy:special",
        .since = "2.8.13",
        .group = "server",
        .summary = "Describes the recorded latency spikes and their likely causes in words.",
        .complexity = "O(N) for N kept samples",
    },
    {
        .name = "graph",
        .handler = handlers::latency_graph,
        .arity = 3,
        .flags = kAdmin | kNoScript | kLoading | kStale,
        .where = Where::kHome,
        .tips = "nondeterministic_output request_policy:all_nodes response_policy:special",
        .since = "2.8.13",
        .group = "server",
        .summary = "Draws the samples of one latency event as a text chart.",
        .complexity = "O(N) for N kept samples",
        .arguments = "event/string",
    },
    {
        .name = "help",
        .handler = handlers::latency_help,
        .arity = 2,
        .flags = kLoading | kStale,
        .where = Where::kHome,
        .since = "2.8.13",
        .group = "server",
        .summary = "Explains how to call each subcommand of LATENCY.",
        .complexity = "O(1)",
    },
    {
        .name = "histogram",
        .handler = handlers::latency_histogram,
        .arity = -2,
        .flags = kAdmin | kNoScript | kLoading | kStale,
        .where = Where::kHome,
        .tips = "nondeterministic_output request_policy:all_nodes response_policy:special",
        .since = "7.0.0",
        .group = "server",
        .summary = "Shows how the run times of the named commands, or of all, are distributed.",
        .complexity = "O(N) for N commands in the reply",
        .arguments = "command/string?*",
    },
    {
        .name = "history",
        .handler = handlers::latency_history,
        .arity = 3,
        .flags = kAdmin | kNoScript | kLoading | kStale,
        .where = Where::kHome,
        .tips = "nondeterministic_output request_policy:all_nodes response_policy:special",
        .since = "2.8.13",
        .group = "server",
        .summary = "Lists the time and duration of each kept sample of one latency event.",
        .complexity = "O(N) for N kept samples",
        .arguments = "event/string",
    },
    {
        .name = "latest",
        .handler = handlers::latency_latest,
        .arity = 2,
        .flags = kAdmin | kNoScript | kLoading | kStale,
        .where = Where::kHome,
        .tips = "nondeterministic_output request_policy:all_nodes response_policy:special",
        .since = "2.8.13",
        .group = "server",
        .summary = "Lists each latency event with its newest sample and its longest duration.",
        .complexity = "O(N) for N kept samples",
    },
    {
        .name = "reset",
        .handler = handlers::latency_reset,
        .arity = -2,
        .flags = kAdmin | kNoScript | kLoading | kStale,
        .where = Where::kHome,
        .tips = "request_policy:all_nodes response_policy:all_succeeded",
        .since = "2.8.13",
        .group = "server",
        .summary = "Forgets the samples of the named latency events, or of all.",
        .complexity = "O(N) for N kept samples",
        .arguments = "event/string?*",
    },
};

constexpr CommandSpec kMemorySubcommands[] = {
    {
        .name = "doctor",
        .handler = handlers::memory_doctor,
        .arity = 2,
        .where = Where::kHome,
        .tips = "nondeterministic_output request_policy:all_shards response_policy:special",
        .since = "4.0.0",
        .group = "server",
        .summary = "Describes in words what is unusual about this node's use of memory.",
        .complexity = "Independent of the number of keys; grows with the workers",
    },
    {
        .name = "help",
        .handler = handlers::memory_help,
        .arity = 2,
        .flags = kLoading | kStale,
        .where = Where::kHome,
        .since = "4.0.0",
        .group = "server",
        .summary = "Explains how to call each subcommand of MEMORY.",
        .complexity = "O(1)",
    },
    {
        .name = "malloc-stats",
        .handler = handlers::memory_malloc_stats,
        .arity = 2,
        .where = Where::kHome,
        .tips = "nondeterministic_output request_policy:all_shards response_policy:special",
        .since = "4.0.0",
        .group = "server",
        .summary = "Prints the bytes that each worker's allocators and malloc use and hold.",
        .complexity = "O(W+F) for W workers and F free blocks of malloc",
    },
    {
        .name = "purge",
        .handler = handlers::memory_purge,
        .arity = 2,
        .where = Where::kHome,
        .tips = "request_policy:all_shards response_policy:all_succeeded",
        .since = "4.0.0",
        .group = "server",
        .summary = "Gives free pages of the workers' allocators and of malloc back to the system.",
        .complexity = "O(N) for N free pages",
    },
    {
        .name = "stats",
        .handler = handlers::memory_stats,
        .arity = 2,
        .where = Where::kHome,
        .tips = "nondeterministic_output request_policy:all_shards response_policy:special",
        .since = "4.0.0",
        .group = "server",
        .summary = "Breaks this node's memory down into data, buffers, backlog and fragmentation.",
        .complexity = "Independent of the number of keys; grows with the workers",
    },
    {
        .name = "usage",
        .handler = handlers::memory_usage,
        .arity = -3,
        .flags = kReadonly,
        .keys = kProbeSecond,
        .since = "4.0.0",
        .group = "server",
        .summary = "Tells how many bytes a key and its value take. The size is exact, so SAMPLES has no effect.",
        .complexity = "O(1), because each value keeps count of its bytes",
        .arguments = "key/key#0 count/integer=SAMPLES?",
    },
};

constexpr CommandSpec kMemoryRecords[] = {
    {
        .name = "latency",
        .arity = -2,
        .where = Where::kHome,
        .subcommands = kLatencySubcommands,
        .scope = Scope::kNode,
        .since = "2.8.13",
        .group = "server",
        .summary = "Groups the subcommands that show latency spikes and the run times of commands.",
        .complexity = "Each subcommand has its own cost",
    },
    {
        .name = "memory",
        .arity = -2,
        .where = Where::kHome,
        .subcommands = kMemorySubcommands,
        .scope = Scope::kNode,
        .since = "4.0.0",
        .group = "server",
        .summary = "Groups the subcommands that show how memory is used.",
        .complexity = "Each subcommand has its own cost",
    },
};
static_assert(well_formed(kMemoryRecords));

}  // namespace

std::span<const CommandSpec> memory() {
  return kMemoryRecords;
}

}  // namespace guccho::commands::records
