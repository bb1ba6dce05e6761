// Fills the first table from the partial results, and then drains each table into the next stage.
#include "node/search/aggregate/row_merger.h"

namespace guccho::search::aggregate {

RowMerger::RowMerger(const Plan& plan, std::vector<std::string> partials)
    : plan_(&plan), partials_(std::move(partials)), entered_(plan.stages.size() + 1), result_(plan) {
  for (const Stage& stage : plan.stages) tables_.push_back(make_table(stage));
}

Result<bool> RowMerger::step(size_t budget) {
  for (Work work(budget); !work.exhausted();) {
    if (draining_ == tables_.size()) return true;
    if (!partials_.empty()) {
      if (!read_record(work)) return fail("ERR a shard sent an invalid partial result");
    } else if (tables_[draining_]->empty()) {
      ++draining_;
    } else if (std::optional<Row> row = tables_[draining_]->take(work)) {
      if (Status done = run_stage(draining_ + 1, std::move(*row), work); !done) return std::unexpected(done.error());
    }
  }
  return false;
}

bool RowMerger::write(resp::ReplyWriter& reply, size_t most_rows) {
  result_.write(reply, total(), most_rows);
  return result_.size() > 0;
}

size_t RowMerger::reply_bytes(size_t most_rows) const {
  const size_t framing = kRowFraming + plan_->properties.size() * kPairFraming;
  return result_.packed_bytes(most_rows) + std::min(most_rows, result_.size()) * framing;
}

size_t RowMerger::memory() const {
  size_t bytes = result_.memory();
  for (const std::string& partial : partials_) bytes += partial.capacity();
  for (const TablePtr& table : tables_) bytes += table->memory();
  return bytes;
}

bool RowMerger::read_record(Work& work) {
  if (!unread_) return unread_.emplace(partials_.back()).integer() == kPartialFormat;
  WireReader& in = *unread_;
  const uint64_t tag = in.integer();
  if (tag == kRecordTag) return tables_.front()->merge(in, work) && !in.failed();
  entered_.front() += in.integer();
  if (tag != kEndTag || in.failed() || !in.at_end()) return false;
  unread_.reset();
  partials_.pop_back();
  return true;
}

// The final transforms and the result act as one more stage.
Status RowMerger::run_stage(size_t stage, Row row, Work& work) {
  const bool is_final = stage == tables_.size();
  row.values.resize(is_final ? plan_->final_width : plan_->stages[stage].width);
  const Result<bool> passed =
      run_transforms(is_final ? plan_->final_transforms : plan_->stages[stage].transforms, row, work);
  if (!passed) return std::unexpected(passed.error());
  if (!*passed) return {};
  ++entered_[stage];
  if (is_final) {
    diverted_ != nullptr ? diverted_->push_back(std::move(row)) : result_.add(row, work);
    return {};
  }
  return tables_[stage]->admit(row, work) ? tables_[stage]->add(std::move(row), work) : Status();
}

}  // namespace guccho::search::aggregate
