// Tells whether a peer has answered a PING that was sent after a given moment.
//
// On one link, the nth PONG answers the nth PING. So it is enough to count the PINGs and the PONGs.
#pragma once

#include <algorithm>
#include <cstdint>

namespace guccho::cluster {

class PingCounter {
 public:
  void note_ping() { ++sent_; }
  void note_pong() { answered_ = std::min(answered_ + 1, sent_); }
  // Makes has_answered() false until the next PING, or a later one, is answered.
  void ask_anew() { asked_ = sent_ + 1; }
  // Stops expecting answers to the old link's PINGs, since none will come.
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
