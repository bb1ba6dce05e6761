// The locks of transactions over several primaries: many seeds, and the rules that no seed reaches.
#include <gtest/gtest.h>

#include "node/locks/commit_times.h"
#include "tests/sim/lock_world.h"

namespace guccho::sim {
namespace {

#if defined(__SANITIZE_ADDRESS__) || defined(__SANITIZE_THREAD__)
constexpr uint64_t kLockSeeds = 3;
#else
constexpr uint64_t kLockSeeds = 100;
#endif

void play_lock_seeds(bool faults) {
  uint64_t transactions = 0;
  uint64_t queued = 0;
  uint64_t refusals = 0;
  for (uint64_t seed = 1; seed <= kLockSeeds; ++seed) {
    LockWorld world(seed, faults);
    EXPECT_EQ(world.run(), "") << "seed " << seed;
    transactions += world.transactions();
    queued += world.queued_locks();
    refusals += world.refusals();
  }
  EXPECT_GT(transactions, 500 * kLockSeeds);
  EXPECT_GT(queued, 100 * kLockSeeds);
  EXPECT_TRUE(!faults || refusals > kLockSeeds);
}

TEST(LockSimulation, NobodyWaitsInACycleOrStarves) {
  play_lock_seeds(false);
}

TEST(LockSimulation, AllGoOnBesideFrozenCoordinatorsAndLateRequests) {
  play_lock_seeds(true);
}

TEST(LockQueue, APrimaryLockTakesItsTurnAndIsSharedWithReads) {
  using locks::Verdict;
  const auto table = std::make_unique<locks::LockTable>();
  const locks::Request whole{
      .kind = locks::Request::Kind::kLock, .waiter = {1}, .slots = {Slot(0)}, .all = true, .lock = 8};
  const locks::Request earlier{.waiter = {2}, .slots = {Slot(1)}};
  const locks::Request later{.kind = locks::Request::Kind::kLock, .waiter = {3}, .slots = {Slot(2)}};
  table->add(7, {.coordinator = {}, .slots = {Slot(1)}});
  for (const locks::Request& request : {earlier, whole, later})
    EXPECT_EQ(table->admit(request, Instant()), Verdict::kWait);
  table->release(7, Instant());
  for (const locks::Request& request : {earlier, whole}) {
    EXPECT_EQ(table->take_woken(), std::vector{request.waiter});
    EXPECT_EQ(table->admit(request, Instant()), Verdict::kGo);
  }
  table->add(8, {.coordinator = {}, .slots = {Slot(0)}});
  table->widen(8);
  table->take_woken();
  EXPECT_EQ(table->admit(later, Instant()), Verdict::kWait);
  EXPECT_EQ(table->admit(earlier, Instant()), Verdict::kWait);
  EXPECT_EQ(table->admit({.waiter = {4}, .slots = {Slot(1)}, .only_reads = true}, Instant()), Verdict::kGo);
  EXPECT_EQ(table->admit({.waiter = {4}, .slots = {Slot(0)}, .only_reads = true}, Instant()), Verdict::kWait);
  table->narrow(8, Instant());
  EXPECT_EQ(table->take_woken(), (std::vector{later.waiter, earlier.waiter}));
}

TEST(LockQueue, ASurveyHoldsNewLocksBackExceptBehindAnEarlierLongOne) {
  using locks::Verdict;
  const auto table = std::make_unique<locks::LockTable>();
  const locks::Request survey{.waiter = {1}, .only_reads = true, .surveys = true};
  const locks::Request later{.kind = locks::Request::Kind::kLock, .waiter = {2}, .slots = {Slot(2)}};
  const auto at = [](int millis) { return Instant() + Millis(millis); };
  table->add(7, {.coordinator = {}, .slots = {Slot(1)}, .since = at(0)});
  EXPECT_EQ(table->admit(survey, at(0)), Verdict::kGo);
  table->find(7)->part = 1;
  for (const locks::Request& request : {survey, later}) EXPECT_EQ(table->admit(request, at(1)), Verdict::kWait);
  table->tick(at(25));
  EXPECT_EQ(table->take_woken(), std::vector{later.waiter});
  EXPECT_EQ(table->admit(later, at(25)), Verdict::kGo);
  table->add(8, {.coordinator = {}, .slots = {Slot(2)}, .since = at(25), .part = 1});
  EXPECT_EQ(table->next_with_open_writes(Slot(1)), Slot(2));
  table->release(7, at(100));
  table->tick(at(100));
  const locks::Request last{.kind = locks::Request::Kind::kLock, .waiter = {3}, .slots = {Slot(3)}};
  EXPECT_EQ(table->admit(last, at(100)), Verdict::kWait);
  table->release(8, at(101));
  for (const locks::Request& request : {survey, last}) {
    EXPECT_EQ(table->take_woken(), std::vector{request.waiter});
    EXPECT_EQ(table->admit(request, at(101)), Verdict::kGo);
  }
}

TEST(CommitTimes, OnlyACommitWithinTheReadCounts) {
  using locks::CommitTimes;
  const auto times = std::make_unique<CommitTimes>();
  const Instant commit{std::chrono::hours(1)};
  const std::array<std::string_view, 2> keys = {"a", "b"};
  times->note_commit(std::array{key_slot("b")}, commit);
  EXPECT_EQ(times->age_for(keys, commit + Millis(5)), Millis(5));
  EXPECT_EQ(times->age_for(std::span(keys).first(1), commit + Millis(5)), std::nullopt);
  times->note_write(key_slot("c"), commit - Millis(1));
  EXPECT_EQ(times->age_of_all(commit + Millis(5)), Millis(5) - CommitTimes::kLead);
  EXPECT_EQ(CommitTimes::unchanged_since(Millis(5), commit + Millis(5)), commit + Millis(1));
  times->note_new_slots(commit + Millis(4));
  EXPECT_EQ(times->age_for(std::span(keys).first(1), commit + Millis(5)), Millis(1));
  EXPECT_TRUE(CommitTimes::precedes_read(Millis(5), Millis(3)));
  EXPECT_FALSE(CommitTimes::precedes_read(Millis(5), Millis(5)));
  EXPECT_FALSE(CommitTimes::precedes_read(std::nullopt, CommitTimes::kOldestTold));
}

TEST(LockQueue, AFurtherLockOfARunningTransactionGoesFirst) {
  using locks::Verdict;
  const auto table = std::make_unique<locks::LockTable>();
  const locks::Request waiting{.kind = locks::Request::Kind::kLock, .waiter = {1}, .slots = {Slot(1)}};
  const locks::Request further{.kind = locks::Request::Kind::kLock, .waiter = {2}, .slots = {Slot(1)}, .first = true};
  table->add(7, {.coordinator = {}, .slots = {Slot(1)}});
  EXPECT_EQ(table->admit(waiting, Instant()), Verdict::kWait);
  EXPECT_EQ(table->admit(further, Instant()), Verdict::kWait);
  table->release(7, Instant());
  EXPECT_EQ(table->take_woken(), std::vector{further.waiter});
  EXPECT_EQ(table->admit(waiting, Instant()), Verdict::kWait);
  EXPECT_EQ(table->admit(further, Instant()), Verdict::kGo);
}

class Reservations : public testing::Test {
 protected:
  using Kind = locks::Request::Kind;
  using Verdict = locks::Verdict;

