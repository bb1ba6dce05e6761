// The operator replaces members over real cluster cores, for each reason, and with claims of an earlier cluster around.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <climits>

#include "tests/unit/operator_engine/driver.h"

namespace guccho::ops {
namespace {

using testing::Contains;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::Not;
using testing::StartsWith;

class Replacements : public testing::Test {
 protected:
  static constexpr uint64_t kKeysEach = 30;
  static constexpr int kReplaceAfterRounds = 30;

  static RedisCluster with_volumes(int primaries, int replicas) {
    RedisCluster cluster = cluster_of(primaries, replicas, PersistenceMode::kLog);
    cluster.spec.persistence.storage = {.size = "1Gi", .storage_class = "slow"};
    cluster.spec.placement.replace_after_seconds = kReplaceAfterRounds / 10;
    return cluster;
  }

  void start(const RedisCluster& cluster, FakeWorld::Pods pods = {.machines = {"a", "b", "c"}}) {
    d_ = std::make_unique<Driver>(cluster);
    pods.local_volumes = true;
    world().pods = std::move(pods);
    ASSERT_TRUE(d_->settle()) << d_->story();
    world().nodes().write(kKeysEach);
    d_->rounds(30);
    acts_before_ = world().journal().size();
  }

  FakeWorld& world() const { return d_->world; }
  RedisClusterSpec& spec() const { return world().resource().spec; }
  std::vector<std::string> acts() const {
    return {world().journal().begin() + static_cast<long>(acts_before_), world().journal().end()};
  }
  long count(std::string_view act) const {
    return std::ranges::count_if(acts(), [&](const std::string& each) { return each.starts_with(act); });
  }
  std::string message_of(const std::string& type) const {
    const Condition* condition = d_->status().condition(type);
    return condition != nullptr && condition->status == ConditionStatus::kTrue ? condition->message : "";
  }
  InstanceId place_of(Role role) const {
    return std::ranges::find(d_->status().nodes, role, &NodeSummary::role)->instance;
  }

  // The fewest running copies that a shard has.
  long copies() const {
    long fewest = LONG_MAX;
    for (int shard = 0; shard < spec().primaries; ++shard) {
      const auto holds = [&](const SimNode* node) { return node->place.shard == shard && node->keys() == kKeysEach; };
      fewest = std::min<long>(fewest, std::ranges::count_if(world().nodes().all(), holds));
    }
    return fewest;
  }

  // Returns the fewest copies that there were meanwhile.
  long fewest_copies_in(int rounds) const {
    long fewest = LONG_MAX;
    for (; rounds > 0; --rounds) {
      d_->rounds(1);
      fewest = std::min(fewest, copies());
    }
    return fewest;
  }

  void expect_whole() const {
    ASSERT_TRUE(d_->settle(1000)) << d_->story();
    d_->rounds(10);
    EXPECT_EQ(copies(), spec().shard_size()) << d_->story();
    EXPECT_EQ(std::ssize(world().nodes().all()), spec().total()) << d_->story();
    EXPECT_EQ(std::ssize(world().claims()), spec().total()) << d_->story();
    EXPECT_EQ(message_of("DataLost"), "");
    EXPECT_TRUE(world().nodes().cluster.ok()) << d_->story();
  }

  std::unique_ptr<Driver> d_;

