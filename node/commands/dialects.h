// Where the replication streams of Redis, Valkey and Guccho differ. Most of these commands and options have no record.
#pragma once

#include <optional>
#include <span>
#include <string_view>
#include <vector>

#include "node/commands/text.h"
#include "node/store/feature_gate.h"

namespace guccho::commands {

// Valkey's stream has these among its writes. They change no data.
inline bool is_cluster_order(std::span<const std::string_view> request) {
  const auto is = [&](size_t i, std::string_view word) { return equals_ignore_case(word, request[i]); };
  return is(0, "cluster") && request.size() > 2 && (is(1, "setslot") || is(1, "syncslots") || is(1, "failover"));
}

using store::Feature;
using store::kAllFeatures;

// What a replica must know to apply this request of our log.
std::optional<Feature> find_needed_feature(std::span<const std::string_view> request);
// The same, without a call for most requests.
inline std::optional<Feature> needed_feature(std::span<const std::string_view> request) {
  constexpr size_t kShortestNewerName = 6;
  return request[0].size() >= kShortestNewerName ? find_needed_feature(request) : std::nullopt;
}

// Any CLUSTER command, or Redis 8's deletion of the keys of slots that have left.
bool is_about_slots(std::span<const std::string_view> request);
// Redis 8.6 remembers who added a stream entry, to know a repeated one. These commands change only that memory.
bool is_about_producers(std::span<const std::string_view> request);
// The request of an XADD without the names of its producer. The source has decided that the entry is not repeated.
// Empty for any other request, and for an XADD without such names.
std::vector<std::string_view> without_producer(std::span<const std::string_view> request);

// The types that we have built in do not count.
bool writes_module_data(std::span<const std::string_view> request);

}  // namespace guccho::commands
