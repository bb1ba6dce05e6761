// A query's matches in the index of one worker, and the documents that it may see there.
#pragma once

#include "node/search/schema/document.h"

namespace guccho::search {

// It holds for one step of a query. The index may change between steps.
struct Visibility {
  const SlotSet* slots = nullptr;  // null: all documents lie in slots of the query
  UnixMillis now{};
  // Sorted. These have writes that may be undone, so their keys must not be read yet.
  std::span<const DocumentId> tentative = {};
};

enum class Progress : uint8_t {
  kDone,
  kMore,
  kBlocked,  // the next match is tentative
};

struct Match {
  DocumentId id = 0;
  std::string_view key;  // valid until the index changes
  double score = 0;
  std::span<const double> distances;  // in the order of Query::distance_names; NaN: that clause did not match
};

class MatchSink {
 public:
  virtual ~MatchSink() = default;
  // Returns its cost, in the units of a step's budget. One unit is about 10 ns.
  virtual size_t add(const Match& match) = 0;
};

}  // namespace guccho::search
