// Which copies may serve after an outage. The simulator checks that they then do.
#include <gtest/gtest.h>

#include "node/cluster/acceptor/epoch_clock.h"
#include "node/cluster/acceptor/in_sync_sets.h"
#include "tests/unit/cluster/fabric.h"

namespace guccho::cluster {
namespace {

// Replica 3 is cut off for a minute, while its primary serves.
void outdate_replica(Fabric& f) {
  ASSERT_TRUE(f.form(3, 1));
  f.partition({3});
  f.run(Millis(60'000));
}

TEST(CopyAge, VotersRefuseAReplicaThatTheirPrimaryWentOnWithout) {
  Fabric f;
  outdate_replica(f);
  f.kill(0);
  f.run(Millis(60'000));
  f.partition({});
  f.run(Millis(20'000));
  EXPECT_TRUE(f.view(3).self().is_replica());
  EXPECT_TRUE(f.logged(1, "has served without it"));
}

TEST(CopyAge, VotersStillRefuseItAfterTheirRestart) {
  Fabric f;
  outdate_replica(f);
  for (const size_t primary : {0U, 1U, 2U}) f.kill(primary);
  for (const size_t voter : {1U, 2U}) f.start(voter, DatasetLoaded::Outcome::kComplete);
  f.partition({});
  f.run(Millis(20'000));
  EXPECT_TRUE(f.view(3).self().is_replica());
  EXPECT_TRUE(f.logged(1, "has served without it"));
}

TEST(CopyAge, TimeWithoutAMajorityDoesNotCount) {
  Fabric f;
  ASSERT_TRUE(f.form(3, 1));
  f.kill(0);
  f.kill(1);
  f.run(Millis(120'000));
  f.start(1, DatasetLoaded::Outcome::kComplete);
  EXPECT_TRUE(f.run_until([&] { return f.owner(2, 0) == 3U; }, Millis(5000)));
}

TEST(FailFlag, EndsWithTheFirstAnswerOfANodeThatWasElectedSince) {
  Fabric f;
  ASSERT_TRUE(f.form(3, 1, {.node_timeout = Millis(15'000)}));
  f.kill(3);
  f.run(Millis(200));
  f.partition({4});
  f.start(3, DatasetLoaded::Outcome::kComplete);
  f.request(3, request::Failover{request::Failover::Mode::kForce});
  ASSERT_TRUE(f.run_until([&] { return f.owner(1, 0) == 3U; }));
  ASSERT_TRUE(f.view(4).find(f.id(3))->has(bus::kFlagFail));
  f.step(4, MessageReceived{.link = LinkId(LinkId::kInbound | 9999U),
                            .message = std::make_shared<bus::Message>(f.peers[3].sent.back())});
  f.partition({});
  EXPECT_TRUE(f.run_until([&] { return f.owner(4, 0) == 3U && !f.view(4).find(f.id(3))->has(bus::kFlagFail); },
                          Millis(20'000)));
}

TEST(SignsOfLife, EndWhenTheDiskCountsAsHung) {
  Fabric f;
  ASSERT_TRUE(f.form(3, 1));
  EXPECT_EQ(f.peers[0].member->signs_of_life(Millis(4999)).size(), 5U);
  EXPECT_TRUE(f.peers[0].member->signs_of_life(Millis(5000)).empty());
}

TEST(ProvisionalRoster, KeepsThePredecessorAndItsNewestMembersUntilTheFirstRealOne) {
  using Members = std::vector<bus::Roster::Entry>;
  Rng rng(1);
  const bus::Roster::Entry old{rng.node_id(), 1};
  const bus::Roster::Entry winner{rng.node_id(), 3};
  const bus::Roster::Entry sibling{rng.node_id(), 5};
  InSyncSets store;
  store.store({.primary = old.node, .epoch = ConfigEpoch(1), .number = 1, .members = {winner, sibling}});
  store.store({.primary = winner.node, .epoch = ConfigEpoch(2), .members = {old}});
  EXPECT_EQ(store.members_of(winner.node), (Members{old, sibling}));
  store.store({.primary = old.node, .epoch = ConfigEpoch(1), .number = 2, .members = {winner}});
  EXPECT_EQ(store.members_of(winner.node), Members{old});
  store.store({.primary = old.node, .epoch = ConfigEpoch(3), .members = {winner}});
  EXPECT_EQ(store.members_of(old.node), Members{winner});
  store.store({.primary = winner.node, .epoch = ConfigEpoch(2), .number = 1});
  EXPECT_EQ(store.members_of(winner.node), Members{});
}

TEST(FirstRoster, AWinnerGivesNoSlotsAwayBeforeAMajorityHasStoredIt) {
  Fabric f;
  ASSERT_TRUE(f.form(3, 1, {.acknowledge = Acknowledge::kReplica}));
  f.run(Millis(3000));
  ASSERT_EQ(f.request(3, request::Failover{.mode = request::Failover::Mode::kForce, .accepts_loss = true}), "OK");
  ASSERT_TRUE(f.run_until([&] { return f.view(3).self().is_primary(); }));
  const request::LeaveSlots leave{SlotSet::where([](Slot s) { return s.value == 0; }), f.id(1)};
  EXPECT_EQ(f.request(3, leave), "-TRYAGAIN A majority has not stored this primary's roster yet");
  f.run(Millis(3000));
  EXPECT_EQ(f.request(3, leave), "CONFIRMED");
}

// Primary 0 ends `acknowledge replica` and dies before one node hears of that. Its replica 3 was no member.
void expect_failover_though_one_node_missed_the_switch(size_t node) {
  Fabric f;
  ASSERT_TRUE(f.form(3, 1, {.acknowledge = Acknowledge::kReplica}));
  f.run(Millis(3000));
  f.partition({node});
  for (size_t i = 0; i < f.peers.size(); ++i) {
    f.peers[i].config.acknowledge = Acknowledge::kPrimary;
    f.step(i, ConfigChanged{f.peers[i].config});
  }
  f.run(Millis(50));
  f.kill(0);
  f.run(Millis(3000));
  f.partition({});
  EXPECT_TRUE(f.run_until([&] { return f.owner(1, 0) == 3U; }));
}

TEST(LastRoster, ReachesTheReplicaThroughAVoter) {
  expect_failover_though_one_node_missed_the_switch(3);
}

TEST(LastRoster, AVoterThatWasCutOffStillVotes) {
  expect_failover_though_one_node_missed_the_switch(1);
}

// The restarted voters have never heard primary 0, so they do not know its shard when they vote.
TEST(DeadCandidate, MakesNoPrimaryOfAnotherShardStandAgain) {
  Fabric f;
  ASSERT_TRUE(f.form(3, 2));
  for (const size_t primary : {0U, 1U, 2U}) f.kill(primary);
  for (const size_t voter : {1U, 2U}) f.start(voter, DatasetLoaded::Outcome::kComplete);
  const auto stands = [&f](size_t i) {
    return std::ranges::count(f.peers[i].sent, bus::MessageType::kFailoverAuthRequest,
                              [](const bus::Message& m) { return m.header.type; }) != 0;
  };
  for (int waited = 0; waited < 20'000 && !stands(3) && !stands(6); ++waited) f.run(Millis(1));
  const size_t first = stands(3) ? 3 : 6;
  const size_t second = stands(3) ? 6 : 3;
  f.run(Millis(1));
  const NodeId dead = f.id(first);
  f.kill(first);
  ASSERT_TRUE(f.run_until([&] { return f.owner(1, 0) == second; }));
  f.run(Millis(10'000));
  for (const size_t voter : {1U, 2U}) {
    ASSERT_TRUE(f.logged(voter, "Failover auth granted to " + dead.str()));
    EXPECT_FALSE(f.logged(voter, "This primary stands again"));
  }
}

// Runs until the voters have voted for replica 3 of primary 0, and cuts that replica off.
void elect_unheard(Fabric& f) {
  f.peers[6].config.replica_no_failover = true;
  f.step(6, ConfigChanged{f.peers[6].config});
  f.kill(0);
  ASSERT_TRUE(f.run_until([&] { return f.logged(1, "auth granted") && f.logged(2, "auth granted"); }));
  f.partition({3});
  ASSERT_TRUE(f.run_until([&] { return f.view(3).self().is_primary(); }));
}

TEST(DeadCandidate, ItsLateFirstHeartbeatDoesNotAgeTheCopyOfItsSibling) {
  Fabric f;
  ASSERT_TRUE(f.form(3, 2));
  elect_unheard(f);
  auto heartbeat = std::make_shared<bus::Message>(f.peers[3].sent.back());
  heartbeat->header.cluster_ok = true;
  f.kill(3);
  f.run(Millis(30'000));
  for (const size_t node : {1U, 2U, 6U}) f.step(node, MessageReceived{LinkId(LinkId::kInbound | 9999U), heartbeat});
  ASSERT_EQ(f.owner(1, 0), 3U);
  f.peers[6].config.replica_no_failover = false;
  f.step(6, ConfigChanged{f.peers[6].config});
  EXPECT_TRUE(f.run_until([&] { return f.owner(1, 0) == 6U; }));
}

TEST(DeadCandidate, APrimaryThatReturnsAfterItsFailureStandsAgain) {
  Fabric f;
  ASSERT_TRUE(f.form(3, 2));
  elect_unheard(f);
  f.kill(3);
  f.run(Millis(5000));
  f.start(0, DatasetLoaded::Outcome::kComplete);
  EXPECT_TRUE(f.run_until([&] { return f.logged(0, "was elected again"); }, Millis(5000)));
}

// Primary 0 dies, and then its successor 3, with which replica 6 has never synced.
void fail_twice(Fabric& f, Millis in_between) {
  ASSERT_TRUE(f.form(3, 2));
  f.peers[6].sync_blocked = true;
  f.peers[0].offset = ReplOffset(1000);
  f.run(Millis(1000));
  f.peers[6].down_since.reset();  // the runtime has a new link for each primary
  f.kill(0);
  ASSERT_TRUE(f.run_until([&] { return f.view(6).self().primary_id == f.id(3); }));
  f.run(in_between);
  f.kill(3);
}

TEST(SecondFailure, AReplicaTakesOverFromAWinnerThatItNeverSyncedWith) {
  Fabric f;
  fail_twice(f, Millis(0));
  EXPECT_TRUE(f.run_until([&] { return f.owner(1, 0) == 6U; }));
}

TEST(SecondFailure, ItDoesNotIfTheWinnerHasServedForSeconds) {
  Fabric f;
  fail_twice(f, Millis(5000));
  EXPECT_FALSE(f.run_until([&] { return f.owner(1, 0) == 6U; }));
  EXPECT_TRUE(f.logged(6, "CopyTooOld"));
}

TEST(CoreInvariants, ASecondVoteInAnEpochEndsTheStep) {
  Rng rng(1);
  EpochClock clock;
  clock.advance();
  clock.vote_for(rng.node_id());
  EXPECT_THROW(clock.vote_for(rng.node_id()), BrokenInvariant);
}

}  // namespace
}  // namespace guccho::cluster
