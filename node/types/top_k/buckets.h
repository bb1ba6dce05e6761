// The counts of a Top-K list, by the algorithm HeavyKeeper (Gong and others, 2018). An item has one bucket in each row.
// If another item holds that bucket, each unit of an increment lowers its count with the probability decay^count.
#pragma once

#include "node/types/top_k/heap.h"

namespace guccho::top_k {

// Returns the greatest count that the item then has in a bucket.
uint32_t increase(sketches::Editor& list, const Item& item, uint32_t increment);
uint32_t estimate(const sketches::Sketch& list, const Item& item);

}  // namespace guccho::top_k
