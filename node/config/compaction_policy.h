// The text of ts-compaction-policy, such as "max:1s:1h;avg:10M:1d:5s".
#pragma once

#include <optional>
#include <string_view>
#include <vector>

#include "node/base/aggregation.h"
#include "node/base/time.h"

namespace guccho::config {

struct Compaction {
  Aggregation aggregation;
  Millis bucket;
  Millis retention;
  Millis alignment;
};

// Returns nullopt if the text is not a policy. An empty text has no compactions.
std::optional<std::vector<Compaction>> parse_compaction_policy(std::string_view text);

}  // namespace guccho::config
