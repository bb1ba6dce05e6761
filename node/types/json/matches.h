// The matches of one query. The object keeps its memory for the next query.
#pragma once

#include "node/types/json/evaluator.h"

namespace guccho::json {

// If the budget fails, there are no matches.
class Matches final : private MatchSink {
 public:
  void find(Query query, Value root, Budget& budget);
  // Also finds the locations, for a command that changes the matches.
  void locate(Query query, Value root, Budget& budget);

  // In the query's order. They are valid until the document changes.
  std::span<const Value> values() const { return values_; }
  size_t size() const { return values_.size(); }
  size_t bytes() const { return values_.capacity() * sizeof(Value) + positions_.capacity() * sizeof(uint32_t); }

  // ---- after locate() ----

  Location location(uint32_t match) const {
    return Location(positions_).first(ends_[match]).subspan(match == 0 ? 0 : ends_[match - 1]);
  }
  // The numbers of the matches, from the document's end to its start. A value comes after the values within it. So no
  // change moves a match that is still to come. A value that matches twice comes twice in a row.
  std::span<const uint32_t> in_order_of_changes() const { return order_; }
  // Removes repeated matches from that order, and those that lie within another match.
  void keep_outermost();

 private:
  bool add(Value value, Location location) override;
  void run(Query query, Value root, Budget& budget, bool locates);

  Budget* budget_ = nullptr;
  bool locates_ = false;
  std::vector<Value> values_;
  std::vector<uint32_t> positions_;  // all locations in a row
  std::vector<uint32_t> ends_;       // of each location
  std::vector<uint32_t> order_;
};

}  // namespace guccho::json
