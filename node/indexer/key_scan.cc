// Visits a few keys at a time.
#include "node/indexer/key_scan.h"

namespace guccho::indexer {

bool KeyScan::step(store::Keyspace& keyspace, const SlotSet& tentative, Place end, size_t& budget, const Visit& visit) {
  constexpr size_t kKeysAtOnce = 16;
  while (place_ < end && budget != 0) {
    const Slot slot(static_cast<uint16_t>(place_ % kSlotCount));
    std::optional<uint64_t> next;
    if (keyspace.owns(slot) && tentative.contains(slot)) return false;
    if (keyspace.owns(slot) && keyspace.slot_keys(slot) != 0) {
      next = keyspace.scan_slot(slot, position_, kKeysAtOnce, [&](const store::Entry& entry) {
        ++visited_keys_;
        store::spend(budget, visit({slot, entry.key()}));
      });
    }
    position_ = next.value_or(0);
    if (!next) ++place_;
  }
  return true;
}

}  // namespace guccho::indexer
