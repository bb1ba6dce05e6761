// How a limit of 256 MiB is shared: the room for data, and the pace of writers.
#include "node/memory/budget.h"

#include <gtest/gtest.h>

namespace guccho::memory {
namespace {

constexpr uint64_t kMiB = uint64_t{1} << 20;
constexpr MemoryLines kLines = MemoryLines::of(256 * kMiB);
constexpr uint64_t kOverhead = 8 * kMiB;

struct BudgetTest : testing::Test {
  Budget budget;
  Instant now = Instant() + Millis(10'000);

  // `usage.taken` is added to the sum of the parts.
  Orders after(Millis time, Usage usage) {
    usage.taken += kOverhead + usage.data + usage.holes + usage.buffers + usage.unsent;
    Orders orders;
    for (const Instant end = now + time; now <= end; now += Millis(5)) orders = budget.step(now, kLines, usage);
    return orders;
  }
};

TEST(MemoryLines, AreInOrderForEveryLimit) {
  for (uint64_t limit = kMiB; limit < (uint64_t{1} << 44); limit += limit / 3) {
    const MemoryLines l = MemoryLines::of(limit);
    EXPECT_TRUE(limit / 2 < l.rest && l.rest < l.tight && l.tight < l.evict && l.evict < l.stop && l.stop < l.ceiling &&
                l.ceiling < limit)
        << limit;
  }
}

TEST_F(BudgetTest, TheDefaultMaxmemoryFitsAtRest) {
  EXPECT_EQ(after(Millis(0), {.data = 192 * kMiB}).data_limit, 200 * kMiB);
}

TEST_F(BudgetTest, OnlyOverheadThatLastsCostsData) {
  after(Millis(1000), {.data = 192 * kMiB});
  EXPECT_EQ(after(Millis(400), {.taken = 20 * kMiB, .data = 192 * kMiB}).data_limit, 200 * kMiB);
  EXPECT_EQ(after(Millis(700), {.taken = 20 * kMiB, .data = 192 * kMiB}).data_limit, 180 * kMiB);
  EXPECT_EQ(after(Millis(0), {.data = 180 * kMiB}).data_limit, 200 * kMiB);
}

TEST_F(BudgetTest, HolesThatCompactionHasNotTriedCostNoKeys) {
  const Orders orders = after(Millis(2000), {.data = 192 * kMiB, .holes = 40 * kMiB});
  EXPECT_EQ(orders.evict_to, 200 * kMiB);
  EXPECT_LT(orders.write_line, 240 * kMiB) << "writers wait for the compaction";
}

TEST_F(BudgetTest, BuffersCostACacheFewKeys) {
  EXPECT_EQ(after(Millis(0), {.data = 192 * kMiB, .buffers = 10 * kMiB, .unsent = 20 * kMiB}).evict_to, 186 * kMiB);
  EXPECT_GT(after(Millis(2000), {.data = 180 * kMiB, .unsent = 200 * kMiB}).evict_to, kLines.limit / 10 * 7);
}

TEST_F(BudgetTest, BuffersRefuseNoWriteByThemselves) {
  EXPECT_EQ(after(Millis(2000), {.data = 190 * kMiB, .unsent = 30 * kMiB}).data_limit, 200 * kMiB);
}

TEST_F(BudgetTest, ALargeRequestGetsItsRoomForAMoment) {
  EXPECT_EQ(after(Millis(0), {.data = 192 * kMiB, .wanted = 100 * kMiB}).evict_to, 108 * kMiB);
  EXPECT_EQ(after(Millis(400), {.data = 108 * kMiB}).evict_to, 108 * kMiB);
  EXPECT_EQ(after(Millis(700), {.data = 108 * kMiB}).evict_to, 200 * kMiB);
}

TEST_F(BudgetTest, TheLargestValueFitsOnceMore) {
  EXPECT_EQ(after(Millis(0), {.data = 100 * kMiB, .largest_value = 50 * kMiB}).data_limit, 166 * kMiB);
}

TEST_F(BudgetTest, WritersSlowDownBeforeTheyAreRefused) {
  // A writer takes all that it gets, and the replica reads nothing.
  Usage usage{.data = 180 * kMiB, .unsent = kLines.evict - kOverhead - 180 * kMiB};
  uint64_t last_share = UINT64_MAX;
  for (int second = 0; second < 6; ++second) {
    const uint64_t before = usage.unsent;
    for (int step = 0; step < 200; ++step) {
      const Orders orders = after(Millis(0), usage);
      ASSERT_FALSE(orders.refuse_writes);
      ASSERT_LE(orders.write_line, kLines.stop);
      usage.unsent = orders.write_line - kOverhead - usage.data;
    }
    EXPECT_GT(usage.unsent, before);
    EXPECT_LT(usage.unsent - before, last_share);
    last_share = usage.unsent - before;
  }
  usage.unsent += kMiB;
  EXPECT_FALSE(after(kLongestMemoryWait - Millis(100), usage).refuse_writes);
  EXPECT_TRUE(after(Millis(200), usage).refuse_writes);
  EXPECT_FALSE(after(Millis(0), {.data = 180 * kMiB}).refuse_writes);
}

}  // namespace
}  // namespace guccho::memory
