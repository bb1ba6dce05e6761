// The division by bytes ends even, and leaves an even cluster alone.
#include "operator/plan/balance.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <vector>

#include "node/base/random.h"
#include "operator/plan/layout.h"

namespace guccho::ops {
namespace {

using testing::IsEmpty;

constexpr uint64_t kMebibyte = uint64_t{1} << 20;

struct Shards {
  // `from` shards have equal ranges of empty slots, and `to` shards are asked for.
  Shards(int from, int to) : holdings(static_cast<size_t>(std::max(from, to))) {
    for (int shard = 0; shard < from; ++shard) {
      holdings[static_cast<size_t>(shard)].slots.insert(shard_range(shard, from));
      holdings[static_cast<size_t>(shard)].stays = shard < to;
    }
  }

  // Carries out one transfer, and returns its slots.
  SlotSet step() {
    const Transfers transfers = balance(holdings, bytes);
    if (transfers.empty()) return {};
    const auto& [pair, slots] = *transfers.rbegin();
    holdings[pair.first].slots -= slots;
    holdings[pair.second].slots |= slots;
    holdings[pair.second].has_received = true;
    return slots;
  }
  void finish() {
    while (!step().empty()) continue;
  }
  uint64_t mib_of(size_t shard) const {
    uint64_t sum = 0;
    holdings[shard].slots.for_each([&](Slot slot) { sum += bytes[slot.value]; });
    return sum / kMebibyte;
  }

  std::vector<Holding> holdings;
  std::vector<uint64_t> bytes = std::vector<uint64_t>(kSlotCount);
};

TEST(Balance, EndsEvenInFewRanges) {
  for (const auto& [from, to] : std::vector<std::pair<int, int>>{{3, 3}, {1, 4}, {3, 5}, {5, 2}, {20, 21}}) {
    SCOPED_TRACE(testing::Message() << from << " to " << to);
    Shards s(from, to);
    for (size_t slot = 0; slot < kSlotCount; ++slot) s.bytes[slot] = slot < 4096 ? 5 * kMebibyte : kMebibyte;
    s.finish();
    const double share = 32768.0 / to;
    size_t ranges = 0;
    for (size_t shard = 0; shard < s.holdings.size(); ++shard) {
      EXPECT_NEAR(static_cast<double>(s.mib_of(shard)), s.holdings[shard].stays ? share : 0, share / 19);
      ranges += s.holdings[shard].slots.ranges().size();
    }
    EXPECT_LE(ranges, 3 * s.holdings.size());
  }
}

TEST(Balance, SpreadsTheSlotsOfAnEmptyCluster) {
  Shards s(3, 4);
  s.finish();
  for (const Holding& holding : s.holdings) EXPECT_NEAR(static_cast<double>(holding.slots.size()), 4096, 205);
}

TEST(Balance, LeavesASmallDifferenceAlone) {
  Shards s(2, 2);
  std::ranges::fill(s.bytes, kMebibyte);
  s.bytes[0] = 400 * kMebibyte;
  EXPECT_THAT(balance(s.holdings, s.bytes), IsEmpty());
  s.bytes[0] = 500 * kMebibyte;
  EXPECT_FALSE(balance(s.holdings, s.bytes).empty());
}

TEST(Balance, AHugeSlotStaysAndItsNeighboursLeave) {
  Shards s(3, 3);
  std::ranges::fill(s.bytes, kMebibyte / 16);
  s.bytes[100] = 4096 * kMebibyte;
  s.finish();
  EXPECT_TRUE(s.holdings[0].slots.contains(Slot(100)));
  EXPECT_LE(s.mib_of(0), 4096 + 26);
  EXPECT_NEAR(static_cast<double>(s.mib_of(1)), static_cast<double>(s.mib_of(2)), 26);
  for (Holding& holding : s.holdings) holding.has_received = false;
  EXPECT_THAT(balance(s.holdings, s.bytes), IsEmpty()) << "a second rebalance has nothing to do";
}

TEST(Balance, TwoHugeSlotsPart) {
  Shards s(2, 2);
  s.bytes[1] = s.bytes[2] = 1000 * kMebibyte;
  s.finish();
  EXPECT_EQ(s.mib_of(0), 1000);
  EXPECT_EQ(s.mib_of(1), 1000);
}

TEST(Balance, NoSlotMovesTwiceHoweverTheDataChanges) {
  Rng rng(1);
  for (int run = 0; run < 30; ++run) {
    Shards s(1 + static_cast<int>(rng.below(6)), 1 + static_cast<int>(rng.below(6)));
    SlotSet moved;
    for (bool goes_on = true; goes_on;) {
      std::ranges::fill(s.bytes, rng.below(1000));
      for (uint64_t large = rng.below(8); large > 0; --large)
        s.bytes[rng.below(kSlotCount)] = rng.below(100 * kMebibyte);
      const bool one_is_empty =
          std::ranges::any_of(s.holdings, [](const Holding& h) { return h.stays && h.slots.empty(); });
      const SlotSet slots = s.step();
      ASSERT_TRUE(one_is_empty || !slots.intersects(moved));
      moved |= slots;
      goes_on = !slots.empty();
    }
    for (const Holding& holding : s.holdings) EXPECT_EQ(holding.slots.empty(), !holding.stays);
  }
}

}  // namespace
}  // namespace guccho::ops
