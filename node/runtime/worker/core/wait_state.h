// The state of one blocked command. Its connection and the partitions of its keys share it, on any threads.
#pragma once

#include <atomic>
#include <cstdint>

namespace guccho::runtime {

class WaitState {
 public:
  // The command has ended, or its client has left.
  bool is_over() const { return (bits_.load() & kOver) != 0; }
  // True: it was waiting, and no worker was serving it. So nothing is taken for it any more.
  bool end() { return bits_.fetch_or(kOver) == 0; }

  // Around a run that may take an element. False: it is over, and must not run.
  bool begin_serving() { return (bits_.fetch_or(kServed) & kOver) == 0; }
  void end_serving() { bits_.fetch_and(kOver); }

 private:
  static constexpr uint8_t kOver = 1;
  static constexpr uint8_t kServed = 2;

  std::atomic<uint8_t> bits_{0};
};

}  // namespace guccho::runtime
