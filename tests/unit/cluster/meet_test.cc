// Addresses that belong to somebody else by now: a MEET that names a node, and known nodes whose place a stranger took.
#include <gtest/gtest.h>

#include <algorithm>
#include <memory>

#include "tests/unit/cluster/fabric.h"

namespace guccho::cluster {
namespace {

request::Meet meet(const Fabric& f, size_t at, const NodeId& expected) {
  return {.ip = f.peers[at].ip, .port = 7000, .bus_port = 17000, .expected = expected};
}

// Two clusters of two nodes each: 0 and 1, 2 and 3.
void form_pairs(Fabric& f) {
  for (int i = 0; i < 4; ++i) f.add();
  ASSERT_EQ(f.request(0, meet(f, 1, NodeId())), "OK");
  ASSERT_EQ(f.request(2, meet(f, 3, NodeId())), "OK");
  ASSERT_TRUE(f.run_until([&] {
    for (size_t i = 0; i < 4; ++i) {
      if (f.view(i).find(f.id(i ^ 1)) == nullptr) return false;
    }
    return true;
  }));
  f.run(Millis{3000});
}

bool apart(const Fabric& f) {
  for (size_t i = 0; i < 4; ++i) {
    if (f.view(i).nodes.size() != 2 || f.view(i).find(f.id(i ^ 1)) == nullptr) return false;
  }
  return true;
}

size_t meets_sent(const Fabric& f, size_t i) {
  const auto& sent = f.peers[i].sent;
  return static_cast<size_t>(std::count_if(
      sent.begin(), sent.end(), [](const bus::Message& m) { return m.header.type == bus::MessageType::kMeet; }));
}

TEST(Meet, ANodeThatIsKilledJustAfterItsFirstHandshakeStaysAMember) {
  Fabric f;
  f.add();
  f.add();
  ASSERT_EQ(f.request(0, meet(f, 1, NodeId())), "OK");
  ASSERT_TRUE(f.run_until([&] { return f.view(1).find(f.id(0)) != nullptr; }));
  f.kill(1);
  f.start(1);
  EXPECT_NE(f.view(1).find(f.id(0)), nullptr);
}

// The sender owns no slots, so only its knowledge of owners shows that its cluster may hold data.
TEST(Meet, ANodeAloneRefusesAClusterIfKeysArriveDuringTheHandshake) {
  for (const bool keys_arrive : {false, true}) {
    Fabric f;
    ASSERT_TRUE(f.form(3, 0));
    const size_t sender = f.add();
    ASSERT_EQ(f.request(0, meet(f, sender, NodeId())), "OK");
    ASSERT_TRUE(f.run_until([&] { return f.view(sender).cluster_ok; }));
    Config config;
    config.may_be_lone = true;
    const size_t alone = f.add(config);
    f.run(Millis{1000});
    // Gossip in the MEET would make the node a member at once.
    bus::Message meet_message{.header = f.peers[sender].sent.back().header, .body = bus::PingBody()};
    meet_message.header.type = bus::MessageType::kMeet;
    f.step(alone, MessageReceived{.link = LinkId(LinkId::kInbound | 999),
                                  .message = std::make_shared<bus::Message>(meet_message),
                                  .remote_ip = f.peers[sender].ip,
                                  .local_ip = f.peers[alone].ip});
    DatasetStatus data;
    if (keys_arrive) data.non_empty.insert(Slot(1));
    f.step(alone, data);
    f.run(Millis{5000});
    EXPECT_EQ(f.logged(alone, "BothHoldData"), keys_arrive);
    EXPECT_EQ(f.view(alone).find(f.id(sender)) == nullptr, keys_arrive);
  }
}

TEST(Meet, APlainServerJoinsOnlyAfterTheClusterIsEnabled) {
  for (const bool redis : {false, true}) {
    Fabric f;
    const size_t sender = f.add();
    f.peers[sender].redis = redis;
    Config config;
    config.may_be_lone = config.stays_lone = true;
    const size_t alone = f.add(config);
    ASSERT_EQ(f.request(sender, meet(f, alone, NodeId())), "OK");
    f.run(Millis{5000});
    EXPECT_TRUE(f.logged(alone, "CONFIG SET cluster-enabled yes"));
    EXPECT_TRUE(f.view(alone).lone);
    EXPECT_EQ(f.view(sender).nodes.size(), 1u);

    f.peers[alone].config.stays_lone = false;
    f.step(alone, ConfigChanged{f.peers[alone].config});
    EXPECT_TRUE(f.view(alone).lone);
    ASSERT_EQ(f.request(sender, meet(f, alone, NodeId())), "OK");
    EXPECT_TRUE(f.run_until([&] { return f.view(alone).find(f.id(sender)) != nullptr; }));
  }
}

TEST(MeetNamesANode, TheOneThatIsMeantJoins) {
  for (const bool redis : {false, true}) {
    Fabric f;
    f.add();
    f.add();
    f.peers[1].redis = redis;
    ASSERT_EQ(f.request(0, meet(f, 1, f.id(1))), "OK");
    EXPECT_TRUE(f.run_until([&] {
      const NodeView* there = f.view(0).find(f.id(1));
      const NodeView* here = f.view(1).find(f.id(0));
      return there != nullptr && here != nullptr && there->link_up && here->link_up;
    })) << "redis "
        << redis;
    EXPECT_EQ(f.view(0).nodes.size(), 2u);
  }
}

// A new node repeats its MEET after a node timeout, if its peer has sent no PING by then. Only a MEET that is on its
// way already may cross a FORGET.
TEST(RepeatedMeet, ItUndoesNoForget) {
  for (Millis before{0}; before < Millis{1000}; before += Millis{100}) {
    Fabric f;
    f.add();
    f.add();
    ASSERT_EQ(f.request(1, meet(f, 0, NodeId())), "OK");
    ASSERT_TRUE(f.run_until([&] { return f.view(0).find(f.id(1)) != nullptr; }));
    f.run(before);
    ASSERT_EQ(f.request(0, request::Forget{.node = f.id(1)}), "OK");
    f.run(Millis{10000});
    EXPECT_EQ(f.view(0).nodes.size(), 1u) << before.count();
  }
}

TEST(MeetNamesANode, AStrangerIsLeftAlone) {
  Fabric f;
  form_pairs(f);
  const size_t before = meets_sent(f, 0);
  ASSERT_EQ(f.request(0, meet(f, 2, f.id(1))), "OK");
  f.run(Millis{10000});
  EXPECT_TRUE(apart(f));
  EXPECT_EQ(meets_sent(f, 0), before) << "a MEET tells all that we know";
  EXPECT_TRUE(f.logged(0, "node " + f.id(2).str() + " answers there, " + f.id(1).str() + " was expected"));
}

// The one who asked us to meet him has gone, and his address is another's, before we connect.
TEST(MeetNamesANode, WhoAnswersInPlaceOfTheSenderOfAMeetIsLeftAlone) {
  Fabric f;
  form_pairs(f);
  const NodeId gone = Rng(77).node_id();
  const auto& sent = f.peers[0].sent;
  const auto ping = std::find_if(sent.rbegin(), sent.rend(),
                                 [](const bus::Message& m) { return m.header.type == bus::MessageType::kPing; });
  ASSERT_NE(ping, sent.rend());
  auto asked = std::make_shared<bus::Message>(bus::Message{.header = ping->header, .body = bus::PingBody()});
  asked->header.type = bus::MessageType::kMeet;
  asked->header.sender = gone;
  asked->header.ip = f.peers[2].ip;
  f.step(0, MessageReceived{.link = LinkId(LinkId::kInbound | 999),
                            .message = asked,
                            .remote_ip = f.peers[2].ip,
                            .local_ip = f.peers[0].ip});
  f.run(Millis{10000});
  EXPECT_TRUE(apart(f));
}

// A primary's machine is gone, and a node of another cluster has its address.
// Another node starts at the address before any peer has found the port closed.
void replace_at_once(Fabric& f, size_t node) {
  f.kill(node);
  f.peers[node].conf = f.peers[node].own = "";
  f.start(node);
}

TEST(TakenAddress, ItsOwnerIsReplacedWithoutATimeout) {
  Fabric f;
  ASSERT_TRUE(f.form(3, 1));
  f.run(Millis{3000});
  replace_at_once(f, 0);
  EXPECT_TRUE(f.run_until([&] { return f.view(3).self().is_primary(); }, Millis{500}));
}

TEST(TakenAddress, AReplicaThatHasMissedTheFailureLearnsOfItByGossip) {
  Fabric f;
  ASSERT_TRUE(f.form(3, 1));
  f.run(Millis{3000});
  const NodeId lost = f.id(0);
  f.partition({3});
  replace_at_once(f, 0);
  f.run(Millis{3000});
  ASSERT_TRUE(f.view(1).find(lost)->has(bus::kFlagFail));
  f.partition({});
  EXPECT_TRUE(f.run_until([&] { return f.view(3).self().is_primary(); }));
}

TEST(TakenAddress, ItsOwnerIsFoundToHaveFailedAndTheStrangerStaysOne) {
  Fabric f;
  ASSERT_TRUE(f.form(3, 1));
  const size_t stranger = f.add();
  const NodeId lost = f.id(0);
  f.peers[0].frozen = true;
  std::swap(f.peers[0].ip, f.peers[stranger].ip);
  f.peers[stranger].config.announce.ip = f.peers[stranger].ip;
  f.step(stranger, ConfigChanged{f.peers[stranger].config});
  EXPECT_TRUE(f.run_until([&] { return f.owner(1, 0) == 3u && f.view(1).find(lost)->has(bus::kFlagFail); }));
  f.run(Millis{10000});
  for (size_t i = 1; i < 6; ++i) {
    EXPECT_EQ(f.view(i).nodes.size(), 6u) << i;
    EXPECT_EQ(f.view(i).find(f.id(stranger)), nullptr) << i;
  }
  EXPECT_EQ(f.view(stranger).nodes.size(), 1u);
  // It comes back at another address and is a member as before.
  f.peers[0].config.announce.ip = f.peers[0].ip;
  f.peers[0].frozen = false;
  f.step(0, ConfigChanged{f.peers[0].config});
  EXPECT_TRUE(f.run_until([&] { return f.view(0).self().is_replica() && f.view(1).find(lost)->link_up; }));
}

TEST(HostNames, AClusterWhoseAddressesAllChangedFindsItself) {
  Fabric f;
  f.host_names = true;
  ASSERT_TRUE(f.form(3, 1));
  f.run(Millis{2000});
  for (size_t i = 0; i < 6; ++i) f.kill(i);
  for (size_t i = 0; i < 6; ++i) f.peers[i].ip = f.peers[i].config.announce.ip = "10.1.0." + std::to_string(i + 1);
  f.run(Millis{10});
  for (size_t i = 0; i < 6; ++i) f.start(i, DatasetLoaded::Outcome::kComplete);
  EXPECT_TRUE(f.run_until([&] {
    for (size_t i = 0; i < 6; ++i) {
      for (size_t other = 0; other < 6; ++other) {
        const NodeView* n = f.view(i).find(f.id(other));
        if (n == nullptr || n->ip != f.peers[other].ip || !n->link_up) return false;
      }
    }
    return f.all_ok();
  }));
}

TEST(Meet, EachIntroducedPeerIsSavedBeforeItIsShown) {
  Fabric f;
  for (int i = 0; i < 3; ++i) f.add();
  for (const size_t peer : {1U, 2U}) {
    ASSERT_EQ(f.request(0, meet(f, peer, NodeId())), "OK");
    ASSERT_TRUE(f.run_until([&] { return f.view(0).find(f.id(peer)) != nullptr; }));
    EXPECT_NE(f.peers[0].conf.find(f.id(peer).view()), std::string::npos) << peer;
  }
}

}  // namespace
}  // namespace guccho::cluster
