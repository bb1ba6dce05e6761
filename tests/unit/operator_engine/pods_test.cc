// The operator over pods and machines: restarts without replicas, moves between machines, a lost majority, and storage
// that outlived its resource.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>

#include "tests/unit/operator_engine/driver.h"

namespace guccho::ops {
namespace {

using testing::Contains;
using testing::HasSubstr;
using testing::Not;

class Pods : public testing::Test {
 protected:
  static constexpr uint64_t kKeysEach = 30;

  void start(int primaries, int replicas, bool claims, std::set<std::string> machines = {"a", "b", "c"}) {
    RedisCluster cluster = cluster_of(primaries, replicas, claims ? PersistenceMode::kLog : PersistenceMode::kNone);
    cluster.spec.placement.spread = true;
    d = std::make_unique<Driver>(cluster);
    d->world.pods = FakeWorld::Pods();
    d->world.pods->claims = claims;
    d->world.pods->machines = std::move(machines);
    ASSERT_TRUE(d->settle()) << d->story();
    d->world.nodes().write(kKeysEach);
    play(5);
    acts_before_ = d->world.journal().size();
  }

  void play(int rounds) const {
    for (; rounds > 0; --rounds) d->last = d->round();
  }

  // Returns the fewest running copies that a shard's keys had meanwhile.
  int fewest_copies_in(int rounds) const {
    int fewest = 100;
    for (; rounds > 0; --rounds) {
      d->last = d->reconciler->reconcile({"default", "c"}, {});
      for (int shard = 0; shard < spec().primaries; ++shard) {
        const auto holds = [&](const SimNode* node) { return node->place.shard == shard && node->keys() == kKeysEach; };
        fewest = std::min(fewest, static_cast<int>(std::ranges::count_if(d->world.nodes().all(), holds)));
      }
      d->world.step();
    }
    return fewest;
  }

  RedisClusterSpec& spec() const { return d->world.resource().spec; }
  std::vector<std::string> acts() const {
    return {d->world.journal().begin() + static_cast<long>(acts_before_), d->world.journal().end()};
  }
  long restarts() const {
    return std::ranges::count_if(acts(), [](const std::string& act) { return act.starts_with("restart"); });
  }
  std::vector<std::string> events() const {
    std::vector<std::string> out;
    for (const Event& event : d->world.events()) out.push_back(event.message);
    return out;
  }
  void expect_whole(uint64_t keys) const {
    ASSERT_TRUE(d->settle(1500)) << d->story();
    uint64_t served = 0;
    for (const SimNode* node : d->world.nodes().all()) served += node->slots().empty() ? 0 : node->keys();
    EXPECT_EQ(served, keys) << d->story();
    EXPECT_EQ(d->world.nodes().all().size(), static_cast<size_t>(spec().total())) << d->story();
  }

  std::unique_ptr<Driver> d;

 private:
  size_t acts_before_ = 0;
};

TEST_F(Pods, ShardsWithoutReplicasGetOneForTheirRestart) {
  start(2, 0, /*claims=*/false);
  spec().config["tcp-backlog"] = "20";
  EXPECT_EQ(fewest_copies_in(400), 1);
  expect_whole(2 * kKeysEach);
  EXPECT_EQ(restarts(), 2) << "the extra replicas start with the new spec";
  EXPECT_EQ(d->condition("DataLost"), ConditionStatus::kFalse);
  EXPECT_THAT(events(), Contains("c-1-0 runs again after restart 1: Rollout"));
  EXPECT_THAT(events(), Contains(HasSubstr("c-0-1 is the primary, and c-0-0 is its replica now")));
}

TEST_F(Pods, WithAPauseTheyRestartFromTheirFiles) {
  start(2, 0, /*claims=*/true);
  spec().allow_pause = true;
  spec().config["tcp-backlog"] = "20";
  expect_whole(2 * kKeysEach);
  EXPECT_EQ(restarts(), 2);
  EXPECT_THAT(acts(), Not(Contains("ensure_shard 0 2")));
}

TEST_F(Pods, EachValueOfTheAnnotationRestartsEveryNodeOnce) {
  start(2, 1, /*claims=*/false);
  d->world.resource().restart = "now";
  play(10);
  d->new_operator();
  EXPECT_EQ(fewest_copies_in(400), 1);
  expect_whole(2 * kKeysEach);
  EXPECT_EQ(restarts(), 4);
  d->world.restart_by_hand(1);
  expect_whole(2 * kKeysEach);
  EXPECT_EQ(restarts(), 6);
}

TEST_F(Pods, AReplicaMovesToTheMachineThatCameBack) {
  start(3, 1, /*claims=*/false, {"a", "b"});
  EXPECT_EQ(d->condition("PlacementLimited"), ConditionStatus::kTrue);
  d->world.pods->machines.insert("c");
  EXPECT_EQ(fewest_copies_in(300), 2);
  expect_whole(3 * kKeysEach);
  EXPECT_EQ(d->condition("PlacementLimited"), ConditionStatus::kFalse) << d->story();
  EXPECT_THAT(acts(), Contains(testing::StartsWith("replace_volume")).Times(1));
}

TEST_F(Pods, WhereAllVoteAReplicaMoves) {
  start(1, 2, /*claims=*/false, {"a", "b"});
  d->world.pods->machines.insert("c");
  EXPECT_EQ(fewest_copies_in(200), 3);
  EXPECT_EQ(d->condition("PlacementLimited"), ConditionStatus::kFalse) << d->story();
}

TEST_F(Pods, NoPodMovesWhereThatWouldNotHelp) {
  start(4, 1, /*claims=*/false, {"a", "b"});
  d->world.pods->machines.insert("c");
  play(100);
  EXPECT_THAT(acts(), Not(Contains(testing::StartsWith("start_successor")))) << "four primaries need four machines";
}

TEST_F(Pods, ReplicasTakeOverFromAMajorityThatIsProvenGone) {
  for (const bool claims : {false, true}) {
    start(3, 1, claims, {"a", "b"});
    std::map<std::string, int> primaries;
    for (const NodeSummary& node : d->status().nodes) primaries[node.machine] += node.slots.empty() ? 0 : 1;
    const std::string crowded = primaries["a"] >= 2 ? "a" : "b";
    d->world.lose_machine(crowded);
    play(50);
    EXPECT_EQ(d->condition("Ready"), ConditionStatus::kFalse) << "containers that only crashed get their time";
    play(150);
    EXPECT_EQ(d->condition("Ready"), ConditionStatus::kTrue) << d->story();
    EXPECT_EQ(d->status().condition("DataLost")->reason, "MajorityLost");
    d->world.pods->machines.insert(crowded);
    expect_whole(3 * kKeysEach);
  }
}

TEST_F(Pods, RetainedClaimsOfMoreNodesAllStart) {
  start(3, 1, /*claims=*/true);
  d->world.hold_down({1, 0}, true);
  d->world.kill({1, 0});
  play(10);
  ASSERT_FALSE(d->world.nodes().find({1, 1})->slots().empty());
  for (int shard = 0; shard < 3; ++shard) d->world.scale_by_hand(shard, 0);
  d->world.step();
  RedisCluster again = cluster_of(1, 0, PersistenceMode::kLog);
  again.uid = "uid-2";
  d->world.put_resource(again);
  expect_whole(3 * kKeysEach);
}

}  // namespace
}  // namespace guccho::ops
