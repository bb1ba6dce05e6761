// The node's outcomes of forwarded writes (outcomes/outcomes.h), for any thread. A worker takes the lock once in a
// turn.
#pragma once

#include <mutex>
#include <unordered_map>

#include "node/base/memory_reservation.h"
#include "node/base/random.h"
#include "node/outcomes/outcomes.h"

namespace guccho::replication {

class SharedOutcomes {
 public:
  // The connection of an open session.
  struct Link {
    uint16_t worker = 0;
    uint64_t client = 0;
  };
  struct State {
    outcomes::Outcomes kept{random_seed()};
    std::unordered_map<uint64_t, Link> links;  // by session
  };

  // Calls `work(State&)` under the lock, and returns its result.
  template <class Work>
  auto with(const Work& work) {
    constexpr uint64_t kMostBytes = uint64_t{8} << 20;
    const std::lock_guard lock(mutex_);
    state_.kept.set_capacity(memory_limit() == 0 ? kMostBytes : std::min(kMostBytes, memory_limit() / 128));
    memory_.hold(state_.kept.memory());
    return work(state_);
  }

 private:
  std::mutex mutex_;
  State state_;
  MemoryReservation memory_{MemoryUse::kRouter};
};

}  // namespace guccho::replication
