// A majority of the voters has ended: when the operator acts without a vote, and when it asks a person.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/unit/operator_plan/scene.h"

namespace guccho::ops {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;

// These nodes ended a minute ago.
Scene without(int primaries, int replicas, const std::vector<InstanceId>& ended) {
  Scene s(primaries, replicas);
  s.observed.world.has_pods = true;
  s.formed();
  for (auto& [place, node] : s.observed.nodes) {
    node.cluster_ok = false;
    node.electorate.version = primaries < 3 ? 1 : 0;
    for (const auto& [other, voter] : s.observed.nodes) node.electorate.voters.push_back(voter.id);
  }
  for (const InstanceId place : ended) {
    s.kill(place);
    s.seen_failed(place);
  }
  s.remember();
  s.now += std::chrono::minutes(1);
  return s;
}

Scene without_two_primaries() {
  return without(3, 1, {{0, 0}, {1, 0}});
}

TEST(Majority, OneReplicaTakesOverAndTheOtherIsElected) {
  Scene s = without_two_primaries();
  const Plan plan = s.run();
  ASSERT_EQ(plan.steps.size(), 1U);
  const auto& order = std::get<Failover>(plan.steps[0]);
  EXPECT_EQ(order.at.place, (InstanceId{0, 1}));
  EXPECT_THAT(order.proof.value_or(ProofOfDeath()).ended_voters, ElementsAre(s.id({0, 0}), s.id({1, 0})));
  EXPECT_EQ(condition(plan, "DataLost").reason, "MajorityLost");

  s.remember();
  s.fail_over({0, 1});
  EXPECT_THAT(words(s.run()), ElementsAre(HasSubstr("let 1-1 (77777777) be elected without its primary")))
      << "its data has grown too old to stand by itself";
}

TEST(Majority, NotWhileAVoterMayComeBack) {
  Scene s = without(3, 1, {{0, 0}});
  s.silence({1, 0});
  EXPECT_THAT(words(s.run()), IsEmpty());
}

// One primary ended a minute ago, and the second one ends now.
Scene after_a_late_end() {
  Scene s = without(3, 1, {{0, 0}});
  s.kill({1, 0});
  s.seen_failed({1, 0});
  return s;
}

TEST(Majority, EachVoterGetsItsTimeToComeBack) {
  Scene s = after_a_late_end();
  EXPECT_THAT(s.run().steps, IsEmpty()) << "Ready has been False for a minute";
  s.remember();
  s.now += std::chrono::seconds(9);
  EXPECT_THAT(s.run().steps, IsEmpty());
  EXPECT_EQ(s.run().status, s.desired.status) << "the wait writes no status";
  s.now += std::chrono::seconds(1);
  EXPECT_THAT(words(s.run()), ElementsAre(HasSubstr("take over without votes")));
}

TEST(Majority, AVoterWhoseDataIsGoneGetsNoTime) {
  Scene s = after_a_late_end();
  s.prove_end({1, 0}, Evidence::kStorageDeleted);
  EXPECT_THAT(words(s.run()), ElementsAre(HasSubstr("take over without votes")));
}

TEST(Majority, AVoterThatWasBackGetsItsTimeAgain) {
  Scene s = without(3, 1, {{0, 0}});
  const NodeStatus voter = s.node({1, 0});
  s.kill({1, 0});
  s.remember();
  s.observed.nodes[{1, 0}] = voter;
  s.instance({1, 0}).life = Running{};
  s.remember();
  s.now += std::chrono::minutes(1);
  s.kill({1, 0});
  s.seen_failed({1, 0});
  EXPECT_THAT(s.run().steps, IsEmpty());
}

TEST(Majority, AVoterThatAScaleInHasForgottenIsMissingToo) {
  Scene s = without(1, 2, {{0, 0}});
  const NodeId forgotten = s.id({0, 2});
  s.forgotten({0, 2});
  s.remove_place({0, 2});
  s.desired.spec.replicas_per_primary = 1;
  const Plan plan = s.run();
  ASSERT_FALSE(plan.steps.empty());
  EXPECT_THAT(std::get<Failover>(plan.steps[0]).proof.value_or(ProofOfDeath()).ended_voters,
              ElementsAre(forgotten, s.id({0, 0})));
}

TEST(Majority, AForgottenVoterIsMissingWhileItsProcessStillRuns) {
  Scene s = without(2, 1, {{0, 0}});
  s.forgotten({1, 1});
  s.desired.spec.replicas_per_primary = 0;
  const Plan plan = s.run();
  ASSERT_FALSE(plan.steps.empty());
  EXPECT_THAT(std::get<Failover>(plan.steps[0]).proof.value_or(ProofOfDeath()).ended_voters,
              ElementsAre(s.id({1, 1}), s.id({0, 0})));
}

TEST(Majority, APrimaryGetsANewListWhenTheOnlyVoterHasEnded) {
  Scene s = without(1, 1, {{0, 1}});
  s.node({0, 0}).electorate = {.version = 3, .voters = {s.id({0, 1})}};
  const Plan plan = s.run();
  ASSERT_FALSE(plan.steps.empty());
  EXPECT_THAT(std::get<Failover>(plan.steps[0]).proof.value_or(ProofOfDeath()).ended_voters, ElementsAre(s.id({0, 1})));
}

TEST(Majority, APrimaryGetsANewListWhenOneOfTwoOtherVotersHasEnded) {
  Scene s = without(1, 2, {{0, 1}});
  for (auto& [place, node] : s.observed.nodes) node.electorate = {.version = 4, .voters = {s.id({0, 1}), s.id({0, 2})}};
  const Plan plan = s.run();
  ASSERT_FALSE(plan.steps.empty());
  EXPECT_THAT(std::get<Failover>(plan.steps[0]).proof.value_or(ProofOfDeath()).ended_voters, ElementsAre(s.id({0, 1})));

  for (auto& [place, node] : s.observed.nodes) node.electorate.voters = {s.id({0, 0}), s.id({0, 1})};
  EXPECT_THAT(s.run().steps, IsEmpty()) << "a primary on the list goes on alone";
}

TEST(Majority, APersonDecidesWithoutFullProof) {
  Scene deleted = without_two_primaries();
  deleted.observed.world.ended.push_back(
      {deleted.id({1, 0}), {"run-1-0"}, Evidence::kMachineDeleted, /*presumed=*/true});
  Scene silent = without_two_primaries();
  silent.silence({2, 1});
  for (const Scene& s : {deleted, silent}) {
    const Plan plan = s.run();
    EXPECT_THAT(words(plan), ElementsAre("hold VotersLost"));
    EXPECT_THAT(condition(plan, "Stalled").message,
                HasSubstr("kubectl exec -n default c-0-1 -- guccho-cli CLUSTER FAILOVER TAKEOVER"));
    EXPECT_EQ(condition(plan, "DataLost").status, ConditionStatus::kFalse);
  }
}

TEST(Majority, TwoPrimariesThatServeWithoutTheirReplicasGetANewList) {
  Scene s = without(2, 1, {{0, 1}, {1, 1}});
  for (auto& [place, node] : s.observed.nodes) node.cluster_ok = true;
  s.remember();
  ASSERT_EQ(condition(s.run(), "Ready").status, ConditionStatus::kTrue);
  EXPECT_THAT(words(s.run()), ElementsAre(HasSubstr("let 0-0 (11111111) take over without votes")));
}

TEST(Majority, APrimaryThatLostBothReplicasGoesOnAlone) {
  const Plan plan = without(1, 2, {{0, 1}, {0, 2}}).run();
  ASSERT_EQ(plan.steps.size(), 1U);
  EXPECT_EQ(std::get<Failover>(plan.steps[0]).at.place, (InstanceId{0, 0}));
  EXPECT_EQ(condition(plan, "DataLost").status, ConditionStatus::kFalse);
}

}  // namespace
}  // namespace guccho::ops
