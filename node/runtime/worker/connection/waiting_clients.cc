// Holds and releases connections.
#include "node/runtime/worker/connection/waiting_clients.h"

namespace guccho::runtime {

void WaitingClients::pause_client(Connection& c, bool command_blocks) {
  c.hold(Hold::kPaused);
  c.paused_command_blocks = command_blocks;
  paused_.push_back(c.id);
  count_blocked();
}

void WaitingClients::release(uint64_t client) {
  if (Connection* c = uses_.connections.find(client); c != nullptr && c->held() == Hold::kPaused) c->release();
}

void WaitingClients::release_paused() {
  for (const uint64_t id : std::exchange(paused_, {})) release(id);
}

void WaitingClients::hold_for_lock(Connection& c) {
  c.hold(Hold::kPaused);
  c.paused_command_blocks = false;
  at_locks_.insert(c.id);
}

void WaitingClients::release_for_lock(uint64_t client) {
  if (at_locks_.erase(client) != 0) release(client);
}

// Any worker may run the exclusive section, so the connection's own one is told by mail.
void WaitingClients::release_after_frees(uint64_t client) {
  worker_.post([this, client] { after_frees_.push_back(client); }, Mailbox::Order::kBesideScript);
}

void WaitingClients::look_at_frees() {
  for (uint16_t index = 0; index < worker_.node().workers.size(); ++index) {
    if (worker_.at_worker(index).databases().sum(&store::Keyspace::pending_frees) != 0) return;
  }
  for (const uint64_t id : std::exchange(after_frees_, {})) uses_.connections.release_later(id);
}

void WaitingClients::forward_later(uint64_t client_id, std::string request) {
  worker_.post([this, client_id, request = std::move(request)] {
    Connection* waiting = uses_.connections.find(client_id);
    if (waiting == nullptr) return;
    waiting->hold(Hold::kDrain);
    uses_.router->take_back(client_id, waiting->replies.reserve(), request);
  });
}

void WaitingClients::count_blocked() {
  // As in redis-server, a client that waits for the end of a pause counts too.
  worker_.stats().blocked_clients.set(deferred_ + paused_clients() + uses_.router->blocked_count());
  worker_.stats().forwarded_blocked_clients.set(uses_.router->forwarded_blocked_count());
}

void WaitingClients::set_deferred(size_t count) {
  deferred_ = count;
  count_blocked();
}

}  // namespace guccho::runtime
