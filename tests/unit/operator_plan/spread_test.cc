// The end of one machine leaves a majority of the primaries, as far as replicas allow it.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/unit/operator_plan/scene.h"

namespace guccho::ops {
namespace {

using testing::ElementsAre;
using testing::IsEmpty;

// Where the primary and the replica of each shard run.
Scene placed(const std::vector<std::pair<const char*, const char*>>& shards) {
  Scene s(static_cast<int>(shards.size()), 1);
  for (int shard = 0; shard < static_cast<int>(shards.size()); ++shard) {
    s.instance({shard, 0}).host_name = shards[static_cast<size_t>(shard)].first;
    s.instance({shard, 1}).host_name = shards[static_cast<size_t>(shard)].second;
  }
  s.formed();
  return s;
}

TEST(Spread, APrimaryLeavesAMachineThatHasAMajority) {
  const Scene s = placed({{"a", "b"}, {"a", "c"}, {"b", "a"}});
  EXPECT_THAT(words(s.run()), ElementsAre("let 1-1 (77777777) take the primary's role in agreement with it"));
  EXPECT_EQ(condition(s.run(), "PlacementLimited").reason, "MajorityOnOneMachine");
}

TEST(Spread, ByAChainWhoseLastHandOverComesFirst) {
  Scene s = placed({{"a", "b"}, {"a", "b"}, {"b", "c"}});
  EXPECT_THAT(words(s.run()), ElementsAre("let 2-1 (cccccccc) take the primary's role in agreement with it"));
  s.fail_over({2, 1});
  s.remember();
  EXPECT_THAT(words(s.run()), ElementsAre("let 0-1 (22222222) take the primary's role in agreement with it"));
  s.fail_over({0, 1});
  s.remember();
  EXPECT_THAT(words(s.run()), IsEmpty());
  EXPECT_EQ(condition(s.run(), "PlacementLimited").status, ConditionStatus::kFalse);
}

TEST(Spread, NothingWhereItWouldNotHelpOrNotMatter) {
  EXPECT_THAT(words(placed({{"a", "b"}, {"b", "c"}, {"c", "a"}}).run()), IsEmpty());
  const Scene two_machines = placed({{"a", "b"}, {"a", "b"}, {"b", "a"}});
  EXPECT_THAT(words(two_machines.run()), IsEmpty());
  EXPECT_EQ(condition(two_machines.run(), "PlacementLimited").reason, "MajorityOnOneMachine");
  EXPECT_THAT(words(placed({{"a", "b"}, {"a", "c"}}).run()), IsEmpty()) << "all members vote";
  EXPECT_THAT(words(placed({{"a", "b"}, {"a", ""}, {"b", "a"}}).run()), IsEmpty()) << "not known where it is";
}

TEST(Spread, OnlyInPeace) {
  const auto gathered = [] { return placed({{"a", "b"}, {"a", "c"}, {"b", "a"}}); };
  Scene leaving = gathered();
  leaving.instance({1, 1}).evicting = true;
  EXPECT_THAT(words(leaving.run()), IsEmpty());
  Scene behind = gathered();
  behind.node({1, 1}).in_sync = false;
  EXPECT_THAT(words(behind.run()), IsEmpty());
  Scene silent = gathered();
  silent.silence({2, 1});
  EXPECT_THAT(words(silent.run()), IsEmpty());
}

}  // namespace
}  // namespace guccho::ops
