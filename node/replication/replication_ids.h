// The replication IDs of the log: the present one, and the one that it continues.
#pragma once

#include <string>
#include <utility>

#include "node/base/random.h"
#include "node/replication/host.h"

namespace guccho::replication {

class History {
 public:
  explicit History(Host& node) : node_(node) {}

  const std::string& id() const { return id_; }
  const std::string& former_id() const { return former_id_; }
  // As PSYNC counts: the first byte that the former history lacks. -1: no replica may continue that history.
  int64_t former_end() const { return former_end_; }
  bool includes(const std::string& id, int64_t next_byte) const {
    return id == id_ || (id == former_id_ && next_byte <= former_end_);
  }

  // The log continues no other.
  void begin(std::string id) {
    branch(std::move(id), -1);
    former_id_ = kNoId;
  }
  // Replicas that have the present ID may go on from before `end`.
  void branch(std::string id, int64_t end) {
    former_id_ = std::exchange(id_, std::move(id));
    former_end_ = end;
    node_.replication_id_changed(id_);
  }

  // The ID stays a new one: a replica may have bytes behind the files' end, which this node will write differently.
  void continue_files(std::string id, int64_t head) {
    former_id_ = std::move(id);
    former_end_ = head + 1;
    is_from_files_ = true;
  }
  // Before this node first follows a primary, which can only know the ID of the files. Returns whether the ID changed,
  // which it does if nothing was written since the start.
  bool return_to_files(int64_t head) {
    if (!std::exchange(is_from_files_, false) || former_end_ != head + 1) return false;
    begin(former_id_);
    return true;
  }

 private:
  static constexpr std::string_view kNoId = "0000000000000000000000000000000000000000";

  Host& node_;
  std::string id_ = random_node_id().str();
  std::string former_id_{kNoId};
  int64_t former_end_ = -1;
  bool is_from_files_ = false;
};

}  // namespace guccho::replication
