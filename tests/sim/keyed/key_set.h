// Sets of keys. Clients write each key once, so a key needs no value.
#pragma once

#include <algorithm>
#include <cstdint>
#include <iterator>
#include <string>
#include <vector>

#include "node/slots/slots.h"

namespace guccho::sim {

struct Key {
  static Key numbered(uint32_t number) { return {key_slot("k" + std::to_string(number)), number}; }
  std::string name() const { return "k" + std::to_string(number); }
  friend auto operator<=>(const Key&, const Key&) = default;

  Slot slot;
  uint32_t number = 0;
};

// Iterates in the order of the slots.
class KeySet {
 public:
  KeySet() = default;
  explicit KeySet(std::vector<Key> keys) : keys_(std::move(keys)) { std::ranges::sort(keys_); }

  auto begin() const { return keys_.begin(); }
  auto end() const { return keys_.end(); }
  size_t size() const { return keys_.size(); }
  bool empty() const { return keys_.empty(); }

  KeySet where(const auto& test) const {
    KeySet out;
    std::ranges::copy_if(keys_, std::back_inserter(out.keys_), test);
    return out;
  }
  KeySet in(const SlotSet& slots) const {
    return where([&](const Key& key) { return slots.contains(key.slot); });
  }
  SlotSet slots() const {
    SlotSet out;
    for (const Key& key : keys_) out.insert(key.slot);
    return out;
  }

  friend KeySet operator|(const KeySet& a, const KeySet& b) { return combine(std::ranges::set_union, a, b); }
  friend KeySet operator&(const KeySet& a, const KeySet& b) { return combine(std::ranges::set_intersection, a, b); }
  friend KeySet operator-(const KeySet& a, const KeySet& b) { return combine(std::ranges::set_difference, a, b); }
  KeySet& operator|=(const KeySet& other) { return *this = *this | other; }
  KeySet& operator-=(const KeySet& other) { return *this = *this - other; }

 private:
  static KeySet combine(const auto& algorithm, const KeySet& a, const KeySet& b) {
    KeySet out;
    out.keys_.reserve(a.size() + b.size());
    algorithm(a.keys_, b.keys_, std::back_inserter(out.keys_));
    return out;
  }

  std::vector<Key> keys_;
};

}  // namespace guccho::sim
