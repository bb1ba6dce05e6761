// The thread that keeps the memory account, and turns it into limits for the workers (memory/budget.h).
#pragma once

#include <algorithm>
#include <array>
#include <atomic>
#include <cstdint>
#include <thread>

#include "node/base/memory_limit.h"
#include "node/base/wakeup.h"
#include "node/machine/machine.h"
#include "node/memory/budget.h"
#include "node/metrics/snapshot.h"

namespace guccho::runtime {

class NodeState;

// Any thread, but for start() and stop().
class MemoryKeeper {
 public:
  // Before the workers are made.
  explicit MemoryKeeper(NodeState& node);
  ~MemoryKeeper() { stop(); }
  void count_workers();
  // The limits hold when it returns.
  void start();
  void stop();

  // The pressure has risen, or the configuration has changed.
  void hurry() { wakeup_.notify(); }
  // Evictions are to make room for a request. The wish holds for half a second.
  void want(uint64_t bytes);

  // As in memory::Orders, or maxmemory if that is less; 0: none.
  uint64_t data_limit(const config::Config& config) const { return within(data_limit_, config.maxmemory); }
  uint64_t evict_to(const config::Config& config) const { return within(evict_to_, config.maxmemory); }
  uint64_t overhead() const { return overhead_.load(std::memory_order_relaxed); }
  bool refuses_writes() const {
    return memory_pressure() >= Pressure::kHold && refuse_writes_.load(std::memory_order_relaxed);
  }
  bool unsent_is_high() const { return unsent_is_high_.load(std::memory_order_relaxed); }
  // The kernel's buffers of this container's sockets, where they count against the limit.
  uint64_t socket_memory() const { return socket_memory_.load(std::memory_order_relaxed); }

  metrics::MemoryAccount account(const Resident& resident = read_resident()) const;
  // Gives back the free end of the calling thread's heap, while the keeper wants that. malloc_trim() does not reach it.
  static void trim_own_heap();

 private:
  static uint64_t within(const std::atomic<uint64_t>& order, uint64_t maxmemory) {
    const uint64_t bytes = order.load(std::memory_order_relaxed);
    return bytes != 0 && maxmemory != 0 ? std::min(bytes, maxmemory) : bytes + maxmemory;
  }

  void run();
  void step(Instant now);
  void read_container(Instant now);
  void follow_limit();
  memory::Usage usage();
  void give_orders(const memory::Orders& orders);
  void count_heap(Instant now);
  void set_trim_threshold(Instant now);
  void trim_heap(Instant now);

  NodeState& node_;
  const uint64_t heap_at_start_;
  const uint64_t static_data_;  // of the program and its libraries
  uint64_t workers_heap_ = 0;
  std::thread thread_;
  Wakeup wakeup_;
  std::atomic<bool> stopping_{false};

  // The thread's own.
  memory::Budget budget_;
  machine::ContainerMemory container_;
  Instant container_read_{};
  Instant heap_counted_{};
  std::array<uint64_t, 3> recent_other_heap_{UINT64_MAX, UINT64_MAX, UINT64_MAX};
  Instant next_trim_{};
  uint64_t unexplained_after_trim_ = 0;
  Instant trims_ends_until_{};
  uint64_t trim_threshold_ = 0;

  std::atomic<size_t> pending_trims_{0};  // workers that have yet to trim their heaps
  std::atomic<uint64_t> other_heap_{0};
  std::atomic<uint64_t> kernel_memory_{0};
  std::atomic<uint64_t> socket_memory_{0};
  std::atomic<uint64_t> overhead_{0};
  // Writes read these.
  alignas(64) std::atomic<uint64_t> data_limit_{0};
  std::atomic<uint64_t> evict_to_{0};
  std::atomic<bool> refuse_writes_{false};
  std::atomic<bool> unsent_is_high_{false};
};

}  // namespace guccho::runtime
