// The table of scopes.
#include "node/commands/scope.h"

#include <algorithm>

namespace guccho::commands {

namespace {

constexpr ScopeRow kScopes[] = {
    {Scope::kKeys, "At its keys",
     "The primary that has the keys runs the command. For keys of several primaries, see the command's row.", "exec"},
    {Scope::kEachKey, "Over the cluster: key by key",
     "Each primary gets its keys in one command. That is atomic within a primary, and not between primaries.",
     "del exists mget mset touch unlink"},
    {Scope::kAllShards, "Over the cluster: all primaries",
     "The router joins the answers of all primaries. Inside MULTI or a script these need a cluster of one primary.",
     "dbsize flushall flushdb function|delete function|flush function|load function|restore keys randomkey scan wait "
     "waitaof"},
    {Scope::kAnyShard, "Over the cluster: any primary", "One primary answers, since all have the same.",
     "function|dump function|list"},
    {Scope::kAllNodes, "Over the cluster: all nodes",
     "Primaries and replicas take part. Inside MULTI or a script, one node answers.",
     "acl|log client|list commandlog|get commandlog|len function|kill info lastsave psubscribe publish pubsub "
     "script|exists script|flush script|kill script|load script|show slowlog|get slowlog|len spublish ssubscribe "
     "subscribe"},
    {Scope::kAllNodes, "Over the cluster: an order to each node",
     "Each node that runs executes it, and an error names the nodes that did not. It is refused inside MULTI.",
     "acl|deluser acl|load acl|save acl|setuser bgrewriteaof bgsave client|kill client|pause client|unblock "
     "client|unpause commandlog|reset config|resetstat config|rewrite config|set save slowlog|reset",
     ScopeRule::kOrder},
    {Scope::kOnePrimary, "Only with one primary", "A cluster of several primaries answers CROSSSLOT.", "swapdb"},
    {Scope::kNode, "Only at a node that has all keys",
     "A node of the only shard answers. With several primaries, use the cluster port of each.", "psync sync",
     ScopeRule::kWholeCopy},
    {Scope::kConnection, "About the connection", "The node that the client is connected to answers.",
     "asking auth client|caching client|capa client|import-source client|getname client|getredir client|id client|info "
     "client|no-evict client|no-touch "
     "client|reply client|setinfo client|setname client|tracking client|trackinginfo discard echo hello multi ping "
     "punsubscribe quit readonly readwrite reset select sunsubscribe unsubscribe unwatch"},
    {Scope::kNode, "About the node", "The node that the client is connected to answers for itself.",
     "acl client cluster|intake command commandlog config debug failover function latency lolwut memory module monitor "
     "object pfselftest pubsub|help replconf replicaof role script shutdown slaveof slowlog time xgroup xinfo"},
    {Scope::kRefused, "Refused", "Use the cluster port.", "cluster clusterscan migrate"},
};

const ScopeRow* listed_row(std::string_view name) {
  for (const ScopeRow& row : kScopes) {
    for (std::string_view rest = row.commands; !rest.empty();) {
      const std::string_view word = rest.substr(0, rest.find(' '));
      if (word == name) return &row;
      rest.remove_prefix(std::min(rest.size(), word.size() + 1));
    }
  }
  return nullptr;
}

}  // namespace

std::span<const ScopeRow> scope_table() {
  return kScopes;
}

const ScopeRow* scope_row_of(const CommandSpec& spec) {
  static_assert(kScopes[0].scope == Scope::kKeys);
  if (const ScopeRow* listed = listed_row(spec.full_name)) return listed;
  if (!spec.keys.empty()) return &kScopes[0];
  return spec.parent != nullptr ? listed_row(spec.parent->name) : nullptr;
}

std::optional<Scope> scope_of(const CommandSpec& spec) {
  const ScopeRow* row = scope_row_of(spec);
  return row != nullptr ? std::optional(row->scope) : std::nullopt;
}

}  // namespace guccho::commands
