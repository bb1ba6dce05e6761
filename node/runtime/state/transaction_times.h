// When a transaction last changed the documents of each index of a node. Any thread.
//
// A query sees half of a transaction only if it passes one document before the write, and another one after the commit.
// So the node notes a time that follows the first of these: for its own transactions, scripts and commands each write
// to a further document, and for a transaction over several primaries the moment when the index takes a document in.
#pragma once

#include <array>
#include <atomic>
#include <string_view>

#include "node/indexer/turn.h"
#include "node/store/key.h"

namespace guccho::runtime {

class TransactionTimes final : public indexer::TransactionObserver {
 public:
  // The time never goes back, whichever thread is last.
  void note(std::string_view index, Instant now) override {
    std::atomic<Instant>& time = times_[place_of(index)];
    for (Instant known = time.load(); known < now && !time.compare_exchange_weak(known, now);) {
    }
  }
  Instant latest(std::string_view index) const { return times_[place_of(index)].load(); }

 private:
  // Indexes that share a place only repeat more queries.
  static constexpr size_t kPlaces = 4096;
  static size_t place_of(std::string_view index) { return store::hash_bytes(index) % kPlaces; }

  std::array<std::atomic<Instant>, kPlaces> times_{};
};

}  // namespace guccho::runtime
