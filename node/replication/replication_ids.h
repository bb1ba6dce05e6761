// The replication IDs of the log: the present one, and the one that it continues. Each change of them also changes the
// timeline history, and both reach the marks of the files together.
#pragma once

#include <string>

#include "node/base/random.h"
#include "node/replication/host.h"
#include "node/timelines/history.h"

namespace guccho::replication {

class ReplicationIds {
 public:
  explicit ReplicationIds(Host& node) : node_(node) {}

  const std::string& id() const { return id_; }
  const std::string& former_id() const { return former_id_; }
  // As PSYNC counts: the first byte that the former ID lacks. -1: no replica may continue that ID.
  int64_t former_end() const { return former_end_; }
  bool includes(const std::string& id, int64_t next_byte) const {
    return id == id_ || (id == former_id_ && next_byte <= former_end_);
  }

  // The node has no data, and begins a new root.
  void begin_root();
  // The log begins to keep its bytes, so no replica can continue what came before.
  void begin_log();
  // After a full sync.
  void begin_copy(std::string id, const timelines::TimelineHistory& history);
  // After a partial sync. `history` is unknown if the primary has not told it. Returns whether the ID has changed.
  bool continue_copy(std::string id, const timelines::TimelineHistory& history);
  // After a promotion. Replicas of the old primary may go on from before `end`.
  void branch(int64_t end);

  // The ID stays a new one: a replica may have bytes behind the files' end, which this node will write differently.
  // `id` is empty if no replica can continue the files.
  void continue_files(const std::string& id, int64_t end, const timelines::TimelineHistory& history);
  // Before this node first follows a primary, which can only know the ID of the files. Returns whether the ID changed,
  // which it does if nothing was written since the start.
  bool return_to_files(int64_t head);

 private:
  static constexpr std::string_view kNoId = "0000000000000000000000000000000000000000";

  void take_id(std::string id);
  void take_next_id(std::string id, int64_t former_end);

  Host& node_;
  std::string id_ = random_node_id().str();
  std::string former_id_{kNoId};
  int64_t former_end_ = -1;
  bool is_from_files_ = false;
  timelines::TimelineHistory history_of_files_;
};

}  // namespace guccho::replication
