// The newest frames of a stream, which are kept until the peer confirms them. The stream's first frame has the
// number 1.
#pragma once

#include <algorithm>
#include <cstdint>
#include <deque>
#include <memory>
#include <string>

namespace guccho::pubsub {

class Backlog {
 public:
  // The backlogs of all peers share a message.
  using Bytes = std::shared_ptr<const std::string>;

  void append(Bytes frame) {
    cost_ += cost_of(frame);
    frames_.push_back(std::move(frame));
  }
  void confirm(uint64_t number) {
    while (first_ <= number && !frames_.empty()) drop_first();
  }
  // Drops the oldest frames.
  void trim(size_t most_bytes) {
    while (cost_ > most_bytes) drop_first();
  }

  // The link must tell the number of its next frame: it is new, or a frame was dropped before it was sent.
  bool needs_start() const { return next_ < first_; }
  void rewind() { next_ = 0; }
  // Returns the number of the next frame.
  uint64_t start() { return next_ = std::max(next_, first_); }
  // After start(). Null: all were sent.
  const std::string* take_unsent() {
    return next_ - first_ < frames_.size() ? frames_[next_++ - first_].get() : nullptr;
  }

 private:
  static size_t cost_of(const Bytes& frame) {
    constexpr size_t kOverhead = 96;
    return frame->capacity() + kOverhead;
  }
  void drop_first() {
    cost_ -= cost_of(frames_.front());
    frames_.pop_front();
    ++first_;
  }

  std::deque<Bytes> frames_;
  size_t cost_ = 0;
  uint64_t first_ = 1;  // the number of the first kept frame
  uint64_t next_ = 0;
};

}  // namespace guccho::pubsub
