// Prints what each command is about on the router port, a scope a line with tabs between: title, meaning, commands.
// With an argument, a command a line: its name, its scope's title, and how it spans primaries.
#include <fmt/format.h>

#include <set>
#include <stdexcept>

#include "node/commands/command.h"

namespace {

using namespace guccho::commands;

struct ScopeRow {
  Scope scope;
  std::string_view title;
  std::string_view meaning;
  ScopeRule rule = ScopeRule::kNone;
};

constexpr ScopeRow kScopes[] = {
    {Scope::kKeys, "At its keys",
     "The primary that has the keys runs the command. For keys of several primaries, see the command's row."},
    {Scope::kEachKey, "Over the cluster: key by key",
     "Each primary gets its keys in one command. A write is atomic, and a read never shows half of a transaction."},
    {Scope::kAllShards, "Over the cluster: all primaries",
     "The router joins the answers of all primaries. Inside MULTI or a script, those that walk over keys lock "
     "whole primaries."},
    {Scope::kAnyShard, "Over the cluster: any primary", "One primary answers, since all have the same."},
    {Scope::kAllNodes, "Over the cluster: all nodes",
     "Primaries and replicas take part. Inside MULTI or a script, one node answers."},
    {Scope::kAllNodes, "Over the cluster: an order to each node",
     "Each node that runs executes it, and an error names the nodes that did not. It is refused inside MULTI.",
     ScopeRule::kOrder},
    {Scope::kOnePrimary, "Only with one primary", "A cluster of several primaries answers CROSSSLOT."},
    {Scope::kNode, "Only at a node that has all keys",
     "A node of the only shard answers. With several primaries, use the cluster port of each.", ScopeRule::kWholeCopy},
    {Scope::kConnection, "About the connection", "The node that the client is connected to answers."},
    {Scope::kNode, "About the node", "The node that the client is connected to answers for itself."},
    {Scope::kRefused, "Refused", "Use the cluster port."},
};

const ScopeRow* scope_row_of(const CommandSpec& spec) {
  for (const ScopeRow& row : kScopes) {
    if (row.scope == spec.scope && row.rule == spec.rule) return &row;
  }
  throw std::logic_error(fmt::format("no row describes the scope of {}", spec.full_name));
}

std::string_view meaning_of(Spanning spanning) {
  switch (spanning) {
    case Spanning::kNever:
      break;
    case Spanning::kOneSlot:
      return "Refused: its keys need one slot.";
    case Spanning::kByKey:
      return "Never half done, and never shows half of another command.";
    case Spanning::kSetTogether:
      return "Atomic.";
    case Spanning::kDryRunFirst:
      return "Atomic. Each primary tries its share first.";
    case Spanning::kPop:
      return "Tries the keys in their order. A pop from the first key takes no lock.";
    case Spanning::kStreams:
      return "Atomic. A blocked read holds no lock.";
    case Spanning::kElement:
      return "Atomic. Pushes first, then pops.";
    case Spanning::kElements:
      return "Atomic. Pops first, then pushes.";
    case Spanning::kMember:
      return "Atomic. Adds first, then removes.";
    case Spanning::kValue:
      return "Atomic. Copies the value.";
    case Spanning::kSort:
      return "Atomic, with the keys of its patterns.";
    case Spanning::kCombine:
      return "Atomic. Brings the values together.";
    case Spanning::kIntersect:
    case Spanning::kSubtract:
      return "Atomic. Looks the members of a small set up in a big one, or else brings the values together.";
    case Spanning::kScript:
      return "Isolated. A command whose reply is not known yet takes a round trip.";
    case Spanning::kTransaction:
      return "Isolated, and all or nothing.";
  }
  return "";
}

}  // namespace

int main(int argc, char**) {
  for (size_t id = 0; argc > 1 && id < command_id_count(); ++id) {
    const CommandSpec& spec = command_by_id(static_cast<uint16_t>(id));
    if (!spec.subcommands.empty()) continue;
    fmt::print("{}\t{}\t{}\n", spec.full_name, scope_row_of(spec)->title, meaning_of(spec.spanning));
  }
  if (argc > 1) return 0;
  for (const ScopeRow& row : kScopes) {
    std::set<std::string_view> names;
    for (size_t id = 0; id < command_id_count(); ++id) {
      const CommandSpec& spec = command_by_id(static_cast<uint16_t>(id));
      if (scope_row_of(spec) == &row && spec.subcommands.empty()) names.insert(spec.full_name);
    }
    fmt::print("{}\t{}\t{}\n", row.title, row.meaning, fmt::join(names, " "));
  }
}
