// A rollout that leaves the nodes less room for data.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/unit/operator_plan/scene.h"

namespace guccho::ops {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::StartsWith;

constexpr uint64_t kMiB = uint64_t{1} << 20;

void ask_for_limit(Scene& s, uint64_t mib) {
  s.desired.spec.resources.limits.memory = fmt::format("{}Mi", mib);
  s.observed.world.memory_limit = mib * kMiB;
}

// Two shards in containers of 256 MiB. The second holds `used_mib`.
Scene in_containers(uint64_t used_mib, const std::string& policy = "noeviction") {
  Scene s(2, 1);
  ask_for_limit(s, 256);
  s.desired.spec.config["maxmemory-policy"] = policy;
  for (auto& [place, node] : s.observed.nodes) {
    s.instance(place).revision = s.observed.world.revisions[place.shard] = revision_of(s.desired);
    node.memory = NodeMemory{256 * kMiB, 192 * kMiB, policy.starts_with("allkeys"), {}};
    node.used_memory = place.shard == 1 ? used_mib * kMiB : 0;
  }
  s.formed();
  return s;
}

TEST(LowerLimit, BelowTheDataOfOneShardTouchesNoShard) {
  for (const UpdateStrategy strategy : {UpdateStrategy::kRollingUpdate, UpdateStrategy::kOnDelete}) {
    Scene s = in_containers(85, "volatile-lru");
    s.desired.spec.update_strategy = strategy;
    ask_for_limit(s, 128);
    const Plan plan = s.run();
    EXPECT_THAT(words(plan), ElementsAre("hold NotEnoughMemory"));
    EXPECT_THAT(condition(plan, "RolloutBlocked").message,
                HasSubstr("holds 85.0 MiB. By the new spec it has room for 80.0 MiB (maxmemory 96.0 MiB, memory limit "
                          "128.0 MiB)"));
    EXPECT_EQ(condition(plan, "RolloutPending").reason, "Blocked");
    EXPECT_EQ(condition(plan, "Ready").status, ConditionStatus::kTrue);
  }
}

TEST(LowerLimit, OfMaxmemoryAloneCountsTooAndGoesOnOnceTheDataFits) {
  Scene s = in_containers(60);
  s.desired.spec.config["maxmemory"] = "50mb";
  EXPECT_EQ(lacks_room(s.observed, s.desired).value_or(Hold()).name, "NotEnoughMemory");
  s.node({1, 0}).used_memory = 40 * kMiB;
  EXPECT_EQ(lacks_room(s.observed, s.desired), std::nullopt);
}

TEST(LowerLimit, AFullClusterTakesAChangeThatLeavesItsRoom) {
  Scene s = in_containers(194);
  s.desired.spec.config["tcp-backlog"] = "20";
  EXPECT_THAT(words(s.run()), ElementsAre(StartsWith("restart 0-1")));
}

TEST(LowerLimit, ThatNoEmptyNodeFitsIsRefusedForACacheToo) {
  Scene s = in_containers(0, "allkeys-lru");
  ask_for_limit(s, 32);
  EXPECT_THAT(words(s.run()), ElementsAre("hold NotEnoughMemory"));
}

// Returns once the primaries have taken the lower maxmemory.
Scene shrinking_cache() {
  Scene s = in_containers(190, "allkeys-lru");
  ask_for_limit(s, 128);
  const auto lowers = StartsWith("set maxmemory 83886080 and maxmemory-policy allkeys-lru at");
  EXPECT_THAT(words(s.run()), ElementsAre(lowers, lowers));
  s.remember();
  for (const int shard : {0, 1}) s.node({shard, 0}).memory.maxmemory = 80 * kMiB;
  return s;
}

TEST(LowerLimit, ACacheEvictsBeforeTheFirstRestart) {
  Scene s = shrinking_cache();
  EXPECT_THAT(words(s.run()), IsEmpty());
  EXPECT_THAT(condition(s.run(), "RolloutPending").message, HasSubstr("evicts keys until its 190.0 MiB fit"));
  s.node({1, 0}).used_memory = 81 * kMiB;
  EXPECT_THAT(words(s.run()), ElementsAre(StartsWith("restart 0-1")));
}

TEST(LowerLimit, ThatIsTakenBackGivesACacheItsMaxmemoryAgain) {
  Scene s = shrinking_cache();
  ask_for_limit(s, 256);
  s.remember();
  const auto restores = StartsWith("set maxmemory 201326592 ");
  EXPECT_THAT(words(s.run()), ElementsAre(restores, restores));
  for (const int shard : {0, 1}) s.node({shard, 0}).memory.maxmemory = 192 * kMiB;
  s.remember();
  s.node({0, 0}).memory.maxmemory = 100 * kMiB;
  EXPECT_THAT(words(s.run()), IsEmpty()) << "an administrator's CONFIG SET stays";
}

}  // namespace
}  // namespace guccho::ops
