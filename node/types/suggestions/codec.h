// Suggestions in RDB, as the module type trietype0 of Redis.
//
// After the key come the module's ID and tagged fields: the number of suggestions, and for each its text, its score,
// its payload (from version 1) and a count that only indexes use (from version 2). Each string ends with a zero byte.
#pragma once

#include "node/rdb/codec.h"

namespace guccho::suggestions {

inline constexpr std::string_view kModuleType = "trietype0";

// The elements of its images are a text, a score and a payload.
const rdb::Codec& codec();
// Returns a text that FT.SUGADD reads as exactly this score.
std::string score_text(float score);

}  // namespace guccho::suggestions
