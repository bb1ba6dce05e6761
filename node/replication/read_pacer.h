// When a replica lets its primary's stream collect in the kernel. Pure.
//
// A wake-up costs both nodes more than a few writes do. So a replica that gets a dense stream of short pieces pauses
// between its reads, unless a client may be waiting for the replica or reading from it. If the primary dies during a
// pause, the replica still reads the bytes from its own socket.
#pragma once

#include <cstddef>
#include <cstdint>
#include <utility>

#include "node/base/time.h"

namespace guccho::replication {

class ReadPacer {
 public:
  static constexpr Micros kPause{4000};
  // A read of this size is worth its wake-up.
  static constexpr size_t kEnoughBytes = size_t{32} << 10;
  // One WAIT, or one read of a client, is likely to be followed by others.
  static constexpr Millis kPromptTime{1000};

  void note_read(Instant now, size_t bytes) {
    is_dense_ = bytes < kEnoughBytes && (has_paused_ || now - last_read_ < kPause / 2);
    last_read_ = now;
  }
  // The primary has asked for an acknowledgement, or its replies wait for receipts.
  void note_waiter(Instant now) { prompt_until_ = now + kPromptTime; }
  // After note_read(). `count` grows with each key that a client reads at this node.
  void note_lookups(uint64_t count) {
    if (std::exchange(lookups_, count) != count) note_waiter(last_read_);
  }
  // Before each sleep of the thread: whether it ignores the stream for kPause.
  bool begins_pause() { return has_paused_ = std::exchange(is_dense_, false) && last_read_ >= prompt_until_; }

 private:
  Instant last_read_{};
  Instant prompt_until_{};
  uint64_t lookups_ = 0;
  bool is_dense_ = false;
  bool has_paused_ = false;
};

}  // namespace guccho::replication
