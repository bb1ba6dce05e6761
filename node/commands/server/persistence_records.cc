// Files and modules: the records of the command table.
#include "node/commands/records.h"
#include "node/commands/server/handlers.h"

namespace guccho::commands::records {
namespace {

constexpr CommandSpec kModuleSubcommands[] = {
    {
        .name = "help",
        .handler = handlers::module_help,
        .arity = 2,
        .flags = kLoading | kStale,
        .where = Where::kHome,
        .since = "5.0.0",
        .group = "server",
        .summary = "Explains how to call each subcommand of MODULE.",
        .complexity = "O(1)",
    },
    {
        .name = "list",
        .handler = handlers::module_list,
        .arity = 2,
        .flags = kAdmin | kNoScript,
        .where = Where::kHome,
        .tips = "nondeterministic_output_order",
        .since = "4.0.0",
        .group = "server",
        .summary = "Lists the built-in JSON, search and Bloom features as modules, for clients that look for them.",
        .complexity = "O(1)",
    },
    {
        .name = "load",
        .handler = handlers::module_load,
        .arity = -3,
        .flags = kAdmin | kNoScript | kNoAsyncLoading,
        .where = Where::kHome,
        .since = "4.0.0",
        .group = "server",
        .summary = "Always refused: Guccho cannot load modules.",
        .complexity = "O(1)",
        .arguments = "path/string arg/string?*",
    },
    {
        .name = "loadex",
        .handler = handlers::module_loadex,
        .arity = -3,
        .flags = kAdmin | kNoScript | kNoAsyncLoading,
        .where = Where::kHome,
        .since = "7.0.0",
        .group = "server",
        .summary = "Always refused: Guccho cannot load modules.",
        .complexity = "O(1)",
        .arguments = "path/string configs/block=CONFIG?*+{name/string value/string} args/block=ARGS?*{arg/string}",
    },
    {
        .name = "unload",
        .handler = handlers::module_unload,
        .arity = 3,
        .flags = kAdmin | kNoScript | kNoAsyncLoading,
        .where = Where::kHome,
        .since = "4.0.0",
        .group = "server",
        .summary = "Always refused: Guccho has no module that could be unloaded.",
        .complexity = "O(1)",
        .arguments = "name/string",
    },
};

constexpr CommandSpec kPersistenceRecords[] = {
    {
        .name = "bgrewriteaof",
        .handler = handlers::bgrewriteaof,
        .arity = 1,
        .flags = kAdmin | kNoScript | kNoAsyncLoading,
        .where = Where::kHome,
        .scope = Scope::kAllNodes,
        .rule = ScopeRule::kOrder,
        .since = "1.0.0",
        .group = "server",
        .summary = "Starts to replace the AOF with a snapshot of the current data, while the node serves on.",
        .complexity = "O(1) to start; the snapshot then takes O(N) for N bytes of data",
    },
    {
        .name = "bgsave",
        .handler = handlers::bgsave,
        .arity = -1,
        .flags = kAdmin | kNoScript | kNoAsyncLoading,
        .where = Where::kHome,
        .scope = Scope::kAllNodes,
        .rule = ScopeRule::kOrder,
        .since = "1.0.0",
        .group = "server",
        .summary = "Starts to write a snapshot file while the node serves on, or cancels that.",
        .complexity = "O(1) to start; the snapshot then takes O(N) for N bytes of data",
        .history = "3.2.2 Takes `SCHEDULE`.",
        .arguments = "operation/oneof?{schedule/pure-token=SCHEDULE@3.2.2 cancel/pure-token=CANCEL@8.1.0}",
    },
    {
        .name = "lastsave",
        .handler = handlers::lastsave,
        .arity = 1,
        .flags = kLoading | kStale | kFast,
        .categories = kCatAdmin | kCatDangerous,
        .where = Where::kHome,
        .scope = Scope::kAllNodes,
        .fanout = Fanout::kLastSave,
        .traits = kLocalInExec,
        .tips = "nondeterministic_output",
        .since = "1.0.0",
        .group = "server",
        .summary = "Tells when the last snapshot file was completed, as a Unix time in seconds.",
        .complexity = "O(1)",
    },
    {
        .name = "module",
        .arity = -2,
        .where = Where::kHome,
        .subcommands = kModuleSubcommands,
        .scope = Scope::kNode,
        .since = "4.0.0",
        .group = "server",
        .summary = "Groups the subcommands about modules. Guccho loads none.",
        .complexity = "Each subcommand has its own cost",
    },
    {
        .name = "save",
        .handler = handlers::save,
        .arity = 1,
        .flags = kAdmin | kNoScript | kNoAsyncLoading | kNoMulti,
        .where = Where::kHome,
        .scope = Scope::kAllNodes,
        .rule = ScopeRule::kOrder,
        .traits = kWritesFile,
        .since = "1.0.0",
        .group = "server",
        .summary = "Writes a snapshot file, and replies once it is complete. Other connections are served meanwhile.",
        .complexity = "O(N) for N bytes of data",
    },
};
static_assert(well_formed(kPersistenceRecords));

}  // namespace

std::span<const CommandSpec> persistence() {
  return kPersistenceRecords;
}

}  // namespace guccho::commands::records
