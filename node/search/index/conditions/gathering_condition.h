// A condition whose documents are not stored in the order of their IDs, so it first gathers them into a bitmap.
#pragma once

#include "node/search/index/conditions/condition.h"

namespace guccho::search::indexing {

// Gathering only saves time. Until it is complete, the condition proposes every document.
class GatheringCondition : public Condition {
 public:
  using Condition::Condition;

  bool complete() const { return complete_; }
  void gather(Budget& budget) { complete_ = gather_step(budget); }

  // The cost of one test without gathering.
  virtual size_t test_cost() const = 0;
  virtual size_t bytes() const { return documents_.bytes(); }

  size_t estimate() final { return complete_ ? documents_.size() : Condition::estimate(); }

 protected:
  IdSet documents_;

 private:
  // Returns true at the end.
  virtual bool gather_step(Budget& budget) = 0;
  DocumentId propose(DocumentId from) final { return complete_ ? documents_.seek(from) : from; }

  bool complete_ = false;
};

}  // namespace guccho::search::indexing
