// When a restore or an import may begin, and when the nodes wait for their data.
#include "operator/plan/transfers.h"

#include <gtest/gtest.h>

#include "operator/plan/standby.h"

namespace guccho::ops {
namespace {

class TransferPhases : public testing::Test {
 protected:
  TransferPhases() {
    observed_.world.complete = true;
    observed_.world.transfers = TransferNews();
  }

  // One primary with all slots.
  void run_node(const std::string& intake, uint64_t keys) {
    cluster_.status.shards = 1;
    observed_.world.instances = {Instance()};
    NodeStatus& node = observed_.nodes[{0, 0}];
    node.slots = {{Slot(0), Slot(kSlotCount - 1)}};
    node.intake = intake;
    node.keys = keys;
  }
  // The node has loaded a retained PVC, and the cluster has not formed yet.
  NodeStatus& start_from_files(const std::string& intake, uint64_t keys) {
    cluster_.status.conditions = {{.type = "ClusterFormed", .status = ConditionStatus::kFalse}};
    run_node(intake, keys);
    return observed_.nodes[{0, 0}];
  }
  const TransfersStatus& advance() {
    observed_.world.troubles.clear();
    advance_transfers(cluster_, observed_);
    return cluster_.status.transfers;
  }
  RestoreStatus::Phase restore_phase() { return advance().restore.value_or(RestoreStatus()).phase; }
  FollowStatus::Phase follow_phase() { return advance().follow.value_or(FollowStatus()).phase; }

