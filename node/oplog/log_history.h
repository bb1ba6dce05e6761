// The timeline history of the replication log, and so of the node's data. Any thread.
#pragma once

#include <mutex>

#include "node/oplog/replication_log.h"
#include "node/timelines/history_text.h"

namespace guccho::oplog {

class LogHistory {
 public:
  explicit LogHistory(const ReplicationLog& log) : log_(log) {}

  // Up to the head of the log.
  timelines::TimelineHistory current() const;
  // Only the root and the timelines, for the mark of an AOF. A replica that catches up may know timelines that begin
  // behind its head.
  timelines::TimelineHistory lineage() const;

  void set(timelines::TimelineHistory history);
  // Begins a timeline at the head of the log.
  void branch(timelines::TimelineName name);
  // After a partial sync: the log goes on as that of this primary.
  void follow(const timelines::TimelineHistory& primary);
  bool is_news(const timelines::EpochRecord& record) const;
  void apply(const timelines::EpochRecord& record);

 private:
  const ReplicationLog& log_;
  mutable std::mutex mutex_;
  timelines::TimelineHistory history_;  // the log has the end, and may have a later write
};

}  // namespace guccho::oplog