 private:
  size_t acts_before_ = 0;
};

TEST_F(Replacements, APrimaryIsReplacedByHandWithoutOneCopyFewer) {
  start(with_volumes(1, 1));
  const NodeId before = world().nodes().find({0, 0})->id();
  world().ask_for_replacement({0, 0}, true);
  EXPECT_EQ(fewest_copies_in(300), 2);
  expect_whole();
  EXPECT_NE(world().nodes().find({0, 0})->id(), before);
  EXPECT_EQ(count("replace_volume"), 1);
}

TEST_F(Replacements, TheClassChangesWhereRequiredPlacementLeavesNoFreeMachine) {
  RedisCluster cluster = with_volumes(1, 2);
  cluster.spec.placement.required = true;
  start(cluster);
  spec().persistence.storage.storage_class = "fast";
  EXPECT_EQ(fewest_copies_in(600), 3);
  expect_whole();
  for (const auto& [place, claim] : world().claims()) EXPECT_EQ(claim.storage_class, "fast") << place.str();
}

TEST_F(Replacements, TheShardsStayInBothZones) {
  start(with_volumes(2, 1),
        {.machines = {"a", "b", "c", "d"}, .zones = {{"a", "1"}, {"b", "1"}, {"c", "2"}, {"d", "2"}}});
  spec().persistence.storage.storage_class = "fast";
  EXPECT_EQ(fewest_copies_in(800), 2);
  expect_whole();
  EXPECT_EQ(count("replace_volume"), 4);
  for (const int shard : {0, 1}) EXPECT_NE(world().instance({shard, 0}).zone, world().instance({shard, 1}).zone);
}

TEST_F(Replacements, FirstVolumesBringTheNewModeWithoutFurtherRestarts) {
  start(cluster_of(1, 1), {.machines = {"a", "b", "c"}});
  spec().persistence = {.mode = PersistenceMode::kLog, .storage = {.size = "1Gi"}};
  EXPECT_EQ(fewest_copies_in(300), 2);
  expect_whole();
  EXPECT_EQ(count("restart"), 0);
}

TEST_F(Replacements, FirstVolumesOfAMisspeltClassEndNoPod) {
  start(cluster_of(1, 1), {.machines = {"a", "b", "c"}, .missing_classes = {"fsat"}});
  spec().persistence = {.mode = PersistenceMode::kLog, .storage = {.size = "1Gi", .storage_class = "fsat"}};
  EXPECT_EQ(fewest_copies_in(200), 2);
  EXPECT_EQ(count("start_successor"), 1);
  EXPECT_EQ(count("restart") + count("replace_"), 0);
  spec().persistence.storage.storage_class = "fast";
  d_->rounds(100);
  expect_whole();
  for (const auto& [place, claim] : world().claims()) EXPECT_EQ(claim.storage_class, "fast") << place.str();
}

TEST_F(Replacements, TheOnlyCopyLeavesADrainedMachine) {
  start(with_volumes(1, 0));
  const std::string machine = world().instance({0, 0}).host_name;
  world().drain_machine(machine);
  EXPECT_EQ(fewest_copies_in(300), 1);
  expect_whole();
  EXPECT_NE(world().instance({0, 0}).host_name, machine);
}

TEST_F(Replacements, AShardReturnsToNoReplicasWhileItsFirstPodIsStranded) {
  start(with_volumes(1, 1));
  spec().placement.replace_after_seconds = 3600;
  world().drain_machine(world().instance({0, 0}).host_name);
  d_->rounds(50);
  spec().replicas_per_primary = 0;
  spec().placement.replace_after_seconds = 1;
  EXPECT_EQ(fewest_copies_in(300), 1);
  expect_whole();
}

TEST_F(Replacements, AMachineThatReturnsInTimeKeepsItsVolumes) {
  start(with_volumes(1, 1));
  const std::string machine = world().instance(place_of(Role::kReplica)).host_name;
  world().drain_machine(machine);
  d_->rounds(kReplaceAfterRounds - 5);
  EXPECT_THAT(message_of("Progressing"), HasSubstr("guccho.io/replace=true"));
  world().restore_machine(machine);
  expect_whole();
  EXPECT_THAT(acts(), Not(Contains(StartsWith("start_successor"))));
}

TEST_F(Replacements, ARevisionThatNoMachineTakesCostsNoVolume) {
  start(with_volumes(1, 1));
  spec().config["tcp-backlog"] = "20";
  world().pods->unschedulable = {revision_of(world().resource())};
  d_->rounds(200);
  EXPECT_EQ(count("restart"), 1);
  EXPECT_EQ(count("start_successor"), 0);
}

TEST_F(Replacements, ASilentMachineGetsSuccessorsAndOnlyProofReleasesItsVolumes) {
  start(with_volumes(3, 1));
  world().silence_machine("a");
  d_->rounds(300);
  EXPECT_EQ(copies(), 2) << d_->story();
  EXPECT_EQ(count("start_successor"), 2);
  EXPECT_EQ(count("replace_volume") + count("forget"), 0);
  d_->new_operator();
  world().lose_machine("a");
  EXPECT_EQ(fewest_copies_in(400), 2);
  expect_whole();
  EXPECT_EQ(count("replace_volume"), 2);
}

TEST_F(Replacements, ASuccessorLeavesWhenTheSilentMachineReturns) {
  start(with_volumes(3, 1));
  world().silence_machine("a");
  d_->rounds(300);
  world().restore_machine("a");
  expect_whole();
  EXPECT_EQ(count("replace_volume"), 0);
}

TEST_F(Replacements, AVolumeWaitsForItsMachineIfNoOtherKeepsThePodsApart) {
  start(with_volumes(1, 2));
  const InstanceId stranded = place_of(Role::kReplica);
  world().drain_machine(world().instance(stranded).host_name);
  d_->rounds(300);
  EXPECT_EQ(copies(), 3);
  EXPECT_EQ(count("replace_volume"), 0);
  world().restore_machine("d");
  expect_whole();
  EXPECT_EQ(world().instance(stranded).host_name, "d");
}

TEST_F(Replacements, TheVolumeOfAPrimaryWithoutAHeirStays) {
  start(with_volumes(1, 1));
  const std::string machine = world().instance(place_of(Role::kPrimary)).host_name;
  world().lose_machine(machine);
  d_->rounds(300);
  EXPECT_THAT(acts(), IsEmpty());
  world().restore_machine(machine);
  ASSERT_TRUE(d_->settle(1000)) << d_->story();
  EXPECT_EQ(copies(), 2);
}

TEST_F(Replacements, ACopyLeavesTheMachineThatItShares) {
  RedisCluster cluster = with_volumes(1, 1);
  cluster.spec.placement.spread = true;
  start(cluster, {.machines = {"a"}});
  world().restore_machine("b");
  EXPECT_EQ(fewest_copies_in(300), 2);
  expect_whole();
  EXPECT_NE(world().instance({0, 0}).host_name, world().instance({0, 1}).host_name);
}

TEST_F(Replacements, ASuccessorThatIsThePrimaryComesBackAfterItsDeletion) {
  start(with_volumes(1, 0));
  world().ask_for_replacement({0, 0}, true);
  for (int round = 0; round < 300 && count("replace_volume") == 0; ++round) d_->rounds(1);
  world().delete_pod({0, 1});
  d_->rounds(50);
  expect_whole();
}

TEST_F(Replacements, LeftoverClaimsStopFirstVolumesBeforeAnyPodEnds) {
  start(cluster_of(1, 1));
  world().foreign_claims = {{0, 0}, {0, 1}};
  spec().persistence = {.mode = PersistenceMode::kLog, .storage = {.size = "1Gi"}};
  d_->rounds(100);
  EXPECT_EQ(count("restart") + count("replace_") + count("start_successor"), 0);
  EXPECT_THAT(message_of("Stalled"), HasSubstr("kubectl -n default delete pvc data-c-0-0 data-c-0-1"));
  world().foreign_claims.clear();
  d_->rounds(100);
  expect_whole();
}

TEST_F(Replacements, LeftoverClaimsStopAScaleOut) {
  start(with_volumes(1, 1));
  world().foreign_claims = {{0, 2}, {1, 1}};
  spec().primaries = spec().replicas_per_primary = 2;
  d_->rounds(50);
  EXPECT_THAT(acts(), IsEmpty());
  EXPECT_THAT(message_of("ForeignVolume"), HasSubstr("data-c-0-2 data-c-1-1"));
}

}  // namespace
}  // namespace guccho::ops
