// All files of one node. A copy of this value is a snapshot of the volume.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "tests/sim/disk.h"
#include "tests/sim/keyed/data_copy.h"

namespace guccho::sim {

// The snapshot file or the AOF, with its mark.
struct StoredData {
  DataCopy copy;
  uint64_t generation = 0;  // in which the node served this data; 0: it did not
  bool is_complete = false;
};

struct SetAsideData {
  bool is_tail = false;
  size_t keys = 0;
  Instant at{};
};

struct MoveProgress {
  enum class State : uint8_t { kRunning, kDone, kFailed };
  std::string id;
  NodeId target;
  State state = State::kRunning;
  size_t slots_moved = 0;
  size_t slots_total = 0;
  size_t keys_sent = 0;
  std::string reason = {};  // of the failure
  std::string waits_for = {};
};

struct Volume {
  Disk state;
  std::optional<StoredData> data;
  uint64_t kept_boot = 0;  // the in-sync file of a replica; 0: it is absent
  uint64_t fencing_term = 0;
  std::optional<MoveProgress> last_move;
  std::vector<SetAsideData> set_aside;
};

}  // namespace guccho::sim
