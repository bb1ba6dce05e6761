// The status of a change, as deployment tools and people read it, and the news of a round.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/unit/operator_plan/scene.h"

namespace guccho::ops {
namespace {

using std::chrono::minutes;
using testing::HasSubstr;

Scene on_pods() {
  Scene s(3, 1);
  s.observed.world.has_pods = true;
  s.formed();
  return s;
}

// The true one of Reconciling and Stalled, with its reason.
std::string verdict(const Scene& s) {
  const Plan plan = s.run();
  std::string text;
  for (const char* type : {"Reconciling", "Stalled"}) {
    const Condition& found = condition(plan, type);
    if (found.status == ConditionStatus::kTrue) text += found.type + " " + found.reason;
  }
  EXPECT_EQ(text.empty(), plan.status.phase == Phase::kReady) << text;
  return text;
}

TEST(Change, ARolloutIsUnderWayAlsoBetweenItsSteps) {
  Scene s = on_pods();
  EXPECT_EQ(verdict(s), "");
  s.desired.spec.config["tcp-backlog"] = "20";
  EXPECT_EQ(verdict(s), "Reconciling Restart");
  EXPECT_EQ(condition(s.run(), "Progressing").message, "restart c-0-1 with the current spec");
  s.instance({2, 1}).life = Terminating{};
  EXPECT_EQ(verdict(s), "Reconciling RollingOut");
  s.desired.spec.paused = true;
  EXPECT_EQ(verdict(s), "Stalled Paused");
}

TEST(Change, ARefusalStallsAtOnceAndAdviceDoesNot) {
  Scene s = on_pods();
  s.observed.world.troubles = {{"NoMemoryLimit", "NoLimit", ""}};
  EXPECT_EQ(verdict(s), "");
  s.observed.world.troubles.push_back({"PodTemplateInvalid", "PodsRefused", "hostNetwork=true"});
  EXPECT_EQ(verdict(s), "Stalled PodTemplateInvalid");
  EXPECT_EQ(condition(s.run(), "Ready").status, ConditionStatus::kTrue);
  EXPECT_EQ(condition(s.run(), "Progressing").message, "hostNetwork=true");
}

TEST(Change, NoStepIsTriedForAConfigurationThatNodesRefuse) {
  Scene s = on_pods();
  s.desired.spec.config["hertz"] = "20";
  s.observed.world.troubles = {{"ConfigInvalid", "Refused", "hertz: unknown directive"}};
  EXPECT_TRUE(s.run().steps.empty());
  EXPECT_EQ(verdict(s), "Stalled ConfigInvalid");
  s.remove_place({2, 1});
  EXPECT_EQ(condition(s.run(), "Progressing").reason, "ConfigInvalid") << "no pod is made by that spec";
}

TEST(Change, APodThatDoesNotStartStallsAfterFiveMinutesUntilTheSpecChanges) {
  Scene s = on_pods();
  s.silence({0, 1});
  s.observed.world.troubles = {{"PodUnschedulable", "Unschedulable", "no room"}};
  s.remember();
  s.now += minutes(4);
  EXPECT_EQ(verdict(s), "Reconciling InstanceSilent");
  s.now += minutes(1);
  EXPECT_EQ(verdict(s), "Stalled PodUnschedulable");
  s.remember();
  EXPECT_EQ(verdict(s), "Stalled PodUnschedulable");
  ++s.desired.generation;
  s.observed.world.troubles.clear();
  s.remember();
  EXPECT_EQ(verdict(s), "Reconciling InstanceSilent");
}

TEST(Change, NodesThatOnlyTheOperatorMissesAreUnknown) {
  Scene s = on_pods();
  s.observed.nodes.clear();
  s.observed.errors[{2, 0}] = "handshake failed";
  const Plan plan = s.run();
  EXPECT_EQ(condition(plan, "Ready").status, ConditionStatus::kUnknown);
  EXPECT_THAT(condition(plan, "Ready").message, HasSubstr("c-2-0, which runs and may serve: handshake failed"));
  EXPECT_EQ(condition(plan, "SlotsAssigned").status, ConditionStatus::kUnknown);
  EXPECT_EQ(plan.status.primaries, 3);
  s.kill({1, 0});
  EXPECT_EQ(condition(s.run(), "Ready").status, ConditionStatus::kFalse);
}

TEST(Change, AWholeCopyThatWasSetAsideIsAConditionAndATailOnlyNews) {
  Scene s = on_pods();
  s.node({1, 1}).set_aside = {{.path = "/data/set-aside/tail-1.aof", .is_tail = true, .bytes = 70, .is_recent = true}};
  EXPECT_EQ(s.run().status.condition("CopySetAside"), nullptr);
  ASSERT_EQ(s.run().news.size(), 1U);
  EXPECT_EQ(s.run().news[0].reason, "TailSetAside");
  EXPECT_FALSE(s.run().news[0].warning);
  s.node({1, 1}).set_aside = {{.path = "/data/set-aside/copy-1.rdb"}};
  EXPECT_TRUE(s.run().news.empty());
  EXPECT_THAT(condition(s.run(), "CopySetAside").message,
              HasSubstr("c-1-1 keeps keys that the cluster may lack in /data/set-aside/copy-1"));
  EXPECT_EQ(condition(s.run(), "Ready").status, ConditionStatus::kTrue);
  s.node({2, 1}).sync_error = "CopyNotSetAside: No space left on device";
  EXPECT_EQ(condition(s.run(), "CopySetAside").reason, "NoRoom");
}

TEST(Change, KeysInSlotsOfOthersAreToldOutsideOfMoves) {
  Scene s = on_pods();
  s.node({1, 0}).foreign_keys = 42;
  EXPECT_THAT(condition(s.run(), "ForeignKeys").message, HasSubstr("c-1-0 holds 42 keys"));
  s.node({1, 0}).importing = {{Slot(1), Slot(1)}};
  EXPECT_EQ(s.run().status.condition("ForeignKeys"), nullptr);
}

TEST(News, TellAFailoverAndARestartOnce) {
  Scene s = on_pods();
  const NodeStatus old_primary = s.node({0, 0});
  s.kill({0, 0});
  s.fail_over({0, 1});
  ASSERT_EQ(s.run().news.size(), 1U);
  EXPECT_EQ(s.run().news[0].message,
            "failover in shard 0 (epoch 100): c-0-1 is the primary, and c-0-0 has ended (killed by signal 9)");
  s.remember();
  EXPECT_TRUE(s.run().news.empty());

  s.observed.nodes[{0, 0}] = old_primary;
  s.fail_over({0, 1});
  s.instance({0, 0}).life = Running{};
  s.instance({0, 0}).incarnation = {"run-again"};
  s.instance({0, 0}).last_end = "OOMKilled";
  ASSERT_EQ(s.run().news.size(), 1U);
  EXPECT_EQ(s.run().news[0].message, "c-0-0 runs again after restart 1: OOMKilled");
  s.remember();
  EXPECT_TRUE(s.run().news.empty());
}

}  // namespace
}  // namespace guccho::ops
