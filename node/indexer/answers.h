// A shard's answer to a question, and the joining of all shards' answers.
#pragma once

#include <set>

#include "node/base/time.h"
#include "node/search/schema/info.h"
#include "node/slots/slots.h"

namespace guccho::indexer {

inline constexpr std::string_view kNoRoomForIndex = "OOM The index does not fit into the memory of a shard";
inline constexpr std::string_view kNoRoomForQuery = "OOM The query does not fit into the node's memory";
inline constexpr std::string_view kNoRoomForResult = "OOM The result of the query does not fit into the node's memory";
inline constexpr std::string_view kTimeIsUp = "Timeout limit was reached";
inline constexpr size_t kMostTagValues = 100'000;
inline constexpr std::string_view kTooManyTagValues = "The field has more than 100000 tags; use FT.AGGREGATE";

// A reply with the slots that were searched, and each worker's partial result. The age of the index's last transaction
// follows as an integer, if the asking node wants it.
std::string encode_answer(const SlotSet& slots, std::span<const std::string> partials, std::optional<Micros> age);
struct JoinedAnswers {
  std::vector<std::string> partials;
  std::optional<Micros> least_age;
};
// Returns nullopt unless each slot is in exactly one answer.
std::optional<JoinedAnswers> join_answers(std::span<const std::string_view> answers);

std::string encode_figures(const search::IndexFigures& figures);
search::IndexFigures join_figures(std::span<const std::string> partials);
// The tags refer to the partial results.
Result<std::set<std::string_view>> join_tags(std::span<const std::string> partials);

}  // namespace guccho::indexer