  Reservations() { table->reserve(Slot(1), {.origin = 7, .link = 70}); }
  Verdict ask(uint64_t client, Kind kind = Kind::kCommand, bool takes = true) const {
    return table->admit({.kind = kind, .waiter = {client}, .slots = {Slot(1)}, .origin = client, .takes = takes}, {});
  }

  std::unique_ptr<locks::LockTable> table = std::make_unique<locks::LockTable>();
};

TEST_F(Reservations, OnlyTheHolderTakesAndItPassesEarlierWaiters) {
  EXPECT_EQ(ask(1), Verdict::kWait);
  EXPECT_EQ(ask(2, Kind::kTryLock), Verdict::kRefuse);
  EXPECT_EQ(ask(3, Kind::kCommand, false), Verdict::kGo);
  EXPECT_EQ(ask(7, Kind::kTryLock), Verdict::kGo);
  table->reserve(Slot(1), {.origin = 8, .link = 80});
  table->end_reservation(Slot(1), 80, {});
  EXPECT_TRUE(table->take_woken().empty());
  table->end_reservation(Slot(1), 70, {});
  EXPECT_EQ(table->take_woken(), std::vector{locks::Waiter{1}});
  EXPECT_EQ(ask(1), Verdict::kGo);
  EXPECT_TRUE(table->is_idle());
}

TEST_F(Reservations, OneEndsWithoutItsRouter) {
  table->tick(Instant() + locks::LockTable::kLongestReservation);
  EXPECT_TRUE(table->is_idle());
}

TEST_F(Reservations, ABlockedCommandThatFindsNothingHoldsNoLockUp) {
  EXPECT_EQ(table->admit({.waiter = {1}, .slots = {Slot(1)}, .patient = true}, {}), Verdict::kWait);
  table->end_reservation(Slot(1), 70, {});
  EXPECT_EQ(ask(2, Kind::kTryLock), Verdict::kRefuse);
  table->withdraw({1}, {});
  EXPECT_EQ(ask(2, Kind::kTryLock), Verdict::kGo);
}

}  // namespace
}  // namespace guccho::sim
