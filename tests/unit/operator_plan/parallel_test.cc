// How much one plan does at once in a large cluster.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/unit/operator_plan/scene.h"

namespace guccho::ops {
namespace {

class Parallel : public testing::Test {
 protected:
  Parallel() { scene_.formed(); }
  void begin_rollout() {
    scene_.desired.spec.config["tcp-backlog"] = "20";
    give_new_revision({0, 0});
    give_new_revision({0, 1});
  }
  void give_new_revision(InstanceId place) {
    scene_.instance(place).revision = scene_.observed.world.revisions[place.shard] = revision_of(scene_.desired);
  }
  // The replicas of shards 1 to `count` vote.
  void choose_voters(int count) {
    ElectorateView list{.version = 1, .can_decide = true, .chosen = true};
    for (int shard = 1; shard <= count; ++shard) list.voters.push_back(scene_.id({shard, 1}));
    for (auto& [place, node] : scene_.observed.nodes) node.electorate = list;
  }
  template <class Kind>
  std::vector<int> shards_with() const {
    std::vector<int> shards;
    for (const Step& step : scene_.run().steps) {
      if (const auto* found = std::get_if<Kind>(&step)) shards.push_back(found->at.place.shard);
    }
    return shards;
  }

  Scene scene_{16, 1};
};

TEST_F(Parallel, RestartsBeginWithOneWholeShard) {
  scene_.desired.spec.config["tcp-backlog"] = "20";
  EXPECT_EQ(shards_with<Restart>(), std::vector{0});
  give_new_revision({0, 1});
  scene_.fail_over({0, 1});
  EXPECT_EQ(shards_with<Restart>(), std::vector{0});
  give_new_revision({0, 0});
  EXPECT_EQ(shards_with<Restart>(), (std::vector{1, 2, 3, 4}));
  scene_.desired.spec.max_parallel_restarts = 2;
  EXPECT_EQ(shards_with<Restart>(), (std::vector{1, 2}));
}

TEST_F(Parallel, TheVotersKeepAMajorityAndOneMore) {
  begin_rollout();
  choose_voters(7);
  EXPECT_EQ(shards_with<Restart>(), (std::vector{1, 2, 8, 9}));
  scene_.node({5, 0}).electorate.voters.back() = node_id(999);
  EXPECT_EQ(shards_with<Restart>(), (std::vector{1, 7, 8, 9})) << "one primary's list has a silent voter";
  choose_voters(3);
  EXPECT_EQ(shards_with<Restart>(), (std::vector{1, 4, 5, 6}));
}

TEST_F(Parallel, OrderedRestartsCountBeforeTheyShow) {
  begin_rollout();
  choose_voters(7);
  scene_.remember();
  choose_voters(1);
  EXPECT_EQ(shards_with<Restart>(), (std::vector{1, 2, 8, 9}));
}

TEST_F(Parallel, AFailoverIsTheOnlyStep) {
  begin_rollout();
  give_new_revision({2, 1});
  give_new_revision({3, 1});
  EXPECT_EQ(shards_with<Failover>(), std::vector{2});
  EXPECT_EQ(scene_.run().steps.size(), 1U);
}

TEST_F(Parallel, ReplicasThatCannotSyncGetTheCorrectedSpecInTurn) {
  begin_rollout();
  for (const int shard : {5, 6, 7}) scene_.node({shard, 1}).in_sync = false;
  EXPECT_EQ(shards_with<Restart>(), std::vector{5});
  give_new_revision({5, 1});
  EXPECT_TRUE(shards_with<Restart>().empty());
}

TEST_F(Parallel, MovesKeepToTheirLimit) {
  scene_.desired.spec.primaries = 8;
  EXPECT_EQ(shards_with<MoveSlots>().size(), 4U);
  scene_.desired.spec.slot_moves.max_parallel = 6;
  EXPECT_EQ(shards_with<MoveSlots>().size(), 6U);
  scene_.node({15, 0}).migration = Migration{.id = "running", .target = scene_.id({0, 0})};
  EXPECT_EQ(shards_with<MoveSlots>().size(), 5U);
}

TEST_F(Parallel, GossipIntroducesMostPairs) {
  for (auto& [place, node] : scene_.observed.nodes) {
    if (place != InstanceId{0, 0}) peers_of(node).resize(1);
  }
  EXPECT_EQ(shards_with<Meet>().size(), 16U);
}

TEST_F(Parallel, TheWarningAboutOneMachineCountsTheChosenVoters) {
  for (Instance& instance : scene_.observed.world.instances) instance.host_name = instance.id.ordinal == 0 ? "a" : "b";
  choose_voters(7);
  EXPECT_THAT(condition(scene_.run(), "PlacementLimited").message, testing::StartsWith("7 of 7 voting nodes run on b"));
}

}  // namespace
}  // namespace guccho::ops
