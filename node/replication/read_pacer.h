// When a replica lets its primary's stream collect in the kernel. Pure.
//
// A wake-up costs both nodes more than a few writes do. So a replica that gets a dense stream of short pieces pauses
// between its reads, unless a client may be waiting for the replica. If the primary dies during a pause, the replica
// still reads the bytes from its own socket.
#pragma once

#include <cstddef>
#include <utility>

#include "node/base/time.h"

namespace guccho::replication {

class ReadPacer {
 public:
  static constexpr Micros kPause{1000};
  // A read of this size is worth its wake-up.
  static constexpr size_t kEnoughBytes = size_t{32} << 10;
  // One WAIT is likely to be followed by others.
  static constexpr Millis kPromptTime{1000};

  void note_read(Instant now, size_t bytes) {
    is_dense_ = bytes < kEnoughBytes && (has_paused_ || now - last_read_ < kPause / 2);
    last_read_ = now;
  }
  // The primary has asked for an acknowledgement, or its replies wait for receipts.
  void note_waiter(Instant now) { prompt_until_ = now + kPromptTime; }
  // Before each sleep of the thread: whether it ignores the stream for kPause.
  bool begins_pause() { return has_paused_ = std::exchange(is_dense_, false) && last_read_ >= prompt_until_; }

 private:
  Instant last_read_{};
  Instant prompt_until_{};
  bool is_dense_ = false;
  bool has_paused_ = false;
};

}  // namespace guccho::replication
