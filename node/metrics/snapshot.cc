// Summing the workers' measurements into a snapshot.
#include "node/metrics/snapshot.h"

#include <algorithm>

#include "node/metrics/worker_fields.h"

namespace guccho::metrics {
namespace {

void add_commands(Snapshot& snapshot, const WorkerStats& stats, const std::vector<std::string>& names) {
  if (snapshot.commands.size() < names.size()) {
    snapshot.commands.resize(names.size());
    for (size_t i = 0; i < names.size(); ++i) snapshot.commands[i].name = names[i];
  }
  for (size_t i = 0; i < std::min(names.size(), stats.commands.size()); ++i) {
    const CommandStats& from = stats.commands[i];
    CommandTotals& to = snapshot.commands[i];
    to.calls += from.calls.value();
    to.nanos += from.nanos.value();
    to.rejected += from.rejected.value();
    to.failed += from.failed.value();
    to.cross_slot += from.cross_slot.value();
    if (const Histogram* h = from.latency.load(std::memory_order_acquire)) to.latency.add(*h);
  }
}

void add_errors(WorkerTotals& to, const ErrorStats& from) {
  to.errors += from.total();
  for (size_t i = 0, n = from.size(); i < n; ++i) {
    if (const uint64_t count = from[i].count.value()) to.errors_by_prefix[from[i].prefix.data()] += count;
  }
}

}  // namespace

void DatabasePart::add(const DatabasePart& more) {
  // The average is weighted by how many keys each part has with a time to live.
  if (const uint64_t all = expiring + more.expiring) {
    const double share = static_cast<double>(more.expiring) / static_cast<double>(all);
    average_ttl_millis = static_cast<uint64_t>(static_cast<double>(average_ttl_millis) * (1 - share) +
                                               static_cast<double>(more.average_ttl_millis) * share);
  }
  keys += more.keys;
  expiring += more.expiring;
  timed_hashes += more.timed_hashes;
}

void add_worker_counters(Snapshot& snapshot, const WorkerStats& stats) {
  WorkerTotals& t = snapshot.workers;
  for (const WorkerField& field : kWorkerFields) {
    const uint64_t value = (stats.*field.from).value();
    uint64_t& total = t.*field.to;
    total = field.combine == Combine::kMaxLevel ? std::max(total, value) : total + value;
  }
  t.loop_cpu_max_nanos = std::max(t.loop_cpu_max_nanos, stats.loop_cpu_max_nanos.value());
  add_errors(t, stats.errors);
}

void add_worker(Snapshot& snapshot, const WorkerStats& stats, const std::vector<std::string>& command_names) {
  add_worker_counters(snapshot, stats);
  snapshot.workers.exclusive_latency.add(stats.exclusive_latency);
  snapshot.workers.loop_latency.add(stats.loop_latency);
  snapshot.workers.loop_cpu.add(stats.loop_cpu);
  add_commands(snapshot, stats, command_names);
}

}  // namespace guccho::metrics
