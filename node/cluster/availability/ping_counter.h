// Tells whether a peer has answered a PING that was sent after a given moment.
//
// PONGs arrive in the order of their link's PINGs. So it is enough to count both.
#pragma once

#include <algorithm>
#include <cstdint>

namespace guccho::cluster {

class PingCounter {
 public:
  void note_ping() { ++sent_; }
  void note_pong() { answered_ = std::min(answered_ + 1, sent_); }
  // Only the answer to the next PING, or to a later one, counts from now on.
  void ask_anew() { asked_ = sent_ + 1; }
  // The old link's PINGs will never be answered.
  void note_new_link() {
    if (!has_answered()) ask_anew();
    answered_ = sent_;
  }
  bool has_answered() const { return answered_ >= asked_; }

 private:
  uint64_t sent_ = 0;
  uint64_t answered_ = 0;
  uint64_t asked_ = 0;
};

}  // namespace guccho::cluster
