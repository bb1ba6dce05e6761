// CLUSTER ROUTER: what the router of a member asks beyond the commands of its clients.
//
//   HELLO              marks the connection as a router's (Session::of_router); answers this node's ID
//   NUMBER             from the next request on, the replies to writes are kept; answers lineage, session and shard
//   OUTCOMES lineage session number   the replies that were kept from that request on (runtime/outcome_commands.cc)
//   PEEK               the connection's blocking pops take nothing (Session::peeks)
//   AGES               the connection's reads tell of recent writes (Session::wants_ages)
//   MARKS              asks whether this node heeds the marks of requests (resp/marks.h)
//   FOR client [TRACK | WAITED ms]   the next command or transaction is that client's (RoutedClient)
//   INVALIDATE client [ALL | KEYS key...]   passes an invalidation on; answers whether the client is here
//   REOPEN slot        the connection has no command for that slot under way (locks/lock_table.h)
//   USES lock          whether a transaction of this node still uses that lock
//   USED               all such locks
//   OFFSET             the replication ID, and the offset up to which this node has applied it
//   PATTERNS           the patterns that have subscribers here
//   PORTS              when this node started, and its router, reader and Sentinel ports
//   RECEIVERS channel  how many would get a message here
//   RECEIPT number     names the connection's next blocking command
//   TAKEN number ms    whether that command, sent so long ago, may have taken an element
//   SCRIPTS            the SHA-1 of each script
//   SETTINGS [name stamp value]...   from 0.5.0: these were set for the whole cluster; without any, answers all such
//   SIZE               how many slots this node owns, and how many keys of the selected database it answers for
#include "node/cluster/view.h"
#include "node/commands/cluster/handlers.h"
#include "node/commands/host.h"
#include "node/commands/keys/all_keys.h"
#include "node/commands/numbers.h"
#include "node/commands/permission.h"
#include "node/commands/server/handlers.h"
#include "node/commands/text.h"
#include "node/scripting/script_cache.h"

