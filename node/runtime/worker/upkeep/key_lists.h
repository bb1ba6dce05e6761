// Publishes this worker's hot and big keys once a second.
#pragma once

#include <cstdint>
#include <map>

#include "node/base/clock.h"
#include "node/hotkeys/big_keys.h"
#include "node/runtime/worker/core/worker_state.h"

namespace guccho::runtime {

class KeyLists {
 public:
  explicit KeyLists(WorkerState& worker) : worker_(worker) {}

  // With each background round.
  void step();

 private:
  void search_next_database();
  void publish(Millis elapsed);

  WorkerState& worker_;
  hotkeys::HotKeys& hot_keys_ = worker_.node().hot_keys;
  std::map<uint16_t, hotkeys::BigKeys> big_keys_;  // of the databases that have keys
  uint16_t searched_ = 0;
  Instant ticked_at_;
  Instant published_at_ = monotonic_now();
};

}  // namespace guccho::runtime
