// Moves of slots that fail, wait or are not wanted any more, over the fake world.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>

#include "tests/unit/operator_engine/driver.h"

namespace guccho::ops {
namespace {

using testing::HasSubstr;

class MoveFaults : public testing::Test {
 protected:
  void SetUp() override {
    ASSERT_TRUE(d.settle()) << d.story();
    d.world.nodes().write(10'000);
    play(std::chrono::seconds(1));
  }

  void play(Millis time) {
    for (const UnixMillis end = d.world.now() + time; d.world.now() < end;) d.last = d.round();
  }
  RedisClusterSpec& new_spec() {
    ++d.world.resource().generation;
    return d.world.resource().spec;
  }
  sim::KeyedCluster::MoveFaults& faults() { return d.world.nodes().cluster.move_faults; }
  const std::vector<MigrationOrder>& orders() { return d.world.nodes().move_orders; }
  const Condition& blocked() const { return *d.status().condition("ScaleOutBlocked"); }
  long cancels() const {
    return std::ranges::count_if(d.world.journal(), [](const std::string& act) { return act.contains("cancel"); });
  }
  void grow_and_wait() {
    faults().wait = "a majority of the voters has not confirmed the claim";
    new_spec().primaries = 2;
    play(std::chrono::seconds(15));
    ASSERT_EQ(blocked().reason, "MoveWaits") << d.story();
  }

  Driver d{cluster_of(1, 2)};
};

TEST_F(MoveFaults, AFailureIsToldAndRepeatedEverMoreSeldom) {
  faults().failure = "the target refuses the key \"x\": OOM";
  new_spec().primaries = 2;
  play(std::chrono::seconds(30));
  EXPECT_EQ(orders().size(), 6U) << "after 0.5, 1, 2, 4 and 8 seconds";
  EXPECT_EQ(blocked().reason, "MoveFailed");
  EXPECT_EQ(blocked().message, "the move from 0-0 to 1-0 has failed 6 times: the target refuses the key \"x\": OOM");
  EXPECT_EQ(d.condition("Stalled"), ConditionStatus::kFalse);

  d.new_operator();
  play(std::chrono::seconds(1));
  EXPECT_EQ(orders().size(), 6U) << "the status is the memory";
  for (int attempt = 0; attempt < 8; ++attempt) {
    d.world.skip(std::chrono::minutes(5));
    play(Millis(500));
  }
  EXPECT_EQ(orders().size(), 14U) << "no pause is longer";
  EXPECT_EQ(d.status().condition("Stalled")->reason, "MoveFailed");

  faults() = {};
  new_spec().slot_moves.bytes_per_second = "1Gi";
  EXPECT_TRUE(d.settle(100)) << "a changed spec ends the pause\n" << d.story();
}

TEST_F(MoveFaults, ARefusalCountsAsAFailure) {
  d.world.nodes().move_refusal = "the target refused our password";
  new_spec().primaries = 2;
  play(std::chrono::seconds(30));
  EXPECT_EQ(orders().size(), 6U);
  EXPECT_THAT(blocked().message, HasSubstr("6 times: the target refused our password"));
}

TEST_F(MoveFaults, ProgressEndsTheFailure) {
  new_spec().slot_moves.bytes_per_second = "10k";
  faults().failure = "the target is lost";
  new_spec().primaries = 2;
  play(std::chrono::seconds(4));
  ASSERT_EQ(blocked().reason, "MoveFailed");
  faults() = {};
  const size_t failed = orders().size();
  for (int i = 0; i < 400 && orders().size() < failed + 2; ++i) d.last = d.round();
  ASSERT_TRUE(d.status().moves);
  EXPECT_EQ(blocked().status, ConditionStatus::kFalse);
}

TEST_F(MoveFaults, AWaitNamesTheNodeAndWritesNoStatus) {
  grow_and_wait();
  faults().wait = "replica " + d.world.nodes().find({1, 2})->id().str() + " of the target does not confirm the keys";
  play(std::chrono::seconds(1));
  EXPECT_EQ(blocked().message, "the move from 0-0 to 1-0 waits: replica 1-2 of the target does not confirm the keys");
  const int writes = d.world.status_writes();
  play(std::chrono::seconds(5));
  EXPECT_EQ(d.world.status_writes(), writes);
  faults() = {};
  EXPECT_TRUE(d.settle()) << d.story();
  EXPECT_EQ(orders().size(), 1U);
}

TEST_F(MoveFaults, AScaleOutThatIsTakenBackIsCancelledAlsoByANewOperator) {
  grow_and_wait();
  d.world.resource().status.moves->orders.clear();
  d.new_operator();
  new_spec().primaries = 1;
  ASSERT_TRUE(d.settle()) << d.story();
  EXPECT_EQ(cancels(), 1);
  EXPECT_EQ(d.world.nodes().slots_moved(), 0U);
  EXPECT_FALSE(d.world.has_place({1, 0}));
}

TEST_F(MoveFaults, AScaleInThatIsTakenBackIsCancelled) {
  new_spec().primaries = 2;
  ASSERT_TRUE(d.settle()) << d.story();
  faults().wait = "the target writes its snapshot";
  new_spec().primaries = 1;
  play(std::chrono::seconds(15));
  EXPECT_EQ(d.status().condition("ScaleInBlocked")->reason, "MoveWaits");
  new_spec().primaries = 2;
  ASSERT_TRUE(d.settle()) << d.story();
  EXPECT_EQ(d.world.nodes().slots_moved(), 8192U);
}

TEST_F(MoveFaults, AnOrderThatIsStillWantedGoesOn) {
  grow_and_wait();
  new_spec().primaries = 3;
  play(std::chrono::seconds(3));
  EXPECT_EQ(cancels(), 0);
}

TEST_F(MoveFaults, ANewRateAppliesAtOnceAndRestartsNothing) {
  const std::string revision = revision_of(d.world.resource());
  new_spec().primaries = 2;
  for (int i = 0; i < 100 && orders().empty(); ++i) d.last = d.round();
  new_spec().slot_moves = {.bytes_per_second = "1Mi", .balance_by = BalanceBy::kSlots};
  ASSERT_TRUE(d.settle()) << d.story();
  EXPECT_EQ(cancels(), 1);
  EXPECT_EQ(orders().front().bytes_per_second, 0U);
  EXPECT_EQ(orders().back().bytes_per_second, 1U << 20);
  EXPECT_EQ(revision_of(d.world.resource()), revision);
}

TEST_F(MoveFaults, AReplicaIsReplacedAndForgottenDuringAWait) {
  grow_and_wait();
  const NodeId lost = d.world.nodes().find({1, 2})->id();
  d.world.lose_storage({1, 2});
  play(std::chrono::seconds(5));
  EXPECT_EQ(blocked().reason, "MoveWaits");
  for (SimNode* node : d.world.nodes().all()) EXPECT_FALSE(node->peers().contains(lost)) << d.story();
  EXPECT_TRUE(d.world.nodes().find({1, 2})->in_sync()) << d.story();
}

TEST_F(MoveFaults, ARolloutGoesOnAfterALongWait) {
  grow_and_wait();
  new_spec().config["tcp-backlog"] = "20";
  play(std::chrono::seconds(1));
  EXPECT_THAT(d.status().condition("RolloutPending")->message, HasSubstr("0 of 6 restarted: 0-0 moves slots"));
  for (int i = 0; i < 10; ++i) {
    d.world.skip(std::chrono::minutes(1));
    play(std::chrono::seconds(2));
  }
  EXPECT_EQ(d.condition("RolloutPending"), ConditionStatus::kFalse) << d.story();
}

TEST_F(MoveFaults, ARolloutGoesOnBetweenFailures) {
  faults().failure = "the target refuses a key: OOM";
  new_spec().primaries = 2;
  play(std::chrono::seconds(3));
  new_spec().config["maxmemory"] = "1gb";
  play(std::chrono::seconds(20));
  EXPECT_EQ(d.condition("RolloutPending"), ConditionStatus::kFalse) << d.story();
  faults() = {};
  EXPECT_TRUE(d.settle()) << d.story();
}

TEST_F(MoveFaults, ADivisionByMemoryGrowsAndShrinks) {
  new_spec().slot_moves.balance_by = BalanceBy::kMemory;
  for (const int primaries : {3, 2}) {
    new_spec().primaries = primaries;
    ASSERT_TRUE(d.settle(600)) << d.story();
    EXPECT_EQ(d.status().primaries, primaries);
    for (const NodeSummary& node : d.status().nodes) {
      if (node.slots.empty()) continue;
      EXPECT_NEAR(static_cast<double>(node.keys), 10'000.0 / primaries, 250);
    }
  }
}

}  // namespace
}  // namespace guccho::ops
