// Rollouts over the fake world: everybody is restarted once, nobody out of turn, and an upgrade of the operator
// restarts nobody. And deletions by force, after which the old process may serve on.
#include <gtest/gtest.h>

#include <algorithm>

#include "node/base/version.h"
#include "tests/unit/operator_engine/driver.h"

namespace guccho::ops {
namespace {

int restarts(const FakeWorld& world) {
  return static_cast<int>(
      std::ranges::count_if(world.journal(), [](const std::string& act) { return act.starts_with("restart "); }));
}

std::unique_ptr<Driver> with_keys(const RedisCluster& cluster) {
  auto d = std::make_unique<Driver>(cluster);
  EXPECT_TRUE(d->settle()) << d->story();
  d->world.nodes().write(7);
  for (int i = 0; i < 5; ++i) d->last = d->round();
  return d;
}

// Rounds until the newest revision runs everywhere. At no time is more than one node away.
void roll(Driver& d) {
  const size_t nodes = d.world.nodes().all().size();
  for (int i = 0; i < 3000; ++i) {
    d.last = d.round();
    ASSERT_GE(d.world.nodes().all().size() + 1, nodes) << d.story();
    if (d.settled() && d.condition("RolloutPending") == ConditionStatus::kFalse) return;
  }
  FAIL() << d.story();
}

TEST(Rollout, ReachesEveryNodeOnceAndKeepsEveryKey) {
  for (const auto& [primaries, replicas] : {std::pair{3, 1}, std::pair{1, 1}, std::pair{2, 2}}) {
    auto d = with_keys(cluster_of(primaries, replicas));
    const int before = restarts(d->world);
    d->world.resource().spec.config["tcp-backlog"] = "20";
    ASSERT_NO_FATAL_FAILURE(roll(*d));
    EXPECT_EQ(restarts(d->world) - before, primaries * (1 + replicas)) << d->story();
    for (const SimNode* node : d->world.nodes().all()) EXPECT_EQ(node->keys(), 7u) << node->place.str();
    EXPECT_EQ(d->condition("DataLost"), ConditionStatus::kFalse);
    const World world = *d->world.observe(d->world.resource(), {});
    for (const Instance& instance : world.instances) EXPECT_EQ(instance.revision, revision_of(d->world.resource()));
  }
}

TEST(Rollout, AnUpgradeOfTheOperatorRestartsNobody) {
  auto d = with_keys(cluster_of(3, 1));
  EngineOptions newer = Driver::kOptions;
  newer.release = {.version = "9.9.9", .image = "guccho:9.9.9"};
  const int acts = d->world.acts();
  d->reconciler = std::make_unique<Reconciler>(Parts{d->world, d->world, d->world, d->world, d->clock}, newer);
  for (int i = 0; i < 50; ++i) d->last = d->round();
  EXPECT_EQ(d->world.acts(), acts) << d->story();
  EXPECT_EQ(d->status().version, release_version());
  EXPECT_EQ(d->condition("RolloutPending"), ConditionStatus::kFalse);
}

TEST(Rollout, ABadRevisionStopsAtTheFirstNodeAndTheNextOneHealsIt) {
  auto d = with_keys(cluster_of(3, 1));
  d->world.resource().spec.config["tcp-backlog"] = "bad";
  d->world.bad_revisions.insert(revision_of(d->world.resource()));
  for (int i = 0; i < 300; ++i) d->last = d->round();
  EXPECT_EQ(d->world.nodes().all().size(), 5u) << d->story();
  EXPECT_EQ(d->condition("Ready"), ConditionStatus::kTrue);
  EXPECT_EQ(d->condition("RolloutPending"), ConditionStatus::kTrue);
  d->world.resource().spec.config["tcp-backlog"] = "20";
  for (int i = 0; i < 3000 && !(d->settled() && d->condition("RolloutPending") == ConditionStatus::kFalse); ++i) {
    d->last = d->round();
  }
  EXPECT_EQ(d->condition("RolloutPending"), ConditionStatus::kFalse) << d->story();
  for (const SimNode* node : d->world.nodes().all()) EXPECT_EQ(node->keys(), 7u);
}

struct RolloutCourse {
  int rounds = 0;
  int most_shards = 0;  // that lacked a copy at one time
};

// Checks after each act and each round that every shard has its primary, and lacks at most one copy.
RolloutCourse roll_in_batches(Driver& d, bool changes_operator = false) {
  const RedisClusterSpec spec = d.world.resource().spec;
  RolloutCourse course;
  d.world.after_act = [&] {
    std::map<int, int> copies;
    std::set<int> served;
    for (const SimNode* node : d.world.nodes().all()) {
      if (node->keys() != 7) continue;
      ++copies[node->place.shard];
      if (!node->slots().empty()) served.insert(node->place.shard);
    }
    EXPECT_EQ(std::ssize(served), spec.primaries);
    int lacking = 0;
    for (const auto& [shard, count] : copies) {
      EXPECT_GE(count, spec.replicas_per_primary) << "shard " << shard;
      lacking += spec.shard_size() - count;
    }
    course.most_shards = std::max(course.most_shards, lacking);
  };
  do {
    if (changes_operator && course.rounds % 7 == 0) d.new_operator();
    d.last = d.round();
    d.world.after_act();
  } while (++course.rounds < 1000 && !(d.settled() && d.condition("RolloutPending") == ConditionStatus::kFalse));
  d.world.after_act = nullptr;
  EXPECT_TRUE(d.settled()) << d.story();
  return course;
}

TEST(Rollout, AQuarterOfTheShardsRestartAtOnce) {
  for (const auto& [primaries, at_once] : {std::pair{7, 1}, std::pair{12, 3}}) {
    auto d = with_keys(cluster_of(primaries, 1));
    d->world.resource().spec.config["tcp-backlog"] = "20";
    EXPECT_EQ(roll_in_batches(*d).most_shards, at_once);
    EXPECT_EQ(restarts(d->world), 2 * primaries);
  }
}

TEST(Rollout, BatchesKeepTheirLimitThroughLostCallsAndNewOperators) {
  auto d = with_keys(cluster_of(6, 2));
  d->world.resource().spec.max_parallel_restarts = 3;
  d->world.resource().spec.config["tcp-backlog"] = "20";
  d->world.faults.lose_every = 11;
  d->world.faults.drop_every = 17;
  EXPECT_EQ(roll_in_batches(*d, /*changes_operator=*/true).most_shards, 3);
}

TEST(Rollout, ABadRevisionReachesNoBatch) {
  auto d = with_keys(cluster_of(4, 1));
  d->world.resource().spec.max_parallel_restarts = 4;
  d->world.resource().spec.config["tcp-backlog"] = "bad";
  d->world.bad_revisions.insert(revision_of(d->world.resource()));
  for (int i = 0; i < 100; ++i) d->last = d->round();
  EXPECT_EQ(d->world.nodes().all().size(), 7U) << d->story();
  d->world.resource().spec.config["tcp-backlog"] = "20";
  EXPECT_EQ(roll_in_batches(*d).most_shards, 3);
}

TEST(Evicted, HandsItsRoleOverFirst) {
  auto d = with_keys(cluster_of(3, 1));
  d->world.evict({1, 0}, true);
  for (int i = 0; i < 20; ++i) d->last = d->round();
  EXPECT_EQ(d->world.nodes().find({1, 1})->role(), Role::kPrimary) << d->story();
  EXPECT_EQ(d->world.nodes().find({1, 0})->role(), Role::kReplica);
}

TEST(ForcedDeletion, TheSlotsOfANodeThatMayServeOnAreNotGivenAway) {
  auto d = with_keys(cluster_of(1, 0));
  d->world.replace_unseen({0, 0});
  d->world.freeze(FakeWorld::unseen({0, 0}), true);
  for (int i = 0; i < 100; ++i) {
    d->last = d->round();
    if (i == 50) d->new_operator();
  }
  EXPECT_TRUE(d->world.nodes().find({0, 0})->slots().empty()) << d->story();
  EXPECT_EQ(d->condition("Ready"), ConditionStatus::kFalse);
  d->world.end_unseen({0, 0});
  ASSERT_TRUE(d->settle()) << d->story();
  EXPECT_EQ(d->condition("DataLost"), ConditionStatus::kTrue);
}

}  // namespace
}  // namespace guccho::ops
