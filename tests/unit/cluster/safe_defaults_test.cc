// `acknowledge auto`: the mode beside other servers, leases, orders, and nodes whose state is lost or old.
#include <gmock/gmock.h>

#include "tests/unit/cluster/fabric.h"

namespace guccho::cluster {
namespace {

using testing::HasSubstr;
using testing::StartsWith;
using Mode = request::Failover::Mode;

bool has_in_sync_replicas(const Fabric& f, size_t primary, size_t count) {
  return f.view(primary).members.value_or(std::vector<NodeId>(count + 1)).size() == count;
}

void form_safely(Fabric& f, size_t primaries, size_t replicas) {
  f.sends_receipts = true;
  ASSERT_TRUE(f.form(primaries, replicas, {.acknowledge = Acknowledge::kAuto}));
  f.run(Millis(5000));
  ASSERT_TRUE(has_in_sync_replicas(f, 0, replicas));
}

// The reply may come in a later step.
std::string order(Fabric& f, size_t node, Request request) {
  f.request(node, std::move(request));
  const std::string& reply = f.peers[node].replies.rbegin()->second;
  f.run_until([&] { return !reply.empty(); });
  return reply;
}

Instant lease_of(const Fabric& f, size_t node) {
  Instant until = Instant::max();
  for (const Effect& effect : f.peers[node].effects) {
    if (const auto* lease = std::get_if<ServeUntil>(&effect)) until = lease->until;
  }
  return until;
}

// The voters drop the replica 3 of primary 0, and the nodes `unaware` do not hear of that.
void drop_replica_behind(Fabric& f, const std::set<size_t>& unaware) {
  f.partition(unaware);
  f.peers[3].sync_blocked = true;
  ASSERT_TRUE(f.run_until([&] { return has_in_sync_replicas(f, 0, 0); }));
}

TEST(AcknowledgeAuto, MeansPrimaryWhileAMemberRunsAnotherServer) {
  Fabric f;
  form_safely(f, 3, 1);
  const size_t redis = f.add();
  f.peers[redis].redis = true;
  ASSERT_EQ(f.request(0, request::Meet{.ip = f.peers[redis].ip, .port = 7000, .bus_port = 17000}), "OK");
  ASSERT_TRUE(f.run_until([&] { return f.view(2).acknowledge_fallback == "OtherServer"; }));
  f.run(Millis(2000));
  EXPECT_FALSE(f.view(0).acknowledges_replica || f.view(0).member_rule.active);
  const NodeId id = f.id(redis);
  f.kill(redis);
  for (size_t i = 0; i < redis; ++i) EXPECT_EQ(f.request(i, request::Forget{id}), "OK");
  EXPECT_TRUE(f.run_until([&] { return has_in_sync_replicas(f, 0, 1); }));
  EXPECT_EQ(f.view(0).acknowledge_fallback, "");
}

TEST(AcknowledgeAuto, BeginsWhenTheLastNodeHasLeftTheOlderRelease) {
  Fabric f;
  form_safely(f, 3, 1);
  f.peers[5].release = kOldestPeerRelease;
  ASSERT_TRUE(f.run_until([&] { return !f.view(0).member_rule.active; }));
  EXPECT_EQ(f.view(0).acknowledge_fallback, "OlderRelease");
  f.peers[5].release.reset();
  EXPECT_TRUE(f.run_until([&] { return has_in_sync_replicas(f, 0, 1); }));
}

TEST(Lease, OfAPrimaryThatIsCutOffEndsBeforeItsReplicaWins) {
  for (int phase = 0; phase < 500; phase += 50) {
    Fabric f;
    form_safely(f, 3, 1);
    f.run(Millis(phase));
    ASSERT_GT(lease_of(f, 0), f.now);
    f.partition({0});
    ASSERT_TRUE(f.run_until([&] { return f.view(3).self().is_primary(); }));
    EXPECT_TRUE(!f.view(0).cluster_ok || lease_of(f, 0) <= f.now) << phase;
  }
}

TEST(Lease, DoesNotDelayTheFailoverAfterACrash) {
  Fabric f;
  form_safely(f, 3, 1);
  f.kill(0);
  EXPECT_TRUE(f.run_until([&] { return f.view(3).self().is_primary(); }, Millis(200)));
}

TEST(Takeover, AtAnInSyncReplicaNeedsNoAcceptanceOfALoss) {
  for (const size_t primaries : {1U, 3U}) {
    Fabric f;
    form_safely(f, primaries, 1);
    EXPECT_EQ(order(f, primaries, request::Failover{.mode = Mode::kTakeover}), "OK");
    EXPECT_TRUE(f.view(primaries).self().is_primary());
    EXPECT_EQ(f.view(primaries).loss.kind, DataLoss().kind);
  }
}

TEST(Takeover, WithoutAMajorityNeedsAcceptLossAndReportsALoss) {
  Fabric f;
  form_safely(f, 1, 1);
  f.kill(0);
  f.run(Millis(2000));
  EXPECT_THAT(order(f, 1, request::Failover{.mode = Mode::kTakeover}), StartsWith("-ERR NoMajority"));
  EXPECT_EQ(order(f, 1, request::Failover{.mode = Mode::kTakeover, .accepts_loss = true}), "OK");
  EXPECT_EQ(f.view(1).loss.kind, DataLoss::Kind::kPromotedOutOfSync);
}

TEST(Takeover, FailsAtAReplicaThatWasDroppedWithoutKnowingIt) {
  Fabric f;
  form_safely(f, 3, 1);
  drop_replica_behind(f, {3});
  f.kill(0);
  f.partition({});
  EXPECT_THAT(order(f, 3, request::Failover{.mode = Mode::kTakeover}), HasSubstr("ACCEPT-LOSS"));
  f.run(Millis(10'000));
  EXPECT_TRUE(f.view(3).self().is_replica());
}

TEST(BumpEpoch, IsRefusedAtAPrimaryThatMayHaveBeenReplaced) {
  Fabric f;
  form_safely(f, 3, 1);
  const size_t older = f.view(0).self().config_epoch < f.view(1).self().config_epoch ? 0 : 1;
  EXPECT_THAT(order(f, older, request::BumpEpoch{}), StartsWith("BUMPED"));
  f.run(Millis(1000));
  f.partition({1 - older});
  EXPECT_THAT(order(f, 1 - older, request::BumpEpoch{}), StartsWith("-ERR NoMajority"));
}

TEST(Pair, TheReplicaOfARestartedPrimaryTakesOverByItsVote) {
  Fabric f;
  form_safely(f, 1, 1);
  f.kill(0);
  f.run(Millis(3000));
  ASSERT_TRUE(f.view(1).self().is_replica());
  f.peers[0].loads_slowly = true;
  f.start(0);
  EXPECT_TRUE(f.run_until([&] { return f.view(1).self().is_primary(); }, Millis(2000)));
  EXPECT_EQ(f.view(1).loss.kind, DataLoss().kind);
}

// Only the primary and the voter 1 have stored the drop.
TEST(LostState, AVoterElectsNobodyForAShardWhoseSetItMayHaveKnownAlone) {
  Fabric f;
  form_safely(f, 3, 1);
  drop_replica_behind(f, {2, 3, 5});
  for (const size_t node : {0U, 1U, 4U}) f.kill(node);
  f.peers[1].own.clear();
  f.partition({});
  f.start(1, DatasetLoaded::Outcome::kComplete);
  f.run(Millis(30'000));
  EXPECT_TRUE(f.view(3).self().is_replica());
  EXPECT_TRUE(f.logged(1, "does not know the in-sync replicas"));
}

TEST(OldState, APrimaryFromASnapshotWaitsForTheReplicasThatTheVotersList) {
  Fabric f;
  form_safely(f, 3, 1);
  const Fabric::Peer& primary = f.peers[0];
  f.peers[0].history = TimelineHistory::of_new_data(TimelineName(7));
  f.run(Millis(1000));
  const std::string snapshot = primary.own;
  drop_replica_behind(f, {});
  f.peers[3].sync_blocked = false;
  ASSERT_TRUE(f.run_until([&] { return has_in_sync_replicas(f, 0, 1); }));
  f.kill(3);
  f.kill(0);
  f.peers[0].own = snapshot;
  f.start(0, DatasetLoaded::Outcome::kComplete);
  f.run(Millis(60'000));
  EXPECT_EQ(f.view(0).shard_waits, "FilesOutdated");
}

}  // namespace
}  // namespace guccho::cluster
