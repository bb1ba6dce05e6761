// Merges the partial results of each side, fuses the two rankings, and runs the client's steps.
#pragma once

#include "node/search/aggregate/row_merger.h"
#include "node/search/hybrid/plan.h"

namespace guccho::search::hybrid {

class FusionMerger final : public Merger {
 public:
  FusionMerger(const HybridPlan& plan, std::vector<std::string> of_text, std::vector<std::string> of_vector);

  Result<bool> step(size_t budget) override;
  bool write(resp::ReplyWriter& reply, size_t most_rows) override;
  size_t reply_bytes(size_t /*most_rows*/) const override { return steps_.reply_bytes(SIZE_MAX); }
  size_t memory() const override { return text_.memory() + vector_.memory() + steps_.memory(); }
  void set_duration(Micros duration) override { duration_ = duration; }

 private:
  enum class Phase : uint8_t { kText, kVector, kFeed, kSteps };

  void fuse();
  Result<bool> feed(size_t budget);

  const HybridPlan& plan_;
  Phase phase_ = Phase::kText;
  std::vector<aggregate::Row> rows_;  // those of the text, and then the fused ones
  std::vector<aggregate::Row> nearest_;
  aggregate::RowMerger text_;
  aggregate::RowMerger vector_;
  aggregate::RowMerger steps_;
  Micros duration_{0};
};

}  // namespace guccho::search::hybrid
