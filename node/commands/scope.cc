// The table of scopes.
#include "node/commands/scope.h"

#include <algorithm>

namespace guccho::commands {

namespace {

constexpr ScopeRow kScopes[] = {
    {Scope::kKeys, "Within a slot or one primary",
     "The primary that has the keys runs the command. Keys of two primaries get CROSSSLOT.", "exec"},
    {Scope::kEachKey, "Over the cluster: key by key",
     "Each primary gets its keys in one command. That is atomic within a primary, and not between primaries.",
     "del exists mget mset touch unlink"},
    {Scope::kAllShards, "Over the cluster: all primaries",
     "The router joins the answers of all primaries. Inside MULTI these need a cluster of one primary.",
     "dbsize flushall flushdb function|delete function|flush function|load function|restore keys randomkey scan wait "
     "waitaof"},
    {Scope::kAnyShard, "Over the cluster: any primary", "One primary answers, since all have the same.",
     "function|dump function|list"},
    {Scope::kAllNodes, "Over the cluster: all nodes",
     "Primaries and replicas take part. CONFIG SET goes to all for maxmemory-policy and notify-keyspace-events only.",
     "config|set function|kill info psubscribe publish pubsub script|exists script|flush script|kill script|load "
     "script|show spublish ssubscribe subscribe"},
    {Scope::kOnePrimary, "Only with one primary", "A cluster of several primaries answers CROSSSLOT.", "swapdb"},
    {Scope::kConnection, "About the connection", "The node that the client is connected to answers.",
     "asking auth client|caching client|capa client|import-source client|getname client|getredir client|id client|info "
     "client|no-evict client|no-touch "
     "client|reply client|setinfo client|setname client|tracking client|trackinginfo discard echo hello multi ping "
     "punsubscribe quit readonly readwrite reset select sunsubscribe unsubscribe unwatch"},
    {Scope::kNode, "About the node", "The node that the client is connected to answers for itself.",
     "acl bgrewriteaof bgsave client command commandlog config debug failover function lastsave latency lolwut memory "
     "module "
     "monitor object pfselftest psync pubsub|help replconf replicaof role save script shutdown slaveof slowlog sync "
     "time xgroup xinfo"},
    {Scope::kRefused, "Refused", "Use the cluster port.", "cluster clusterscan migrate"},
};

std::optional<Scope> listed_scope(std::string_view name) {
  for (const ScopeRow& row : kScopes) {
    for (std::string_view rest = row.commands; !rest.empty();) {
      const std::string_view word = rest.substr(0, rest.find(' '));
      if (word == name) return row.scope;
      rest.remove_prefix(std::min(rest.size(), word.size() + 1));
    }
  }
  return std::nullopt;
}

}  // namespace

std::span<const ScopeRow> scope_table() {
  return kScopes;
}

std::optional<Scope> scope_of(const CommandSpec& spec) {
  if (const auto listed = listed_scope(spec.full_name)) return listed;
  if (!spec.keys.empty()) return Scope::kKeys;
  return spec.parent != nullptr ? listed_scope(spec.parent->name) : std::nullopt;
}

}  // namespace guccho::commands
