// The status says what the cluster can lose, and which shard waits for a person.
#include <gmock/gmock.h>

#include "tests/unit/operator_plan/scene.h"

namespace guccho::ops {
namespace {

using testing::HasSubstr;

// Three shards with a replica each. The letters name the machine and the zone of each node, in the order of the places.
Scene located(std::string_view machines, std::string_view zones) {
  Scene s(3, 1);
  for (size_t i = 0; i < machines.size(); ++i) {
    s.observed.world.instances[i].host_name = machines.substr(i, 1);
    if (!zones.empty()) s.observed.world.instances[i].zone = zones.substr(i, 1);
  }
  s.formed();
  return s;
}

void choose_all_but(Scene& s, InstanceId spare, bool joint = false) {
  ElectorateView electorate{.version = 3, .voters = {}, .can_decide = true, .chosen = true, .joint = joint};
  for (const auto& [place, node] : s.observed.nodes) {
    if (place != spare) electorate.voters.push_back(node.id);
  }
  for (auto& [place, node] : s.observed.nodes) {
    node.electorate = electorate;
  }
}

std::string tolerance_text(const Scene& s) {
  const Tolerance tolerance = s.run().status.tolerance;
  return tolerance.can_lose + ": " + tolerance.limited_by;
}

TEST(Tolerance, FollowsTheVotersInForce) {
  Scene s = located("123456", "abacbc");
  EXPECT_EQ(tolerance_text(s), "Machine: without zone a, only 1 of 3 voters are left");
  choose_all_but(s, {2, 1}, /*joint=*/true);
  EXPECT_EQ(s.run().status.tolerance.can_lose, "Machine");
  choose_all_but(s, {2, 1});
  EXPECT_EQ(tolerance_text(s), "Zone: ");
}

TEST(Tolerance, NeedsACopyElsewhereAndKnownPlaces) {
  EXPECT_EQ(tolerance_text(located("123456", "")), "Machine: the zone of 0-0 is unknown");
  Scene s = located("112345", "");
  EXPECT_EQ(tolerance_text(s), "Node: without machine 1, no replica can take over from 0-0");
  s.node({1, 1}).in_sync = false;
  EXPECT_EQ(tolerance_text(s), "Nothing: without node 1-0, no replica can take over from 1-0");
}

TEST(Tolerance, ChosenVotersLiftTheLimitOfThePlacement) {
  Scene s = located("121323", "");
  EXPECT_EQ(condition(s.run(), "PlacementLimited").status, ConditionStatus::kTrue);
  choose_all_but(s, {2, 1});
  EXPECT_EQ(condition(s.run(), "PlacementLimited").status, ConditionStatus::kFalse);
}

Condition shard_down_after_a_minute(Scene& s) {
  s.remember();
  EXPECT_EQ(s.desired.status.condition("ShardDown"), nullptr);
  s.now += std::chrono::minutes(1);
  s.remember();
  const Condition* down = s.desired.status.condition("ShardDown");
  return down != nullptr ? *down : Condition();
}

TEST(ShardDown, APrimaryThatHoldsItsRepliesIsNotReady) {
  Scene s = located("123456", "");
  s.silence({1, 1});
  s.seen_failed({1, 1});
  ASSERT_EQ(condition(s.run(), "Ready").status, ConditionStatus::kTrue);
  s.node({1, 0}).shard_waits = "RosterUnconfirmed";
  EXPECT_EQ(condition(s.run(), "Ready").reason, "ShardWaits");
  EXPECT_THAT(shard_down_after_a_minute(s).message, HasSubstr("CLUSTER FORGET " + s.id({1, 1}).str()));
}

TEST(ShardDown, NamesTheShardTheCauseAndTheCommand) {
  Scene s = located("123456", "");
  s.silence({2, 0});
  s.seen_failed({2, 0});
  s.node({2, 1}).shard_waits = "NoMember";
  const Condition down = shard_down_after_a_minute(s);
  EXPECT_EQ(down.reason, "NoMember");
  EXPECT_THAT(down.message, HasSubstr("shard 2 is down: 2-1 has lost its primary, and may lack acknowledged writes"));
  EXPECT_THAT(down.message, HasSubstr("7021 CLUSTER FAILOVER FORCE ACCEPT-LOSS"));
  s.silence({2, 1});
  EXPECT_EQ(condition(s.run(), "ShardDown").reason, "NoCopy");
}

TEST(ShardDown, ForcesNoReplicaThatYieldsToABetterCopy) {
  for (const char* reason : {"OlderData", "PrimaryIsBack", "OfALaterRelease"}) {
    Scene s = located("123456", "");
    s.silence({2, 0});
    s.seen_failed({2, 0});
    s.node({2, 1}).shard_waits = reason;
    EXPECT_THAT(shard_down_after_a_minute(s).message, testing::EndsWith("INFO guccho")) << reason;
  }
}

TEST(ShardDown, NamesTheNewestCopyAlsoIfItsKeysWereDeleted) {
  Scene s(1, 2);
  s.formed();
  s.silence({0, 0});
  s.seen_failed({0, 0});
  s.node({0, 1}).shard_waits = s.node({0, 2}).shard_waits = "NoMajority";
  s.node({0, 2}).keys = 0;
  s.node({0, 2}).offset = ReplOffset(2000);
  EXPECT_THAT(shard_down_after_a_minute(s).message, HasSubstr("7002 CLUSTER FAILOVER TAKEOVER"));
}

TEST(Successor, IsNoReplicaWhoseFilesFail) {
  Scene s = located("121321", "");
  ASSERT_FALSE(s.run().steps.empty());
  s.node({1, 1}).persistence_error = "No space left on device";
  EXPECT_TRUE(s.run().steps.empty());
}

}  // namespace
}  // namespace guccho::ops
