// Adopting connections, holding them to their limits, and ending them.
//
// maxmemory-clients is the node's, connections are a worker's. As in redis-server the largest client goes first. Each
// worker publishes its clients' memory, and an upper bound of its largest client that may be closed. A worker that
// finds the limit reached closes its own largest client, or wakes a worker with a larger one, which measures again and
// does the same.
#include "node/runtime/worker/dispatch/clients.h"

#include <algorithm>
#include <vector>

#include "node/base/clock.h"
#include "node/base/log.h"
#include "node/commands/connection/client_text.h"
#include "node/commands/permission.h"
#include "node/net/link_watch.h"
#include "node/runtime/worker/connection/client_memory.h"
#include "node/runtime/worker/worker.h"

namespace guccho::runtime {

namespace {

// Unsent replies of a client that has yet to authenticate; redis-server's reply buffer, and the 1024 bytes behind it
// that it allows.
constexpr size_t kMostUnauthenticated = 16 * 1024 + 1024;
// For how long nobody looks again when all clients that may be closed are gone.
constexpr uint64_t kEvictionPause = 100'000'000;
// A client that has just connected is about to send its first command.
constexpr Millis kRest{100};

bool may_be_evicted(const Connection& c) {
  return !c.no_evict && !c.closing() && !c.trusted_router;
}

}  // namespace

uint64_t client_memory_limit(const config::Config& config) {
  constexpr uint64_t kLeast = 128 * 1024;
  const config::MemoryOrPercent& given = config.maxmemory_clients;
  const auto share = static_cast<double>(config.maxmemory) * given.percent / 100;
  const uint64_t limit = given.percent != 0 ? static_cast<uint64_t>(share) : given.bytes;
  return limit == 0 ? 0 : std::max(limit, kLeast);
}

// ---- the beginning, and going on ----

void Clients::adopt(net::Stream stream, const net::Accepted& peer, bool router, bool by_listener) {
  auto connection = std::make_unique<Connection>(worker_, std::move(stream));
  connection->id = node_.clients.next_id();
  connection->worker = worker_.index();
  connection->router = router;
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
  connections_.emplace(connection->id, std::move(connection));
  worker_.stats().connected_clients.set(connections_.size() - internal_connections_);
}

void Clients::adopt_internal(net::Stream stream) {
  auto connection = std::make_unique<Connection>(worker_, std::move(stream));
  connection->id = node_.clients.next_id();
  connection->worker = worker_.index();
  connection->internal = connection->authenticated = connection->no_evict = true;
  connection->user =
      acl::Users(commands::acl_rules(worker_.config())).default_user();  // the router has judged its clients
  connection->address = "router";
  connection->created = connection->last_interaction = worker_.now();
  connections_.emplace(connection->id, std::move(connection));
  ++internal_connections_;
}

void Clients::release_later(uint64_t client_id) {
  worker_.post([this, client_id] {
    if (Connection* waiting = find(client_id); waiting != nullptr) waiting->release();
  });
}

void Clients::forward_later(uint64_t client_id, std::string request) {
  worker_.post([this, client_id, request = std::move(request)] {
    Connection* waiting = find(client_id);
    if (waiting == nullptr) return;
    waiting->hold(Hold::kDrain);
    worker_.router().take_back(client_id, waiting->reserve_reply(), request);
  });
}

void Clients::rebind_waiting(const Connection& c) {
  const acl::UserRef user = c.user->unrestricted() ? nullptr : c.user;
  if (c.blocked_at == worker_.index()) worker_.blocked().set_user(c.id, user);
  if (c.worker == worker_.index()) worker_.router().rights_changed(c);
  worker_.held().set_user(c.id, user);
}

// ---- limits of one ----

bool Clients::over_output_limit(Connection& c) const {
  if (!c.authenticated && node_.users.password_required() && c.output_bytes() > kMostUnauthenticated) return true;
  const bool subscriber = c.kind == commands::SessionKind::kPubsub;
  if (c.trusted_router && !subscriber) return false;
  const config::BufferLimit& limit =
      subscriber ? worker_.config().client_output_pubsub : worker_.config().client_output_normal;
  return c.output_limit.exceeded(limit, c.output_bytes(), worker_.now());
}

void Clients::close_if_over_limit(Connection& c) {
  if (c.closing() || c.internal || !over_output_limit(c)) return;
  log::warning("Client id={} addr={} closed for overcoming of output buffer limits.", c.id, c.address);
  worker_.stats().output_limit_disconnections.add();
  c.close_soon();
}

// ---- the limit of all ----

void Clients::count_memory(Connection& c) {
  const size_t now = c.closing() || c.trusted_router ? 0 : c.memory();
  // Before the sum, so that a worker that finds the limit reached knows of the client that reached it.
  if (may_be_evicted(c)) largest_client_.raise_to(now);
  const uint64_t others = client_memory_.load(std::memory_order_relaxed) - c.counted_memory;
  client_memory_.store(others + now, std::memory_order_release);
  c.counted_memory = now;
}

uint64_t Clients::memory_of_all_clients() const {
  uint64_t sum = 0;
  for (uint16_t i = 0; i < node_.workers.size(); ++i)
    sum += node_.workers.at(i).clients().client_memory_.load(std::memory_order_acquire);
  return sum;
}

void Clients::evict() {
  const uint64_t limit = client_memory_limit(worker_.config());
  if (limit == 0 || memory_of_all_clients() < limit || nanos_now() < evict_clients_not_before_) return;
  std::vector<Connection*> heap;
  for (const auto& [id, c] : connections_) {
    count_memory(*c);
    if (may_be_evicted(*c)) heap.push_back(c.get());
  }
  std::ranges::make_heap(heap, {}, &Connection::counted_memory);
  while (memory_of_all_clients() >= limit) {
    largest_client_.set(heap.empty() ? 0 : heap.front()->counted_memory);
    Worker* larger = nullptr;
    uint64_t largest = largest_client_.value();
    for (uint16_t i = 0; i < node_.workers.size(); ++i) {
      Worker& w = node_.workers.at(i);
      if (w.clients().largest_client_.value() <= largest) continue;
      larger = &w;
      largest = w.clients().largest_client_.value();
    }
    if (larger != nullptr) return larger->wake();
    if (heap.empty()) {
      evict_clients_not_before_ = nanos_now() + kEvictionPause;
      return;
    }
    std::ranges::pop_heap(heap, {}, &Connection::counted_memory);
    Connection& c = *heap.back();
    heap.pop_back();
    log::notice("Evicting client: {}", commands::describe_client(c, worker_.now()));
    worker_.stats().evicted_clients.add();
    c.close_soon();
    count_memory(c);
    worker_.output().unschedule(c);  // its flush may wait for the next turn, which it does not see
  }
  largest_client_.set(heap.empty() ? 0 : heap.front()->counted_memory);
}

// ---- the timer's part ----

void Clients::look_after(bool once_a_second) {
  size_t input = 0;
  size_t output = 0;
  size_t buffers = 0;
  size_t subscribers = 0;
  size_t watching = 0;
  size_t largest = 0;
  size_t all = 0;
  deferred_ = 0;
  std::vector<uint64_t> leaving;  // their next commands may run when they are answered
  const bool away = node_.shutdown.sends_clients_away();
  for (const auto& [id, c] : connections_) {
    count_memory(*c);
    if (may_be_evicted(*c)) largest = std::max(largest, c->counted_memory);
    all += c->trusted_router ? c->memory() : c->counted_memory;
    // CLUSTER commands, answered when they are on disk, do not wait for anything in redis-server.
    if (c->held() == Hold::kDeferred && c->last_command->group != "cluster") ++deferred_;
    if (c->kind == commands::SessionKind::kPubsub) ++subscribers;
    if (!c->transaction.watched_keys.empty() && !c->internal) ++watching;
    // With the room that they grew to, as redis-server: they are mostly empty when one looks.
    input = std::max(input, c->query_buffer_used + c->query_buffer_free);
    output = std::max(output, c->output_room());
    buffers += c->query_buffer_used + c->query_buffer_free + c->output_bytes();
    if (away && worker_.now() - c->last_interaction >= kRest) c->at_rest() ? c->close_soon() : leaving.push_back(id);
    if (c->client_closed()) c->stop_waiting();
    if (!once_a_second) continue;
    c->shrink_buffers();
    close_if_over_limit(*c);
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
  for (const uint64_t id : leaving) worker_.router().send_away(id);
  largest_client_.set(largest);
  if (once_a_second || is_memory_tight()) spare_input_ = resp::Buffer();
  connection_memory_.set(all + spare_input_.capacity());
  count_blocked();
  worker_.stats().pubsub_clients.set(subscribers);
  worker_.stats().watching_clients.set(watching);
  worker_.stats().clients_with_timeout.set(worker_.blocked().timed());
  worker_.stats().max_input_buffer.set(input);
  worker_.stats().max_output_buffer.set(output);
  worker_.stats().client_buffer_bytes.set(buffers);
}

// ---- clients that wait ----

void Clients::forget_blocked(uint64_t client) {
  worker_.held().forget_client(client);
  worker_.blocking().forget_client(client);
}

// The connection is about to be forgotten: so is its command, wherever it waits.
void Clients::leave_blocked(const Connection& c) {
  node_.host.client_gone(c.id, c.held() == Hold::kDeferred);
  if (c.router) worker_.router().client_gone(c.id);
  cancel_blocked(c);
}

void Clients::cancel_blocked(const Connection& c) {
  if (c.blocked_at == Connection::kNowhere) return;
  c.blocked_at == worker_.index() ? forget_blocked(c.id) : worker_.mailbox().to(c.blocked_at).gone.push_back(c.id);
  worker_.wake();
}

void Clients::count_blocked() {
  // As in redis-server, a client that waits for the end of a pause counts too.
  worker_.stats().blocked_clients.set(deferred_ + worker_.held().paused_clients() + worker_.blocked().size() +
                                      worker_.router().blocked_count());
  worker_.stats().blocking_keys.set(worker_.blocked().keys());
  worker_.stats().blocking_keys_when_gone.set(worker_.blocked().keys_when_gone());
}

// ---- the end ----

// Commands that it has handed to other workers may still run.
void Clients::end_session(const Connection& c) {
  const bool unsettled = c.has_outstanding() && c.blocked_at != worker_.index();
  node_.outcomes.with([&](auto& state) {
    state.links.erase(c.numbering.session);
    state.kept.close_session(c.numbering.session, unsettled ? c.numbering.next : 0);
  });
}

void Clients::reap() {
  for (const uint64_t id : dead_) {
    const auto it = connections_.find(id);
    if (it == connections_.end()) continue;
    if (it->second->kind == commands::SessionKind::kMonitor) node_.channels.stop_monitor(*it->second);
    if (it->second->subscriptions) worker_.pubsub().leave_channels(*it->second);
    if (it->second->tracking) worker_.tracker().leave(*it->second);
    leave_blocked(*it->second);
    it->second->resume_deferred();
    if (it->second->numbering.session != 0) end_session(*it->second);
    node_.command_logs.client_closed(id, it->second->address, it->second->name);
    count_memory(*it->second);
    if (it->second->internal) {
      --internal_connections_;
    } else if (it->second->counted_as_router) {
      node_.clients.router_left();
    } else {
      node_.clients.client_left();
    }
    connections_.erase(it);
  }
  if (!dead_.empty()) worker_.stats().connected_clients.set(connections_.size() - internal_connections_);
  dead_.clear();
  dead_told_ = 0;
}

void Clients::tell_of_dead() {
  for (; dead_told_ < dead_.size(); ++dead_told_) {
    const Connection* c = find(dead_[dead_told_]);
    if (c == nullptr || c->blocked_at == Connection::kNowhere || c->blocked_at == worker_.index()) continue;
    worker_.mailbox().to(c->blocked_at).gone.push_back(c->id);
  }
}

bool Clients::finish() {
  worker_.held().refuse_paused_tasks();
  std::vector<Connection*> clients;  // their commands may open internal connections
  for (const auto& [id, c] : connections_) {
    if (!c->internal) clients.push_back(c.get());
  }
  for (Connection* c : clients) c->stop_reading();
  return std::ranges::none_of(clients, &Connection::owes_replies);
}

}  // namespace guccho::runtime
