// With in-sync sets, the status shows the members, and only a member is promoted without DataLost.
#include <gmock/gmock.h>

#include "tests/unit/operator_plan/scene.h"

namespace guccho::ops {
namespace {

// The report of each node of shard 0.
void list_members(Scene& s, const std::vector<NodeId>& members) {
  for (auto& [place, node] : s.observed.nodes) {
    if (place.shard == 0) node.members = members;
  }
}

TEST(Members, TheStatusCountsCopiesAndWarnsOfOne) {
  Scene s(1, 2);
  s.formed();
  EXPECT_FALSE(s.run().status.nodes[0].copies);
  list_members(s, {s.id({0, 2})});
  s.remember();
  const RedisClusterStatus& status = s.desired.status;
  EXPECT_EQ(status.nodes[0].copies, 2);
  EXPECT_FALSE(status.nodes[1].member || status.nodes[2].copies);
  EXPECT_TRUE(status.nodes[2].member);
  EXPECT_EQ(status.condition("OneCopy"), nullptr);
  list_members(s, {});
  s.remember();
  ASSERT_NE(status.condition("OneCopy"), nullptr);
  EXPECT_THAT(status.condition("OneCopy")->message, testing::HasSubstr("0-0 has the only current copy"));
  list_members(s, {s.id({0, 1})});
  EXPECT_EQ(s.run().status.condition("OneCopy"), nullptr);
}

TEST(Members, ASilentNodeKeepsNoWarningUp) {
  Scene s(1, 2);
  s.formed();
  list_members(s, {});
  s.remember();
  s.silence({0, 0});
  s.fail_over({0, 1});
  list_members(s, {s.id({0, 2})});
  EXPECT_EQ(s.run().status.condition("OneCopy"), nullptr);
}

TEST(Members, OnlyAMemberIsPromotedWithoutALoss) {
  for (const bool member : {true, false}) {
    Scene s(1, 1);
    s.formed();
    list_members(s, member ? std::vector{s.id({0, 1})} : std::vector<NodeId>());
    s.remember();
    s.kill({0, 0});
    EXPECT_THAT(words(s.run()), testing::ElementsAre(member ? "hold AwaitsPrimary" : "hold NoHeir"));
    s.prove_end({0, 0}, Evidence::kStorageDeleted);
    const Plan plan = s.run();
    EXPECT_THAT(words(plan), testing::Contains(testing::HasSubstr("0-1")));
    EXPECT_EQ(plan.status.losses.empty(), member);
  }
}

TEST(Members, TheStatusSaysWhyWritesAreAtRisk) {
  Scene s(3, 1);
  s.formed();
  const auto risk = [&s] {
    const RedisClusterStatus status = s.run().status;
    const Condition* found = status.condition("WritesAtRisk");
    return found != nullptr ? found->reason + ": " + found->message : "";
  };
  EXPECT_THAT(risk(), testing::MatchesRegex("NoLog: .*Set spec.persistence.mode to log.*"));
  s.desired.spec.persistence.mode = PersistenceMode::kLog;
  EXPECT_EQ(risk(), "");
  s.observed.nodes.begin()->second.acknowledge_fallback = "OtherServer";
  EXPECT_THAT(risk(), testing::StartsWith("OtherServer"));
  s.desired.spec.acknowledge = Acknowledge::kPrimary;
  EXPECT_EQ(risk(), "");
}

}  // namespace
}  // namespace guccho::ops
