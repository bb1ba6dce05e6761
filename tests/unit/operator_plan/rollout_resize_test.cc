// A rollout that changes only resources: who is resized next, and who is restarted all the same.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/unit/operator_plan/scene.h"

namespace guccho::ops {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::StartsWith;

// The memory limit of a formed cluster has doubled, and its shards have the new revision.
class Resizes : public testing::Test {
 protected:
  static constexpr uint64_t kOld = uint64_t{256} << 20;

  void form(int primaries) {
    s = Scene(primaries, 1);
    s.formed();
    s.desired.spec.resources.limits.memory = "512Mi";
    s.observed.world.memory_limit = 2 * kOld;
    s.observed.world.at = s.now;
    for (auto& [place, node] : s.observed.nodes) {
      node.memory = NodeMemory{.limit = kOld, .maxmemory = kOld / 4 * 3};
      s.instance(place).resizing.state = Resizing::State::kPossible;
      s.observed.world.revisions[place.shard] = revision_of(s.desired);
    }
  }
  void reach(InstanceId place, Resizing::State state) { s.instance(place).resizing = {.state = state, .began = s.now}; }
  void finish(InstanceId place) {
    s.instance(place).resizing = {};
    s.instance(place).revision = revision_of(s.desired);
  }
  std::string progress() const { return condition(s.run(), "RolloutPending").message; }

  Scene s{1, 1};
};

TEST_F(Resizes, ShardsGoSideBySideAndEachPrimaryAfterItsReplica) {
  form(2);
  EXPECT_THAT(words(s.run()), ElementsAre(StartsWith("resize 0-1"), StartsWith("resize 1-1")));
  reach({0, 1}, Resizing::State::kAsked);
  finish({1, 1});
  EXPECT_THAT(words(s.run()), ElementsAre(StartsWith("resize 1-0")));
  EXPECT_EQ(progress(), "1 of 4 have the new resources: 0-1 is resized in place");
}

TEST_F(Resizes, TheShardGetsTheRevisionFirst) {
  form(1);
  s.observed.world.revisions[0] = s.instance({0, 0}).revision;
  EXPECT_THAT(words(s.run()), ElementsAre(StartsWith("have 2 instances in shard 0")));
}

TEST_F(Resizes, OneEndsOnlyWhenTheNodeTellsTheNewLimit) {
  form(1);
  reach({0, 1}, Resizing::State::kApplied);
  EXPECT_THAT(words(s.run()), IsEmpty());
  EXPECT_EQ(condition(s.run(), "Progressing").status, ConditionStatus::kTrue);
  s.node({0, 1}).memory.limit = 2 * kOld - 4095;
  s.observed.world.at += std::chrono::hours(1);
  EXPECT_THAT(words(s.run()), ElementsAre(StartsWith("confirm the resize of 0-1")));
}

TEST_F(Resizes, OneThatDoesNotEndBecomesARestart) {
  for (const auto state : {Resizing::State::kPossible, Resizing::State::kAsked, Resizing::State::kApplied}) {
    form(1);
    reach({0, 1}, state);
    s.observed.world.at += std::chrono::minutes(1);
    EXPECT_THAT(words(s.run()), ElementsAre(StartsWith("restart 0-1")));
    EXPECT_THAT(progress(), HasSubstr("0-1 needs a restart, since its resize has not ended"));
  }
}

TEST_F(Resizes, APrimaryWaitsForTheRestartOfItsReplicaAndHandsOverBeforeItsOwn) {
  form(1);
  s.instance({0, 1}).resizing = {.obstacle = "of its machine"};
  EXPECT_THAT(words(s.run()), ElementsAre(StartsWith("restart 0-1")));
  finish({0, 1});
  EXPECT_THAT(words(s.run()), ElementsAre(StartsWith("resize 0-0")));
  s.instance({0, 0}).resizing = {.obstacle = "of its machine"};
  EXPECT_THAT(words(s.run()), ElementsAre(HasSubstr("take the primary's role")));
}

TEST_F(Resizes, ANodeWhoseRestartWasAskedForRestarts) {
  form(1);
  s.instance({0, 1}).restart_asked = true;
  EXPECT_THAT(words(s.run()), ElementsAre(StartsWith("restart 0-1")));
}

TEST_F(Resizes, NoneWithOnDeleteOrIfTheDataDoesNotFit) {
  form(1);
  s.desired.spec.update_strategy = UpdateStrategy::kOnDelete;
  EXPECT_THAT(words(s.run()), IsEmpty());
  form(1);
  s.observed.world.memory_limit = kOld / 2;
  s.node({0, 0}).used_memory = kOld / 2;
  EXPECT_THAT(words(s.run()), ElementsAre("hold NotEnoughMemory"));
}

}  // namespace
}  // namespace guccho::ops
