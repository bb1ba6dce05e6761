// Terms: a new leader makes itself known before it acts, and one that was suspended while another led changes nothing.
#include <gtest/gtest.h>

#include <algorithm>

#include "tests/unit/operator_engine/driver.h"

namespace guccho::ops {
namespace {

// A second operator over the same world.
class Rival {
 public:
  explicit Rival(Driver& driver)
      : world_(driver.world), reconciler_(Parts{world_, world_, world_, world_, driver.clock}, Driver::kOptions) {}

  void lead() {
    world_.act_as(1);
    world_.take_lead();
  }
  void rounds(int count) {
    world_.act_as(1);
    for (int i = 0; i < count; ++i) {
      last = reconciler_.reconcile({"default", "c"}, {});
      world_.step();
    }
  }
  Outcome last;

 private:
  FakeWorld& world_;
  Reconciler reconciler_;
};

TEST(Leadership, ANewLeaderTellsEveryNodeBeforeItActs) {
  Driver d(cluster_of(3, 1));
  ASSERT_TRUE(d.settle());
  for (const SimNode* node : d.world.nodes().all()) EXPECT_EQ(node->fencing_term(), 1u);
  Rival rival(d);
  rival.lead();
  const int acts = d.world.acts();
  rival.rounds(1);
  EXPECT_EQ(d.world.acts(), acts) << "nothing was to be done";
  for (const SimNode* node : d.world.nodes().all()) EXPECT_EQ(node->fencing_term(), 2u) << node->place.str();

  // A node that came since is told too.
  d.world.lose_storage({1, 1});
  rival.rounds(2);
  EXPECT_EQ(d.world.nodes().find({1, 1})->fencing_term(), 2u);
}

// The first operator is suspended right before each of the acts of a round in turn, and another one leads meanwhile.
TEST(Leadership, AThawedOperatorChangesNothing) {
  int interrupted = 0;
  for (int act = 0; act < 12; ++act) {
    Driver d(cluster_of(3, 1));
    ASSERT_TRUE(d.settle());
    for (int i = 0; i < 5; ++i) d.round();
    Rival rival(d);
    d.world.resource().spec.replicas_per_primary = 2;
    int acts = -1;
    RedisCluster stored;
    int left = act;
    const std::function<void()> suspend = [&] {
      if (left-- > 0) return void(d.world.before_act = suspend);
      rival.lead();
      rival.rounds(30);
      acts = d.world.acts();
      stored = d.world.resource();
    };
    d.world.before_act = suspend;
    d.reconciler->reconcile({"default", "c"}, {});
    d.world.before_act = nullptr;
    if (acts < 0) continue;  // the round had fewer acts
    ++interrupted;
    for (int i = 0; i < 5; ++i) {
      d.world.act_as(0);
      EXPECT_TRUE(d.reconciler->reconcile({"default", "c"}, {}).failed);
    }
    d.reconciler->flush();
    EXPECT_EQ(d.world.acts(), acts) << "interrupted at act " << act << "\n" << d.story();
    EXPECT_EQ(d.world.resource().version, stored.version);
    EXPECT_EQ(d.world.resource().status, stored.status);
    rival.rounds(50);
    EXPECT_EQ(rival.last.plan->status.replicas, 6);
  }
  EXPECT_GE(interrupted, 3);
}

// As after the loss of a Lease, whose count begins anew.
TEST(Leadership, ALeaderWhoseTermIsTooSmallOutgrowsWhatWasSeen) {
  Driver d(cluster_of(3, 1));
  for (int i = 0; i < 2; ++i) d.round();
  for (SimNode* node : d.world.nodes().all()) node->fencing_term() = 9;
  const int acts = d.world.acts();
  d.last = d.round();
  EXPECT_FALSE(d.last.failed);
  EXPECT_EQ(d.last.error, "fenced: term 9 was seen, ours is 10 now");
  EXPECT_EQ(d.world.acts(), acts);
  EXPECT_TRUE(d.settle()) << d.story();
}

TEST(Status, WhatSomebodyElseWroteCountsMoreThanTheOwnMemory) {
  Driver d(cluster_of(3, 1));
  ASSERT_TRUE(d.settle());
  for (int i = 0; i < 5; ++i) d.round();
  RedisCluster changed = d.world.resource();
  changed.status.nodes[0].zone = "written by another";
  changed.status.nodes[0].id = *NodeId::parse(std::string(40, 'e'));
  changed.status.nodes[0].slots = "0-5460";
  d.world.put_resource(changed);
  d.last = d.round();
  EXPECT_EQ(std::ranges::count(d.status().nodes, changed.status.nodes[0].id, &NodeSummary::id), 1)
      << "nothing proves that it ended";
}

}  // namespace
}  // namespace guccho::ops
