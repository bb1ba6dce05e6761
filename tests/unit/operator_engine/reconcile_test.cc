// The operator over the fake world: formation, repair, failover by proof, scaling, lost data.
#include <gtest/gtest.h>

#include <algorithm>

#include "tests/unit/operator_engine/driver.h"

namespace guccho::ops {
namespace {

// The nodes of a small cluster agree on their voters a few seconds after they have formed it.
constexpr int kRoundsForVoterList = 30;

struct Shape {
  int primaries;
  int replicas;
};

TEST(Formation, EveryShapeBecomesReady) {
  for (const Shape shape :
       {Shape{3, 1}, Shape{1, 0}, Shape{1, 1}, Shape{1, 2}, Shape{2, 1}, Shape{5, 3}, Shape{20, 1}}) {
    Driver d(cluster_of(shape.primaries, shape.replicas));
    ASSERT_TRUE(d.settle()) << shape.primaries << "+" << shape.replicas << "\n" << d.story();
    d.rounds(kRoundsForVoterList);
    EXPECT_EQ(d.status().primaries, shape.primaries);
    EXPECT_EQ(d.status().replicas, shape.primaries * shape.replicas);
    EXPECT_EQ(d.status().ready_instances, shape.primaries * (1 + shape.replicas));
    EXPECT_EQ(d.condition("ClusterFormed"), ConditionStatus::kTrue);
    EXPECT_EQ(d.condition("Degraded"), ConditionStatus::kFalse);
    const bool votes = shape.replicas > 0 && shape.primaries * (1 + shape.replicas) >= 3;
    EXPECT_EQ(d.condition("NoAutomaticFailover"), votes ? ConditionStatus::kFalse : ConditionStatus::kTrue);
    for (const NodeSummary& node : d.status().nodes) {
      EXPECT_EQ(node.role, node.instance.ordinal == 0 ? Role::kPrimary : Role::kReplica) << node.instance.str();
    }
  }
}

TEST(Formation, SettledMeansNoMoreActs) {
  Driver d(cluster_of(3, 1));
  ASSERT_TRUE(d.settle());
  const int acts = d.world.acts();
  for (int i = 0; i < 100; ++i) d.last = d.round();
  EXPECT_EQ(d.world.acts(), acts) << d.story();
}

TEST(Formation, LostAnswersAndLostCallsOnlyDelay) {
  Driver d(cluster_of(3, 2));
  d.world.faults.lose_every = 2;
  d.world.faults.drop_every = 3;
  EXPECT_TRUE(d.settle(2000)) << d.story();
}

// The operator dies with the first slots assigned, and the file is changed before the next one comes.
TEST(Formation, AnInterruptedOneIsFinishedWithItsOwnCount) {
  Driver whole(cluster_of(3, 0));
  ASSERT_TRUE(whole.settle());
  const auto& acts = whole.world.journal();
  const auto first = std::ranges::find_if(acts, [](const std::string& act) { return act.starts_with("assign_slots"); });
  ASSERT_NE(first, acts.end());

  Driver d(cluster_of(3, 0));
  d.world.faults.dies_after = static_cast<int>(first - acts.begin()) + 1;
  for (int i = 0; i < 50; ++i) d.last = d.round();
  ASSERT_EQ(d.world.journal().back(), *first);
  EXPECT_EQ(d.world.resource().status.shards, 3) << "written before it was sent";
  d.world.faults.dies_after = -1;
  d.new_operator();
  d.world.resource().spec.primaries = 6;
  for (int i = 0; i < 50 && (!d.last.plan || d.status().primaries < 3); ++i) d.last = d.round();
  EXPECT_EQ(d.status().primaries, 3) << d.story();
  EXPECT_EQ(d.world.nodes().slots_moved(), 0u) << "formed first, then changed";
  ASSERT_TRUE(d.settle()) << d.story();
  EXPECT_EQ(d.status().primaries, 6);
}

TEST(Repair, AllKilledAtOnceComeBackOnOtherPorts) {
  for (const PersistenceMode mode : {PersistenceMode::kNone, PersistenceMode::kLog}) {
    Driver d(cluster_of(3, 1, mode));
    d.world.resource().spec.config["appendfsync"] = "always";
    ASSERT_TRUE(d.settle());
    d.world.nodes().write(1000);
    for (int i = 0; i < 5; ++i) d.last = d.round();  // long enough for the status to be written
    const RedisClusterStatus before = d.status();
    for (const NodeSummary& node : before.nodes) {
      d.world.kill(node.instance);
      d.world.move_ports(node.instance);
    }
    d.last = d.round();
    EXPECT_NE(d.condition("Ready"), ConditionStatus::kTrue);
    ASSERT_TRUE(d.settle()) << d.story();
    for (size_t i = 0; i < before.nodes.size(); ++i) {
      EXPECT_EQ(d.status().nodes[i].id, before.nodes[i].id);
      EXPECT_EQ(d.status().nodes[i].slots, before.nodes[i].slots);
    }
    const bool lost = mode == PersistenceMode::kNone;
    EXPECT_EQ(d.condition("DataLost"), lost ? ConditionStatus::kTrue : ConditionStatus::kFalse) << d.story();
  }
}

TEST(Repair, OnePrimaryFailsOverByVoteAndComesBackAsReplica) {
  Driver d(cluster_of(3, 1));
  ASSERT_TRUE(d.settle());
  d.world.nodes().write(10);
  d.world.hold_down({1, 0}, true);
  d.world.kill({1, 0});
  for (int i = 0; i < 20; ++i) d.last = d.round();
  EXPECT_EQ(d.condition("Ready"), ConditionStatus::kTrue) << d.story();
  EXPECT_EQ(d.condition("Degraded"), ConditionStatus::kTrue);
  EXPECT_EQ(d.status().phase, Phase::kDegraded);
  d.world.hold_down({1, 0}, false);
  ASSERT_TRUE(d.settle()) << d.story();
  EXPECT_EQ(d.status().nodes[2].role, Role::kReplica);
  EXPECT_EQ(d.status().nodes[3].role, Role::kPrimary);
  EXPECT_EQ(d.condition("DataLost"), ConditionStatus::kFalse);
}

TEST(Repair, AFrozenNodeIsNeverForgotten) {
  Driver d(cluster_of(3, 1));
  ASSERT_TRUE(d.settle());
  const int acts = d.world.acts();
  d.world.freeze({0, 1}, true);
  d.world.faults.unknown = {{0, 1}};
  for (int i = 0; i < 100; ++i) d.last = d.round();
  EXPECT_EQ(d.world.acts(), acts) << d.story();
  EXPECT_EQ(d.condition("Degraded"), ConditionStatus::kTrue);
  d.world.faults.unknown.clear();
  d.world.freeze({0, 1}, false);
  EXPECT_TRUE(d.settle()) << d.story();
}

TEST(Repair, AReplicaWhoseStorageIsGoneIsReplaced) {
  Driver d(cluster_of(3, 1));
  ASSERT_TRUE(d.settle());
  const NodeId old = d.status().nodes[1].id;
  d.world.lose_storage({0, 1});
  d.last = d.round();
  ASSERT_TRUE(d.settle()) << d.story();
  EXPECT_NE(d.status().nodes[1].id, old);
  EXPECT_EQ(d.status().nodes.size(), 6u);
  for (SimNode* node : d.world.nodes().all()) EXPECT_FALSE(node->peers().contains(old));
  EXPECT_EQ(d.condition("DataLost"), ConditionStatus::kFalse);
}

TEST(Repair, APrimaryWhoseStorageIsGoneIsReplacedByItsReplica) {
  Driver d(cluster_of(3, 1));
  ASSERT_TRUE(d.settle());
  d.world.nodes().write(5);
  d.last = d.round();
  d.world.lose_storage({0, 0});
  d.last = d.round();
  ASSERT_TRUE(d.settle()) << d.story();
  EXPECT_EQ(d.status().nodes[1].role, Role::kPrimary);
  EXPECT_EQ(d.world.nodes().find({0, 1})->keys(), 5u);
  EXPECT_EQ(d.condition("DataLost"), ConditionStatus::kFalse);
}

TEST(Repair, APrimaryWithoutReplicaAndStorageIsReplacedAndTheLossIsSaid) {
  Driver d(cluster_of(3, 0));
  ASSERT_TRUE(d.settle());
  d.world.nodes().write(5);
  d.last = d.round();
  d.world.lose_storage({0, 0});
  d.last = d.round();
  ASSERT_TRUE(d.settle()) << d.story();
  EXPECT_EQ(d.condition("DataLost"), ConditionStatus::kTrue);
}

TEST(Repair, AShardAllOfWhoseStorageIsGoneIsReplacedAndTheLossIsSaid) {
  Driver d(cluster_of(3, 1));
  ASSERT_TRUE(d.settle());
  d.world.nodes().write(5);
  d.last = d.round();
  d.world.lose_storage({0, 0});
  d.world.lose_storage({0, 1});
  d.last = d.round();
  ASSERT_TRUE(d.settle()) << d.story();
  EXPECT_EQ(d.condition("DataLost"), ConditionStatus::kTrue);
  EXPECT_EQ(d.status().primaries, 3);
  EXPECT_EQ(d.world.nodes().find({1, 0})->keys(), 5u);
}

TEST(TakeOver, OnePlusOneByProofOfDeath) {
  RedisCluster cache = cluster_of(1, 1);
  cache.spec.acknowledge = Acknowledge::kPrimary;
  Driver d(cache);
  ASSERT_TRUE(d.settle());
  d.world.nodes().write(7);
  d.last = d.round();
  EXPECT_EQ(d.condition("NoAutomaticFailover"), ConditionStatus::kTrue);
  d.world.hold_down({0, 0}, true);
  d.world.kill({0, 0});
  for (int i = 0; i < 5; ++i) d.last = d.round();
  EXPECT_EQ(d.condition("Ready"), ConditionStatus::kTrue) << d.story();
  EXPECT_EQ(d.world.nodes().find({0, 1})->role(), Role::kPrimary);
  EXPECT_EQ(d.world.nodes().find({0, 1})->keys(), 7u);
  d.world.hold_down({0, 0}, false);
  ASSERT_TRUE(d.settle()) << d.story();
  EXPECT_EQ(d.world.nodes().find({0, 0})->role(), Role::kReplica);
}

TEST(TakeOver, NeverFromSilence) {
  Driver d(cluster_of(1, 1));
  ASSERT_TRUE(d.settle());
  d.world.nodes().write(7);
  d.last = d.round();
  d.world.freeze({0, 0}, true);
  const int acts = d.world.acts();
  for (int i = 0; i < 100; ++i) d.last = d.round();
  EXPECT_EQ(d.world.acts(), acts) << d.story();
  EXPECT_EQ(d.condition("Ready"), ConditionStatus::kFalse);
}

TEST(TakeOver, RestartedEmptyAtOnceDoesNotLoseTheShard) {
  Driver d(cluster_of(1, 1));
  ASSERT_TRUE(d.settle());
  d.world.nodes().write(7);
  d.last = d.round();
  d.world.kill({0, 0});  // the next step starts it again, without its keys
  d.world.step();
  ASSERT_TRUE(d.settle()) << d.story();
  EXPECT_EQ(d.world.nodes().find({0, 1})->role(), Role::kPrimary);
  EXPECT_EQ(d.world.nodes().find({0, 0})->keys(), 7u);
}

TEST(Scaling, ReplicasUpAndDown) {
  Driver d(cluster_of(3, 1));
  ASSERT_TRUE(d.settle());
  d.world.nodes().write(3);
  d.world.resource().spec.replicas_per_primary = 2;
  ASSERT_TRUE(d.settle()) << d.story();
  EXPECT_EQ(d.status().replicas, 6);
  // The role moves down before its place goes.
  make_primary(d, {2, 2}, {2, 1});
  d.world.resource().spec.replicas_per_primary = 0;
  ASSERT_TRUE(d.settle()) << d.story();
  EXPECT_EQ(d.status().replicas, 0);
  EXPECT_EQ(d.status().nodes.size(), 3u);
  for (const NodeSummary& node : d.status().nodes) EXPECT_EQ(node.instance.ordinal, 0);
  for (SimNode* node : d.world.nodes().all()) {
    EXPECT_EQ(node->keys(), 3u);
    EXPECT_EQ(node->peers().size(), 2u);
  }
  const auto world = d.world.observe(d.world.resource(), {});
  EXPECT_TRUE(world->left_storage.empty());
  EXPECT_EQ(d.condition("NoAutomaticFailover"), ConditionStatus::kTrue);
}

TEST(Scaling, InIsBlockedBySilenceAndGoesOnAfterwards) {
  Driver d(cluster_of(3, 2));
  ASSERT_TRUE(d.settle());
  d.world.resource().spec.replicas_per_primary = 1;
  d.world.freeze({0, 2}, true);
  for (int i = 0; i < 50; ++i) d.last = d.round();
  EXPECT_EQ(d.condition("ScaleInBlocked"), ConditionStatus::kTrue) << d.story();
  EXPECT_NE(d.world.nodes().find({0, 2}), nullptr);
  d.world.freeze({0, 2}, false);
  ASSERT_TRUE(d.settle()) << d.story();
  EXPECT_EQ(d.world.nodes().find({0, 2}), nullptr);
  EXPECT_EQ(d.condition("ScaleInBlocked"), ConditionStatus::kFalse);
}

TEST(Observation, AnIncompleteWorldStopsEverythingThatCannotBeTakenBack) {
  Driver d(cluster_of(3, 2));
  ASSERT_TRUE(d.settle());
  d.world.resource().spec.replicas_per_primary = 1;
  d.world.faults.incomplete = true;
  d.world.faults.unseen = {{1, 0}};
  const int acts = d.world.acts();
  for (int i = 0; i < 50; ++i) d.last = d.round();
  EXPECT_EQ(d.world.acts(), acts) << d.story();
}

TEST(Observation, AStaleWorldIsHarmless) {
  Driver d(cluster_of(3, 1));
  for (int i = 0; i < 200 && !d.settled(); ++i) {
    d.world.faults.stale = i % 3 == 1;
    d.last = d.round();
  }
  EXPECT_TRUE(d.settled()) << d.story();
}

// Addresses are given to others when their owner has gone.
TEST(Observation, TheAnswerOfAnotherRunIsNone) {
  Driver d(cluster_of(3, 1));
  ASSERT_TRUE(d.settle());
  const World before = *d.world.observe(d.world.resource(), {});
  d.world.kill({0, 1});
  d.world.step();
  EXPECT_FALSE(ask_nodes(before, d.world, {}).nodes.contains({0, 1}));
  EXPECT_TRUE(ask_nodes(before, d.world, {}).nodes.contains({0, 0}));
  EXPECT_TRUE(ask_nodes(*d.world.observe(d.world.resource(), {}), d.world, {}).nodes.contains({0, 1}));
}

TEST(Observation, AnUnansweredWorldFailsTheRoundAndSaysSoOnce) {
  Driver d(cluster_of(3, 1));
  ASSERT_TRUE(d.settle());
  d.world.faults.observe_fails = true;
  for (int i = 0; i < 5; ++i) {
    const Outcome outcome = d.round();
    EXPECT_TRUE(outcome.failed);
    EXPECT_FALSE(outcome.error.empty());
  }
  EXPECT_EQ(std::ranges::count(d.world.events(), std::string("ObserveFailed"), &Event::reason), 1);
}

TEST(Leadership, ADeposedOperatorDoesNothing) {
  Driver d(cluster_of(3, 1));
  d.world.depose(FencingTerm{2});
  EXPECT_TRUE(d.round().failed);
  EXPECT_EQ(d.world.acts(), 0);
}

// The planner's status has no time.
RedisClusterStatus stored_plan(Driver& d) {
  RedisClusterStatus status = d.world.resource().status;
  status.checked.reset();
  return status;
}

TEST(Status, IsWrittenOnChangeOnlyAndNotTooOften) {
  Driver d(cluster_of(3, 1));
  int rounds = 0;
  for (; !d.settled() && rounds < 300; ++rounds) d.last = d.round();
  // A round takes 100 ms, and 300 ms lie between two writes, but for the one before slots are assigned.
  EXPECT_LE(d.world.status_writes(), rounds / 3 + 2);
  for (int i = 0; i < 4; ++i) d.last = d.round();
  EXPECT_EQ(stored_plan(d), d.status());
  const int writes = d.world.status_writes();
  for (int i = 0; i < 50; ++i) d.last = d.round();
  EXPECT_EQ(d.world.status_writes(), writes);
}

TEST(Status, ListsEachNodeBeforeItIsIntroduced) {
  Driver d(cluster_of(3, 1));
  int meets = 0;
  d.world.after_act = [&] {
    if (!d.world.journal().back().starts_with("meet")) return;
    ++meets;
    EXPECT_EQ(d.world.resource().status.nodes.size(), 6U);
  };
  for (int i = 0; !d.settled() && i < 300; ++i) d.last = d.round();
  EXPECT_GE(meets, 5);
}

TEST(Status, CountsOfKeysAloneAreWrittenOnceAMinute) {
  Driver d(cluster_of(1, 1));
  ASSERT_TRUE(d.settle());
  d.rounds(kRoundsForVoterList);
  const int writes = d.world.status_writes();
  for (int i = 0; i < 650; ++i) {
    d.world.nodes().write(1);
    d.last = d.round();
  }
  EXPECT_EQ(d.world.status_writes(), writes + 1);
  EXPECT_GT(d.world.resource().status.nodes[0].keys, 500u);
}

TEST(Round, AnExceptionIsTheResourcesErrorUntilItsCauseIsGone) {
  Driver d(cluster_of(1, 1));
  ASSERT_TRUE(d.settle());
  d.world.faults.observe_throws = true;
  for (int i = 0; i < 5; ++i) d.last = d.round();
  EXPECT_TRUE(d.last.failed);
  const RedisClusterStatus& stored = d.world.resource().status;
  ASSERT_NE(stored.condition("ReconcileFailed"), nullptr);
  EXPECT_EQ(stored.condition("ReconcileFailed")->message, "the operator failed on this resource: a library threw: ?");
  EXPECT_EQ(stored.phase, Phase::kFailed);
  EXPECT_EQ(stored.nodes.size(), 2u);
  d.world.faults.observe_throws = false;
  ASSERT_TRUE(d.settle());
  EXPECT_EQ(d.status().condition("ReconcileFailed"), nullptr);
}

TEST(Status, WhatWaitsIsWrittenAtACleanStop) {
  Driver d(cluster_of(1, 0));
  for (int i = 0; i < 3; ++i) d.last = d.round();  // the second assigns slots and writes that first
  EXPECT_NE(stored_plan(d), d.status());
  d.reconciler->flush();
  EXPECT_EQ(stored_plan(d), d.status());
}

TEST(Roles, ArePublishedWhenTheyChange) {
  Driver d(cluster_of(3, 1));
  ASSERT_TRUE(d.settle());
  EXPECT_EQ(d.world.published_roles().at({1, 0}), Role::kPrimary);
  EXPECT_EQ(d.world.published_roles().at({1, 1}), Role::kReplica);
  const int writes = d.world.role_writes();
  for (int i = 0; i < 5; ++i) d.round();
  EXPECT_EQ(d.world.role_writes(), writes);
  d.world.kill({1, 0});
  d.world.hold_down({1, 0}, true);
  for (int i = 0; i < 20; ++i) d.round();
  EXPECT_EQ(d.world.published_roles().at({1, 1}), Role::kPrimary);
}

TEST(Events, EachActIsSaid) {
  Driver d(cluster_of(1, 1));
  ASSERT_TRUE(d.settle());
  for (const char* reason : {"EnsureShard", "Meet", "AssignSlots", "Replicate"}) {
    EXPECT_EQ(std::ranges::count(d.world.events(), std::string(reason), &Event::reason), 1) << reason;
  }
}

TEST(Resource, AGoneOneIsNotAskedForAgain) {
  Driver d(cluster_of(1, 0));
  const Outcome outcome = d.reconciler->reconcile({"default", "other"}, {});
  EXPECT_FALSE(outcome.failed);
  EXPECT_FALSE(outcome.again);
}

TEST(Stop, AStoppedRoundActsNoMore) {
  Driver d(cluster_of(3, 1));
  std::stop_source source;
  source.request_stop();
  EXPECT_TRUE(d.reconciler->reconcile({"default", "c"}, source.get_token()).failed);
  EXPECT_EQ(d.world.acts(), 0);
}

}  // namespace
}  // namespace guccho::ops
