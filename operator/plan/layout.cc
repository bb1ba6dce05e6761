// Even divisions.
#include "operator/plan/layout.h"

#include <algorithm>
#include <functional>
#include <numeric>
#include <queue>
#include <tuple>
#include <utility>

namespace guccho::ops {
namespace {

SlotSet part_of(const SlotSet& free, SlotRange range) {
  SlotSet part;
  part.insert(range);
  part &= free;
  return part;
}

bool as_formed(std::span<const SlotSet> owned) {
  const int shards = static_cast<int>(owned.size());
  for (int shard = 0; shard < shards; ++shard) {
    const SlotSet& slots = owned[static_cast<size_t>(shard)];
    if (part_of(slots, shard_range(shard, shards)) != slots) return false;
  }
  return true;
}

bool is_above(const SlotSet& slots, SlotRange range) {
  return range.last.value + 1 < kSlotCount && slots.contains(Slot(static_cast<uint16_t>(range.last.value + 1)));
}

bool is_below(const SlotSet& slots, SlotRange range) {
  return range.first.value > 0 && slots.contains(Slot(static_cast<uint16_t>(range.first.value - 1)));
}

size_t size_of(SlotRange range) {
  return static_cast<size_t>(range.last.value - range.first.value) + 1;
}

// Next to the taker's own slots, or else where no other taker's range grows.
SlotRange piece_of(SlotRange range, size_t count, const SlotSet& taker, const SlotSet& takers) {
  const size_t rest = size_of(range) - count;
  size_t skipped = rest;
  if (!is_above(taker, range)) {
    if (is_below(taker, range)) {
      skipped = 0;
    } else if (is_above(takers, range)) {
      skipped = is_below(takers, range) ? rest / 2 : 0;
    }
  }
  const size_t first = range.first.value + skipped;
  return {Slot(static_cast<uint16_t>(first)), Slot(static_cast<uint16_t>(first + count - 1))};
}

}  // namespace

SlotRange shard_range(int shard, int shards) {
  const auto edge = [&](int index) { return static_cast<uint16_t>(int{kSlotCount} * index / shards); };
  return {Slot(edge(shard)), Slot(static_cast<uint16_t>(edge(shard + 1) - 1))};
}

std::vector<SlotSet> divide_free(const SlotSet& free, std::span<const SlotSet> owned) {
  const int shards = static_cast<int>(owned.size());
  std::vector<SlotSet> out;
  if (as_formed(owned)) {
    for (int shard = 0; shard < shards; ++shard) out.push_back(part_of(free, shard_range(shard, shards)));
    return out;
  }
  using Size = std::pair<size_t, size_t>;  // slots, index of the shard
  std::priority_queue<Size, std::vector<Size>, std::greater<>> smallest;
  for (size_t i = 0; i < owned.size(); ++i) smallest.emplace(owned[i].size(), i);
  std::vector<size_t> more(owned.size());
  for (size_t left = free.size(); left > 0; --left) {
    const auto [size, index] = smallest.top();
    smallest.pop();
    smallest.emplace(size + 1, index);
    ++more[index];
  }
  // Neighbours stay together.
  out.resize(owned.size());
  size_t shard = 0;
  free.for_each([&](Slot slot) {
    while (more[shard] == 0) ++shard;
    out[shard].insert(slot);
    --more[shard];
  });
  return out;
}

std::vector<int> even_sizes(std::span<const int> present, int total) {
  const int shards = static_cast<int>(present.size());
  std::vector<int> out(present.size(), total / shards);
  // The sizes that are greater by one go to those that have most.
  std::vector<size_t> order(present.size());
  std::iota(order.begin(), order.end(), size_t{0});
  std::ranges::stable_sort(order, std::greater(), [&](size_t index) { return present[index]; });
  for (int i = 0; i < total % shards; ++i) ++out[order[static_cast<size_t>(i)]];
  return out;
}

SlotSet next_slots(const SlotSet& spare, size_t count, const SlotSet& taker, const SlotSet& takers) {
  std::vector<SlotRange> ranges = spare.ranges();
  std::ranges::sort(ranges, std::greater(), [&](SlotRange range) {
    return std::tuple(is_above(taker, range) || is_below(taker, range), size_of(range), range.first.value);
  });
  SlotSet chosen;
  for (const SlotRange& range : ranges) {
    const size_t taken = std::min(count, size_of(range));
    if (taken == 0) break;
    chosen.insert(piece_of(range, taken, taker, takers));
    count -= taken;
  }
  return chosen;
}

}  // namespace guccho::ops
