// How far a primary's replies may leave.
#include "node/cluster/member_wait.h"

#include <gtest/gtest.h>

#include "node/base/random.h"

namespace guccho::cluster {
namespace {

bus::Roster::Entry replica(uint64_t number) {
  return {Rng(number).node_id(), 1};
}

TEST(MemberWait, TheSlowestAwaitedReplicaDecides) {
  MemberWait wait;
  EXPECT_EQ(wait.released(), MemberWait::kEverything);
  wait.set({.active = true, .awaited = {replica(1), replica(2)}}, 10);
  wait.note_received(replica(1), 30);
  wait.note_received(replica(3), 30);
  EXPECT_EQ(wait.released(), -1) << "writes from before the mode wait too";
  wait.note_received(replica(2), 20);
  wait.note_received(replica(2), 15);
  EXPECT_EQ(wait.released(), 20);
  wait.set({.active = true, .awaited = {replica(1)}}, 40);
  EXPECT_EQ(wait.released(), 30);
}

TEST(MemberWait, AReceiptUnderAnotherBootIdReleasesNothing) {
  MemberWait wait;
  wait.set({.active = true, .awaited = {replica(1)}}, 10);
  wait.note_received(replica(1), 10);
  wait.note_received({replica(1).node, replica(1).boot + 2}, 30);
  EXPECT_EQ(wait.released(), 10);
}

TEST(MemberWait, NothingLeavesBeforeTheFirstRoster) {
  MemberWait wait;
  wait.set({.active = true, .closed = true, .awaited = {replica(1)}}, 10);
  wait.note_received(replica(1), 10);
  EXPECT_EQ(wait.released(), -1);
  wait.set({.active = true, .awaited = {replica(1)}}, 20);
  EXPECT_EQ(wait.released(), 10);
}

TEST(MemberWait, AJoinerHoldsOnlyRepliesThatHaveNotLeft) {
  MemberWait wait;
  wait.set({.active = true}, 0);
  wait.set({.active = true, .awaited = {replica(1)}}, 50);
  EXPECT_EQ(wait.released(), 50);
  wait.set({.active = true, .awaited = {replica(1), replica(2)}}, 90);
  wait.note_received(replica(1), 90);
  EXPECT_EQ(wait.released(), 50);
}

TEST(MemberWait, LostSlotsSpoilOnlyRepliesThatWait) {
  MemberWait wait;
  wait.set({.active = true, .awaited = {replica(1)}}, 0);
  wait.note_received(replica(1), 10);
  EXPECT_TRUE(wait.set({.active = true, .awaited = {replica(1)}, .losses = 1}, 10));
  EXPECT_FALSE(wait.set({.losses = 2}, 11));
}

}  // namespace
}  // namespace guccho::cluster
