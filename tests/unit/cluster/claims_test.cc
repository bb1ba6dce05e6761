// Claims as text, and the orders around one. The simulator has the executions with faults.
#include <gtest/gtest.h>

#include <algorithm>

#include "node/cluster/claim_text.h"
#include "node/cluster/whole_slots.h"
#include "tests/unit/cluster/fabric.h"

namespace guccho::cluster {
namespace {

const SlotSet kClaimed = SlotSet::of(std::vector<SlotRange>{{Slot(5), Slot(9)}, {Slot(20), Slot(20)}});

// Node 0 has the slots, and node 1 with its replica 4 gets them.
std::string offer(Fabric& f) {
  EXPECT_EQ(f.request(0, request::LeaveSlots{kClaimed, f.id(1)}), kConfirmedSwitch);
  EXPECT_EQ(f.request(1, request::ExpectSlots{kClaimed, f.id(0)}), "OK");
  return f.request(1, request::OfferClaim{{f.id(4)}});
}

void stand(Fabric& f, size_t replica) {
  EXPECT_EQ(f.request(replica, request::Failover{request::Failover::Mode::kForce}), "OK");
}

bool elect(Fabric& f, size_t replica) {
  stand(f, replica);
  return f.run_until([&] { return f.view(replica).self().is_primary(); });
}

bool follows(const Fabric& f, size_t observer, size_t replica, size_t primary) {
  return f.view(observer).find(f.id(replica))->primary_id == f.id(primary);
}

// A message that comes late, or on another link than the sender's other messages.
void hear(Fabric& f, size_t node, bus::Header header, bus::MessageType type, bus::Body body) {
  header.type = type;
  f.step(node, MessageReceived{.link = LinkId(LinkId::kInbound + 100'000),
                               .message = std::make_shared<const bus::Message>(std::move(header), std::move(body)),
                               .remote_ip = "10.9.9.9",
                               .local_ip = f.peers[node].ip});
}

size_t join(Fabric& f) {
  const size_t node = f.add(f.peers[0].config);
  f.request(0, request::Meet{.ip = f.peers[node].ip, .port = 7000, .bus_port = 17000});
  f.run(Millis(3000));
  return node;
}

// Node 0 has the slots, and two nodes that have just joined get them.
std::string offer_by_new_shard(Fabric& f, size_t target, size_t replica) {
  EXPECT_EQ(f.request(replica, request::Replicate{f.id(target)}), "OK");
  f.run(Millis(3000));
  EXPECT_EQ(f.request(0, request::LeaveSlots{kClaimed, f.id(target)}), kConfirmedSwitch);
  EXPECT_EQ(f.request(target, request::ExpectSlots{kClaimed, f.id(0)}), "OK");
  return f.request(target, request::OfferClaim{{f.id(replica)}});
}

TEST(Claims, TextIsReadBackOrRefused) {
  Rng rng(1);
  const bus::Claim claim{rng.node_id(), rng.node_id(), ConfigEpoch(9), ConfigEpoch(3), kClaimed.ranges(), {}};
  const std::string text = print_claim(claim);
  EXPECT_EQ(parse_claim(text), claim);
  for (size_t size = 0; size < text.size(); ++size) EXPECT_FALSE(parse_claim(text.substr(0, size))) << size;
  for (const char* bad : {"", "5", "9-5", "5-9,9-10", "5-16384", "a-b"}) EXPECT_FALSE(parse_slot_list(bad)) << bad;
}

TEST(Claims, TheTargetLearnsTheOutcomeFromASourceThatFollowsIt) {
  Fabric f;
  ASSERT_TRUE(f.form(3, 1));
  const SlotSet all = SlotSet::of(f.view(0).slots_of(0));
  ASSERT_EQ(f.request(0, request::LeaveSlots{all, f.id(1)}), kConfirmedSwitch);
  ASSERT_EQ(f.request(1, request::ExpectSlots{all, f.id(0)}), "OK");
  const bus::Claim claim = parse_claim(f.request(1, request::OfferClaim{{f.id(4)}})).value();
  f.peers[1].effects.clear();
  f.step(0, ClientRequest{RequestId(100'000), request::HandOver{claim}});
  ASSERT_TRUE(f.run_until([&] { return f.owner(1, 0) == 1U; }));
  for (const Effect& effect : f.peers[1].effects) {
    const auto* published = std::get_if<PublishView>(&effect);
    EXPECT_TRUE(published == nullptr || published->view->cluster_ok) << "clients would get CLUSTERDOWN";
  }
}

TEST(Claims, NoCrashSeparatesTheReleaseOfAMovedCopyFromTheNewPrimary) {
  const TimelineName root(7);
  for (const size_t node : {0, 3}) {
    Fabric f;
    ASSERT_TRUE(f.form(3, 1));
    Fabric::Peer& peer = f.peers[node];
    peer.history = TimelineHistory::of_new_data(root);
    f.run(Millis(3000));
    const SlotSet all = SlotSet::of(f.view(0).slots_of(0));
    ASSERT_EQ(f.request(0, request::LeaveSlots{all, f.id(1)}), kConfirmedSwitch);
    ASSERT_EQ(f.request(1, request::ExpectSlots{all, f.id(0)}), "OK");
    const bus::Claim claim = parse_claim(f.request(1, request::OfferClaim{{f.id(4)}})).value();
    std::vector<std::pair<std::string, std::string>> disks;
    peer.after_save = [&] { disks.emplace_back(peer.conf, peer.own); };
    f.step(0, ClientRequest{RequestId(100'000), request::HandOver{claim}});
    ASSERT_TRUE(f.run_until([&] { return follows(f, node, node, 1); }));
    peer.after_save = nullptr;
    for (const auto& disk : disks) {
      f.kill(node);
      std::tie(peer.conf, peer.own) = disk;
      f.start(node);
      if (follows(f, node, node, 1)) {
        EXPECT_EQ(f.view(node).released_root, root) << node;
      } else if (f.view(node).self().is_primary()) {
        EXPECT_EQ(f.view(node).released_root, TimelineName());
      }
    }
    EXPECT_TRUE(follows(f, node, node, 1));
  }
}

TEST(Claims, ARestartedPrimaryFollowsASuccessorThatHasGivenAllSlotsAway) {
  Fabric f;
  Config config;
  config.allow_replica_migration = false;
  ASSERT_TRUE(f.form(3, 2, config));
  const SlotSet all = SlotSet::of(f.view(0).slots_of(0));
  f.kill(0);
  ASSERT_TRUE(f.run_until([&] { return f.owner(1, 0) != 0U; }));
  f.run(Millis(3000));
  const size_t successor = f.owner(1, 0).value_or(0);
  ASSERT_EQ(f.request(successor, request::LeaveSlots{all, f.id(1)}), kConfirmedSwitch);
  ASSERT_EQ(f.request(1, request::ExpectSlots{all, f.id(successor)}), "OK");
  const bus::Claim claim = parse_claim(f.request(1, request::OfferClaim{{f.id(4), f.id(7)}})).value();
  f.step(successor, ClientRequest{RequestId(100'000), request::HandOver{claim}});
  ASSERT_TRUE(f.run_until([&] { return f.owner(2, 0) == 1U; }));
  f.kill(successor == 3 ? 6 : 3);  // node 0 would wait for this replica
  f.start(0);
  EXPECT_TRUE(f.run_until([&] { return follows(f, 0, 0, successor); }));
}

TEST(Claims, TheTargetOffersNoneWithoutEachReplica) {
  Fabric f;
  ASSERT_TRUE(f.form(3, 1));
  ASSERT_EQ(f.request(1, request::ExpectSlots{kClaimed, f.id(0)}), "OK");
  f.kill(4);
  f.run(Millis(5000));
  f.request(1, request::OfferClaim{});
  EXPECT_EQ(f.peers[1].refused, Refusal::Kind::kUndecided);
}

TEST(Claims, SlowAnswersCauseNoRepeatedRequestsInALargeCluster) {
  Fabric f;
  ASSERT_TRUE(f.form(9, 1));
  f.congestion = Millis(200);
  f.run(Millis(5000));
  ASSERT_EQ(f.request(0, request::LeaveSlots{kClaimed, f.id(1)}), kConfirmedSwitch);
  ASSERT_EQ(f.request(1, request::ExpectSlots{kClaimed, f.id(0)}), "OK");
  const auto claim = parse_claim(f.request(1, request::OfferClaim{{f.id(10)}}));
  f.step(0, ClientRequest{RequestId(1000), request::HandOver{claim.value_or(bus::Claim())}});
  ASSERT_TRUE(f.run_until([&] { return f.owner(8, 5) == 1U; }));
  const auto asks = [](const bus::Message& m) {
    const auto* body = std::get_if<bus::ClaimBody>(&m.body);
    return body != nullptr && body->step == bus::ClaimBody::Step::kAsk;
  };
  ptrdiff_t requests = 0;
  for (const Fabric::Peer& peer : f.peers) requests += std::ranges::count_if(peer.sent, asks);
  EXPECT_EQ(requests, 10) << "to eight voters, and to the replicas of the two shards";
}

TEST(Claims, BothSidesRememberAnOpenOneAcrossARestart) {
  Fabric f;
  ASSERT_TRUE(f.form(3, 1));
  const auto claim = parse_claim(offer(f));
  ASSERT_TRUE(claim);
  f.partition({0, 3});
  f.step(0, ClientRequest{RequestId(1000), request::HandOver{claim.value_or(bus::Claim())}});
  for (const size_t node : {size_t{0}, size_t{1}}) {
    f.kill(node);
    f.start(node, DatasetLoaded::Outcome::kComplete);
  }
  EXPECT_TRUE(f.view(0).slots->migration_of(Slot(5))->in_doubt);
  EXPECT_TRUE(f.view(1).slots->import_of(Slot(5))->in_doubt);
  f.request(0, request::SetSlotNode{Slot(5), f.id(2)});
  EXPECT_EQ(f.peers[0].refused, Refusal::Kind::kSlotMoving);
  f.request(1, request::BumpEpoch{});
  EXPECT_EQ(f.peers[1].refused, Refusal::Kind::kUndecided);

  f.partition({});
  EXPECT_TRUE(f.run_until([&f] { return f.owner(0, 5) == 1 && f.owner(1, 5) == 1 && f.owner(3, 5) == 1; }));
  EXPECT_TRUE(f.view(1).slots->importing.empty());
}

TEST(Claims, ARestartedTargetWaitsForTheReplicaOfItsPredecessor) {
  Fabric f;
  ASSERT_TRUE(f.form(3, 2));
  f.partition({1, 7});
  ASSERT_TRUE(elect(f, 4));
  f.kill(4);
  f.start(4, DatasetLoaded::Outcome::kComplete);
  f.partition({7});
  ASSERT_TRUE(f.run_until([&f] { return follows(f, 4, 1, 4); }));
  ASSERT_EQ(f.request(4, request::ExpectSlots{kClaimed, f.id(0)}), "OK");
  for (int restarts = 0; restarts < 2; ++restarts) {
    EXPECT_EQ(std::ranges::count(f.view(4).shard_peers, f.id(7)), 1) << restarts;
    f.kill(4);
    f.start(4, DatasetLoaded::Outcome::kComplete);
  }
}

TEST(Claims, AReplacedTargetFollowsItsSuccessorAndDeletesNothing) {
  Fabric f;
  ASSERT_TRUE(f.form(3, 1));
  const size_t target = join(f);
  const size_t replica = join(f);
  const auto claim = parse_claim(offer_by_new_shard(f, target, replica));
  ASSERT_TRUE(claim);
  f.partition({target});
  f.step(0, ClientRequest{RequestId(1000), request::HandOver{claim.value_or(bus::Claim())}});
  ASSERT_TRUE(f.run_until([&] { return f.owner(0, 5) == replica; }));

  f.peers[target].effects.clear();
  f.partition({});
  EXPECT_TRUE(f.run_until([&] { return follows(f, target, target, replica); }));
  EXPECT_TRUE(std::ranges::none_of(f.peers[target].effects,
                                   [](const Effect& e) { return std::holds_alternative<DropKeysInSlots>(e); }));
}

// Node 0 hands all its slots to node 1, whose shard is cut off at that moment. Node 4 is the replica of node 0.
void empty_a_shard(Fabric& f, const std::vector<size_t>& restarted) {
  const SlotSet slots = SlotSet::where([&](Slot s) { return f.owner(0, s.value) == 0U; });
  for (const size_t node : {0U, 4U}) f.step(node, DatasetStatus{slots});
  ASSERT_EQ(f.request(0, request::LeaveSlots{slots, f.id(1)}), kConfirmedSwitch);
  ASSERT_EQ(f.request(1, request::ExpectSlots{slots, f.id(0)}), "OK");
  const auto claim = parse_claim(f.request(1, request::OfferClaim{{f.id(5)}}));
  f.partition({1, 5});
  f.step(0, ClientRequest{RequestId(1000), request::HandOver{claim.value_or(bus::Claim())}});
  for (const size_t node : restarted) {
    f.kill(node);
    f.peers[node].loaded_slots = slots;
    f.start(node, DatasetLoaded::Outcome::kComplete);
  }
  f.run(Millis(10'000));
}

// A restarted node does not know the target's shard ID.
TEST(Claims, AnEmptiedShardDoesNotReplaceTheTargetBeforeItHasSynced) {
  for (const std::vector<size_t>& restarted : {std::vector<size_t>(), {0}, {4}, {0, 4}}) {
    for (const int factor : {0, 10}) {
      SCOPED_TRACE(testing::Message() << "restarted " << testing::PrintToString(restarted) << ", factor " << factor);
      Fabric f;
      ASSERT_TRUE(f.form(4, 1, {.replica_validity_factor = factor}));
      empty_a_shard(f, restarted);
      EXPECT_EQ(f.owner(2, 0), 1U);
      for (const size_t node : {0U, 4U}) EXPECT_TRUE(f.logged(node, "NoData")) << node;
    }
  }
}

SlotSet dropped_by(const Fabric& f, size_t node) {
  SlotSet slots;
  for (const Effect& effect : f.peers[node].effects) {
    if (const auto* drop = std::get_if<DropKeysInSlots>(&effect)) slots |= drop->slots;
  }
  return slots;
}

// Node 1 hears from node 0 that `owner` has its own slots and `slots`.
void hear_of_owner(Fabric& f, size_t owner, SlotSet slots, uint64_t epoch) {
  slots |= SlotSet::where([&](Slot s) { return f.owner(1, s.value) == owner; });
  hear(f, 1, f.peers[0].sent.back().header, bus::MessageType::kUpdate,
       bus::UpdateBody{ConfigEpoch(epoch), f.id(owner), std::make_shared<const SlotSet>(slots)});
}

SlotSet slots_from(uint16_t first, uint16_t last) {
  return SlotSet::of(std::vector<SlotRange>{{Slot(first), Slot(last)}});
}

TEST(Claims, AReplicaHasNoProofForSlotsThatItsPrimaryTookBackAfterAMove) {
  Fabric f;
  ASSERT_TRUE(f.form(3, 1));
  const bus::Claim claim = parse_claim(offer(f)).value_or(bus::Claim());
  f.step(0, ClientRequest{RequestId(100'000), request::HandOver{claim}});
  ASSERT_TRUE(f.run_until([&] { return f.owner(0, 5) == 1U && f.owner(3, 5) == 1U; }));
  f.run(Millis(50));
  ASSERT_EQ(f.request(0, request::DelSlots{kClaimed}), "OK");
  ASSERT_EQ(f.request(0, request::AddSlots{kClaimed}), "OK");
  f.run(Millis(20));
  f.kill(0);
  ASSERT_TRUE(elect(f, 3));
  for (const Effect& effect : f.peers[3].effects) {
    const auto* drop = std::get_if<DropKeysInSlots>(&effect);
    EXPECT_TRUE(drop == nullptr || drop->proof == discard::Proof::kNone);
  }
}

TEST(Claims, AReplicaTakesNoSlots) {
  Fabric f;
  ASSERT_TRUE(f.form(3, 1));
  ASSERT_EQ(f.request(4, request::DelSlots{kClaimed}), "OK");
  EXPECT_EQ(f.request(4, request::AddSlots{kClaimed}), "-ERR Please use ADDSLOTS only with masters.");
}

// In these three, node 1 may have to replace its successor before it has synced with it.
TEST(Claims, ATargetKeepsItsCopyUntilEachSlotIsElsewhere) {
  Fabric f;
  ASSERT_TRUE(f.form(3, 1));
  offer(f);
  hear_of_owner(f, 2, slots_from(5, 9), 100);
  EXPECT_EQ(dropped_by(f, 1).str(), "");
  hear_of_owner(f, 2, kClaimed, 101);
  EXPECT_EQ(dropped_by(f, 1).str(), kClaimed.str());
}

TEST(Claims, ATargetKeepsTheCopyThatItsSuccessorOwns) {
  Fabric f;
  ASSERT_TRUE(f.form(3, 1));
  offer(f);
  hear_of_owner(f, 4, kClaimed, 100);
  EXPECT_EQ(dropped_by(f, 1).str(), "");
}

TEST(Claims, AReplacedPrimaryKeepsItsKeysThoughItsSuccessorGaveSlotsAway) {
  Fabric f;
  ASSERT_TRUE(f.form(3, 1));
  SlotSet kept = SlotSet::where([&](Slot s) { return f.owner(1, s.value) == 1U; });
  kept -= slots_from(9000, 9001);
  f.partition({1});
  hear_of_owner(f, 4, kept, 100);
  f.run(Millis(10'000));
  hear_of_owner(f, 2, slots_from(9000, 9001), 101);
  EXPECT_TRUE(follows(f, 1, 1, 4));
  EXPECT_EQ(dropped_by(f, 1).str(), "");
}

TEST(Claims, APrimaryThatKeepsSlotsBesideItsFormerReplicaDropsTheOthersLater) {
  Fabric f;
  ASSERT_TRUE(f.form(3, 1));
  f.partition({4});
  ASSERT_EQ(f.request(4, request::Failover{request::Failover::Mode::kTakeover}), "OK");
  ASSERT_EQ(f.request(4, request::SetSlotNode{Slot(9000), f.id(1)}), "OK");
  f.run(Millis(200));
  f.partition({});
  ASSERT_TRUE(f.run_until([&] { return dropped_by(f, 1).contains(Slot(8999)); }));
  EXPECT_EQ(f.owner(1, 9000), 1U);
}

TEST(Claims, AVoterWithAPossibleSuccessorElectsNobodyUntilTheOutcomeIsKnown) {
  Fabric f;
  ASSERT_TRUE(f.form(3, 1));
  stand(f, 3);
  f.kill(3);
  f.kill(1);
  EXPECT_FALSE(f.run_until([&f] { return f.view(4).self().is_primary(); }, Millis(5000)));
  EXPECT_TRUE(f.logged(4, "VoterInDoubt"));
  f.start(3, DatasetLoaded::Outcome::kComplete);
  EXPECT_TRUE(f.run_until([&f] { return f.view(4).self().is_primary(); }));
}

TEST(Claims, AVoterCountsAgainOnceItIsReelected) {
  Fabric f;
  ASSERT_TRUE(f.form(3, 1));
  stand(f, 3);
  f.kill(3);
  ASSERT_TRUE(f.run_until([&f] { return f.logged(0, "elected again"); }));
  f.kill(1);
  EXPECT_TRUE(f.run_until([&f] { return f.view(4).self().is_primary(); }));
}

TEST(Claims, AVoterCountsAgainOnceItsSilentCandidateIsForgotten) {
  Fabric f;
  ASSERT_TRUE(f.form(3, 1));
  const NodeId candidate = f.id(3);
  stand(f, 3);
  f.kill(3);
  f.kill(1);
  ASSERT_TRUE(f.run_until([&f] { return f.logged(4, "VoterInDoubt"); }));
  ASSERT_EQ(f.request(0, request::Forget{candidate}), "OK");
  EXPECT_TRUE(f.run_until([&f] { return f.view(4).self().is_primary(); }));
}

TEST(Claims, AChangeOfTheVoterListHandsOpenVotesOn) {
  Fabric f;
  ASSERT_TRUE(f.form(2, 1, {.node_timeout = Millis(60'000)}));  // the candidate never counts as failed
  f.run(Millis(5000));
  f.partition({3});
  stand(f, 2);
  f.peers[2].frozen = true;
  f.run(Millis(100));
  f.partition({});
  f.run(Millis(2000));
  ASSERT_FALSE(f.peers[3].own.contains("optional-vote"));
  join(f);
  EXPECT_TRUE(f.run_until([&f] { return f.peers[3].own.contains("optional-vote"); }));
}

TEST(Claims, NoVoterListIsFoundedWhileOneIsOpen) {
  Fabric f;
  f.add({.node_timeout = Millis(15000)});
  join(f);
  for (const size_t node : {size_t{0}, size_t{1}}) {
    f.request(node, request::AddSlots{SlotSet::where([&](Slot s) { return s.value / (kSlotCount / 2U) == node; })});
  }
  f.run(Millis(1500));
  const size_t founder = f.id(0) < f.id(1) ? 0 : 1;
  const size_t other = 1 - founder;
  const SlotSet slots = SlotSet::where([&](Slot s) { return s.value == founder * (kSlotCount - 1); });
  ASSERT_EQ(f.request(founder, request::LeaveSlots{slots, f.id(other)}), kConfirmedSwitch);
  ASSERT_EQ(f.request(other, request::ExpectSlots{slots, f.id(founder)}), "OK");
  const auto claim = parse_claim(f.request(other, request::OfferClaim{}));
  f.partition({founder});
  f.step(founder, ClientRequest{RequestId(1000), request::HandOver{claim.value_or(bus::Claim())}});
  f.run(Millis(3000));
  EXPECT_FALSE(f.logged(founder, "Voter list version"));
  f.partition({});
  EXPECT_TRUE(f.run_until([&] { return f.logged(founder, "Voter list version"); }));
}

TEST(Claims, ACandidateWhoseEpochWasTakenStandsAgainAtOnce) {
  Fabric f;
  ASSERT_TRUE(f.form(5, 1));
  f.partition({5});
  stand(f, 5);
  ASSERT_TRUE(elect(f, 6));
  f.partition({});
  EXPECT_TRUE(f.run_until([&f] { return f.view(5).self().is_primary(); }, Millis(1500)));
}

TEST(Claims, TheTargetKeepsItsCopyWhenAFormerOwnerClaimsTheSlots) {
  Fabric f;
  ASSERT_TRUE(f.form(3, 1));
  const bus::Header of_former_owner = f.peers[0].sent.back().header;
  ASSERT_TRUE(elect(f, 3));
  f.run(Millis(2000));
  ASSERT_EQ(f.request(1, request::ExpectSlots{kClaimed, f.id(3)}), "OK");
  ASSERT_TRUE(parse_claim(f.request(1, request::OfferClaim{{f.id(4)}})));
  f.partition({1});
  f.run(Millis(10));
  bus::Header of_source = f.peers[3].sent.back().header;
  SlotSet rest = *of_source.slots;
  of_source.slots = std::make_shared<const SlotSet>(rest -= kClaimed);
  hear(f, 1, of_source, bus::MessageType::kPong, bus::PingBody{});
  f.run(f.peers[1].config.node_timeout + Millis(100));
  hear(f, 1, of_former_owner, bus::MessageType::kPong, bus::PingBody{});
  ASSERT_EQ(f.owner(1, 5), 0);
  EXPECT_NE(f.view(1).slots->import_of(Slot(5)), nullptr);
}

TEST(Claims, ALateHeartbeatOfACandidateDoesNotUndoItsElection) {
  Fabric f;
  ASSERT_TRUE(f.form(3, 1));
  stand(f, 3);
  const bus::Header as_candidate = f.peers[3].sent.back().header;
  ASSERT_TRUE(as_candidate.primary);
  ASSERT_TRUE(f.run_until([&f] { return f.owner(1, 0) == 3; }));
  hear(f, 1, as_candidate, bus::MessageType::kPong, bus::PingBody{});
  EXPECT_EQ(f.owner(1, 0), 3);
}

TEST(Claims, AReplacedPrimaryLendsItsSlotsNotTheEpochOfItsSuccessor) {
  Fabric f;
  ASSERT_TRUE(f.form(3, 1));
  const ConfigEpoch own_epoch = f.view(0).self().config_epoch;
  f.partition({1});
  ASSERT_TRUE(elect(f, 3));
  ASSERT_TRUE(f.run_until([&f] { return f.peers[0].sent.back().header.primary.has_value(); }));
  hear(f, 1, f.peers[0].sent.back().header, bus::MessageType::kFail, bus::FailBody{f.id(5)});
  EXPECT_EQ(f.view(1).find(f.id(0))->config_epoch, own_epoch);
}

TEST(Claims, ALateClaimOfAReplacedPrimaryHasNotTheEpochOfItsSuccessor) {
  Fabric f;
  ASSERT_TRUE(f.form(3, 1));
  const bus::Header as_primary = f.peers[0].sent.back().header;
  ASSERT_TRUE(elect(f, 3));
  ASSERT_GT(f.view(3).self().config_epoch, as_primary.config_epoch);
  f.run(Millis(3000));
  f.partition({1});
  f.request(1, request::DelSlots{kClaimed});
  ASSERT_FALSE(f.owner(1, 5));
  hear(f, 1, as_primary, bus::MessageType::kPong, bus::PingBody{});
  ASSERT_EQ(f.owner(1, 5), 0);
  EXPECT_EQ(f.view(1).find(f.id(0))->config_epoch, as_primary.config_epoch);
}

TEST(Claims, ASourceThatHasLostOneSlotServesTheOthersOnlyOnTheWordOfTheVoters) {
  Fabric f;
  ASSERT_TRUE(f.form(3, 1));
  const bus::Claim claim = parse_claim(offer(f)).value_or(bus::Claim());
  f.partition({0});
  f.step(0, ClientRequest{RequestId(1000), request::HandOver{claim}});
  const bus::Header third = f.peers[2].sent.back().header;
  SlotSet slots = *third.slots;
  slots.insert(Slot(5));
  hear(f, 0, third, bus::MessageType::kUpdate,
       bus::UpdateBody{ConfigEpoch(claim.epoch.value + 2), f.id(2), std::make_shared<const SlotSet>(slots)});
  f.run(Millis(300));
  ASSERT_EQ(f.owner(0, 5), 2);
  const SlotTable::Moving* moving = f.view(0).slots->migration_of(Slot(20));
  EXPECT_TRUE(moving != nullptr && moving->in_doubt);
  f.partition({});
  EXPECT_TRUE(f.run_until([&f] { return !f.peers[0].own.contains("optional-claim"); }));
  EXPECT_EQ(f.owner(0, 20), 0);
}

TEST(Claims, ARestartedVoterKnowsThatATargetWithoutSlotsWasReplaced) {
  Fabric f;
  ASSERT_TRUE(f.form(3, 1));
  const size_t target = join(f);
  const size_t replica = join(f);
  const auto claim = parse_claim(offer_by_new_shard(f, target, replica));
  f.kill(3);  // or it would replace the source
  f.partition({0, target});
  f.step(0, ClientRequest{RequestId(1000), request::HandOver{claim.value_or(bus::Claim())}});
  ASSERT_TRUE(elect(f, replica));
  f.run(Millis(1500));
  for (const size_t node : {target, replica, size_t{1}, size_t{2}}) f.kill(node);
  for (const size_t voter : {size_t{1}, size_t{2}}) f.start(voter, DatasetLoaded::Outcome::kComplete);
  f.partition({});
  EXPECT_TRUE(f.run_until([&f] { return !f.peers[0].own.contains("optional-claim"); }));
  EXPECT_EQ(f.owner(0, 5), 0);
}

}  // namespace
}  // namespace guccho::cluster
