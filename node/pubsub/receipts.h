// The frames that a peer has not confirmed yet, and the tickets of the replies that wait for them.
#pragma once

#include <algorithm>
#include <cstdint>
#include <deque>

#include "node/base/time.h"

namespace guccho::pubsub {

// A peer that has owed a receipt for so long is overdue, and no reply waits for it.
inline constexpr Millis kPatience{1000};

// Grows with each message, or with each change of a subscription. 0: none.
using Ticket = uint64_t;
// Of a frame for which no reply waits.
inline constexpr Ticket kUnawaited = UINT64_MAX;

class Receipts {
 public:
  void note_sent(Ticket ticket, Instant now) {
    // A silent peer must not make the list grow.
    constexpr size_t kMostOverdueBatches = 64;
    const bool is_new_batch = batches_.empty() || (is_overdue(now) ? now - batches_.back().at >= kPatience &&
                                                                         batches_.size() < kMostOverdueBatches
                                                                   : batches_.back().at != now);
    if (is_new_batch) batches_.push_back({.at = now});
    batches_.back().end = ++sent_;
    for (auto batch = batches_.rbegin(); batch != batches_.rend() && batch->first > ticket; ++batch)
      batch->first = ticket;
  }
  // Returns false if the peer confirms more than it was sent.
  [[nodiscard]] bool confirm(uint64_t frames) {
    if (frames > sent_) return false;
    confirmed_ = std::max(confirmed_, frames);
    while (!batches_.empty() && batches_.front().end <= frames) batches_.pop_front();
    return true;
  }

  uint64_t unconfirmed() const { return sent_ - confirmed_; }
  Instant overdue_at() const { return batches_.empty() ? Instant::max() : batches_.front().at + kPatience; }
  bool is_overdue(Instant now) const { return now >= overdue_at(); }
  // The smallest ticket of the unconfirmed frames.
  Ticket first() const { return batches_.empty() ? kUnawaited : batches_.front().first; }

 private:
  // The frames of one instant.
  struct Batch {
    Ticket first = kUnawaited;  // of this batch and all later ones
    Instant at{};
    uint64_t end = 0;  // `sent_` after its last frame
  };

  uint64_t sent_ = 0;
  uint64_t confirmed_ = 0;
  std::deque<Batch> batches_;
};

}  // namespace guccho::pubsub
