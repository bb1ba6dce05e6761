// Picks commands with a chance that grows with their amount, at a few hundred a second under any load.
#pragma once

#include <algorithm>
#include <cstdint>
#include <utility>

#include "node/base/random.h"

namespace guccho::hotkeys {

class Sampler {
 public:
  // The result is negative if this command is picked.
  int64_t count(uint64_t amount) { return left_ -= static_cast<int64_t>(amount); }
  bool is_due() const { return left_ < 0; }

  // Returns the amount of all commands since the last sample. Random gaps keep a periodic load from hiding a key.
  uint64_t take_sample(Rng& rng) {
    const auto amount = static_cast<uint64_t>(gap_ - left_);
    if (++samples_ == kMostSamplesInTick) {
      samples_ = kMostSamplesInTick / 2;
      longest_gap_ *= 2;
    }
    left_ = gap_ = static_cast<int64_t>(rng.below(longest_gap_));
    return amount;
  }

  // About ten times a second.
  void tick() {
    if (std::exchange(samples_, 0) >= kMostSamplesInTick / 4) return;
    longest_gap_ = std::max<uint64_t>(longest_gap_ / 2, 1);
    // The rest of a past burst must not count for the next command.
    if (std::cmp_greater_equal(gap_, 2 * longest_gap_)) left_ = gap_ = 0;
  }

 private:
  static constexpr uint32_t kMostSamplesInTick = 128;

  int64_t left_ = 0;
  int64_t gap_ = 0;
  uint64_t longest_gap_ = 1;
  uint32_t samples_ = 0;
};

}  // namespace guccho::hotkeys
