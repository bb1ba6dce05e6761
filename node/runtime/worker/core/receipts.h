// Which blocked commands of routers have taken an element, as a replica knows from its primary's stream.
//
// A router gives each blocking write a random number. When the command takes something, the primary logs `PING number`
// in the same transaction, which every server passes over. If the primary dies, the router asks its successor: without
// the receipt, the successor's data still has the element, and the command may wait there.
#pragma once

#include <algorithm>
#include <deque>
#include <mutex>

#include "node/base/time.h"

namespace guccho::runtime {

// Any thread.
class Receipts {
 public:
  static constexpr size_t kKept = 65536;

  void add(uint32_t number, Instant now) {
    const std::lock_guard lock(mutex_);
    if (kept_.size() == kKept) kept_.pop_front();
    kept_.push_back({number, now});
  }

  // True also when it may have come after `since` and was forgotten.
  bool may_have(uint32_t number, Instant since) const {
    const std::lock_guard lock(mutex_);
    if (kept_.size() == kKept && kept_.front().at >= since) return true;
    return std::ranges::find(kept_, number, &Receipt::number) != kept_.end();
  }

 private:
  struct Receipt {
    uint32_t number;
    Instant at;
  };

  mutable std::mutex mutex_;
  std::deque<Receipt> kept_;
};

}  // namespace guccho::runtime
