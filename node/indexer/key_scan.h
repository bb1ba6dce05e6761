// One scan of a worker's keys, which all builds share. It goes round the slots, so a build may join it anywhere.
#pragma once

#include <functional>

#include "node/store/keyspace.h"

namespace guccho::indexer {

class KeyScan {
 public:
  // A place counts the slots that the scan has passed, over all rounds.
  using Place = uint64_t;
  // Returns its cost.
  using Visit = std::function<size_t(const store::KeyRef&)>;

  Place place() const { return place_; }
  // At this place, the scan will have seen each key once from now on.
  Place end_of_round() const { return place_ + kSlotCount + (position_ != 0 ? 1 : 0); }
  uint64_t visited_keys() const { return visited_keys_; }

  // Returns false if it has stopped at a tentative slot.
  bool step(store::Keyspace& keyspace, const SlotSet& tentative, Place end, size_t& budget, const Visit& visit);

 private:
  Place place_ = 0;
  uint64_t position_ = 0;  // within the slot
  uint64_t visited_keys_ = 0;
};

}  // namespace guccho::indexer
