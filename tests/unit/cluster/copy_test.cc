// An empty or partial copy never passes for a whole one, and a node that serves one records the loss.
#include <gtest/gtest.h>

#include "tests/unit/cluster/fabric.h"

namespace guccho::cluster {
namespace {

using LossKind = DataLoss::Kind;
using Found = DatasetLoaded::Outcome;

// A new node that follows node 0, and whose first sync does not end.
size_t add_unsynced_replica(Fabric& f) {
  const size_t added = f.add();
  f.peers[added].sync_blocked = true;
  f.request(0, request::Meet{.ip = f.peers[added].ip, .port = 7000, .bus_port = 17000});
  f.run(Millis{3000});
  EXPECT_EQ(f.request(added, request::Replicate{f.id(0)}), "OK");
  f.run(Millis{1000});
  return added;
}

void restart_at_once(Fabric& f, size_t node, Found found) {
  f.kill(node);
  f.run(Millis{1});
  f.start(node, found);
}

TEST(Copy, AReplicaInItsFirstSyncIsNotAskedToTakeOver) {
  for (const size_t primaries : {1u, 3u}) {
    for (const Found found : {Found::kNothing, Found::kPartial}) {
      Fabric f;
      ASSERT_TRUE(f.form(primaries, 0));
      const size_t replica = add_unsynced_replica(f);
      f.peers[replica].offset = ReplOffset(500);  // of its own stream
      f.peers[0].offset = ReplOffset(found == Found::kPartial ? 100 : 0);
      restart_at_once(f, 0, found);
      f.run(Millis{5000});
      EXPECT_TRUE(f.view(replica).self().is_replica());
      EXPECT_TRUE(f.view(0).cluster_ok);
      EXPECT_EQ(f.view(0).loss.kind,
                found == Found::kPartial ? LossKind::kRestartedFromFiles : LossKind::kRestartedEmpty);
    }
  }
}

TEST(Copy, FilesFromBeforeTheFirstSyncAreNoCopy) {
  Fabric f;
  ASSERT_TRUE(f.form(3, 0));
  const size_t replica = add_unsynced_replica(f);
  restart_at_once(f, replica, Found::kPartial);
  restart_at_once(f, 0, Found::kNothing);
  f.run(Millis{5000});
  EXPECT_TRUE(f.view(replica).self().is_replica());
}

TEST(Copy, TheFilesOfAReplacedPrimaryAreTheLastCopy) {
  Fabric f;
  ASSERT_TRUE(f.form(3, 1));
  f.peers[0].loaded_slots.insert(Slot(0));
  f.peers[0].sync_blocked = true;
  f.kill(0);
  ASSERT_TRUE(f.run_until([&] { return f.owner(1, 0) == 3u; }));
  f.start(0, Found::kPartial);
  ASSERT_TRUE(f.run_until([&] { return f.view(0).self().is_replica(); }));
  restart_at_once(f, 3, Found::kNothing);
  f.run(Millis{15000});
  EXPECT_EQ(f.owner(1, 0), 0u);
  EXPECT_EQ(f.view(0).loss.kind, LossKind::kPromotedOutOfSync);
}

// Without its own file, the former primary follows with a shard ID that it has made up.
TEST(Copy, AReplacedPrimaryOffersItsFilesBeforeItKnowsItsShard) {
  Fabric f;
  ASSERT_TRUE(f.form(3, 1));
  f.peers[0].loaded_slots.insert(Slot(0));
  f.peers[0].sync_blocked = true;
  f.kill(0);
  ASSERT_TRUE(f.run_until([&] { return f.owner(1, 0) == 3u; }));
  restart_at_once(f, 3, Found::kNothing);
  f.run(Millis{1000});
  f.peers[0].own.clear();
  f.start(0, Found::kComplete);
  f.run(Millis{15000});
  EXPECT_EQ(f.owner(1, 0), 0u);
}

TEST(Copy, ThePrimaryWaitsForALoadThatHasBegun) {
  for (const bool succeeds : {true, false}) {
    Fabric f;
    ASSERT_TRUE(f.form(3, 1));
    f.peers[3].sync_blocked = f.peers[3].full_sync = true;
    f.run(Millis{200});
    f.step(3, DataDropped{});
    restart_at_once(f, 0, Found::kNothing);
    f.run(Millis{5000});
    EXPECT_EQ(f.view(0).down_reason, DownReason::kAwaitingTakeover);
    EXPECT_TRUE(f.view(3).self().is_replica());
    if (succeeds) f.step(3, SyncedFrom{f.id(0)});
    f.peers[3].full_sync = false;
    f.run(Millis{5000});
    EXPECT_EQ(f.owner(1, 0), succeeds ? 3u : 0u);
    EXPECT_EQ(f.view(3).loss.kind, LossKind::kNone);
    EXPECT_EQ(f.view(0).loss.kind, succeeds ? LossKind::kNone : LossKind::kRestartedEmpty);
  }
}

TEST(Copy, AReplicaWhoseLoadFailedIsPromotedByAnOrderOnlyAndRemembersTheLoss) {
  Fabric f;
  ASSERT_TRUE(f.form(3, 1));
  f.peers[3].sync_blocked = true;
  f.run(Millis{200});
  f.step(3, DataDropped{});
  f.kill(0);
  f.run(Millis{5000});
  EXPECT_TRUE(f.view(3).self().is_replica());
  EXPECT_EQ(f.request(3, request::Failover{request::Failover::Mode::kForce}), "OK");
  ASSERT_TRUE(f.run_until([&] { return f.view(3).self().is_primary(); }));
  const DataLoss loss = f.view(3).loss;
  EXPECT_EQ(loss.kind, LossKind::kPromotedEmpty);
  restart_at_once(f, 3, Found::kComplete);
  EXPECT_EQ(f.view(3).loss.kind, loss.kind);
  EXPECT_EQ(f.view(3).loss.at, loss.at);
}

TEST(Copy, ARestartedReplicaDoesNotWinOverAPrimaryThatIsBack) {
  Fabric f;
  Config config;
  config.replica_validity_factor = 0;
  ASSERT_TRUE(f.form(3, 1, config));
  f.kill(3);
  f.kill(0);
  f.run(Millis{1000});
  f.peers[0].offset = ReplOffset(100);
  f.peers[3].sync_blocked = true;
  f.start(0, Found::kComplete);
  f.start(3, Found::kPartial);
  f.run(Millis{10000});
  EXPECT_EQ(f.owner(1, 0), 0u);
}

TEST(Copy, AnElectedReplicaRecordsALossOnlyIfItMissedWrites) {
  for (const bool cut_off : {false, true}) {
    Fabric f;
    ASSERT_TRUE(f.form(3, 1));
    f.peers[3].sync_blocked = cut_off;
    f.peers[0].offset = ReplOffset(700);
    f.run(Millis{3000});
    f.kill(0);
    ASSERT_TRUE(f.run_until([&] { return f.view(3).self().is_primary(); }));
    EXPECT_EQ(f.view(3).loss.kind, cut_off ? LossKind::kPromotedOutOfSync : LossKind::kNone);
    EXPECT_EQ(f.view(3).loss.missed_bytes, cut_off ? 700u : 0u);
  }
}

TEST(Copy, ARestartedReplicaIsJudgedByWhatItLoads) {
  for (const Found found : {Found::kNothing, Found::kPartial}) {
    Fabric f;
    ASSERT_TRUE(f.form(3, 1));
    f.run(Millis{1000});
    f.peers[3].loads_slowly = f.peers[3].sync_blocked = true;
    restart_at_once(f, 3, found);
    f.peers[0].offset = ReplOffset(found == Found::kPartial ? 100 : 0);
    restart_at_once(f, 0, found);
    f.run(Millis{2000});
    f.peers[3].offset = ReplOffset(found == Found::kPartial ? 200 : 0);
    f.step(3, DatasetLoaded{.outcome = found, .offset = f.peers[3].offset, .non_empty = {}});
    f.run(Millis{5000});
    EXPECT_EQ(f.owner(1, 0), found == Found::kPartial ? 3u : 0u);
  }
}

TEST(Copy, AnEarlierPrimarysDataDoesNotWinOverNewerFiles) {
  Fabric f;
  ASSERT_TRUE(f.form(3, 2));
  f.peers[0].offset = ReplOffset(100);
  f.run(Millis{1000});
  // 3 takes over from 0, and only 0 syncs with it.
  f.peers[6].sync_blocked = true;
  EXPECT_EQ(f.request(3, request::Failover{request::Failover::Mode::kDefault}), "OK");
  ASSERT_TRUE(f.run_until([&] { return f.owner(1, 0) == 3u; }));
  f.peers[3].offset = ReplOffset(200);
  f.run(Millis{1000});
  f.peers[0].sync_blocked = true;
  restart_at_once(f, 0, Found::kPartial);
  f.run(Millis{5000});
  f.kill(3);
  f.run(Millis{5000});
  EXPECT_TRUE(f.view(6).self().is_replica());
  f.peers[3].offset = ReplOffset(0);
  f.start(3);
  EXPECT_TRUE(f.run_until([&] { return f.owner(1, 0) == 0u; }));
}

}  // namespace
}  // namespace guccho::cluster
