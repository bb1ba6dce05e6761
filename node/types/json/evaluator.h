// Runs queries on one document, depth first, which gives the RFC's order of matches.
#pragma once

#include "node/types/json/compare.h"
#include "node/types/json/patterns.h"

namespace guccho::json {

class MatchSink {
 public:
  virtual ~MatchSink() = default;
  // Returns whether it wants further matches.
  virtual bool add(Value value, Location location) = 0;
};

class Evaluator {
 public:
  Evaluator(Value root, Budget& budget) : root_(root), budget_(budget) {}

  // The locations begin at `start`.
  void run(Query query, Value start, MatchSink& sink);

 private:
  struct Search {
    explicit Search(MatchSink& to) : sink(to) {}

    MatchSink& sink;
    size_t depth = 0;
    std::array<uint32_t, kMostDepth> location;
  };
  // Holds the packed result of length() or count().
  using NumberBytes = std::array<char, 1 + sizeof(int64_t)>;

  // ---- evaluator.cc: each returns whether the search goes on ----
  bool visit(Search& search, Query query, Value value);
  bool enter(Search& search, Query query, const Element& element);
  bool select(Search& search, const Selector& selector, Query rest, Value container);
  bool select_slice(Search& search, const Selector& slice, Query rest, Value array);

  // ---- filter.cc ----
  bool holds(const Expression& condition, Value current);
  bool compare(Expression::Operator op, Value left, Value right);
  Value value_of(const Expression& operand, Value current, NumberBytes& number);
  // Stops after `most` matches. Returns their number and the last one.
  std::pair<int64_t, Value> count_matches(const Expression& query, Value current, int64_t most);
  std::optional<int64_t> length_of(Value value);
  bool is_item_of(Value item, Value array);
  bool compare_as_sets(Expression::Operator op, Value left, Value right);

  const Value root_;
  Budget& budget_;
  Patterns patterns_;
};

}  // namespace guccho::json
