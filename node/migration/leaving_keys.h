// The keys of one worker that MIGRATE has sent, or is sending, and that are still here. While the slot is on its way to
// another node, commands on them are treated otherwise than on other keys (Locator::route_by_keys):
//
// - One that is deleted here meanwhile may be there already. A client that was sent there for it (ASK) would find what
//   it deleted, or write what the clean-up then deletes. It is asked to try again until that is settled.
// - One that changes again and again would never arrive: in the end writes to it are put off, too.
//
// Commands on slots that leave as a whole (slot_move.h) wait during the switch, and do not get here. Should they stop
// waiting before it has ended, they are refused.
//
// Touched by the worker's thread only. Of a node at most one batch of keys is under way, so there is no more to it.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <unordered_set>

#include "node/slots/slots.h"
#include "node/store/name_hash.h"

namespace guccho::migration {

inline constexpr std::string_view kLeavingError = "TRYAGAIN The key is on its way to another node";

class Outflow;

// The commands that wait while slots change their owner.
enum class HoldKind : uint8_t {
  kWritesAtSource,
  kAllAtSource,
  kAtTarget,  // the source may send clients here a moment before this node knows that it owns the slots
};

class LeavingKeys {
 public:
  bool empty() const { return keys_.empty(); }
  void add(std::string_view key) { keys_.emplace(key); }
  void remove(std::string_view key) {
    if (const auto it = keys_.find(key); it != keys_.end()) keys_.erase(it);
    if (keys_.empty()) writes_wait_ = false;
  }
  // From now on until all are gone.
  void put_writes_off() { writes_wait_ = true; }

  // Commands on these slots are to be tried again later, until the next call.
  void put_off(const SlotSet& slots) { slots_ = slots.empty() ? nullptr : std::make_unique<SlotSet>(slots); }
  bool puts_off(Slot slot) const { return slots_ && slots_->contains(slot); }

  // This worker's share of the slots that leave as a whole; it is told of each write. Null: none leave.
  Outflow* outflow() const { return outflow_.get(); }
  void set_outflow(std::shared_ptr<Outflow> outflow) { outflow_ = std::move(outflow); }

  // Whether a command on this key must be tried again later. `here`: it exists.
  bool holds_back(std::string_view key, bool here, bool writes) const {
    return keys_.contains(key) && (!here || (writes && writes_wait_));
  }

 private:
  std::unordered_set<std::string, store::NameHash, std::equal_to<>> keys_;
  bool writes_wait_ = false;
  std::unique_ptr<const SlotSet> slots_;
  std::shared_ptr<Outflow> outflow_;
};

}  // namespace guccho::migration
