// What each command is about on the router port. The router and docs/commands.md both follow this table.
#pragma once

#include <optional>
#include <span>
#include <string_view>

#include "node/commands/command.h"

namespace guccho::commands {

// Tells apart the rows of one scope.
enum class ScopeRule : uint8_t {
  kNone,
  kOrder,     // each node executes it as it is, which cannot be a part of a transaction
  kWholeCopy  // it hands out this node's keys, so the node must have all
};

struct ScopeRow {
  Scope scope;
  std::string_view title;
  std::string_view meaning;
  std::string_view commands;  // separated by blanks; a container stands for the subcommands that no row names
  ScopeRule rule = ScopeRule::kNone;
};

std::span<const ScopeRow> scope_table();

inline constexpr std::string_view kNoClusterSupport = "ERR This instance has cluster support disabled";

// A command with keys that no row names is about its keys. Nothing: the table lacks the command.
std::optional<Scope> scope_of(const CommandSpec& spec);
// Likewise, with null for nothing. It searches the table.
const ScopeRow* scope_row_of(const CommandSpec& spec);
// kNone for all but commands of administration, so the router may ask it of every command.
inline ScopeRule scope_rule_of(const CommandSpec& spec) {
  const ScopeRow* row = spec.has(kAdmin) ? scope_row_of(spec) : nullptr;
  return row != nullptr ? row->rule : ScopeRule::kNone;
}

}  // namespace guccho::commands
