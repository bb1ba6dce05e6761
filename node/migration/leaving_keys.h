// The keys of one worker that MIGRATE has sent, or is sending, and that are still here. While the slot is on its way to
// another node, commands on them are treated otherwise than on other keys (Worker::route_by_keys):
//
// - One that is deleted here meanwhile may be there already. A client that was sent there for it (ASK) would find what
//   it deleted, or write what the clean-up then deletes. It is asked to try again until that is settled.
// - One that changes again and again would never arrive: in the end writes to it are put off, too.
//
// Of slots that leave as a whole (slot_move.h), writes wait while the last changes are on their way, and everything
// while the target claims them.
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

namespace guccho::migration {

inline constexpr std::string_view kLeavingError = "TRYAGAIN The key is on its way to another node";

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

  enum class Held : uint8_t { kWrites, kAll };
  // Commands on these slots are to be tried again later, until the next call.
  void put_off(const SlotSet& slots, Held held) {
    slots_ = slots.empty() ? nullptr : std::make_unique<SlotSet>(slots);
    held_ = held;
  }
  bool puts_off(Slot slot, bool writes) const {
    return slots_ && (writes || held_ == Held::kAll) && slots_->contains(slot);
  }

  // Whether a command on this key must be tried again later. `here`: it exists.
  bool holds_back(std::string_view key, bool here, bool writes) const {
    return keys_.contains(key) && (!here || (writes && writes_wait_));
  }

 private:
  struct Hash {
    using is_transparent = void;
    size_t operator()(std::string_view s) const { return std::hash<std::string_view>()(s); }
  };
  std::unordered_set<std::string, Hash, std::equal_to<>> keys_;
  bool writes_wait_ = false;
  std::unique_ptr<const SlotSet> slots_;
  Held held_ = Held::kWrites;
};

}  // namespace guccho::migration
