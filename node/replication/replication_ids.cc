// Each function changes the timeline history first, because the new ID takes it into the marks.
#include "node/replication/replication_ids.h"

#include <utility>

namespace guccho::replication {

using timelines::name_of;
using timelines::TimelineHistory;

void ReplicationIds::take_next_id(std::string id, int64_t former_end) {
  former_id_ = std::exchange(id_, std::move(id));
  former_end_ = former_end;
  node_.timeline_changed(id_);
}

void ReplicationIds::take_id(std::string id) {
  take_next_id(std::move(id), -1);
  former_id_ = kNoId;
}

void ReplicationIds::begin_root() {
  std::string id = random_node_id().str();
  node_.log_history().set(TimelineHistory::of_new_data(name_of(id), ReplOffset(node_.replication_log().head())));
  take_id(std::move(id));
}

void ReplicationIds::begin_log() {
  std::string id = random_node_id().str();
  node_.log_history().branch(name_of(id));
  take_id(std::move(id));
}

void ReplicationIds::begin_copy(std::string id, const TimelineHistory& history) {
  node_.log_history().set(history);
  take_id(std::move(id));
}

bool ReplicationIds::continue_copy(std::string id, const TimelineHistory& history) {
  const bool is_new = id != id_;
  if (history.is_known()) {
    node_.log_history().follow(history);
  } else if (is_new) {
    node_.log_history().branch(name_of(id));
  }
  is_new ? take_next_id(std::move(id), node_.replication_log().head() + 1) : node_.timeline_changed(id_);
  return is_new;
}

void ReplicationIds::branch(int64_t end) {
  std::string id = random_node_id().str();
  node_.log_history().branch(name_of(id));
  take_next_id(std::move(id), end);
}

void ReplicationIds::continue_files(const std::string& id, int64_t end, const TimelineHistory& history) {
  history_of_files_ = history;
  TimelineHistory continued = history.is_known() ? history : TimelineHistory{.last_write = ReplOffset(end)};
  continued.branch(name_of(id_), ReplOffset(end));
  node_.log_history().set(std::move(continued));
  node_.timeline_changed(id_);
  if (id.empty()) return;
  former_id_ = id;
  former_end_ = end + 1;
  is_from_files_ = true;
}

bool ReplicationIds::return_to_files(int64_t head) {
  if (!std::exchange(is_from_files_, false) || former_end_ != head + 1) return false;
  node_.log_history().set(history_of_files_);
  take_id(former_id_);
  return true;
}

}  // namespace guccho::replication
