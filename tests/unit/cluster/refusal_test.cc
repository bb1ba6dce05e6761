// The kinds of the core's refusals.
#include "node/cluster/refusal.h"

#include <gtest/gtest.h>

#include "tests/unit/cluster/fabric.h"

namespace guccho::cluster {
namespace {

TEST(Refusal, NamesItsKind) {
  using enum Refusal::Kind;
  Fabric f;
  ASSERT_TRUE(f.form(3, 1));
  const auto kind = [&f](size_t node, Request request) {
    f.request(node, std::move(request));
    return f.peers[node].refused;
  };
  const NodeId stranger = Rng(99).node_id();
  SlotSet slots;
  slots.insert(Slot(5));

  EXPECT_EQ(kind(0, request::SaveConfig{}), std::nullopt);
  EXPECT_EQ(kind(0, request::Forget{stranger}), kUnknownNode);
  EXPECT_EQ(kind(0, request::Forget{f.id(0)}), kNamesSelf);
  EXPECT_EQ(kind(3, request::Forget{f.id(0)}), kPeerInUse);
  EXPECT_EQ(kind(0, request::ForgetOnProof{f.id(1)}), kPeerAlive);
  EXPECT_EQ(kind(1, request::AddSlots{slots}), kWrongOwner);
  EXPECT_EQ(kind(0, request::Replicate{f.id(1)}), kNotEmpty);
  EXPECT_EQ(kind(0, request::Failover{}), kWrongRole);
  // These pass through a shared check, which must keep the kind.
  EXPECT_EQ(kind(0, request::Meet{.ip = "no address", .port = 7000}), kInvalidAddress);
  EXPECT_EQ(kind(0, request::SetSlotMigrating{Slot(5), stranger}), kUnknownNode);
  EXPECT_EQ(kind(0, request::LeaveSlots{slots, f.id(4)}), kPeerIsReplica);
  EXPECT_EQ(kind(0, request::LeaveSlots{slots, f.id(1)}), std::nullopt);
  EXPECT_EQ(kind(0, request::SetSlotStable{Slot(5)}), kSlotMoving);
}

TEST(Refusal, AStalledOrStoppingReplicaTakesNoRoleByAPlannedFailover) {
  Fabric f;
  ASSERT_TRUE(f.form(3, 1));
  f.step(3, Fitness{.is_stalled = true});
  f.request(3, request::Failover{});
  EXPECT_EQ(f.peers[3].refused, Refusal::Kind::kNoCopy);
  f.step(3, Fitness{.stopping = true});
  f.request(3, request::Failover{});
  EXPECT_EQ(f.peers[3].refused, Refusal::Kind::kStopping);
  f.step(3, Fitness{});
  EXPECT_EQ(f.request(3, request::Failover{}), "OK");
}

TEST(Refusal, KeepsItsTextInAResult) {
  const Result<std::string> result = Answer(refuse(Refusal::Kind::kLoading, "LOADING now"));
  ASSERT_FALSE(result);
  EXPECT_EQ(result.error().text, "LOADING now");
}

}  // namespace
}  // namespace guccho::cluster