  RedisCluster cluster_;
  Observed observed_;
};

TEST_F(TransferPhases, ANewClusterWaitsUntilItsRestoreHasEnded) {
  cluster_.spec.transfers.restore.emplace();
  EXPECT_TRUE(advance().awaits_data());
  run_node("awaiting", 5);
  EXPECT_TRUE(advance().awaits_data());
  observed_.world.transfers = TransferNews{.restore = RestoreStatus{RestoreStatus::Phase::kRestored}};
  EXPECT_FALSE(advance().awaits_data());
  EXPECT_TRUE(awaited_data(cluster_, observed_)) << "the node still refuses clients";
  run_node("", 0);
  observed_.world.transfers = TransferNews();
  EXPECT_EQ(restore_phase(), RestoreStatus::Phase::kRestored);
  EXPECT_FALSE(awaited_data(cluster_, observed_));
}

TEST_F(TransferPhases, AnEditOfAFinishedRestoreGetsOneEvent) {
  cluster_.spec.transfers.restore = RestoreSpec{.at = "2026-01-01T10:00:00Z"};
  cluster_.status.transfers.restore = RestoreStatus{RestoreStatus::Phase::kRestored};
  run_node("", 5);
  EXPECT_EQ(advance_transfers(cluster_, observed_).size(), 0U) << "an older operator wrote this status";
  cluster_.spec.transfers.restore = RestoreSpec{.at = "2026-01-01T11:00:00Z"};
  const std::vector<News> news = advance_transfers(cluster_, observed_);
  ASSERT_EQ(news.size(), 1U);
  EXPECT_EQ(news[0].reason, "RestoreSkipped");
  EXPECT_EQ(advance_transfers(cluster_, observed_).size(), 0U);
}

TEST_F(TransferPhases, AClusterWithClaimsOrPodsIsNotRestored) {
  cluster_.spec.transfers.restore.emplace();
  observed_.world.unused_claims = {{0, 0}};
  EXPECT_EQ(restore_phase(), RestoreStatus::Phase::kSkipped);
  cluster_.status.transfers = {};
  observed_.world.unused_claims.clear();
  run_node("", 0);
  EXPECT_EQ(restore_phase(), RestoreStatus::Phase::kSkipped);
}

TEST_F(TransferPhases, TheNodesOutliveALostStatus) {
  cluster_.spec.transfers.restore.emplace();
  observed_.world.instances = {Instance()};
  EXPECT_FALSE(advance().restore) << "a silent node may wait for it";
  run_node("restoring", 5);
  EXPECT_TRUE(advance().is_restoring());
}

TEST_F(TransferPhases, ARunningClusterServesUntilTheImportHasMarkedIt) {
  cluster_.spec.transfers.follow.emplace();
  run_node("", 0);
  EXPECT_EQ(follow_phase(), FollowStatus::Phase::kClaiming);
  EXPECT_FALSE(advance().awaits_data());
  run_node("copying", 5);
  EXPECT_TRUE(advance().awaits_data());
  run_node("following", 9);
  EXPECT_EQ(follow_phase(), FollowStatus::Phase::kFollowing);
  run_node("awaiting", 0);
  EXPECT_EQ(follow_phase(), FollowStatus::Phase::kCopying) << "the shard has lost its data";
}

TEST_F(TransferPhases, AFieldThatComesBackCannotUndoATakeover) {
  run_node("following", 9);
  cluster_.status.transfers.follow = {FollowStatus::Phase::kFollowing};
  EXPECT_EQ(follow_phase(), FollowStatus::Phase::kTakingOver);
  cluster_.spec.transfers.follow.emplace();
  run_node("awaiting", 9);
  EXPECT_EQ(follow_phase(), FollowStatus::Phase::kTakingOver);
  observed_.world.transfers = TransferNews{.takeover = true};
  EXPECT_EQ(follow_phase(), FollowStatus::Phase::kTakenOver);
  EXPECT_FALSE(advance().awaits_data());
  EXPECT_EQ(observed_.world.troubles.at(0).type, "FollowRefused");
}

TEST_F(TransferPhases, KeysOnRetainedClaimsEndTheWaitForARestore) {
  cluster_.spec.transfers.restore.emplace();
  advance();
  start_from_files("awaiting", 0);
  EXPECT_TRUE(advance().is_restoring()) << "an earlier restore never began";
  start_from_files("restoring", 5);
  EXPECT_TRUE(advance().is_restoring()) << "an earlier restore never ended";
  start_from_files("awaiting", 5);
  EXPECT_EQ(restore_phase(), RestoreStatus::Phase::kSkipped);
}

TEST_F(TransferPhases, KeysOnRetainedClaimsRefuseAnImport) {
  cluster_.spec.transfers.follow.emplace();
  EXPECT_TRUE(advance().awaits_data());
  start_from_files("awaiting", 5);
  EXPECT_EQ(follow_phase(), FollowStatus::Phase::kRefused);
  EXPECT_FALSE(advance().awaits_data());
}

TEST_F(TransferPhases, PodsThatComeBackWithoutDataAreRestored) {
  cluster_.spec.transfers.restore.emplace();
  start_from_files("", 0).slots.clear();
  cluster_.status.shards = 0;
  EXPECT_TRUE(advance().is_restoring());
}

TEST_F(TransferPhases, AStandbyWithoutItsFieldCutsOverOnlyIfNoImportCanRun) {
  NodeStatus& node = start_from_files("following", 5);
  node.follow_lag = Millis(0);
  EXPECT_FALSE(advance().follow);
  EXPECT_TRUE(observed_.world.troubles.empty());
  node.follow_lag.reset();
  cluster_.status.conditions[0].status = ConditionStatus::kTrue;
  EXPECT_FALSE(advance().follow);
  EXPECT_EQ(observed_.world.troubles.at(0).type, "ReadOnlyCopy");
  start_from_files("following", 5);
  EXPECT_EQ(follow_phase(), FollowStatus::Phase::kTakingOver);
}

TEST_F(TransferPhases, TheLagIsKnownOnlyIfAllSlotsHaveOne) {
  NodeStatus& node = start_from_files("following", 5);
  node.follow_lag = Millis(347'000);
  EXPECT_EQ(standby_of(observed_), (StandbyStatus{"Following", 300}));
  node.slots = {{Slot(0), Slot(100)}};
  EXPECT_EQ(standby_of(observed_), (StandbyStatus{"Following", std::nullopt}));
}

TEST(LastLoss, OutlivesTheListOfLossesAndTheStatus) {
  RedisClusterStatus status;
  EXPECT_FALSE(last_loss_of(status));
  status.nodes.emplace_back().last_loss = UnixMillis(Millis(9));
  EXPECT_EQ(last_loss_of(status), UnixMillis(Millis(9)));
  status.losses.push_back({.noticed = UnixMillis(Millis(5))});
  status.transfers.last_loss = last_loss_of(status);
  status.losses.clear();
  EXPECT_EQ(last_loss_of(status), UnixMillis(Millis(5)));
}

}  // namespace
}  // namespace guccho::ops
