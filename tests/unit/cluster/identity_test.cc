// Two processes with one node ID, and a MEET between two clusters.
#include <gtest/gtest.h>

#include "tests/unit/cluster/fabric.h"

namespace guccho::cluster::identity_test {
namespace {

// Starts a process at a new address from the state files of a node. Returns its index.
size_t start_copy_of(Fabric& f, size_t original) {
  const size_t copy = f.add();
  f.kill(copy);
  f.peers[copy].conf = f.peers[original].conf;
  f.peers[copy].own = f.peers[original].own;
  f.start(copy, DatasetLoaded::Outcome::kComplete);
  return copy;
}

const std::string& address_of(const Fabric& f, size_t observer, size_t node) {
  return f.view(observer).find(f.id(node))->ip;
}

TEST(Incarnation, ASecondProcessServesNothingAndSaysWhy) {
  Fabric f;
  ASSERT_TRUE(f.form(3, 1));
  const size_t copy = start_copy_of(f, 0);
  const auto disturbs = [&] {
    return f.view(copy).cluster_ok || !f.view(0).cluster_ok || address_of(f, 1, 0) != f.peers[0].ip ||
           address_of(f, 3, 0) != f.peers[0].ip;
  };
  EXPECT_FALSE(f.run_until(disturbs, Millis{20000}));
  EXPECT_EQ(f.view(copy).down_reason, DownReason::kDuplicate);
  EXPECT_EQ(f.view(copy).shard_waits, "DuplicateNodeId");
  EXPECT_TRUE(f.logged(copy, "DuplicateNodeId"));
}

TEST(Incarnation, AHandshakeCountsAsTheFirstAnswer) {
  Fabric f;
  ASSERT_TRUE(f.form(3, 1));
  const size_t newcomer = f.add();
  f.request(0, request::Meet{f.peers[newcomer].ip, 7000, 17000});
  ASSERT_TRUE(f.run_until([&] { return f.view(0).find(f.id(newcomer)) != nullptr; }, Millis{1000}));
  ASSERT_TRUE(f.run_until([&] { return f.peers[newcomer].conf.contains(f.id(0).view()); }, Millis{100}));
  start_copy_of(f, newcomer);
  EXPECT_FALSE(f.run_until([&] { return address_of(f, 0, newcomer) != f.peers[newcomer].ip; }, Millis{3000}));
}

TEST(Incarnation, APeerThatHasTakenTheSecondProcessReturnsToTheFirst) {
  Fabric f;
  ASSERT_TRUE(f.form(3, 1));
  f.kill(4);
  const size_t copy = start_copy_of(f, 0);
  const size_t at = f.peers[4].conf.find(f.peers[0].ip + ":");
  f.peers[4].conf.replace(at, f.peers[0].ip.size(), f.peers[copy].ip);
  f.start(4);
  EXPECT_FALSE(f.run_until([&] { return !f.view(0).cluster_ok; }, Millis{15000}));
  EXPECT_EQ(address_of(f, 4, 0), f.peers[0].ip);
}

TEST(Incarnation, ANewAddressIsTakenAtOnceAfterTheOldProcessHasEnded) {
  Fabric f;
  ASSERT_TRUE(f.form(3, 1));
  f.kill(3);
  const size_t moved = start_copy_of(f, 3);
  EXPECT_TRUE(f.run_until([&] { return address_of(f, 1, moved) == f.peers[moved].ip; }, Millis{150}));
  EXPECT_FALSE(f.logged(moved, "DuplicateNodeId"));
}

TEST(Incarnation, ASilentProcessIsReplacedAfterTheNodeTimeout) {
  Fabric f;
  ASSERT_TRUE(f.form(3, 1));
  f.partition({3});
  const size_t moved = start_copy_of(f, 3);
  const auto is_taken = [&] { return address_of(f, 1, moved) == f.peers[moved].ip; };
  EXPECT_FALSE(f.run_until(is_taken, Millis{300}));
  EXPECT_TRUE(f.run_until(is_taken, Millis{1500}));
  EXPECT_TRUE(f.run_until([&] { return f.view(moved).cluster_ok; }, Millis{1000}));
  EXPECT_FALSE(f.logged(moved, "DuplicateNodeId"));
}

// The replica's link lasts until the failure, and the replica lacks the last writes of which the voters have heard.
TEST(Incarnation, OnlyALinkToTheProcessThatWroteExcusesMissingWrites) {
  for (const bool is_other_process : {false, true}) {
    Fabric f;
    ASSERT_TRUE(f.form(3, 1));
    TimelineHistory history = TimelineHistory::of_new_data(TimelineName(1));
    history.end = history.last_write = ReplOffset(100);
    f.peers[3].history = history;
    if (is_other_process) history.branch(TimelineName(2), history.end);
    history.end = history.last_write = ReplOffset(800);
    f.peers[0].history = history;
    f.run(Millis{3000});
    f.kill(0);
    ASSERT_TRUE(f.run_until([&] { return f.view(3).self().is_primary(); }));
    EXPECT_EQ(f.view(3).loss.missed_bytes, is_other_process ? 700U : 0U);
  }
}

request::Meet meet_with(const Fabric& f, size_t node) {
  return {.ip = f.peers[node].ip, .port = 7000, .bus_port = 17000};
}

SlotSet slots_from(uint16_t first, uint16_t last) {
  SlotSet slots;
  slots.insert({Slot(first), Slot(last)});
  return slots;
}

// Two clusters of three nodes. Nodes 0 and 3 own these slots, and the others own none.
void form_two(Fabric& f, const SlotSet& first, const SlotSet& second, bool second_is_redis = false) {
  for (size_t i = 0; i < 6; ++i) f.peers[f.add()].redis = second_is_redis && i >= 3;
  for (const size_t i : {1U, 2U, 4U, 5U}) f.request(i, meet_with(f, i / 3 * 3));
  ASSERT_EQ(f.request(0, request::AddSlots{first}), "OK");
  ASSERT_EQ(f.request(3, request::AddSlots{second}), "OK");
  f.run(Millis{5000});
}

TEST(Rivals, TwoClustersWithAllSlotsStayApart) {
  for (const auto& [from, to] : {std::pair{0U, 3U}, {0U, 4U}, {1U, 3U}, {1U, 4U}}) {
    Fabric f;
    form_two(f, slots_from(0, 16383), slots_from(0, 16383));
    ASSERT_EQ(f.request(from, meet_with(f, to)), "OK");
    f.run(Millis{5000});
    for (size_t i = 0; i < 6; ++i) EXPECT_EQ(f.view(i).nodes.size(), 3U) << from << " meets " << to;
    EXPECT_TRUE(f.logged(from, "AnotherCluster") && f.logged(to, "AnotherCluster"));
  }
}

TEST(Rivals, OneCommonSlotIsEnoughAlsoIfOnlyOneSideCanSeeIt) {
  Fabric f;
  form_two(f, slots_from(0, 100), slots_from(100, 200));
  ASSERT_EQ(f.request(1, meet_with(f, 3)), "OK");
  f.run(Millis{5000});
  for (size_t i = 0; i < 6; ++i) EXPECT_EQ(f.view(i).nodes.size(), 3U);
}

TEST(Rivals, RedisGetsNoMeet) {
  Fabric f;
  form_two(f, slots_from(0, 16383), slots_from(0, 16383), true);
  f.peers[0].sent.clear();
  ASSERT_EQ(f.request(0, meet_with(f, 3)), "OK");
  f.run(Millis{5000});
  for (const bus::Message& sent : f.peers[0].sent) EXPECT_NE(sent.header.type, bus::MessageType::kMeet);
  EXPECT_TRUE(f.logged(0, "AnotherCluster"));
}

TEST(Rivals, ClustersWithDifferentSlotsJoin) {
  Fabric f;
  form_two(f, slots_from(0, 8000), slots_from(8001, 16383));
  ASSERT_EQ(f.request(1, meet_with(f, 3)), "OK");
  EXPECT_TRUE(f.run_until([&] { return f.all_ok() && f.view(5).nodes.size() == 6; }));
}

TEST(Rivals, AForgottenMemberMayBeMetAgain) {
  Fabric f;
  ASSERT_TRUE(f.form(3, 1));
  for (size_t i = 0; i < 5; ++i) f.request(i, request::Forget{f.id(5)});
  f.run(Millis{2000});
  ASSERT_EQ(f.view(0).find(f.id(5)), nullptr);
  ASSERT_EQ(f.request(0, meet_with(f, 5)), "OK");
  EXPECT_TRUE(f.run_until([&] { return f.view(0).find(f.id(5)) != nullptr; }));
}

}  // namespace
}  // namespace guccho::cluster::identity_test
