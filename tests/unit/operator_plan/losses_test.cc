// DataLost says which shard, when and how much.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "node/timelines/history_text.h"
#include "operator/plan/behaviours.h"
#include "tests/unit/operator_plan/scene.h"

namespace guccho::ops {
namespace {

using testing::HasSubstr;

TEST(Losses, APromotionThatTheOperatorDidNotSeeIsToldOnce) {
  Scene s(3, 1);
  s.formed();
  s.node({1, 0}).keys = 200'000;
  s.remember();
  s.fail_over({1, 1});
  s.node({1, 0}).keys = s.node({1, 1}).keys = 0;
  s.node({1, 1}).last_loss = NodeLoss{.kind = NodeLoss::Kind::kPromotedEmpty, .at = s.now};
  s.now += std::chrono::hours(30);
  s.remember();
  const Condition lost = condition(s.run(), "DataLost");
  EXPECT_EQ(lost.reason, "PromotedEmpty");
  EXPECT_THAT(lost.message, HasSubstr("Shard 1 at 1970-01-01T00:16:40.000Z: 1-1 "));
  EXPECT_THAT(lost.message, HasSubstr("It had 200000 keys at the last look, and went on with 0."));
  s.node({1, 1}).keys = 300'000;
  s.remember();
  EXPECT_EQ(condition(s.run(), "DataLost"), lost);
  s.now += std::chrono::hours(25);
  EXPECT_EQ(condition(s.run(), "DataLost").status, ConditionStatus::kFalse);
}

TEST(Losses, TheCountFromBeforeARestartOutlastsTheWaitForReplicas) {
  Scene s(3, 1);
  s.formed();
  NodeStatus& node = s.node({0, 0});
  s.node({0, 1}).in_sync = false;
  s.node({0, 1}).keys = 0;
  s.remember();
  node.keys = 0;
  node.loading = true;
  s.remember();
  node.loading = false;
  node.awaiting_data = true;
  s.remember();
  EXPECT_TRUE(s.desired.status.losses.empty());
  node.awaiting_data = false;
  node.last_loss = NodeLoss{.kind = NodeLoss::Kind::kRestartedEmpty, .at = s.now};
  EXPECT_THAT(condition(s.run(), "DataLost").message, HasSubstr("It had 10 keys"));
}

TEST(Losses, ANodeThatIsPromotedInAnotherShardNamesThatShard) {
  Scene s(3, 1);
  s.formed();
  s.remember();
  NodeStatus& stranger = s.node({2, 1});
  stranger.role = Role::kPrimary;
  stranger.slots = std::exchange(s.node({1, 0}).slots, {});
  stranger.config_epoch = ConfigEpoch(100);
  stranger.last_loss = NodeLoss{.kind = NodeLoss::Kind::kPromotedOutOfSync, .at = s.now};
  EXPECT_THAT(condition(s.run(), "DataLost").message, HasSubstr("Shard 1 at"));
}

TEST(Losses, TheHeirIsChosenByItsHistoryAndNotByItsOffset) {
  Scene s(1, 2);
  s.formed();
  s.remember();
  const auto is_better = [&s](InstanceId one, InstanceId other) {
    const Picture picture(s.observed, s.desired);
    return has_better_copy(picture, *picture.at(one), *picture.at(other));
  };
  s.node({0, 1}).offset = ReplOffset(900);
  s.node({0, 2}).offset = ReplOffset(120);
  EXPECT_TRUE(is_better({0, 1}, {0, 2}));
  s.node({0, 1}).history = timelines::parse_history("a:1:900:900:a@0");
  s.node({0, 2}).history = timelines::parse_history("a:2:120:120:a@0,b@100");
  EXPECT_TRUE(is_better({0, 2}, {0, 1}));
  s.node({0, 1}).history = timelines::parse_history("c:9:900:900:c@0");
  s.node({0, 1}).has_foreign_copy = true;
  s.node({0, 1}).keys = s.node({0, 2}).keys = 10;
  EXPECT_TRUE(is_better({0, 2}, {0, 1}));
}

TEST(Losses, AnEmptyShardThatWaitsForItsRestoreLosesNothing) {
  Scene s(1, 0);
  s.formed();
  s.node({0, 0}).keys = 0;
  s.remember();
  s.desired.status.transfers.restore.emplace();
  s.node({0, 0}).last_loss = NodeLoss{.kind = NodeLoss::Kind::kRestartedEmpty, .at = s.now};
  s.remember();
  s.desired.status.transfers.restore->phase = RestoreStatus::Phase::kRestored;
  EXPECT_EQ(condition(s.run(), "DataLost").status, ConditionStatus::kFalse);
}

TEST(Losses, APrimaryThatLacksAWriteWhichTheOperatorHasSeenHasLostIt) {
  const auto is_lost = [](const char* after_restart) {
    Scene s(1, 0);
    s.formed();
    s.node({0, 0}).history = timelines::parse_history("a:1:900:950:a@0,b@500");
    s.remember();
    s.node({0, 0}).history = timelines::parse_history(after_restart);
    s.node({0, 0}).cluster_ok = false;
    EXPECT_THAT(s.run().status.losses, testing::IsEmpty()) << "a replica may still take over";
    s.remember();
    s.node({0, 0}).cluster_ok = true;
    return condition(s.run(), "DataLost").status == ConditionStatus::kTrue;
  };
  EXPECT_FALSE(is_lost("a:1:900:900:a@0,b@500,c@900")) << "only PINGs are missing";
  EXPECT_TRUE(is_lost("a:1:2000:2000:a@0,b@500,c@700"));
  EXPECT_TRUE(is_lost("a:1:2000:2000:a@0,c@300"));
  EXPECT_FALSE(is_lost("-"));
}

TEST(Losses, ASuccessorWithAnotherRootHasLostTheShardsData) {
  const auto is_lost = [](const char* of_successor) {
    Scene s(1, 1);
    s.formed();
    s.node({0, 0}).history = timelines::parse_history("a:1:900:950:a@0");
    s.node({0, 0}).keys = 40;
    s.remember();
    s.fail_over({0, 1});
    s.node({0, 1}).history = timelines::parse_history(of_successor);
    return condition(s.run(), "DataLost").status == ConditionStatus::kTrue;
  };
  EXPECT_FALSE(is_lost("a:2:900:950:a@0,b@950"));
  EXPECT_TRUE(is_lost("c:2:0:14:c@0"));
}

TEST(Losses, APromotedReplicaLacksWritesThatItHadBeforeItsRestart) {
  const auto is_lost = [](const char* as_primary) {
    Scene s(3, 1);
    s.desired.spec.persistence.mode = PersistenceMode::kLog;
    s.formed();
    s.node({0, 1}).history = timelines::parse_history("a:1:900:950:a@0");
    s.remember();
    s.node({0, 1}).in_sync = false;
    s.node({0, 1}).history = timelines::parse_history("a:1:300:300:a@0");
    s.remember();
    s.fail_over({0, 1});
    s.node({0, 1}).history = timelines::parse_history(as_primary);
    return condition(s.run(), "DataLost").status == ConditionStatus::kTrue;
  };
  EXPECT_TRUE(is_lost("a:2:300:350:a@0,b@300"));
  EXPECT_FALSE(is_lost("a:2:900:950:a@0,b@950"));
}

TEST(Losses, AFailoverAndBackBetweenTwoLooksIsNoRollbackOfFiles) {
  const auto is_lost = [](const char* afterwards) {
    Scene s(3, 1);
    s.formed();
    s.node({0, 0}).history = timelines::parse_history("a:1:900:900:a@0");  // it is cut off, and holds the last replies
    s.remember();
    s.node({0, 0}).history = timelines::parse_history(afterwards);
    return condition(s.run(), "DataLost").status == ConditionStatus::kTrue;
  };
  EXPECT_FALSE(is_lost("a:3:2000:2000:a@0,b@700,c@1500"));
  EXPECT_TRUE(is_lost("a:1:2000:2000:a@0,b@700,c@1500")) << "two restarts, and no election";
  EXPECT_TRUE(is_lost("a:2:2000:2000:a@0,b@700")) << "no other node has served";
}

TEST(Losses, RestartsWithoutAWriteBetweenThemLoseNothing) {
  Scene s(1, 0);
  s.formed();
  for (const char* history :
       {"a:1:900:900:a@0", "a:1:900:900:a@0,b@900", "a:1:900:900:a@0,c@900", "a:1:900:950:d@910"}) {
    s.node({0, 0}).history = timelines::parse_history(history);
    EXPECT_THAT(s.run().status.losses, testing::IsEmpty()) << history;
    s.remember();
  }
}

TEST(Losses, ALaterLossHidesNoOtherShardsAndIsShownForItsOwnDay) {
  Scene s(3, 1);
  s.formed();
  s.node({0, 0}).last_loss = NodeLoss{.kind = NodeLoss::Kind::kRestartedFromFiles, .at = s.now};
  s.remember();
  s.now += std::chrono::hours(23);
  s.node({2, 0}).last_loss = NodeLoss{.kind = NodeLoss::Kind::kPromotedOutOfSync, .at = s.now, .missed_bytes = 700};
  s.remember();
  EXPECT_THAT(condition(s.run(), "DataLost").message, HasSubstr("Shard 0 at"));
  s.now += std::chrono::hours(2);
  ASSERT_EQ(s.run().status.losses.size(), 1u);
  EXPECT_THAT(condition(s.run(), "DataLost").message, HasSubstr("lacks at least 700 bytes"));
}

TEST(Losses, AReplicaThatDroppedItsDataIsNoHeirWhileThePrimarysMayComeBack) {
  Scene s(1, 1);
  s.formed();
  NodeStatus& replica = s.node({0, 1});
  replica.in_sync = false;
  replica.keys = 0;
  replica.generation = DataGeneration();
  s.kill({0, 0});
  EXPECT_THAT(words(s.run()), testing::ElementsAre("hold NoHeir"));
}

}  // namespace
}  // namespace guccho::ops
