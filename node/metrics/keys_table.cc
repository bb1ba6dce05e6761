// Registry rows about hot and big keys. Names of keys are users' data, so they appear only by metrics-key-names.
#include <algorithm>

#include "node/base/encoding.h"
#include "node/metrics/tables.h"

namespace guccho::metrics {
namespace {

constexpr size_t kLongestKeyLabel = 128;

std::string label_of_key(std::string_view name) {
  const std::string_view kept = cut_at_character(name, kLongestKeyLabel);
  return printable(kept) + (kept.size() < name.size() ? "..." : "");
}

// Two names can have one label, and Prometheus refuses a series that comes twice.
Value samples_of_keys(const Snapshot& s, const std::vector<ListedKey>& keys, double unit = 1) {
  if (s.key_lists.named == 0 || keys.empty()) return keys.empty() ? 0 : unit * static_cast<double>(keys.front().amount);
  std::vector<Sample> samples;
  for (const ListedKey& key : keys) {
    const Labels labels = {{"key", label_of_key(key.name)}, {"db", "db" + std::to_string(key.database)}};
    if (std::ranges::count(samples, labels, &Sample::labels) == 0)
      samples.push_back({labels, unit * static_cast<double>(key.amount)});
  }
  return samples;
}

constexpr Metric kKeysTable[] = {
    family("guccho_hot_key_calls_per_second", Type::kGauge,
           "Calls of the hottest key, or of several by metrics-key-names",
           GUCCHO_READ(samples_of_keys(s, s.key_lists.calls))),
    family("guccho_hot_key_cpu_ratio", Type::kGauge, "Share of one core that the commands of the costliest keys take",
           GUCCHO_READ(samples_of_keys(s, s.key_lists.cpu_micros, 1e-6))),
    family("guccho_hot_key_bytes_per_second", Type::kGauge, "Arguments and replies of the keys with the most traffic",
           GUCCHO_READ(samples_of_keys(s, s.key_lists.net_bytes))),
    family("guccho_big_key_bytes", Type::kGauge, "Memory of the largest keys that were found, from 4 KiB on",
           GUCCHO_READ(samples_of_keys(s, s.key_lists.memory_bytes))),
};

}  // namespace

std::span<const Metric> keys_table() {
  return kKeysTable;
}

}  // namespace guccho::metrics
