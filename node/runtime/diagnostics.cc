// Statistics, LATENCY and MEMORY. measure.cc collects the whole snapshot.
#include "node/runtime/diagnostics.h"

#include <malloc.h>

#include <algorithm>
#include <ranges>
#include <utility>

#include "node/base/clock.h"
#include "node/base/random.h"
#include "node/metrics/info.h"
#include "node/metrics/registry.h"
#include "node/metrics/standalone.h"
#include "node/replication/replication.h"
#include "node/runtime/node.h"

namespace guccho::runtime {

Diagnostics::Diagnostics(Node& node, NodeState& state)
    : node_(node), state_(state), run_id_(random_node_id().str()), started_(wall_now()) {}

// ---- statistics ----

std::string Diagnostics::info(std::span<const std::string_view> sections, bool standalone) {
  metrics::Snapshot snapshot = measure(metrics::info_shows_histograms(sections));
  if (standalone) metrics::show_as_standalone(snapshot);
  return metrics::info(snapshot, sections);
}

hotkeys::HotKeys& Diagnostics::hot_keys() {
  return state_.hot_keys;
}

void Diagnostics::reset_statistics() {
  writes_before_reset_.store(write_count());
  for (auto& w : state_.workers.all()) w->stats().reset();
  node_.replication().reset_statistics();
}

// Calls of commands that write. Cheaper than to count changes, which would cost each of them.
uint64_t Diagnostics::write_count() const {
  uint64_t sum = writes_before_reset_.load();
  static const auto kWrites =
      std::views::iota(uint16_t{0}, static_cast<uint16_t>(commands::command_id_count())) |
      std::views::filter([](uint16_t id) { return commands::command_by_id(id).has(commands::kWrite); }) |
      std::ranges::to<std::vector>();
  for (const uint16_t id : kWrites) {
    for (const auto& w : state_.workers.all()) {
      const uint64_t failed = w->stats().commands[id].failed.value();
      sum += std::max(w->stats().commands[id].calls.value(), failed) - failed;
    }
  }
  return sum;
}

commands::SlotUsage Diagnostics::slot_usage(Slot slot) const {
  metrics::SlotUsage sum;
  for (const auto& w : state_.workers.all()) {
    const metrics::SlotUsage part = w->stats().slots.of(slot.value);
    sum.nanos += part.nanos;
    sum.bytes_in += part.bytes_in;
    sum.bytes_out += part.bytes_out;
  }
  return {Micros(static_cast<int64_t>(sum.nanos / 1000)), sum.bytes_in, sum.bytes_out};
}

// ---- latency ----

std::map<std::string, commands::LatencyEvent, std::less<>> Diagnostics::latency_events() const {
  return state_.latency.events();
}

size_t Diagnostics::reset_latency_events(std::span<const std::string_view> names) {
  return state_.latency.reset(names);
}

// Bounds are powers of two of 1024 ns, as redis-server's; those that add no call are left out.
commands::CommandLatency Diagnostics::command_latency(const commands::CommandSpec& spec) const {
  metrics::HistogramTotals totals;
  for (const auto& w : state_.workers.all()) {
    const metrics::Histogram* h = w->stats().commands[spec.id].latency.load(std::memory_order_acquire);
    if (h != nullptr) totals.add(*h);
  }
  commands::CommandLatency latency{.calls = totals.count, .buckets = {}};
  uint64_t counted = 0;
  for (uint64_t bound = 1024; counted < totals.count; bound *= 2) {
    const bool last = bound >= uint64_t{1} << metrics::Buckets::kMaxBits;
    const uint64_t below = last ? totals.count : totals.count_below(bound);
    if (below > counted) latency.buckets.emplace_back(bound / 1000, below);
    counted = below;
  }
  return latency;
}

// ---- memory ----

commands::MemoryStatus Diagnostics::memory_status() const {
  const metrics::Snapshot s = measure(/*with_histograms=*/false);
  uint64_t dataset = 0;
  for (const store::Keyspace* k : state_.workers.keyspaces()) dataset += k->used_bytes();
  const uint64_t used = s.used_memory();
  return {.used = used,
          .held = s.memory.allocator_active,
          .resident = s.memory.rss,
          .peak = std::max(s.memory.peak, used),
          .startup = 0,  // what is used at the start is nothing that is counted
          .dataset = std::min(dataset, used),
          .keys = s.workers.keys,
          .replication_backlog = s.memory.replication_backlog,
          .client_buffers = s.workers.client_buffer_bytes,
          .replica_buffers = s.replication.buffer_bytes,
          .cluster_links = s.memory.cluster_links};
}

std::string Diagnostics::allocator_report() const {
  std::string out = "worker  in use  held (bytes)\n";
  for (size_t i = 0; i < state_.workers.size(); ++i) {
    out += std::to_string(i) + "  " +
           std::to_string(state_.workers.all()[i]->databases().sum(&store::Keyspace::used_bytes)) + "  " +
           std::to_string(state_.workers.all()[i]->databases().sum(&store::Keyspace::held_bytes)) + "\n";
  }
  const struct mallinfo2 m = mallinfo2();
  return out + "malloc: " + std::to_string(m.uordblks) + " in use, " + std::to_string(m.arena + m.hblkhd) + " held\n";
}

void Diagnostics::release_free_memory() {
  for (const auto& w : state_.workers.all()) {
    w->post_to_partition([&worker = *w] {
      for (const auto& keyspace : worker.databases().all()) {
        if (worker.has_partition()) keyspace->allocator().release_free();
      }
    });
  }
  malloc_trim(0);
}

}  // namespace guccho::runtime
