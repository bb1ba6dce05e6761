// Joins the stored timelines with the offsets of the log.
#include "node/oplog/log_history.h"

#include <algorithm>
#include <utility>

namespace guccho::oplog {

using timelines::TimelineHistory;

TimelineHistory LogHistory::current() const {
  const std::lock_guard lock(mutex_);
  TimelineHistory now = history_;
  now.last_write = std::max(now.last_write, ReplOffset(log_.last_write()));
  return now.ending_at(ReplOffset(log_.head()));
}

TimelineHistory LogHistory::lineage() const {
  const std::lock_guard lock(mutex_);
  return {.root = history_.root, .timelines = history_.timelines};
}

void LogHistory::set(TimelineHistory history) {
  const std::lock_guard lock(mutex_);
  history_ = std::move(history);
}

void LogHistory::branch(timelines::TimelineName name) {
  const std::lock_guard lock(mutex_);
  const ReplOffset head(log_.head());
  if (!history_.is_known()) history_.last_write = head;
  history_.branch(name, head);
}

void LogHistory::follow(const TimelineHistory& primary) {
  const std::lock_guard lock(mutex_);
  if (!history_.is_known()) history_.last_write = ReplOffset(log_.head());
  // A copy without a root has not taken note of the epoch records that it has.
  if (history_.root == timelines::TimelineName()) history_.epoch = primary.epoch;
  if (primary.root != timelines::TimelineName()) history_.root = primary.root;
  history_.timelines = primary.timelines;
}

bool LogHistory::is_news(const timelines::EpochRecord& record) const {
  const std::lock_guard lock(mutex_);
  return record.is_news_to(history_);
}

void LogHistory::apply(const timelines::EpochRecord& record) {
  const std::lock_guard lock(mutex_);
  record.apply_to(history_);
}

}  // namespace guccho::oplog
