// Which shard gets which slots: when a cluster is formed, when slots have lost their owner, when shards come or go.
// Pure arithmetic on numbers and sets.
#pragma once

#include <span>
#include <vector>

#include "node/slots/slots.h"

namespace guccho::ops {

// Contiguous, in order of the shards, sizes differ by at most one; together all slots. 0 <= shard < shards <= 16384.
SlotRange shard_range(int shard, int shards);

// For each shard, which of the slots without an owner it gets. `owned` is what each has. While each has slots of its
// shard_range() only, as in a formation, it gets the rest of that range; else the shards with the fewest slots are
// filled up.
std::vector<SlotSet> divide_free(const SlotSet& free, std::span<const SlotSet> owned);

// For each shard, how many of the `total` slots it shall have: sizes that differ by at most one, such that the fewest
// slots have to move. `present` is how many each has; the sum may be smaller than the total. Calling it again after
// some of the slots have moved does not make them more.
std::vector<int> even_sizes(std::span<const int> present, int total);

// Which `count` of a shard's `spare` slots go to the shard that has `taker`; all of them if there are fewer. `takers`
// are the slots of all shards that still get some. Calls that follow each other let each taker's ranges grow, since
// every range is an entry of CLUSTER SLOTS for every client.
SlotSet next_slots(const SlotSet& spare, size_t count, const SlotSet& taker, const SlotSet& takers);

}  // namespace guccho::ops
