// Finds the largest keys of one keyspace, a few hundred keys at a time.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string_view>

#include "node/hotkeys/ranking.h"
#include "node/store/keyspace.h"

namespace guccho::hotkeys {

class BigKeys {
 public:
  static constexpr size_t kLeastBytes = 4096;

  // `workers` is the distance between the keyspace's slots.
  void search(store::Keyspace& keyspace, size_t workers);
  // For a key that clients use, and that may grow faster than the search comes by.
  void look_up(store::Keyspace& keyspace, std::string_view key);
  // Measures the known keys again, and appends them.
  void list(store::Keyspace& keyspace, uint16_t database, Ranking& out);

 private:
  struct Walk {
    size_t slot = kSlotCount;
    uint64_t position = 0;
  };

  void advance(Walk& walk, store::Keyspace& keyspace, size_t workers, size_t least_slot_bytes);
  void offer(std::string_view key, size_t bytes);
  size_t bytes_to_enter() const;

  Ranking largest_;  // sorted, with whole names
  Walk all_slots_;
  Walk heavy_slots_;
};

}  // namespace guccho::hotkeys
