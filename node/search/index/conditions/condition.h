// A clause of a query, bound to one index. It proposes candidates, and tests each one against its record.
#pragma once

#include "node/search/index/conditions/scoring.h"
#include "node/search/index/contents/contents.h"

namespace guccho::search::indexing {

// All conditions of a query share it.
struct Evaluation {
  const Contents& contents;
  Scoring scoring;
  std::shared_ptr<const Changes> changes;  // since the query's first step
  Budget budget;
  // It grows when the index may have changed or the walk goes back. Cursors and term IDs hold for one epoch.
  uint64_t epoch = 1;

  // The document under test. `serial` grows with each test.
  DocumentId id = 0;
  const Record* record = nullptr;
  uint64_t serial = 0;
};

using Positions = std::vector<uint32_t>;

class Condition {
 public:
  explicit Condition(Evaluation& evaluation) : evaluation_(evaluation) {}
  virtual ~Condition() = default;

  void scale(double weight) { weight_ *= weight; }

  // An upper bound of the candidates that seek() proposes.
  virtual size_t estimate() { return evaluation_.contents.records.size(); }

  // No document from `from` to just below the result matches, unless it was written after the query's first step.
  // Within an epoch, `from` never decreases.
  DocumentId seek(DocumentId from) {
    evaluation_.budget.spend(1);
    if (sought_in_ != evaluation_.epoch || from >= proposed_) proposed_ = propose(from);
    sought_in_ = evaluation_.epoch;
    return proposed_;
  }

  // It remembers its verdict, since nested clauses would otherwise be tested an exponential number of times.
  bool matches() {
    evaluation_.budget.spend(1);
    if (tested_ != evaluation_.serial) matched_ = !evaluation_.budget.overrun() && test();
    tested_ = evaluation_.serial;
    return matched_;
  }

  // These two require that the document matches.
  double score() { return weight_ * unweighted_score(); }
  virtual void append_positions(Positions& /*out*/) {}

 protected:
  Evaluation& evaluation_;

 private:
  virtual DocumentId propose(DocumentId from) { return from; }
  virtual bool test() = 0;
  virtual double unweighted_score() { return 1; }

  double weight_ = 1;
  uint64_t sought_in_ = 0;
  uint64_t tested_ = 0;
  DocumentId proposed_ = 0;
  bool matched_ = false;
};

using ConditionPtr = std::unique_ptr<Condition>;
using Conditions = std::vector<ConditionPtr>;

}  // namespace guccho::search::indexing
