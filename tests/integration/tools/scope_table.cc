// Prints what each command is about on the router port, a scope a line with tabs between: title, meaning, commands.
#include <fmt/format.h>

#include <set>

#include "node/commands/scope.h"

int main() {
  using namespace guccho::commands;
  for (const ScopeRow& row : scope_table()) {
    std::set<std::string_view> names;
    for (size_t id = 0; id < command_id_count(); ++id) {
      const CommandSpec& spec = command_by_id(static_cast<uint16_t>(id));
      if (scope_row_of(spec) == &row && spec.subcommands.empty()) names.insert(spec.full_name);
    }
    fmt::print("{}\t{}\t{}\n", row.title, row.meaning, fmt::join(names, " "));
  }
}
