// Redis' DUMP omits the links that compaction rules make between time series. A scan asks for them, and adds them.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "node/types/series/head.h"
#include "operator/transfer/client/connection.h"

namespace guccho::transfer {

struct SeriesLinks {
  std::optional<std::string> source;
  std::vector<series::NamedRule> rules;  // without their open buckets

  bool empty() const { return !source && rules.empty(); }
};

// The type byte of a DUMP payload, and the ID of its module.
inline constexpr size_t kModuleMarkBytes = 10;
// The first kModuleMarkBytes of the payload are enough.
bool is_series_payload(std::string_view payload);

// Returns the links of each key by TS.INFO. A key that is no series any more has none.
Result<std::vector<SeriesLinks>> ask_links(Connection& server, std::span<const std::string_view> keys);

// Returns the payload with these links, and computes each rule's open bucket from the samples. A payload that has links
// stays as it is.
Result<std::string> add_links(std::string_view key, std::string payload, const SeriesLinks& links);

}  // namespace guccho::transfer
