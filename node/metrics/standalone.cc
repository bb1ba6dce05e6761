// Reading the numbers of other nodes' INFO.
#include "node/metrics/standalone.h"

#include <charconv>

namespace guccho::metrics {

namespace {

// 0 when the text lacks the label.
uint64_t number_behind(std::string_view text, std::string_view label) {
  const size_t at = text.find(label);
  uint64_t number = 0;
  if (at != std::string_view::npos) std::from_chars(text.begin() + at + label.size(), text.end(), number);
  return number;
}

void add_databases(Snapshot& snapshot, std::string_view info) {
  constexpr std::string_view kLine = "\ndb";
  for (size_t at = info.find(kLine); at != std::string_view::npos; at = info.find(kLine, at + 1)) {
    const std::string_view line = info.substr(at, info.find('\r', at) - at);
    snapshot.databases[number_behind(line, kLine)].add({.keys = number_behind(line, "keys="),
                                                        .expiring = number_behind(line, "expires="),
                                                        .timed_hashes = number_behind(line, "subexpiry="),
                                                        .average_ttl_millis = number_behind(line, "avg_ttl=")});
  }
}

}  // namespace

void show_as_standalone(Snapshot& snapshot) {
  snapshot.standalone = true;
  snapshot.replication.is_replica = false;
  snapshot.persistence.loading = false;
}

void sum_primaries(Snapshot& snapshot, std::span<const std::string_view> infos) {
  if (infos.empty()) return;
  MemoryPart& memory = snapshot.memory;
  const std::pair<std::string_view, uint64_t*> sums[] = {
      {"\nused_memory:", &memory.allocator_allocated},
      {"\nused_memory_rss:", &memory.rss},
      {"\nused_memory_peak:", &memory.peak},
      {"\nused_memory_startup:", &memory.startup},
      {"\nused_memory_dataset:", &snapshot.workers.store_payload_bytes},
      {"\nallocator_active:", &memory.allocator_active},
      {"\nallocator_resident:", &memory.allocator_resident},
      {"\nmaxmemory:", &memory.maxmemory},
  };
  for (const auto& [label, sum] : sums) {
    *sum = 0;
    for (const std::string_view info : infos) *sum += number_behind(info, label);
  }
  snapshot.databases.clear();
  for (const std::string_view info : infos) add_databases(snapshot, info);
}

}  // namespace guccho::metrics
