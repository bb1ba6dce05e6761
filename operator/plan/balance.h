// Which slots go where so that shards hold about the same number of bytes. Pure arithmetic.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <span>
#include <utility>

#include "node/slots/slots.h"

namespace guccho::ops {

struct Holding {
  SlotSet slots;
  bool stays = true;          // false: all its slots must go
  bool has_received = false;  // in this division; it then gives slots only to a shard that has none
};

// The slots for each giver and taker, which are indexes of the holdings.
using Transfers = std::map<std::pair<size_t, size_t>, SlotSet>;

// `bytes` has an entry for each of the 16384 slots. Shards count as even while they differ by at most a twentieth of
// an even share. A slot that exceeds an even share counts as a shard of its own. No shard both gives and takes, so any
// part of a transfer can be carried out first. Each shard that stays ends with at least one slot.
Transfers balance(std::span<const Holding> holdings, std::span<const uint64_t> bytes);

}  // namespace guccho::ops
