// Subscriptions, receipts, and where a message goes.
#include "node/base/random.h"
#include "tests/unit/pubsub/network.h"

namespace guccho::pubsub {
namespace {

using Type = Frame::Type;

class ExchangeTest : public ::testing::Test {
 protected:
  std::vector<size_t> receivers_of(const std::string& name, Message::Kind kind = Message::Kind::kPlain) {
    nodes[0].publish(name, name, kind);
    nodes.settle();
    std::vector<size_t> receivers;
    for (size_t i = 0; i < kNodes; ++i) {
      if (!std::exchange(nodes[i].delivered, {}).empty()) receivers.push_back(i);
    }
    return receivers;
  }

  Network nodes;
};

using Nodes = std::vector<size_t>;

TEST_F(ExchangeTest, AMessageGoesEverywhereUntilTheSubscriptionsAreKnown) {
  EXPECT_FALSE(nodes[0].exchange.outbound.is_informed());
  EXPECT_EQ(receivers_of("news"), (Nodes{1, 2, 3, 4}));
  EXPECT_TRUE(nodes[0].exchange.outbound.is_informed());
  EXPECT_EQ(receivers_of("news"), Nodes());
  nodes[1].change(channel("news"), 1);
  nodes[3].change({Topic::Kind::kPattern, "n*"}, 1);
  nodes.settle();
  EXPECT_EQ(receivers_of("news"), (Nodes{1, 3}));
  EXPECT_EQ(receivers_of("nothing"), Nodes{3});
}

TEST_F(ExchangeTest, AShortMessageForOneSubscriberTakesFewBytes) {
  nodes[1].change(channel("news"), 1);
  nodes.settle();
  for (size_t i = 0; i < kNodes; ++i) nodes[i].sent_bytes = 0;
  nodes[0].publish("news", std::string(32, 'x'));
  nodes.settle();
  EXPECT_LE(nodes[0].sent_bytes + nodes[1].sent_bytes, 70U);
  EXPECT_EQ(nodes[2].sent_bytes + nodes[3].sent_bytes, 0U);
}

TEST_F(ExchangeTest, EventsAndShardMessagesHaveTheirOwnSubscribers) {
  nodes[1].change({Topic::Kind::kShardChannel, digest_of("x")}, 1, true);
  nodes[2].change({Topic::Kind::kShardChannel, digest_of("x")}, 1, true);
  nodes[3].change({Topic::Kind::kEventPattern, "*"}, 1);
  nodes[4].change({Topic::Kind::kShardChannel, digest_of("x")}, 1);
  nodes.settle();
  EXPECT_EQ(receivers_of("x"), Nodes());
  EXPECT_EQ(receivers_of("x", Message::Kind::kEvent), Nodes{3});
  EXPECT_EQ(receivers_of("x", Message::Kind::kShard), (Nodes{1, 4})) << "node 2 is in another shard";
}

TEST_F(ExchangeTest, ASilentPeerIsWaitedForOnce) {
  nodes[1].change(channel("news"), 1);
  nodes.settle();
  nodes.cut(0, 1, Millis(60'000));
  const Ticket message = nodes[0].publish("news", "x");
  const Ticket change = nodes[0].change(channel("own"), 1);
  nodes.settle();
  EXPECT_FALSE(nodes[0].has_confirmed(message));
  EXPECT_LT(nodes[0].exchange.inbound.confirmed(), change);
  nodes.run(kPatience);
  EXPECT_EQ(nodes[0].exchange.inbound.confirmed(), change);
  EXPECT_TRUE(nodes[0].has_confirmed(nodes[0].publish("news", "y")));
  nodes.mend();
  nodes.settle();
  EXPECT_FALSE(nodes[0].has_confirmed(nodes[0].publish("news", "z"))) << "it has caught up";
}

TEST_F(ExchangeTest, ANodeThatStoodStillDoubtsItsKnowledge) {
  nodes.settle();
  nodes.step(kPatience);
  EXPECT_EQ(receivers_of("news"), (Nodes{1, 2, 3, 4}));
  nodes.run(kPatience);
  EXPECT_EQ(receivers_of("news"), Nodes());
}

TEST_F(ExchangeTest, TooManySubscriptionsAreAskedForAgainLater) {
  nodes.settle();
  for (int i = 0; i < 9; ++i) nodes[2].change(channel(std::to_string(i)), 1);
  nodes.settle();
  EXPECT_EQ(nodes[0].remote[digest_of("1")], 0);
  EXPECT_EQ(receivers_of("other"), Nodes{2});
  EXPECT_TRUE(nodes[0].exchange.outbound.has_unlisted_peer() && nodes[2].exchange.inbound.is_unlisted());
  nodes[2].change(channel("0"), -1);
  nodes.run(Outbound::kListenPause);
  nodes.settle();
  EXPECT_EQ(nodes[0].remote[digest_of("1")], 1);
  EXPECT_EQ(receivers_of("other"), Nodes());
}

TEST_F(ExchangeTest, AListenerThatNeverReadsIsGivenUp) {
  nodes.settle();
  for (int i = 0; i < 100'000; ++i) nodes[0].change(channel("news"), i % 2 == 0 ? 1 : -1);
  EXPECT_FALSE(nodes[0].exchange.inbound.has_listeners());
}

TEST_F(ExchangeTest, APeerThatBreaksTheProtocolIsRefused) {
  Exchange& exchange = nodes[0].exchange;
  const Link opened = nodes.link(0, 1);
  const Link accepted = nodes.link(1, 0);
  EXPECT_FALSE(exchange.receive(nodes.link(2, 0), {.type = Type::kMessage})) << "before its stream has begun";
  nodes.settle();
  const std::string long_pattern(kLimits.subscriptions, '*');
  for (const Frame& frame :
       {Frame{Type::kReceipt, 1}, Frame{Type::kChannel, -1, "x"}, Frame{Type::kChannel, INT64_MAX, "x"},
        Frame{Type::kPattern, 1, long_pattern}, Frame{Type::kMessage}})
    EXPECT_FALSE(exchange.receive(opened, frame));
  for (const Frame& frame : {Frame{Type::kComplete}, Frame{Type::kListen, 1}, Frame{Type::kStream, 1, "short"},
                             Frame{Type::kLapse, 1, "short"}, Frame{Type::kOwed, 1, "short"}})
    EXPECT_FALSE(exchange.receive(accepted, frame));
}

// Each round confirms a change and then a message, while frames pass in a random order.
TEST_F(ExchangeTest, AConfirmedMessageHasReachedEachConfirmedSubscriber) {
  Rng rng(1);
  const auto pass_any = [&] {
    const size_t a = rng.below(kNodes);
    const size_t b = (a + 1 + rng.below(kNodes - 1)) % kNodes;
    nodes.pass_one(a, b, rng.below(2) == 0 ? a : b);
  };
  std::array<std::set<std::string>, kNodes> subscribed;
  for (int round = 0; round < 2000; ++round) {
    const size_t at = rng.below(kNodes);
    const std::string name = std::to_string(rng.below(10));
    const bool leaves = subscribed[at].erase(name) != 0;
    if (!leaves) subscribed[at].insert(name);
    if (rng.below(10) == 0) {
      nodes.reset((at + 1) % kNodes, at);
      nodes.step();
    }
    const Ticket change = nodes[at].change(channel(name), leaves ? -1 : 1);
    while (nodes[at].exchange.inbound.confirmed() < change) pass_any();

    const size_t from = rng.below(kNodes);
    const std::string text = std::to_string(round);
    int64_t count = 0;
    for (size_t i = 0; i < kNodes; ++i) count += i != from && subscribed[i].contains(name) ? 1 : 0;
    ASSERT_TRUE(!nodes[from].exchange.outbound.is_informed() || nodes[from].remote[digest_of(name)] == count) << round;
    const Ticket message = nodes[from].publish(name, text);
    while (!nodes[from].has_confirmed(message)) pass_any();
    for (size_t i = 0; i < kNodes; ++i) {
      const bool has_it = std::exchange(nodes[i].delivered, {}) == std::vector{text};
      ASSERT_TRUE(has_it || i == from || !subscribed[i].contains(name)) << round;
    }
  }
}

TEST(LightFrames, DamagedOnesAreRefused) {
  std::string bytes;
  bus::append_light(bytes, {.type = Type::kMessage, .name = "news", .text = "x"});
  EXPECT_EQ(bytes, std::string("GClt\0\0\0\x16\x02\0\0\0\0\0\0\0\x04newsx", 22));
  EXPECT_EQ(bus::decode_light(bytes.substr(0, 16)).error(), bus::Reject::kTooShort);
  EXPECT_EQ(bus::decode_light(bytes + "x").error(), bus::Reject::kBadLength);
  bytes[16] = 6;
  EXPECT_EQ(bus::decode_light(bytes).error(), bus::Reject::kBadText);
  bytes[8] = 99;
  EXPECT_EQ(bus::decode_light(bytes).error(), bus::Reject::kUnknownType);
}

}  // namespace
}  // namespace guccho::pubsub
