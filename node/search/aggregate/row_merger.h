// Combines the partial results of all collectors, and runs the rest of the plan.
#pragma once

#include "node/search/aggregate/result_rows.h"
#include "node/search/aggregate/table.h"
#include "node/search/request/request.h"

namespace guccho::search::aggregate {

class RowMerger final : public Merger {
 public:
  RowMerger(const Plan& plan, std::vector<std::string> partials);
  // The rows then go to `out`, in their order, and not into a reply.
  void divert_to(std::vector<Row>& out) { diverted_ = &out; }
  // For a row that no collector has seen. It must precede the first step.
  Status add(Row row, Work& work) { return run_stage(0, std::move(row), work); }
  uint64_t total() const { return entered_[plan_->counted_stage.value_or(tables_.size())]; }
  ResultRows& result() { return result_; }

  Result<bool> step(size_t budget) override;
  bool write(resp::ReplyWriter& reply, size_t most_rows) override;
  size_t reply_bytes(size_t most_rows) const override;
  size_t memory() const override;

 private:
  // Returns false for invalid bytes.
  bool read_record(Work& work);
  Status run_stage(size_t stage, Row row, Work& work);

  const Plan* plan_;
  std::vector<std::string> partials_;
  std::optional<WireReader> unread_;  // the rest of the last partial result
  std::vector<TablePtr> tables_;      // one for each stage
  std::vector<uint64_t> entered_;     // the rows that each table has received, and last those of the result
  size_t draining_ = 0;               // the stage whose table gives rows
  ResultRows result_;
  std::vector<Row>* diverted_ = nullptr;
};

}  // namespace guccho::search::aggregate
