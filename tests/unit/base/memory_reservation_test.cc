// When a reservation is granted, waits, or is refused.
#include "node/base/memory_reservation.h"

#include <gtest/gtest.h>

#include <thread>

namespace guccho::memory_reservation_test {
namespace {

constexpr uint64_t kMiB = uint64_t{1} << 20;

// A limit that leaves this process about 800 MiB for reservations.
class Reservations : public testing::Test {
 protected:
  void SetUp() override {
    set_memory_limit(measure_memory() + 900 * kMiB);
    set_memory_at_rest({.bytes = measure_memory()});
  }
  void TearDown() override {
    set_memory_limit(0);
    set_memory_at_rest({});
    take_wanted_memory();
    EXPECT_EQ(promised_memory(), 0U);
    EXPECT_EQ(awaited_memory(), 0U);
  }
};

Grant wait_for_verdict(MemoryReservation& reservation, uint64_t bytes) {
  Grant grant = reservation.reserve(bytes);
  for (; grant == Grant::kWait; grant = reservation.reserve(bytes)) std::this_thread::sleep_for(Millis(10));
  return grant;
}

TEST_F(Reservations, TwoOwnersCannotCountOnTheSameRoom) {
  MemoryReservation first(MemoryUse::kIndexing);
  MemoryReservation second(MemoryUse::kScan);
  EXPECT_EQ(first.reserve(500 * kMiB), Grant::kGo);
  EXPECT_EQ(counted_memory(MemoryUse::kIndexing), 500 * kMiB);
  EXPECT_EQ(second.reserve(500 * kMiB), Grant::kWait);
  first.release();
  EXPECT_EQ(second.reserve(500 * kMiB), Grant::kGo);
  EXPECT_EQ(counted_memory(MemoryUse::kIndexing), 0U);
}

TEST_F(Reservations, OnlyOneOwnerAtATimeGrowsBeyondTheShareOfItsUse) {
  const uint64_t large = memory_share(MemoryUse::kQuery) + kMiB;
  MemoryReservation first(MemoryUse::kQuery);
  MemoryReservation second(MemoryUse::kQuery);
  EXPECT_EQ(first.reserve(large), Grant::kGo);
  EXPECT_EQ(second.reserve(large), Grant::kWait);
  first.release();
  EXPECT_EQ(second.reserve(large), Grant::kGo);
}

TEST_F(Reservations, ACacheIsAskedToEvictAndAnotherNodeRefuses) {
  MemoryReservation others(MemoryUse::kLoads);
  ASSERT_TRUE(others.promise(700 * kMiB, UINT64_MAX));
  MemoryReservation reservation(MemoryUse::kIndexing);
  set_memory_at_rest({.bytes = measure_memory() + 700 * kMiB, .can_evict = true});
  EXPECT_EQ(reservation.reserve(200 * kMiB), Grant::kWait);
  EXPECT_GE(take_wanted_memory(), 200 * kMiB);
  set_memory_at_rest({.bytes = measure_memory() + 700 * kMiB, .can_evict = false});
  EXPECT_EQ(wait_for_verdict(reservation, 200 * kMiB), Grant::kRefuse);
  EXPECT_EQ(take_wanted_memory(), 0U);
  EXPECT_EQ(reservation.held(), 0U);
}

TEST_F(Reservations, WorkHoldsWhatItLeavesAllocatedAndIsInterruptedWithoutRoom) {
  MemoryReservation reservation(MemoryUse::kScan);
  const auto allocate = [](uint64_t bytes) { MemoryReservation::running()->charge(bytes); };
  EXPECT_EQ(reservation.run([&] { allocate(3 * kMiB), MemoryReservation::running()->credit(kMiB); }), Grant::kGo);
  EXPECT_EQ(reservation.held(), 2 * kMiB);
  bool has_gone_on = false;
  EXPECT_EQ(reservation.run([&] { allocate(2000 * kMiB), has_gone_on = true; }), Grant::kWait);
  EXPECT_FALSE(has_gone_on);
  EXPECT_EQ(reservation.held(), 2 * kMiB);
  EXPECT_EQ(MemoryReservation::running(), nullptr);
}

}  // namespace
}  // namespace guccho::memory_reservation_test
