// Appends to the log of a copy, and cuts it.
#include "tests/sim/keyed/data_copy.h"

#include <algorithm>

namespace guccho::sim {
namespace {

using timelines::TimelineHistory;

constexpr int64_t kBytesOfPing = 14;
constexpr int64_t kBytesOfWrite = 30;

}  // namespace

DataCopy DataCopy::of_new_data(timelines::TimelineName name) {
  DataCopy copy;
  copy.lineage_ = Lineage(name.value);
  copy.history_ = copy.first_history_ = TimelineHistory::of_new_data(name);
  return copy;
}

void DataCopy::write(LogRecord record) {
  const auto keys = static_cast<int64_t>(record.added.size() + record.removed.size());
  record.end = ReplOffset(end().value + (keys == 0 ? kBytesOfPing : keys * kBytesOfWrite));
  apply(std::make_shared<const LogRecord>(std::move(record)));
}

void DataCopy::apply(const Record& record) {
  log_.push_back(record);
  history_.end = record->end;
  if (record->epoch) record->epoch->apply_to(history_);
  if (!record->added.empty()) keys_ |= record->added;
  if (!record->removed.empty()) keys_ -= record->removed;
  if (!record->added.empty() || !record->removed.empty()) history_.last_write = record->end;
}

std::span<const DataCopy::Record> DataCopy::records_after(ReplOffset offset) const {
  return {std::ranges::upper_bound(log_, offset, {}, &LogRecord::end), log_.end()};
}

DataCopy DataCopy::snapshot() const {
  DataCopy copy;
  copy.lineage_ = lineage_;
  copy.keys_ = copy.first_keys_ = keys_;
  copy.history_ = copy.first_history_ = history_;
  return copy;
}

DataCopy DataCopy::ending_at(ReplOffset offset) const {
  DataCopy copy;
  copy.lineage_ = lineage_;
  copy.keys_ = first_keys_;
  copy.history_ = first_history_;
  for (const Record& record : log_) {
    if (record->end <= offset) copy.apply(record);
  }
  // Each timeline begins a file of the AOF, whose mark has the root and the timelines.
  const TimelineHistory marked = history_.ending_at(copy.end());
  if (marked.is_known()) {
    copy.history_.root = marked.root;
    copy.history_.timelines = marked.timelines;
  }
  return copy.snapshot();
}

bool DataCopy::can_continue(const DataCopy& replica) const {
  if (replica.end() < first_history_.end || replica.end() > end()) return false;
  const std::vector<timelines::Timeline>& own = history_.timelines;
  const timelines::TimelineName asked = replica.history_.timelines.back().name;
  return asked == own.back().name ||
         (own.size() > 1 && asked == own[own.size() - 2].name && replica.end() <= own.back().start);
}

}  // namespace guccho::sim
