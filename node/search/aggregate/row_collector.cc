// Turns matches into rows, and the first table into a partial result.
#include "node/search/aggregate/row_collector.h"

#include "node/search/aggregate/row_loader.h"

namespace guccho::search::aggregate {

RowCollector::RowCollector(const Plan& plan, const Index& index, KeyReader& reader)
    : plan_(&plan), index_(&index), reader_(&reader), table_(make_table(plan.stages.front(), &partial_)) {
  WireWriter(partial_).integer(kPartialFormat);
}

size_t RowCollector::add(const Match& match) {
  constexpr size_t kRowCost = 5;
  Work work;
  const size_t saved_before = partial_.size();
  if (status_) status_ = collect(match, work);
  work.charge_bytes(partial_.size() - saved_before);
  return kRowCost + plan_->stages.front().width + work.spent();
}

std::string RowCollector::take_partial() {
  table_->save();
  WireWriter out(partial_);
  out.integer(kEndTag);
  out.integer(entered_);
  return std::move(partial_);
}

Status RowCollector::collect(const Match& match, Work& work) {
  const Stage& stage = plan_->stages.front();
  Row row{std::string(match.key), std::vector<Value>(stage.width)};
  RowLoader loader(*index_, *reader_, match, work);
  if (Status loaded = loader.fill(row, plan_->loads, /*operands=*/true); !loaded) return loaded;

  const Result<bool> passed = run_transforms(stage.transforms, row, work);
  if (!passed) return std::unexpected(passed.error());
  if (!*passed) return {};
  ++entered_;
  if (!table_->admit(row, work)) return {};

  if (Status loaded = loader.fill(row, plan_->loads, /*operands=*/false); !loaded) return loaded;
  return table_->add(std::move(row), work);
}

}  // namespace guccho::search::aggregate
