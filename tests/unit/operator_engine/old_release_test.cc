// A cluster of a release before kOldestRelease stays untouched, and only its status says so.
#include <gmock/gmock.h>

#include "tests/unit/operator_engine/driver.h"

namespace guccho::ops {
namespace {

using testing::AllOf;
using testing::HasSubstr;
using testing::StartsWith;

constexpr const char* kOld = "0.4.0";

class OldRelease : public testing::Test, protected Driver {
 protected:
  OldRelease() : Driver(cluster_of(2, 1, PersistenceMode::kLog)) {
    world.pods = {.claims = true, .machines = {"a", "b", "c"}};
    world.resource().spec.persistence.storage.size = "1Gi";
  }

  void edit(const std::function<void(RedisClusterSpec&)>& change) {
    RedisCluster cluster = world.resource();
    change(cluster.spec);
    ++cluster.generation;
    world.put_resource(cluster);
  }
  void form() {
    ASSERT_TRUE(settle()) << story();
    rounds(5);
  }
  // As if the operator of the old release had made the cluster. Another operator then takes over.
  void make_old() {
    world.old_revisions.insert(revision_of(world.resource()));
    world.resource().status.version = kOld;
    set_programs(kOld);
    world.take_lead();
  }
  void set_programs(const char* version) {
    for (SimNode* node : world.nodes().all()) node->version = version;
  }
  void freeze_all(bool frozen) {
    for (const SimNode* node : world.nodes().all()) world.freeze(node->place, frozen);
  }
  // Plays rounds in which a new operator may change only the conditions. Returns "Reason: message" of the stored
  // condition.
  std::string refusal_after_rounds() {
    new_operator();
    const auto writes = [this] { return std::tuple(world.acts(), world.charges(), world.role_writes()); };
    const auto before = writes();
    RedisClusterStatus expected = world.resource().status;
    rounds(10);
    EXPECT_EQ(writes(), before) << story();
    const RedisClusterStatus& stored = world.resource().status;
    expected.conditions = stored.conditions;
    if (expected.phase == Phase::kReady) expected.phase = Phase::kReconciling;
    expected.observed_generation = stored.observed_generation;
    EXPECT_TRUE(stored == expected);
    const Condition* refusal = stored.condition("ReleaseTooOld");
    if (refusal == nullptr) return "";
    EXPECT_EQ(stored.condition("Stalled")->status, ConditionStatus::kTrue);
    return refusal->reason + ": " + refusal->message;
  }
  void expect_managed() {
    ASSERT_TRUE(settle(1000)) << story();
    EXPECT_EQ(status().condition("ReleaseTooOld"), nullptr);
  }
};

TEST_F(OldRelease, ItsNodesGetNoOrderAndNoRepair) {
  form();
  make_old();
  const uint64_t term = world.nodes().find({0, 0})->fencing_term();
  world.scale_by_hand(1, 1);
  edit([](RedisClusterSpec& spec) { spec.primaries = 3; });
  EXPECT_THAT(refusal_after_rounds(), AllOf(StartsWith("OldNodes: c-0-0 runs 0.4.0."), HasSubstr("through 0.5.0")));
  EXPECT_EQ(world.nodes().find({0, 0})->fencing_term(), term);
  EXPECT_EQ(world.resource().status.observed_generation, world.resource().generation);
  EXPECT_EQ(std::ranges::count(world.events(), "ReleaseTooOld", &Event::reason), 1);
}

TEST_F(OldRelease, ARaisedVersionBeginsNoRolloutWhileTheNodesAreSilent) {
  form();
  make_old();
  freeze_all(true);
  edit([](RedisClusterSpec& spec) { spec.version = "0.5.0"; });
  EXPECT_THAT(refusal_after_rounds(), StartsWith("OldNodes: c-0-0 does not answer"));
}

TEST_F(OldRelease, AHibernatedClusterDoesNotWake) {
  form();
  edit([](RedisClusterSpec& spec) { spec.hibernate = true; });
  for (int i = 0; i < 500 && world.resource().status.phase != Phase::kHibernated; ++i) rounds(1);
  ASSERT_EQ(world.resource().status.phase, Phase::kHibernated) << story();
  make_old();
  edit([](RedisClusterSpec& spec) {
    spec.hibernate = false;
    spec.version = "0.5.0";
  });
  EXPECT_THAT(refusal_after_rounds(), StartsWith("OldNodes: a StatefulSet"));
}

TEST_F(OldRelease, AnUnfinishedRolloutWaitsUntilTheLastNodeIsNew) {
  form();
  const std::string first = revision_of(world.resource());
  edit([](RedisClusterSpec& spec) {
    spec.version = "0.5.0";
    spec.update_strategy = UpdateStrategy::kOnDelete;
  });
  for (const InstanceId place : {InstanceId{0, 1}, InstanceId{0, 0}, InstanceId{1, 0}}) {
    rounds(60);
    world.delete_pod(place);
  }
  rounds(60);
  ASSERT_EQ(world.instance({1, 1}).revision, first);
  world.old_revisions.insert(first);
  world.nodes().find({1, 1})->version = kOld;
  EXPECT_THAT(refusal_after_rounds(), StartsWith("OldNodes: c-1-1 runs 0.4.0."));
  world.freeze({1, 1}, true);
  EXPECT_THAT(refusal_after_rounds(), StartsWith("OldNodes: c-1-1 does not answer"));
  world.freeze({1, 1}, false);
  world.delete_pod({1, 1});
  expect_managed();
}

TEST_F(OldRelease, AnEditThatAsksForItIsRefusedAndCanBeTakenBack) {
  form();
  const int acts = world.acts();
  edit([](RedisClusterSpec& spec) { spec.version = kOld; });
  EXPECT_THAT(refusal_after_rounds(), StartsWith("OldVersion: spec.version is 0.4.0."));
  edit([](RedisClusterSpec& spec) { spec.version.clear(); });
  expect_managed();
  EXPECT_EQ(world.acts(), acts);
}

TEST_F(OldRelease, ANewResourceThatAsksForItGetsNothingUntilItIsCorrected) {
  edit([](RedisClusterSpec& spec) { spec.version = kOld; });
  EXPECT_THAT(refusal_after_rounds(), StartsWith("OldVersion: spec.version is 0.4.0."));
  edit([](RedisClusterSpec& spec) { spec.version.clear(); });
  expect_managed();
  EXPECT_EQ(status().version, release_version());
}

TEST_F(OldRelease, AStoredStatusAloneAsksForIt) {
  world.resource().status.observed_generation = 1;
  EXPECT_THAT(refusal_after_rounds(), StartsWith("OldVersion: status.version is 0.1.0."));
}

TEST_F(OldRelease, NeitherATagNorASilentNodeIsTakenForIt) {
  edit([](RedisClusterSpec& spec) { spec.image = "mine/guccho:0.1.0"; });
  form();
  freeze_all(true);
  rounds(5);
  EXPECT_EQ(status().condition("ReleaseTooOld"), nullptr);
  freeze_all(false);
  world.old_revisions.insert(revision_of(world.resource()));
  world.freeze({0, 1}, true);
  rounds(5);
  EXPECT_EQ(status().condition("ReleaseTooOld"), nullptr) << "the other pods of that kind answer as new";
}

TEST_F(OldRelease, TheCanaryOfAWrongImageIsReplacedOnceTheSpecIsCorrected) {
  form();
  edit([](RedisClusterSpec& spec) { spec.image = "guccho:wrong"; });
  const std::string wrong = revision_of(world.resource());
  const auto has_started = [&] { return world.instance({0, 1}).revision == wrong && world.nodes().find({0, 1}); };
  for (int i = 0; i < 100 && !has_started(); ++i) rounds(1);
  ASSERT_TRUE(has_started()) << story();
  world.nodes().find({0, 1})->version = kOld;
  rounds(5);
  EXPECT_THAT(refusal_after_rounds(), StartsWith("OldNodes: c-0-1 runs 0.4.0."));
  edit([](RedisClusterSpec& spec) { spec.image.clear(); });
  expect_managed();
  EXPECT_EQ(world.nodes().find({0, 1})->version, release_version());
}

TEST_F(OldRelease, ItsDeletionProtectionCanBeSwitchedOff) {
  edit([](RedisClusterSpec& spec) { spec.deletion_protection = true; });
  form();
  make_old();
  EXPECT_NE(refusal_after_rounds(), "");
  ASSERT_TRUE(world.resource().status.ownerless);
  edit([](RedisClusterSpec& spec) { spec.deletion_protection = false; });
  rounds(10);
  EXPECT_EQ(world.journal().back(), "restore_owners");
  EXPECT_FALSE(world.resource().status.ownerless);
}

TEST_F(OldRelease, LocalProcessesAreOldOnlyUntilTheyHaveEnded) {
  world.pods.reset();
  form();
  make_old();
  freeze_all(true);
  edit([](RedisClusterSpec& spec) { spec.version = release_version(); });
  EXPECT_THAT(refusal_after_rounds(), StartsWith("OldNodes: 0-0 does not answer"));
  freeze_all(false);
  EXPECT_THAT(refusal_after_rounds(), AllOf(StartsWith("OldNodes: 0-0 runs 0.4.0."), HasSubstr("guccho down")));
  set_programs("0.5.0");
  world.freeze({1, 1}, true);
  EXPECT_THAT(refusal_after_rounds(), StartsWith("OldNodes: 1-1 does not answer"));
  world.kill({1, 1});
  expect_managed();
}

}  // namespace
}  // namespace guccho::ops
