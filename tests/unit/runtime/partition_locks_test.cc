// The locks of partitions: exclusion, claims, and the end of each wait.
#include "node/runtime/worker/core/partition_locks.h"

#include <gtest/gtest.h>

#include <thread>

#include "node/base/clock.h"
#include "node/base/random.h"

namespace guccho::runtime {
namespace {

using namespace std::chrono_literals;
using Use = PartitionLocks::Use;

class PartitionLocksTest : public ::testing::Test {
 protected:
  static constexpr uint16_t kWorkers = 4;
  static constexpr PartitionSet kFirst = PartitionSet::of(0);
  static constexpr PartitionSet kSecond = PartitionSet::of(1);

  std::atomic<int> wakes_{0};
  PartitionLocks locks_{kWorkers, [this](uint16_t /*worker*/) { ++wakes_; }};
};

TEST(PartitionSet, PartitionsBeyondTheLocksShareThem) {
  std::vector<uint16_t> partitions;
  PartitionSet::of(65).for_each(128, [&](uint16_t index) { partitions.push_back(index); });
  EXPECT_EQ(partitions, (std::vector<uint16_t>{1, 65}));
}

TEST_F(PartitionLocksTest, ASetIsTakenWholeOrNotAtAll) {
  ASSERT_TRUE(locks_.try_lock(kSecond, Use::kBrief));
  EXPECT_FALSE(locks_.try_lock(kFirst | kSecond, Use::kLasting));
  EXPECT_TRUE(locks_.is_available(kFirst));
}

TEST_F(PartitionLocksTest, AWaitEndsAtItsDeadlineAndLeavesNoClaim) {
  ASSERT_TRUE(locks_.try_lock(kSecond, Use::kLasting));
  EXPECT_FALSE(locks_.lock_within(0, kFirst | kSecond, 0ns, 1ms));
  EXPECT_TRUE(locks_.is_available(kFirst));
  EXPECT_FALSE(locks_.must_yield(kSecond, nanos_now()));
}

TEST_F(PartitionLocksTest, AClaimKeepsOthersOutAndMakesTheHolderYield) {
  ASSERT_TRUE(locks_.try_lock(kSecond, Use::kLasting));
  std::jthread waiter([this] { EXPECT_TRUE(locks_.lock_within(0, kFirst | kSecond, 0ns, 1h)); });
  while (!locks_.must_yield(kSecond, 0)) std::this_thread::yield();
  EXPECT_FALSE(locks_.try_lock(kFirst, Use::kLasting));
  locks_.unlock(kSecond);
  EXPECT_FALSE(locks_.try_lock(kSecond, Use::kLasting));
}

TEST_F(PartitionLocksTest, AWatcherIsWokenOnceAndOnlyForAHeldLock) {
  ASSERT_TRUE(locks_.try_lock(kSecond, Use::kLasting));
  locks_.watch(2, kFirst | kSecond);
  EXPECT_EQ(locks_.watched_by(2), kSecond);
  for (int round = 0; round < 2; ++round) {
    locks_.unlock(kSecond);
    ASSERT_TRUE(locks_.try_lock(kSecond, Use::kLasting));
  }
  EXPECT_EQ(wakes_, 1);
}

// A lost wake-up would leave a thread asleep for an hour.
TEST_F(PartitionLocksTest, ThreadsExcludeEachOtherAndAllFinish) {
  constexpr int kRounds = 5000;
  std::array<int, kWorkers> counters{};
  std::atomic<int> expected{0};
  const auto work = [&](uint16_t worker) {
    Rng random(worker + 1);
    for (int round = 0; round < kRounds; ++round) {
      const PartitionSet set(1 + random.below(15));
      if (!locks_.try_lock(set, round % 2 == 0 ? Use::kBrief : Use::kLasting)) {
        locks_.serve_waiters();
        ASSERT_TRUE(locks_.lock_within(worker, set, round % 3 * 10us, 1h));
      }
      set.for_each(kWorkers, [&](uint16_t index) { ++counters[index]; });
      if (round % 16 == 0) std::this_thread::yield();
      locks_.unlock(set);
      locks_.serve_waiters();
      expected += std::popcount(set.bits());
    }
  };
  {
    std::vector<std::jthread> threads;
    threads.reserve(kWorkers);
    for (uint16_t worker = 0; worker < kWorkers; ++worker) threads.emplace_back(work, worker);
  }
  EXPECT_EQ(counters[0] + counters[1] + counters[2] + counters[3], expected);
}

}  // namespace
}  // namespace guccho::runtime
