// What each command is about on the router port. The router and docs/commands.md both follow this table.
#pragma once

#include <optional>
#include <span>
#include <string_view>

#include "node/commands/command.h"

namespace guccho::commands {

struct ScopeRow {
  Scope scope;
  std::string_view title;
  std::string_view meaning;
  std::string_view commands;  // separated by blanks; a container stands for the subcommands that no row names
};

std::span<const ScopeRow> scope_table();

inline constexpr std::string_view kNoClusterSupport = "ERR This instance has cluster support disabled";

// A command with keys that no row names is about its keys. Nothing: the table lacks the command.
std::optional<Scope> scope_of(const CommandSpec& spec);

}  // namespace guccho::commands
