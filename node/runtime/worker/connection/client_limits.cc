// The limit of one client, and the limit of all.
#include "node/runtime/worker/connection/client_limits.h"

#include <algorithm>

#include "node/base/clock.h"
#include "node/base/log.h"
#include "node/commands/connection/client_text.h"
#include "node/runtime/worker/connection/client_memory.h"

namespace guccho::runtime {
namespace {

// Unsent replies of a client that has yet to authenticate; redis-server's reply buffer, and the 1024 bytes behind it
// that it allows.
constexpr size_t kMostUnauthenticated = 16 * 1024 + 1024;
// For how long nobody looks again when all clients that may be closed are gone.
constexpr uint64_t kEvictionPause = 100'000'000;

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

bool ClientLimits::over_output_limit(Connection& c) const {
  if (!c.authenticated && node_.users.password_required() && c.replies.bytes() > kMostUnauthenticated) return true;
  const bool subscriber = c.kind == commands::SessionKind::kPubsub;
  if (c.trusted_router && !subscriber) return false;
  const config::BufferLimit& limit =
      subscriber ? worker_.config().client_output_pubsub : worker_.config().client_output_normal;
  return c.output_limit.exceeded(limit, c.replies.bytes(), worker_.now());
}

void ClientLimits::close_if_over_limit(Connection& c) {
  if (c.closing() || c.internal || !over_output_limit(c)) return;
  log::warning("Client id={} addr={} closed: it exceeded client-output-buffer-limit.", c.id, c.address);
  worker_.stats().output_limit_disconnections.add();
  c.close_soon();
}

void ClientLimits::count_memory(Connection& c) {
  const size_t now = c.closing() || c.trusted_router ? 0 : c.memory();
  // Before the sum, so that a worker that finds the limit reached knows of the client that reached it.
  if (may_be_evicted(c)) largest_client_.raise_to(now);
  const uint64_t others = client_memory_.load(std::memory_order_relaxed) - c.counted_memory;
  client_memory_.store(others + now, std::memory_order_release);
  c.counted_memory = now;
}

void ClientLimits::count_all() {
  size_t largest = 0;
  for (const auto& [id, c] : uses_.connections.all()) {
    count_memory(*c);
    if (may_be_evicted(*c)) largest = std::max(largest, c->counted_memory);
  }
  largest_client_.set(largest);
}

uint64_t ClientLimits::memory_of_all_clients() const {
  uint64_t sum = 0;
  for (uint16_t i = 0; i < node_.workers.size(); ++i)
    sum += at_worker(i).client_memory_.load(std::memory_order_acquire);
  return sum;
}

void ClientLimits::evict() {
  const uint64_t limit = client_memory_limit(worker_.config());
  if (limit == 0 || memory_of_all_clients() < limit || nanos_now() < evict_clients_not_before_) return;
  std::vector<Connection*> heap;
  for (const auto& [id, c] : uses_.connections.all()) {
    count_memory(*c);
    if (may_be_evicted(*c)) heap.push_back(c.get());
  }
  std::ranges::make_heap(heap, {}, &Connection::counted_memory);
  while (memory_of_all_clients() >= limit) {
    largest_client_.set(heap.empty() ? 0 : heap.front()->counted_memory);
    ClientLimits* larger = nullptr;
    uint64_t largest = largest_client_.value();
    for (uint16_t i = 0; i < node_.workers.size(); ++i) {
      ClientLimits& w = at_worker(i);
      if (w.largest_client_.value() <= largest) continue;
      larger = &w;
      largest = w.largest_client_.value();
    }
    if (larger != nullptr) return larger->worker_.wake();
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
    uses_.connections.unschedule(c);  // its flush may wait for the next turn, which it does not see
  }
  largest_client_.set(heap.empty() ? 0 : heap.front()->counted_memory);
}

}  // namespace guccho::runtime
