// Collecting the parts of the account, and giving malloc's free pages back.
#include "node/runtime/memory_keeper.h"

#include <malloc.h>

#include <algorithm>
#include <cstdlib>
#include <utility>

#include "node/base/clock.h"
#include "node/base/log.h"
#include "node/base/memory_reservation.h"
#include "node/config/limits.h"
#include "node/runtime/worker/worker.h"
#include "node/scripting/heap.h"

namespace guccho::runtime {
namespace {

constexpr uint64_t kMebibyte = uint64_t{1} << 20;
// The touched part of a thread's stack, and the threads of the admin service, metrics, files and replication.
constexpr uint64_t kStackBytes = uint64_t{32} << 10;
constexpr uint64_t kServiceThreads = 18;

uint64_t at_least_zero(uint64_t a, uint64_t b) {
  return a - std::min(a, b);
}

uint64_t heap_in_use() {
  const struct mallinfo2 heap = mallinfo2();
  return heap.uordblks + heap.hblkhd;
}

Millis pause_between_steps() {
  if (memory_limit() == 0) return Millis(1000);
  if (!is_memory_tight()) return Millis(100);
  return !is_memory_short() && would_fit(0, memory_lines().evict) ? Millis(20) : Millis(5);
}

uint64_t default_maxmemory(uint64_t container_limit) {
  return config::defaults_for({.memory = container_limit}, 1).maxmemory;
}

// A maxmemory that has the default of the old limit gets the default of the new one. Any other value is the user's.
void move_maxmemory(NodeState& node, uint64_t old_limit, uint64_t new_limit) {
  node.exclusive.request([&node, old_limit, new_limit] {
    if (node.config()->maxmemory != default_maxmemory(old_limit)) return;
    const auto changed = std::make_shared<config::Config>(*node.config());
    changed->maxmemory = default_maxmemory(new_limit);
    node.set_config(changed);
    for (auto& worker : node.workers.all()) worker->set_config(changed);
    log::notice("maxmemory follows the container's limit, and is {} MiB now", changed->maxmemory / kMebibyte);
  });
}

}  // namespace

MemoryKeeper::MemoryKeeper(NodeState& node)
    : node_(node),
      heap_at_start_(heap_in_use()),
      static_data_(at_least_zero(read_resident().anonymous, heap_at_start_)) {}

void MemoryKeeper::count_workers() {
  workers_heap_ = at_least_zero(heap_in_use(), heap_at_start_);
}

void MemoryKeeper::start() {
  step(monotonic_now());
  thread_ = std::thread([this] { run(); });
}

void MemoryKeeper::stop() {
  stopping_.store(true);
  wakeup_.notify();
  if (thread_.joinable()) thread_.join();
}

void MemoryKeeper::want(uint64_t bytes) {
  if (want_memory(bytes)) hurry();
}

void MemoryKeeper::run() {
  while (!stopping_.load()) {
    wakeup_.wait(pause_between_steps());
    step(monotonic_now());
  }
}

void MemoryKeeper::step(Instant now) {
  read_container(now);
  follow_limit();
  if (now - heap_counted_ >= Millis(1000)) {
    heap_counted_ = now;
    count_heap(now);
  }
  if (memory_limit() == 0) return give_orders({});
  set_trim_threshold(now);
  if (needs_compaction()) trim_heap(now);
  give_orders(budget_.step(now, memory_lines(), usage()));
}

// Kubernetes can change the limit of a running container.
void MemoryKeeper::read_container(Instant now) {
  if (now - container_read_ < (memory_pressure() == Pressure::kNone ? Millis(1000) : Millis(100))) return;
  container_read_ = now;
  const machine::ContainerMemory read = machine::memory_of_this_container();
  if (read.limit == 0) return;  // also when the files cannot be opened for the moment
  if (container_.limit != 0 && read.limit != container_.limit) move_maxmemory(node_, container_.limit, read.limit);
  container_ = read;
  // Version 1 of control groups counts the kernel's objects too, but does not show them apart from its caches.
  constexpr uint64_t kPerSocket = 4096;
  uint64_t clients = 0;
  for (uint16_t i = 0; i < node_.workers.size(); ++i) clients += node_.workers.at(i).stats().connected_clients.value();
  socket_memory_.store(read.kernel.sockets);
  kernel_memory_.store(read.kernel.sockets + std::max(read.kernel.other, clients * kPerSocket));
  set_kernel_memory(kernel_memory_.load());
}

void MemoryKeeper::follow_limit() {
  const uint64_t given = node_.config()->memory_limit;
  const uint64_t limit =
      given != 0 && container_.limit != 0 ? std::min(given, container_.limit) : given + container_.limit;
  if (limit == memory_limit()) return;
  set_memory_limit(limit);
  budget_ = {};
  if (limit == 0) return log::notice("The node has no memory limit any more");
  log::notice("The node stays within {} MiB of memory", limit / kMebibyte);
  // realloc may copy a smaller block, and so hold it twice.
  mallopt(M_MMAP_THRESHOLD, static_cast<int>(std::max(memory_lines().band / 2, kMebibyte)));
}

metrics::MemoryAccount MemoryKeeper::account(const Resident& resident) const {
  metrics::MemoryAccount a;
  for (uint16_t i = 0; i < node_.workers.size(); ++i) {
    Worker& worker = node_.workers.at(i);
    for (const auto& keyspace : worker.databases().all()) {
      const uint64_t used = keyspace->used_bytes();
      const uint64_t kept = std::min(used, keyspace->bytes_kept_for_snapshot());
      a.data += used - kept;
      a.fragmentation += at_least_zero(keyspace->held_bytes(), used);
      a.snapshots += kept + keyspace->snapshot_overhead();
      a.outside_heap += kept + keyspace->allocator().mapped().pinned();
    }
    a.clients += worker.clients().memory();
    a.subscriptions += worker.pubsub().subscription_bytes();
    a.queues += worker.memory_upkeep().queue_bytes();
  }
  a.clients += a.subscriptions;
  using enum MemoryUse;
  for (const MemoryUse use : {kRouter, kCursors, kQuery, kQuestion, kScan, kAnswer}) a.clients += counted_memory(use);
  a.scripts = scripting::script_memory() + node_.scripts.bytes();
  a.snapshots += counted_memory(MemoryUse::kSnapshots);
  a.loads = counted_memory(MemoryUse::kLoads);
  a.replication = node_.log.resident_bytes() + node_.host.replica_buffer_bytes();
  const uint64_t stacks = (node_.workers.size() + kServiceThreads) * kStackBytes;
  a.threads = workers_heap_ + stacks;
  a.program = static_data_ + resident.files;
  a.other = other_heap_.load();
  a.outside_heap += a.data + a.fragmentation + stacks + a.program;
  a.kernel = kernel_memory_.load();
  a.limit = memory_limit();
  a.data_limit = data_limit(*node_.config());
  a.pressure = static_cast<uint64_t>(memory_pressure());
  return a;
}

memory::Usage MemoryKeeper::usage() {
  const metrics::MemoryAccount a = account();
  memory::Usage usage{.taken = measure_memory(),
                      .promised = promised_memory(),
                      .data = a.data,
                      .holes = a.fragmentation,
                      .buffers = a.clients - a.subscriptions + a.queues + a.scripts + a.loads + socket_memory(),
                      .unsent = a.snapshots + at_least_zero(a.replication, node_.config()->repl_backlog_size),
                      .wanted = take_wanted_memory()};
  for (uint16_t i = 0; i < node_.workers.size(); ++i) {
    Worker& worker = node_.workers.at(i);
    usage.holes = at_least_zero(usage.holes, worker.defragmenter().settled_holes());
    usage.largest_value = std::max(usage.largest_value, worker.memory_upkeep().largest_value());
  }
  return usage;
}

void MemoryKeeper::give_orders(const memory::Orders& orders) {
  set_write_line(orders.write_line);
  overhead_.store(orders.overhead);
  data_limit_.store(orders.data_limit);
  evict_to_.store(orders.evict_to);
  unsent_is_high_.store(orders.unsent_is_high);
  if (refuse_writes_.exchange(orders.refuse_writes) == orders.refuse_writes) return;
  if (!orders.refuse_writes) return log::notice("There is memory for writes again");
  const metrics::MemoryAccount a = account();
  log::warning(
      "MemoryFull: writes are refused. Of {} MiB, data takes {}, fragmentation {}, clients {}, replication {}, "
      "snapshots {} and scripts {}",
      a.limit / kMebibyte, a.data / kMebibyte, a.fragmentation / kMebibyte, a.clients / kMebibyte,
      a.replication / kMebibyte, a.snapshots / kMebibyte, a.scripts / kMebibyte);
}

// Once a second. Resident memory that no part explains is free memory of malloc, such as buffers that clients left.
void MemoryKeeper::count_heap(Instant now) {
  const metrics::MemoryAccount a = account();
  const uint64_t heap = heap_in_use();
  // The counters of buffers lag behind the heap, so one sample can take a client's burst for lasting overhead.
  std::shift_left(recent_other_heap_.begin(), recent_other_heap_.end(), 1);
  recent_other_heap_.back() = at_least_zero(heap, a.total() - a.other - a.outside_heap);
  other_heap_.store(std::ranges::min(recent_other_heap_));
  const auto unexplained = [&] { return at_least_zero(resident_memory(), a.outside_heap + heap); };
  const uint64_t before = unexplained();
  unexplained_after_trim_ = std::min(unexplained_after_trim_, before);
  if (before - unexplained_after_trim_ < std::max(kMebibyte, a.total() / 128)) return;
  malloc_trim(0);
  unexplained_after_trim_ = unexplained();
  trims_ends_until_ = now + Millis(250);
  if (memory_limit() == 0 || pending_trims_.load() != 0) return;
  // A busy worker could miss that time, and no later trim would follow.
  pending_trims_.store(node_.workers.size());
  set_trim_threshold(now);
  for (auto& worker : node_.workers.all()) {
    worker->post([this] {
      trim_own_heap();
      --pending_trims_;
    });
  }
}

// A free end of a thread's heap saves the next large buffer its page faults, so it is kept while there is room.
void MemoryKeeper::set_trim_threshold(Instant now) {
  const bool trims = is_memory_tight() || now < trims_ends_until_ || pending_trims_.load() != 0;
  const uint64_t threshold = trims ? kMebibyte / 4 : memory_lines().band;
  if (std::exchange(trim_threshold_, threshold) != threshold) mallopt(M_TRIM_THRESHOLD, static_cast<int>(threshold));
}

void MemoryKeeper::trim_own_heap() {
  // malloc looks at the end of a heap whenever a block of 64 KiB or more is freed there.
  void* volatile block = std::malloc(size_t{64} << 10);
  std::free(block);
}

// Trimming locks each heap in turn, so it gets a tenth of the time at most.
void MemoryKeeper::trim_heap(Instant now) {
  if (now < next_trim_) return;
  malloc_trim(0);
  const Instant end = monotonic_now();
  next_trim_ = end + std::max<Instant::duration>(10 * (end - now), Millis(10));
}

}  // namespace guccho::runtime