namespace guccho::commands {

namespace {

bool may_replicate(const acl::User& user) {
  constexpr std::string_view kRequest[] = {"PSYNC", "?", "-1"};
  return static_cast<bool>(check_permission(user, *find_command("psync"), kRequest));
}

void reply_names(Context& c, const std::vector<std::string>& names) {
  c.reply.array(names.size());
  for (const std::string& name : names) c.reply.bulk(name);
}

void reply_used_locks(Context& c) {
  const std::vector<uint64_t> locks = c.host.replicas.used_locks();
  c.reply.array(locks.size());
  for (const uint64_t lock : locks) c.reply.integer(static_cast<int64_t>(lock));
}

void reply_offset(Context& c) {
  const ReplicationStatus status = c.host.replicas.replication_status();
  c.reply.array(2);
  c.reply.bulk(status.replication_id);
  c.reply.integer(status.is_primary ? status.offset.value : status.applied.value);
}

void reply_ports(Context& c) {
  c.reply.array(4);
  c.reply.integer(c.host.diagnostics.started().time_since_epoch().count());
  for (const uint16_t port : {c.config.router_port, c.config.router_reader_port, c.config.router_sentinel_port})
    c.reply.integer(port);
}

// Other nodes will run them as commands, so the caller needs all rights.
void exchange_settings(Context& c) {
  if (!c.session->user->unrestricted()) return c.reply.error("NOPERM only for routers whose user has all rights");
  if (c.argc() == 3) return reply_names(c, c.host.replicas.shared_settings());
  c.host.replicas.note_shared_settings(c.args.subspan(3));
  c.reply.ok();
}

uint64_t client_named(const Context& c) {
  return static_cast<uint64_t>(parse_integer(c.arg(3)).value_or(0));
}

void name_client(Context& c) {
  const bool tracks = c.argc() == 5 && equals_ignore_case("track", c.arg(4));
  const bool has_waited = c.argc() == 6 && equals_ignore_case("waited", c.arg(4));
  if (c.argc() != 4 && !tracks && !has_waited) return c.syntax_error();
  const auto waited_ms = static_cast<uint32_t>(has_waited ? parse_integer(c.arg(5)).value_or(0) : 0);
  c.session->routed_for = {.id = client_named(c), .tracks = tracks, .waited_ms = waited_ms};
  c.reply.ok();
}

void pass_invalidation(Context& c) {
  std::optional<std::vector<std::string>> keys;
  if (c.argc() > 4) {
    if (!equals_ignore_case(c.argc() == 5 ? "all" : "keys", c.arg(4))) return c.syntax_error();
    keys.emplace(c.args.begin() + 5, c.args.end());
  }
  c.host.messages.pass_invalidation(client_named(c), std::move(keys), c.defer());
}

}  // namespace

void handlers::cluster_router(Context& c) {
  const auto is = [&](std::string_view word, size_t values) {
    return c.argc() == 3 + values && equals_ignore_case(word, c.arg(2));
  };
  const auto number = [&](size_t i) { return static_cast<uint32_t>(parse_integer(c.arg(i)).value_or(0)); };
  if (is("hello", 0) && !c.session->subscriptions) {
    c.session->of_router = true;
    c.session->trusted_router = may_replicate(*c.session->user);
    c.session->library_name = "guccho-router";
    return c.reply.bulk(c.host.cluster.my_id().view());
  }
  if (is("receipt", 1)) {
    c.session->receipt = number(3);
    return c.reply.ok();
  }
  if (is("number", 0) || is("outcomes", 3)) {
    if (!c.session->trusted_router || c.caller.in_exec)
      return c.reply.error("NOPERM only for routers that may replicate");
    return c.argc() == 3 ? c.host.replicas.number_requests(c) : c.host.replicas.tell_outcomes(c);
  }
  if ((is("peek", 0) || is("ages", 0)) && c.session->of_router) {
    (is("peek", 0) ? c.session->peeks : c.session->wants_ages) = true;
    return c.reply.ok();
  }
  if (c.session->of_router && c.argc() % 3 == 0 && equals_ignore_case("settings", c.arg(2)))
    return exchange_settings(c);
  if (c.session->of_router && c.argc() > 3) {
    if (equals_ignore_case("for", c.arg(2))) return name_client(c);
    if (equals_ignore_case("invalidate", c.arg(2))) return pass_invalidation(c);
  }
  if (is("marks", 0) && c.session->of_router) return c.reply.ok();
  if (is("reopen", 1)) {
    c.host.replicas.reopen_slot(c.caller.client_id, Slot(static_cast<uint16_t>(number(3) % kSlotCount)));
    return c.reply.ok();
  }
  if (is("uses", 1)) {
    return c.reply.integer(c.host.replicas.uses_lock(static_cast<uint64_t>(parse_integer(c.arg(3)).value_or(0))) ? 1
                                                                                                                 : 0);
  }
  if (is("used", 0)) return reply_used_locks(c);
  if (is("time", 0)) return handlers::time(c);
  if (is("offset", 0)) return reply_offset(c);
  if (is("ports", 0)) return reply_ports(c);
  if (is("patterns", 0)) return reply_names(c, c.host.messages.pattern_names());
  if (is("receivers", 1)) return c.reply.integer(static_cast<int64_t>(c.host.messages.receivers(c.arg(3))));
  if (is("taken", 2)) {
    if (!c.is_primary) return c.reply.error("TRYAGAIN This node is a replica");
    return c.reply.integer(c.host.replicas.may_have_taken(number(3), Millis(number(4))) ? 1 : 0);
  }
  if (is("scripts", 0)) return reply_names(c, c.host.scripts.names());
  if (is("size", 0)) return reply_shard_size(c);
  c.syntax_error();
}

}  // namespace guccho::commands
