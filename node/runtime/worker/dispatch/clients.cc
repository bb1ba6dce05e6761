// Adopting connections, looking after them, and ending them.
#include "node/runtime/worker/dispatch/clients.h"

#include <algorithm>
#include <vector>

#include "node/base/clock.h"
#include "node/commands/permission.h"
#include "node/net/link_watch.h"
#include "node/runtime/worker/connection/maintenance.h"

namespace guccho::runtime {

namespace {

// A client that has just connected is about to send its first command.
constexpr Millis kRest{100};

}  // namespace

// ---- the beginning, and going on ----

void Clients::adopt(net::Stream stream, const net::Accepted& peer, bool router, bool by_listener, PortRole role) {
  auto connection = std::make_unique<Connection>(worker_, for_connections_, std::move(stream));
  connection->id = node_.clients.next_id();
  connection->worker = worker_.index();
  connection->router = router;
  connection->port_role = role;
  if (router) connection->window = Connection::kFirstWindow;
  connection->listener = by_listener ? peer.local_port : 0;
  connection->ipv6 = peer.local_ip.contains(':');
  connection->created = connection->last_interaction = worker_.now();
  const std::shared_ptr<const acl::Users> users = node_.users.current();
  connection->user = users->default_user();
  connection->authenticated = !users->password_required();
  if (peer.is_unix) {
    connection->address = worker_.config().unixsocket + ":0";
    connection->local_address = connection->address;
  } else {
    connection->address = net::join_address(peer.ip, peer.port);
    connection->local_address = net::join_address(peer.local_ip, peer.local_port);
  }
  worker_.stats().connections_received.add();
  uses_.connections.all().emplace(connection->id, std::move(connection));
  worker_.stats().connected_clients.set(uses_.connections.all().size() - internal_connections_);
}

void Clients::adopt_internal(net::Stream stream) {
  auto connection = std::make_unique<Connection>(worker_, for_connections_, std::move(stream));
  connection->id = node_.clients.next_id();
  connection->worker = worker_.index();
  connection->internal = connection->authenticated = connection->no_evict = true;
  connection->user =
      acl::Users(commands::acl_rules(worker_.config())).default_user();  // the router has judged its clients
  connection->address = "router";
  connection->created = connection->last_interaction = worker_.now();
  uses_.connections.all().emplace(connection->id, std::move(connection));
  ++internal_connections_;
}

void Clients::rebind_waiting(const Connection& c) {
  const acl::UserRef user = c.user->unrestricted() ? nullptr : c.user;
  if (c.blocked_at == worker_.index()) worker_.partition().blocked.set_user(c.id, user);
  if (c.worker == worker_.index()) uses_.router->rights_changed(c);
}

// ---- the timer's part ----

void Clients::look_after(bool once_a_second) {
  size_t input = 0;
  size_t output = 0;
  size_t buffers = 0;
  size_t subscribers = 0;
  size_t watching = 0;
  size_t all = 0;
  size_t deferred = 0;
  uses_.client_limits.count_all();
  std::vector<uint64_t> leaving;  // their next commands may run when they are answered
  const bool away = node_.shutdown.sends_clients_away();
  const bool announces = node_.shutdown.announced_end() != UnixMillis();
  for (const auto& [id, c] : uses_.connections.all()) {
    all += c->trusted_router ? c->memory() : c->counted_memory;
    // CLUSTER commands, answered when they are on disk, do not wait for anything in redis-server.
    if (c->held() == Hold::kDeferred && c->last_command->group != "cluster") ++deferred;
    if (c->kind == commands::SessionKind::kPubsub) ++subscribers;
    if (!c->transaction.watched_keys.empty() && !c->internal) ++watching;
    // With the room that they grew to, as redis-server: they are mostly empty when one looks.
    input = std::max(input, c->query_buffer_used + c->query_buffer_free);
    output = std::max(output, c->replies.capacity());
    buffers += c->query_buffer_used + c->query_buffer_free + c->replies.bytes();
    if (announces) offer_moving(*c);
    if (away && worker_.now() - c->last_interaction >= kRest) {
      if (!c->at_rest()) leaving.push_back(id);
      if (c->at_rest() && may_send_away(*c)) c->close_soon();
    }
    if (c->socket.client_closed()) c->stop_waiting();
    c->requests.stop_awaiting_value();
    if (!once_a_second) continue;
    c->shrink_buffers();
    uses_.client_limits.close_if_over_limit(*c);
    // A command that waits for a router that is gone would take an element, or hold a lock.
    if (c->of_router && !c->internal) {
      if (!std::exchange(c->link_watched, true)) net::watch_link(c->fd, worker_.config().cluster_node_timeout);
      if (net::is_dropped(c->fd, worker_.config().cluster_node_timeout)) c->close_soon();
    }
    const bool idle_limit =
        worker_.config().timeout.count() != 0 && c->kind == commands::SessionKind::kNormal && !c->of_router &&
        !worker_.node().intake.is_written_by(c->intake_run);
    if (idle_limit && c->held() == Hold::kNone && worker_.now() - c->last_interaction > worker_.config().timeout)
      c->close_soon();
  }
  for (const uint64_t id : leaving) uses_.router->send_away(id);
  if (once_a_second || is_memory_tight()) uses_.connections.spare_input() = resp::Buffer();
  connection_memory_.set(all + uses_.connections.spare_input().capacity());
  uses_.waiting.set_deferred(deferred);
  worker_.stats().pubsub_clients.set(subscribers);
  worker_.stats().watching_clients.set(watching);
  worker_.stats().max_input_buffer.set(input);
  worker_.stats().max_output_buffer.set(output);
  worker_.stats().client_buffer_bytes.set(buffers);
}

// The connection is about to be forgotten: so is its command, wherever it waits.
void Clients::leave_blocked(const Connection& c) {
  node_.host.client_gone(c.id, c.held() == Hold::kDeferred);
  uses_.router->client_gone(c.id);
  uses_.blocking.cancel(c);
}

// ---- the end ----

// Another worker may be serving its blocked command at this moment.
void Clients::end_session(const Connection& c) {
  const bool unsettled = c.has_outstanding() && node_.workers.size() > 1;
  node_.outcomes.with([&](auto& state) {
    state.links.erase(c.numbering.session);
    state.kept.close_session(c.numbering.session, unsettled ? c.numbering.next : 0);
  });
}

// A connection with many subscriptions stays for further turns.
void Clients::reap() {
  std::vector<uint64_t> staying;
  for (const uint64_t id : uses_.connections.closed()) {
    const auto it = uses_.connections.all().find(id);
    if (it == uses_.connections.all().end()) continue;
    if (it->second->subscriptions && !uses_.pubsub.leave_channels(*it->second)) {
      staying.push_back(id);
      continue;
    }
    if (it->second->kind == commands::SessionKind::kMonitor) node_.channels.stop_monitor(*it->second);
    if (it->second->tracking) uses_.tracker.leave(*it->second);
    leave_blocked(*it->second);
    if (it->second->numbering.session != 0) end_session(*it->second);
    node_.command_logs.client_closed(id, it->second->address, it->second->name);
    uses_.client_limits.count_memory(*it->second);
    if (it->second->internal) {
      --internal_connections_;
    } else if (it->second->counted_as_router) {
      node_.clients.router_left();
    } else {
      node_.clients.client_left();
    }
    uses_.connections.all().erase(it);
  }
  if (!uses_.connections.closed().empty())
    worker_.stats().connected_clients.set(uses_.connections.all().size() - internal_connections_);
  uses_.connections.closed() = std::move(staying);
}

bool Clients::finish() {
  std::vector<Connection*> clients;  // their commands may open internal connections
  for (const auto& [id, c] : uses_.connections.all()) {
    if (!c->internal) clients.push_back(c.get());
  }
  for (Connection* c : clients) c->stop_reading();
  return std::ranges::none_of(clients, &Connection::owes_replies);
}

}  // namespace guccho::runtime
