// Runs the first stage of a plan over the matches of one worker.
#pragma once

#include "node/search/aggregate/table.h"
#include "node/search/request/request.h"

namespace guccho::search::aggregate {

class RowCollector final : public Collector {
 public:
  RowCollector(const Plan& plan, const Index& index, KeyReader& reader);
  RowCollector(RowCollector&&) = delete;  // The table points at `partial_`.

  size_t add(const Match& match) override;
  Status end_step() override { return status_; }
  size_t memory() const override { return table_->memory() + partial_.capacity(); }
  std::string take_partial() override;

 private:
  Status collect(const Match& match, Work& work);

  const Plan* plan_;
  const Index* index_;
  KeyReader* reader_;
  std::string partial_;
  TablePtr table_;
  uint64_t entered_ = 0;
  Status status_;
};

}  // namespace guccho::search::aggregate
