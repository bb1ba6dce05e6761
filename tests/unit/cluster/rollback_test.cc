// Nodes that start from state files which are older than their last role.
#include <gtest/gtest.h>

#include "node/cluster/claim_text.h"
#include "node/cluster/whole_slots.h"
#include "tests/unit/cluster/fabric.h"

namespace guccho::cluster::rollback_test {
namespace {

constexpr size_t kFirstPrimary = 0;
constexpr size_t kItsReplica = 3;
constexpr Slot kSlotOfSecondPrimary{6000};

SlotSet only(Slot slot) {
  return SlotSet::of(std::vector<SlotRange>{{slot, slot}});
}

void write_up_to(Fabric::Peer& peer, int64_t offset) {
  peer.offset = peer.history.end = peer.history.last_write = ReplOffset(offset);
}

TEST(Rollback, APrimaryWhoseFilesCallItAReplicaHandsItsSlotsOver) {
  Fabric f;
  ASSERT_TRUE(f.form(3, 1));
  f.run(Millis{2000});
  Fabric::Peer& peer = f.peers[kItsReplica];
  const std::pair snapshot(peer.conf, peer.own);
  ASSERT_EQ(f.request(kItsReplica, request::Failover{}), "OK");
  ASSERT_TRUE(f.run_until([&] { return f.owner(1, 0) == kItsReplica; }));
  peer.offset = ReplOffset(100);
  f.run(Millis{2000});

  f.kill(kItsReplica);
  std::tie(peer.conf, peer.own) = snapshot;
  peer.offset = ReplOffset(0);
  f.start(kItsReplica, DatasetLoaded::Outcome::kPartial);
  bool lacked_owner = false;
  EXPECT_TRUE(f.run_until([&] {
    lacked_owner |= !f.owner(1, 0);
    return f.owner(1, 0) == kFirstPrimary && f.view(kItsReplica).self().is_replica() && f.all_ok();
  }));
  EXPECT_FALSE(lacked_owner) << "an operator would give the slots to an empty node";
  EXPECT_EQ(f.peers[kFirstPrimary].offset, ReplOffset(100));
  EXPECT_TRUE(f.logged(kItsReplica, "FilesOutdated"));
}

TEST(Rollback, APrimaryDoesNotTakeBackTheSlotsThatItGaveAwayAfterItsSnapshot) {
  Fabric f;
  ASSERT_TRUE(f.form(3, 1));
  f.run(Millis{2000});
  Fabric::Peer& peer = f.peers[kFirstPrimary];
  const std::pair snapshot(peer.conf, peer.own);
  const Slot given(5);
  ASSERT_EQ(f.request(kFirstPrimary, request::LeaveSlots{only(given), f.id(1)}), kConfirmedSwitch);
  ASSERT_EQ(f.request(1, request::ExpectSlots{only(given), f.id(kFirstPrimary)}), "OK");
  const bus::Claim claim = parse_claim(f.request(1, request::OfferClaim{{f.id(4)}})).value_or(bus::Claim());
  f.step(kFirstPrimary, ClientRequest{RequestId(100'000), request::HandOver{claim}});
  f.run(Millis{2000});
  ASSERT_TRUE(f.request(kFirstPrimary, request::BumpEpoch{}).starts_with("BUMPED"));
  f.run(Millis{1000});

  f.kill(kFirstPrimary);
  std::tie(peer.conf, peer.own) = snapshot;
  f.start(kFirstPrimary);
  f.run(Millis{3000});
  for (const size_t node : {0U, 1U, 2U}) EXPECT_EQ(f.owner(node, given.value), 1U) << node;
}

TEST(Rollback, ASnapshotFromTheMiddleOfAnArrivalTakesNoSlotsBackEither) {
  Fabric f;
  ASSERT_TRUE(f.form(3, 1));
  f.run(Millis{2000});
  Fabric::Peer& peer = f.peers[kFirstPrimary];
  ASSERT_EQ(f.request(1, request::LeaveSlots{only(kSlotOfSecondPrimary), f.id(kFirstPrimary)}), kConfirmedSwitch);
  ASSERT_EQ(f.request(kFirstPrimary, request::ExpectSlots{only(kSlotOfSecondPrimary), f.id(1)}), "OK");
  const std::pair snapshot(peer.conf, peer.own);
  const auto hand_over = [&f](size_t from, size_t to, size_t its_replica) {
    const bus::Claim claim =
        parse_claim(f.request(to, request::OfferClaim{{f.id(its_replica)}})).value_or(bus::Claim());
    f.step(from, ClientRequest{RequestId(100'000), request::HandOver{claim}});
    f.run(Millis{2000});
  };
  hand_over(1, kFirstPrimary, kItsReplica);
  const Slot given(5);
  ASSERT_EQ(f.request(kFirstPrimary, request::LeaveSlots{only(given), f.id(1)}), kConfirmedSwitch);
  ASSERT_EQ(f.request(1, request::ExpectSlots{only(given), f.id(kFirstPrimary)}), "OK");
  hand_over(kFirstPrimary, 1, 4);
  ASSERT_TRUE(f.request(kFirstPrimary, request::BumpEpoch{}).starts_with("BUMPED"));
  f.run(Millis{1000});

  f.kill(kFirstPrimary);
  std::tie(peer.conf, peer.own) = snapshot;
  f.partition({1, 4});
  f.start(kFirstPrimary);
  f.run(Millis{300});
  f.partition({});
  f.run(Millis{3000});
  for (const size_t node : {0U, 1U, 2U}) EXPECT_EQ(f.owner(node, given.value), 1U) << node;
}

TEST(Rollback, APrimaryLearnsOfTheSlotsThatItGotAfterItsSnapshot) {
  Fabric f;
  ASSERT_TRUE(f.form(3, 1));
  f.run(Millis{2000});
  Fabric::Peer& peer = f.peers[kFirstPrimary];
  const std::pair snapshot(peer.conf, peer.own);
  ASSERT_EQ(f.request(1, request::LeaveSlots{only(kSlotOfSecondPrimary), f.id(kFirstPrimary)}), kConfirmedSwitch);
  ASSERT_EQ(f.request(kFirstPrimary, request::ExpectSlots{only(kSlotOfSecondPrimary), f.id(1)}), "OK");
  const bus::Claim claim = parse_claim(f.request(kFirstPrimary, request::OfferClaim{{f.id(kItsReplica)}})).value();
  f.step(1, ClientRequest{RequestId(100'000), request::HandOver{claim}});
  f.run(Millis{2000});
  ASSERT_EQ(f.owner(2, kSlotOfSecondPrimary.value), kFirstPrimary);
  ASSERT_TRUE(f.request(1, request::BumpEpoch{}).starts_with("BUMPED"));
  f.run(Millis{1000});

  f.kill(kFirstPrimary);
  f.partition({kFirstPrimary, 1});
  std::tie(peer.conf, peer.own) = snapshot;
  f.start(kFirstPrimary);
  EXPECT_TRUE(f.run_until([&] { return f.owner(kFirstPrimary, kSlotOfSecondPrimary.value) == kFirstPrimary; }));
  f.partition({});
  EXPECT_TRUE(f.run_until([&] { return f.owner(2, kSlotOfSecondPrimary.value) == kItsReplica && f.all_ok(); }));
}

TEST(Rollback, WhatAPrimaryLogsWhileItWaitsDoesNotMakeItsFilesNewer) {
  Fabric f;
  ASSERT_TRUE(f.form(3, 1));
  Fabric::Peer& primary = f.peers[kFirstPrimary];
  Fabric::Peer& replica = f.peers[kItsReplica];
  for (Fabric::Peer* peer : {&primary, &replica}) {
    peer->history = TimelineHistory::of_new_data(TimelineName(1));
    write_up_to(*peer, 100);
  }
  f.run(Millis{2000});

  f.kill(kFirstPrimary);
  replica.frozen = true;
  write_up_to(primary, 50);
  primary.history.branch(TimelineName(2), ReplOffset(50));
  f.start(kFirstPrimary, DatasetLoaded::Outcome::kComplete);
  write_up_to(primary, 200);
  f.run(Millis{300});
  replica.frozen = false;
  EXPECT_TRUE(f.run_until([&] { return f.owner(1, 0) == kItsReplica; }));
}

TEST(Rollback, WhatAPrimarySendsBeforeItServesDoesNotMakeItsFilesOlder) {
  Fabric f;
  ASSERT_TRUE(f.form(3, 1));
  Fabric::Peer& primary = f.peers[kFirstPrimary];
  Fabric::Peer& replica = f.peers[kItsReplica];
  for (Fabric::Peer* peer : {&primary, &replica}) {
    peer->history = TimelineHistory::of_new_data(TimelineName(1));
    write_up_to(*peer, 100);
  }
  f.run(Millis{2000});

  f.kill(kItsReplica);
  f.kill(kFirstPrimary);
  primary.history.branch(TimelineName(2), ReplOffset(100));
  f.start(kFirstPrimary, DatasetLoaded::Outcome::kComplete);
  f.start(kItsReplica, DatasetLoaded::Outcome::kComplete);
  f.run(Millis{500});
  ASSERT_FALSE(f.view(kFirstPrimary).cluster_ok);
  write_up_to(primary, 200);
  replica.history = primary.history;
  write_up_to(replica, 200);
  f.run(Millis{5000});
  EXPECT_FALSE(f.logged(kFirstPrimary, "FilesOutdated"));
  EXPECT_EQ(f.owner(1, 0), kFirstPrimary);
}

TEST(Rollback, APrimaryThatWaitsForItsReplicaMovesNoSlots) {
  Fabric f;
  ASSERT_TRUE(f.form(3, 1));
  f.run(Millis{2000});
  f.kill(kItsReplica);
  f.kill(kFirstPrimary);
  f.start(kFirstPrimary);
  f.run(Millis{300});
  EXPECT_TRUE(f.request(kFirstPrimary, request::LeaveSlots{only(Slot(0)), f.id(1)}).contains("newest copy"));
  EXPECT_TRUE(
      f.request(kFirstPrimary, request::ExpectSlots{only(kSlotOfSecondPrimary), f.id(1)}).contains("newest copy"));
}

TEST(Rollback, AnAcceptedLossOutlastsARestartThatLosesNothing) {
  Fabric f;
  ASSERT_TRUE(f.form(3, 1));
  f.run(Millis{2000});
  f.kill(kItsReplica);
  f.kill(kFirstPrimary);
  f.start(kFirstPrimary, DatasetLoaded::Outcome::kPartial);
  ASSERT_TRUE(f.run_until([&] { return f.view(kFirstPrimary).cluster_ok; }, Millis{200'000}));
  f.kill(kFirstPrimary);
  f.start(kFirstPrimary, DatasetLoaded::Outcome::kComplete);
  f.start(kItsReplica, DatasetLoaded::Outcome::kPartial);
  EXPECT_TRUE(f.run_until([&] { return f.peers[kItsReplica].replica_synced; }));
}

TEST(Rollback, APrimaryThatGivesItsSlotsUpMayFollowAnOlderEpoch) {
  Fabric f;
  ASSERT_TRUE(f.form(3, 0));
  f.run(Millis{3000});
  const auto epoch_of = [&](size_t node) { return f.view(node).self().config_epoch; };
  const size_t leaving = epoch_of(0) > epoch_of(1) ? 0 : 1;
  ASSERT_EQ(f.request(leaving, request::FlushSlots{}), "OK");
  ASSERT_EQ(f.request(leaving, request::Replicate{f.id(1 - leaving)}), "OK");
  EXPECT_TRUE(f.run_until([&] { return f.view(2).find(f.id(leaving))->is_replica(); }, Millis{2000}));
}

TEST(Rollback, AnEmptiedPrimaryWithoutSlotsFollowsTheReplicaThatItHasAsked) {
  Fabric f;
  ASSERT_TRUE(f.form(3, 0));
  const size_t primary = f.add();
  const size_t replica = f.add();
  for (const size_t node : {primary, replica}) f.request(0, request::Meet{f.peers[node].ip, 7000, 17000});
  f.run(Millis{3000});
  ASSERT_EQ(f.request(replica, request::Replicate{f.id(primary)}), "OK");
  f.run(Millis{2000});
  f.kill(primary);
  f.start(primary);
  EXPECT_TRUE(f.run_until([&] { return f.view(primary).self().primary_id == f.id(replica); }));
}

}  // namespace
}  // namespace guccho::cluster::rollback_test
