// Free pages, spare buffers, and the buffers of clients.
#include "node/runtime/worker/upkeep/memory_upkeep.h"

#include <algorithm>

#include "node/base/clock.h"

namespace guccho::runtime {
namespace {

constexpr uint64_t kGiveBackNanos = 10'000'000;
// A client that has not read for this long gives its memory up to writers that wait.
constexpr Millis kStalled{2000};
// The same for a client that sends without reading, once the node reads no more of it: both would wait for ever.
constexpr Millis kDeadlocked{10'000};

}  // namespace

void MemoryUpkeep::turn() {
  const Pressure pressure = uses_.memory_gate.begin_turn();
  const uint64_t now = nanos_now();
  if (now >= next_give_back_ && (pressure != Pressure::kNone || uses_.memory_gate.has_waiters())) {
    next_give_back_ = now + kGiveBackNanos;
    is_give_back_due_ = true;
    worker_.partition().needs_keeper.store(true);
  }
  uses_.memory_gate.look_at_waiters(now);
}

void MemoryUpkeep::give_back_if_due() {
  if (!std::exchange(is_give_back_due_, false)) return;
  for (const auto& keyspace : worker_.databases().all()) keyspace->allocator().release_free();
  if (!node_.loading()) uses_.eviction.watch_memory();
  uses_.defragmenter.watch_fragmentation();
}

void MemoryUpkeep::look_after_partition() {
  size_t largest = 0;
  for (const auto& keyspace : worker_.databases().all()) {
    keyspace->allocator().release_some();
    // No request can bring a larger element, and snapshots and loads take a larger string in parts.
    largest = std::max(largest, keyspace->allocator().mapped().largest(memory_limit() / 4));
  }
  largest_value_.set(largest);
  is_give_back_due_ |= memory_limit() != 0 && needs_compaction();
}

void MemoryUpkeep::look_after_clients(bool once_a_second) {
  const bool tight = is_memory_tight();
  if (tight || once_a_second) worker_.log_batch().free_spare_room();
  queue_bytes_.set(worker_.log_batch().memory());
  if (memory_limit() == 0) return;
  if (worker_.index() == 0)
    set_memory_at_rest({node_.memory_keeper.overhead() + node_.workers.data_memory(), uses_.eviction.can_evict()});
  MemoryKeeper::trim_own_heap();
  for (const auto& [id, c] : uses_.connections.all()) {
    if (tight || (once_a_second && worker_.now() - c->last_interaction > Millis(1000))) c->free_buffers();
    c->read_again();
    if (c->is_deadlocked(kDeadlocked)) c->close_for_memory("it sends without reading its replies");
  }
  if (is_memory_short()) close_hoarding_clients();
}

// The largest of the clients that hold memory and do not work it off, if together they hold enough to matter.
void MemoryUpkeep::close_hoarding_clients() {
  const uint64_t much = memory_lines().band / 2;
  std::vector<std::pair<size_t, Connection*>> hoarders;
  uint64_t sum = 0;
  size_t largest = 0;
  for (const auto& [id, c] : uses_.connections.all()) {
    const bool listens = c->kind == commands::SessionKind::kPubsub || c->kind == commands::SessionKind::kMonitor;
    if (c->no_evict || c->closing() || (c->of_router && !listens)) continue;
    if (!c->is_stalled(kStalled) && !(listens && c->replies.bytes() > much / node_.workers.size())) continue;
    const size_t bytes = c->memory() + c->requests.room().promised_bytes();
    hoarders.emplace_back(bytes, c.get());
    sum += bytes;
    largest = std::max(largest, bytes);
  }
  if (sum * node_.workers.size() + node_.memory_keeper.socket_memory() < much) return;
  for (const auto& [bytes, c] : hoarders) {
    if (bytes >= largest / 2) c->close_for_memory("writers wait for its buffers");
  }
}

}  // namespace guccho::runtime
