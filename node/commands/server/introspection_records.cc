// COMMAND: the records of the command table.
#include "node/commands/key_specs.h"
#include "node/commands/records.h"
#include "node/commands/server/handlers.h"

namespace guccho::commands::records {
namespace {

constexpr CommandSpec kCommandSubcommands[] = {
    {
        .name = "count",
        .handler = handlers::command_count,
        .arity = 2,
        .flags = kLoading | kStale,
        .categories = kCatConnection,
        .where = Where::kHome,
        .since = "2.8.13",
        .group = "server",
        .summary = "Counts the commands that the node knows, without their subcommands.",
        .complexity = "O(1)",
    },
    {
        .name = "docs",
        .handler = handlers::command_docs,
        .arity = -2,
        .flags = kLoading | kStale,
        .categories = kCatConnection,
        .where = Where::kHome,
        .tips = "nondeterministic_output_order",
        .since = "7.0.0",
        .group = "server",
        .summary = "Returns the summary, history and arguments of the named commands, or of all.",
        .complexity = "O(N) for N commands in the reply",
        .arguments = "command-name/string?*",
    },
    {
        .name = "getkeys",
        .handler = handlers::command_getkeys,
        .arity = -3,
        .flags = kLoading | kStale,
        .categories = kCatConnection,
        .where = Where::kHome,
        .since = "2.8.13",
        .group = "server",
        .summary = "Finds the keys in a complete command, without running it.",
        .complexity = "O(N) for a command of N arguments",
    },
    {
        .name = "getkeysandflags",
        .handler = handlers::command_getkeysandflags,
        .arity = -3,
        .flags = kLoading | kStale,
        .categories = kCatConnection,
        .where = Where::kHome,
        .since = "7.0.0",
        .group = "server",
        .summary = "Finds the keys in a complete command, and tells how the command uses each.",
        .complexity = "O(N) for a command of N arguments",
    },
    {
        .name = "help",
        .handler = handlers::command_help,
        .arity = 2,
        .flags = kLoading | kStale,
        .categories = kCatConnection,
        .where = Where::kHome,
        .since = "5.0.0",
        .group = "server",
        .summary = "Explains how to call each subcommand of COMMAND.",
        .complexity = "O(1)",
    },
    {
        .name = "info",
        .handler = handlers::command_info,
        .arity = -2,
        .flags = kLoading | kStale,
        .categories = kCatConnection,
        .where = Where::kHome,
        .tips = "nondeterministic_output_order",
        .since = "2.8.13",
        .group = "server",
        .summary = "Returns the arity, flags, categories and key positions of the named commands, or of all.",
        .complexity = "O(N) for N commands in the reply",
        .history = "7.0.0 Without a name, it describes every command.",
        .arguments = "command-name/string?*",
    },
    {
        .name = "list",
        .handler = handlers::command_list,
        .arity = -2,
        .flags = kLoading | kStale,
        .categories = kCatConnection,
        .where = Where::kHome,
        .tips = "nondeterministic_output_order",
        .since = "7.0.0",
        .group = "server",
        .summary = "Names all commands and subcommands, or those of a module, a category or a pattern.",
        .complexity = "O(N) for the N commands that the node knows",
        .arguments =
            "filterby/oneof=FILTERBY?{module-name/string=MODULE category/string=ACLCAT pattern/pattern=PATTERN}",
    },
};

constexpr CommandSpec kIntrospectionRecords[] = {
    {
        .name = "command",
        .handler = handlers::command,
        .arity = -1,
        .flags = kLoading | kStale,
        .categories = kCatConnection,
        .where = Where::kHome,
        .subcommands = kCommandSubcommands,
        .scope = Scope::kNode,
        .tips = "nondeterministic_output_order",
        .since = "2.8.13",
        .group = "server",
        .summary = "Returns the arity, flags, categories and key positions of every command.",
        .complexity = "O(N) for the N commands that the node knows",
    },
};
static_assert(well_formed(kIntrospectionRecords));

}  // namespace

std::span<const CommandSpec> introspection() {
  return kIntrospectionRecords;
}

}  // namespace guccho::commands::records
