// Two replicas of different shards send each other no regular heartbeats, and still learn each other's news.
#include <gtest/gtest.h>

#include <algorithm>
#include <array>
#include <set>

#include "tests/unit/cluster/fabric.h"

namespace guccho::cluster {
namespace {

// Nodes 0 to 2 are the primaries and vote. Node i follows primary i mod 3.
class FlatBusTest : public ::testing::Test {
 protected:
  static constexpr size_t kNodes = 21;

  void SetUp() override {
    ASSERT_TRUE(f.form(3, 6, {.allow_replica_migration = false}));
    f.run(Millis(5000));
  }
  // In a second, by node 3.
  size_t ping_rate() {
    f.peers[3].sent.clear();
    f.run(Millis(5000));
    const auto is_ping = [](const bus::Message& m) { return m.header.type == bus::MessageType::kPing; };
    return static_cast<size_t>(std::ranges::count_if(f.peers[3].sent, is_ping)) / 5;
  }
  const NodeView& seen_by_3(const NodeId& id) { return *f.view(3).find(id); }

  Fabric f;
};

TEST_F(FlatBusTest, AnotherServerBringsTheFullMeshBack) {
  EXPECT_LE(ping_rate(), 2 * 8 + 2U) << "three voters and five siblings, twice a second, and one at random";
  f.kill(kNodes - 1);
  f.peers[kNodes - 1].redis = true;
  f.start(kNodes - 1);
  EXPECT_GE(ping_rate(), 25U);
}

TEST_F(FlatBusTest, ANodeTellsAllOfItsNewAddressForClients) {
  Config config = f.peers[4].config;
  config.announce.client_ipv4 = "192.0.2.1";
  f.step(4, ConfigChanged{config});
  f.run(Millis(300));
  EXPECT_EQ(seen_by_3(f.id(4)).client.ipv4, "192.0.2.1");
}

TEST_F(FlatBusTest, TheVotersTellOfASilentNodeAndItsReturnIsNoticed) {
  const NodeId silent = f.id(4);
  f.peers[4].frozen = true;
  EXPECT_TRUE(f.run_until([&] { return seen_by_3(silent).has(bus::kFlagFail); }, Millis(2000)));
  f.kill(4);
  f.peers[4].frozen = false;  // its port refuses connections
  f.run(Millis(10'000));
  f.start(4);
  EXPECT_TRUE(f.run_until([&] { return !seen_by_3(silent).has(bus::kFlagFail); }, Millis(300)));
}

TEST_F(FlatBusTest, LostNewsIsFoundByTheDigests) {
  f.partition({3});
  for (size_t i = 4; i < kNodes; i += 3) ASSERT_EQ(f.request(i, request::Replicate{f.id(2)}), "OK");
  f.run(Millis(200));
  f.partition({});
  const auto knows_all = [this] { return std::ranges::count(f.view(3).nodes, f.id(2), &NodeView::primary_id) == 12; };
  ASSERT_FALSE(knows_all());
  EXPECT_TRUE(f.run_until(knows_all, Millis(4500)));
}

TEST(Overload, SlowAnswersCauseNoSuspicionButACutOffPrimaryStopsInTime) {
  Fabric f;
  ASSERT_TRUE(f.form(3, 10, {.allow_replica_migration = false}));
  f.congestion = Millis(200);
  f.run(Millis(3000));
  const NodeId slow = f.id(4);
  const auto is_suspected = [&] { return f.view(0).find(slow)->has(bus::kFlagPfail | bus::kFlagFail); };
  f.peers[4].frozen = true;
  EXPECT_FALSE(f.run_until(is_suspected, Millis(4000)));
  EXPECT_TRUE(f.run_until(is_suspected, Millis(8000)));
  ASSERT_TRUE(f.view(0).cluster_ok);
  f.partition({0});
  EXPECT_TRUE(f.run_until([&] { return !f.view(0).cluster_ok; }, Millis(2000)));
}

TEST(Overload, VotersDoNotDeposeEachOtherAfterTheNodeTimeout) {
  Fabric f;
  ASSERT_TRUE(f.form(3, 10, {.allow_replica_migration = false}));
  f.congestion = Millis(200);
  f.run(Millis(3000));
  const NodeId slow = f.id(1);
  const auto has_failed = [&] { return f.view(0).find(slow)->has(bus::kFlagFail); };
  f.peers[1].frozen = true;
  EXPECT_FALSE(f.run_until(has_failed, Millis(4000)));
  EXPECT_TRUE(f.run_until(has_failed, Millis(8000)));
}

// Forty nodes that have met, and have no slots yet.
class NewClusterTest : public ::testing::Test {
 protected:
  static constexpr size_t kNodes = 40;

  void SetUp() override {
    for (size_t i = 0; i < kNodes; ++i) f.add();
    for (size_t i = 1; i < kNodes; ++i) ASSERT_EQ(f.request(0, request::Meet{f.peers[i].ip, 7000, 17000}), "OK");
    f.run(Millis(10'000));
    ASSERT_EQ(f.view(1).nodes.size(), kNodes);
  }

  Fabric f;
};

TEST_F(NewClusterTest, EachNodeFindsAnEpochOfItsOwnInFewAttempts) {
  std::set<ConfigEpoch> epochs;
  std::set<std::pair<NodeId, ConfigEpoch>> attempts;
  for (size_t i = 0; i < kNodes; ++i) {
    epochs.insert(f.view(i).self().config_epoch);
    for (const bus::Message& m : f.peers[i].sent) attempts.emplace(m.header.sender, m.header.config_epoch);
  }
  EXPECT_EQ(epochs.size(), kNodes);
  EXPECT_LE(attempts.size(), 4 * kNodes);
}

TEST_F(NewClusterTest, TheNodeTimeoutHoldsOnceAllNodesHaveRoles) {
  const NodeId slow = f.id(5);
  const auto is_suspected = [&] { return f.view(0).find(slow)->has(bus::kFlagPfail | bus::kFlagFail); };
  std::array<SlotSet, 3> slots;
  for (uint16_t s = 0; s < kSlotCount; ++s) slots.at(s * slots.size() / kSlotCount).insert(Slot(s));
  for (size_t i = 0; i < slots.size(); ++i) ASSERT_EQ(f.request(i, request::AddSlots{slots.at(i)}), "OK");
  f.run(Millis(500));
  for (size_t i = 3; i + 1 < kNodes; ++i) ASSERT_EQ(f.request(i, request::Replicate{f.id(i % 3)}), "OK");
  f.run(Millis(500));
  f.peers[5].frozen = true;
  EXPECT_FALSE(f.run_until(is_suspected, Millis(3000)));
  ASSERT_EQ(f.request(kNodes - 1, request::Replicate{f.id(0)}), "OK");
  EXPECT_TRUE(f.run_until(is_suspected, Millis(2000)));
}

TEST_F(NewClusterTest, NodesDoNotWatchEachOther) {
  f.peers[1].sent.clear();
  f.run(Millis(4000));
  EXPECT_LE(f.peers[1].sent.size(), 8 * kNodes) << "a full mesh sends 13 messages to each node in this time";
}

}  // namespace
}  // namespace guccho::cluster
