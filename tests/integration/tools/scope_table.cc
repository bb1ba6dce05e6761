// Prints what each command is about on the router port, a scope a line with tabs between: title, meaning, commands.
// With an argument, a command a line: its name, its scope's title, and how it spans primaries.
#include <fmt/format.h>

#include <set>

#include "node/commands/scope.h"
#include "node/commands/spanning.h"

int main(int argc, char**) {
  using namespace guccho::commands;
  for (size_t id = 0; argc > 1 && id < command_id_count(); ++id) {
    const CommandSpec& spec = command_by_id(static_cast<uint16_t>(id));
    if (!spec.subcommands.empty()) continue;
    fmt::print("{}\t{}\t{}\n", spec.full_name, scope_row_of(spec)->title, meaning_of(spanning_of(spec)));
  }
  if (argc > 1) return 0;
  for (const ScopeRow& row : scope_table()) {
    std::set<std::string_view> names;
    for (size_t id = 0; id < command_id_count(); ++id) {
      const CommandSpec& spec = command_by_id(static_cast<uint16_t>(id));
      if (scope_row_of(spec) == &row && spec.subcommands.empty()) names.insert(spec.full_name);
    }
    fmt::print("{}\t{}\t{}\n", row.title, row.meaning, fmt::join(names, " "));
  }
}
