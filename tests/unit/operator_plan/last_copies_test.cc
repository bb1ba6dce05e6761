// No step ends the last copy of any data, whichever part of the planner wants that step.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/unit/operator_plan/scene.h"

namespace guccho::ops {
namespace {

using testing::Contains;
using testing::HasSubstr;
using testing::Not;
using testing::StartsWith;

constexpr InstanceId kReplica{0, 1};

Scene of_pods(int replicas, bool has_volumes) {
  Scene s(1, replicas);
  s.desired.spec.persistence.mode = PersistenceMode::kLog;
  s.observed.world.has_pods = true;
  s.observed.world.revisions[0] = revision_of(s.desired);
  for (Instance& instance : s.observed.world.instances) {
    instance.keeps_files = has_volumes;
    instance.revision = revision_of(s.desired);
  }
  s.formed();
  return s;
}

// The replica's volume is on a machine that is gone, and its successor has a whole copy.
Scene with_stranded_replica() {
  Scene s = of_pods(2, /*has_volumes=*/true);
  s.desired.spec.replicas_per_primary = 1;
  s.desired.status.replacements = {{kReplica, Replacement::Why::kStranded}};
  s.silence(kReplica);
  s.instance(kReplica).life = Pending{"Unschedulable"};
  s.instance(kReplica).stranded_since = UnixMillis();
  s.prove_end(kReplica, Evidence::kContainerTerminated);
  return s;
}

TEST(LastCopies, ARolloutWaitsForSetAsideKeysThatWouldEndWithThePod) {
  for (const bool has_volumes : {false, true}) {
    Scene s = of_pods(1, has_volumes);
    s.desired.spec.config["tcp-backlog"] = "20";
    s.node(kReplica).set_aside = {{.path = "set-aside/slots-1.rdb"}};
    const Plan plan = s.run();
    EXPECT_EQ(testing::Value(words(plan), Contains(StartsWith("restart"))), has_volumes);
    EXPECT_EQ(condition(plan, "Stalled").reason, has_volumes ? "NotStalled" : "KeysSetAside");
  }
}

TEST(LastCopies, AStrandedVolumeIsReleased) {
  EXPECT_THAT(words(with_stranded_replica().run()), Contains(StartsWith("replace the volume of 0-1")));
}

TEST(LastCopies, AStrandedVolumeWithSetAsideKeysStays) {
  Scene s = with_stranded_replica();
  std::ranges::find(s.desired.status.nodes, kReplica, &NodeSummary::instance)->has_set_aside = true;
  const Plan plan = s.run();
  EXPECT_THAT(words(plan), Not(Contains(StartsWith("replace the volume"))));
  EXPECT_THAT(condition(plan, "ReplacementBlocked").message, HasSubstr("kubectl delete pvc -n default data-c-0-1"));
}

TEST(LastCopies, AStrandedVolumeStaysAfterItsShardHasLostWrites) {
  Scene s = with_stranded_replica();
  s.node({0, 0}).last_loss = NodeLoss{.kind = NodeLoss::Kind::kPromotedOutOfSync, .at = s.now};
  for (int day = 0; day < 3; ++day, s.now += std::chrono::hours(25)) {
    const Plan plan = s.run();
    EXPECT_THAT(words(plan), Not(Contains(StartsWith("replace the volume")))) << day;
    EXPECT_EQ(condition(plan, "ReplacementBlocked").reason, "LostWritesInFiles") << day;
    s.remember();
  }
}

TEST(LastCopies, TheVolumeOfASilentFormerPrimaryStaysIfRepliesWaitedForNoReplica) {
  for (const Acknowledge mode : {Acknowledge::kReplica, Acknowledge::kPrimary}) {
    Scene s = with_stranded_replica();
    s.desired.spec.acknowledge = mode;
    NodeSummary& before = *std::ranges::find(s.desired.status.nodes, kReplica, &NodeSummary::instance);
    before.role = Role::kPrimary;
    before.keys = 10;
    EXPECT_EQ(testing::Value(words(s.run()), Contains(StartsWith("replace the volume"))),
              mode == Acknowledge::kReplica);
  }
}

TEST(LastCopies, TheStorageOfARemovedPlaceStaysWithItsSetAsideKeys) {
  Scene s = of_pods(1, /*has_volumes=*/true);
  s.desired.spec.replicas_per_primary = 0;
  s.observed.world.left_storage = {s.instance(kReplica).storage};
  s.remove_place(kReplica);
  s.forgotten(kReplica);
  EXPECT_THAT(words(s.run()), Contains(StartsWith("release storage")));
  std::ranges::find(s.desired.status.nodes, kReplica, &NodeSummary::instance)->has_set_aside = true;
  EXPECT_THAT(words(s.run()),
              testing::AllOf(Not(Contains(StartsWith("release storage"))), Contains("hold KeysSetAside")));
}

}  // namespace
}  // namespace guccho::ops
