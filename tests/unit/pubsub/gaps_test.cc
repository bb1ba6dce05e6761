// A subscriber gets each confirmed message once, or is closed. It is not closed without a reason.
#include "node/base/random.h"
#include "tests/unit/pubsub/network.h"

namespace guccho::pubsub {
namespace {

using Texts = std::vector<std::string>;
using Scopes = std::vector<Gap::Scope>;

// Node 0 publishes, and node 1 has the subscriber.
class Breaks : public ::testing::Test {
 protected:
  Breaks() { net.settle(); }

  // Returns when the reply may leave.
  void publish(const std::string& text, const std::string& name = "news") {
    const Ticket ticket = net[0].publish(name, text);
    net.settle();
    for (int i = 0; i < 30 && !net[0].has_confirmed(ticket); ++i) net.run(Millis(100));
    EXPECT_TRUE(net[0].has_confirmed(ticket)) << text;
  }

  Network net;
  Subscriber& subscriber = net[1].subscribe("news");
};

TEST_F(Breaks, ANewLinkBringsWhatTheOldOneLostAndNothingTwice) {
  net[0].publish("news", "delivered");
  ASSERT_TRUE(net.pass_one(0, 1, 0));
  const Ticket ticket = net[0].publish("news", "lost");
  net.reset(0, 1);
  EXPECT_FALSE(net[0].has_confirmed(ticket));
  net.run(Millis(100));
  EXPECT_TRUE(net[0].has_confirmed(ticket));
  EXPECT_EQ(subscriber.got, (Texts{"delivered", "lost"}));
  EXPECT_FALSE(subscriber.is_closed);
}

TEST_F(Breaks, AShortCutIsBridged) {
  net.isolate(1);
  for (const char* text : {"a", "b", "c"}) {
    publish(text);
    net.run(kPatience);
  }
  net.mend();
  net.run(2 * kLongestBreak);
  EXPECT_EQ(subscriber.got, (Texts{"a", "b", "c"}));
  EXPECT_FALSE(subscriber.is_closed);
}

TEST_F(Breaks, AFullBacklogClosesTheSubscriberBeforeTheNextMessage) {
  net.cut(0, 1);
  publish(std::string(kLimits.backlog, 'x'));
  publish("next");
  net.mend();
  net.run(Millis(100));
  EXPECT_TRUE(subscriber.is_closed);
  EXPECT_EQ(subscriber.got, Texts());
}

TEST_F(Breaks, ASilentPeersLinkTakesNoMoreThanItsShare) {
  net.cut(0, 1, Millis(60'000));
  publish("first");
  net[0].is_stuffed = true;
  const size_t before = net[0].sent_bytes;
  for (int i = 0; i < 100; ++i) net[0].publish("news", std::string(100, 'x'));
  EXPECT_EQ(net[0].sent_bytes, before);
  net[0].is_stuffed = false;
  net.mend();
  net.run(Millis(100));
  EXPECT_TRUE(subscriber.is_closed);
  EXPECT_EQ(subscriber.got, Texts{"first"});
}

TEST_F(Breaks, AWitnessTellsOfAMessageThatDiedWithItsSender) {
  net.cut(0, 1);
  publish("confirmed");
  net.kill(0);
  net.run(Millis(100));
  EXPECT_TRUE(subscriber.is_closed);
}

TEST_F(Breaks, ALastingCutClosesOnlyIfSomethingIsPublished) {
  net.cut(0, 1);
  net.run(2 * kLongestBreak);
  EXPECT_FALSE(subscriber.is_closed);
  publish("owed");
  net.run(kLongestBreak + Millis(100));
  EXPECT_TRUE(subscriber.is_closed);
}

TEST_F(Breaks, ANodeThatIsCutOffConfirmsNothingAndClosesItsSubscribers) {
  net.isolate(1);
  net[0].subscribe("back");
  net.run(kPatience);
  const Ticket ticket = net[1].publish("back", "x");
  net.run(kLongestBreak - Millis(100));
  EXPECT_FALSE(net[1].has_confirmed(ticket) || subscriber.is_closed);
  net.run(Millis(200));
  EXPECT_TRUE(subscriber.is_closed);
}

TEST_F(Breaks, ASubscriptionThatTheSenderLearnsTooLateIsClosedAlone) {
  net.cut(0, 1, Millis(60'000));
  const Subscriber& late = net[1].subscribe("late");
  net.run(kPatience + Millis(100));
  ASSERT_GE(net[1].exchange.inbound.confirmed(), late.ticket);
  publish("skipped", "late");
  net.mend();
  net.run(Millis(100));
  EXPECT_TRUE(late.is_closed);
  EXPECT_FALSE(subscriber.is_closed);
}

TEST_F(Breaks, RestartsOfOtherNodesCloseNobodyAndDelayNoReply) {
  for (const size_t node : {2U, 0U, 3U}) {
    net.kill(node);
    net.step();
    const Subscriber& meanwhile = net[1].subscribe("news");
    const Instant before = net.now();
    if (node != 0) publish("x");
    EXPECT_EQ(net.now(), before);
    net.run(2 * kLongestBreak);
    net.start(node);
    net.run(2 * kLongestBreak);
    EXPECT_FALSE(subscriber.is_closed || meanwhile.is_closed) << node;
  }
  EXPECT_EQ(subscriber.got, (Texts{"x", "x"}));
}

TEST_F(Breaks, EventsEndWithAPrimaryUnlessItHasHandedOver) {
  for (const size_t node : {2U, 3U}) net[1].exchange.inbound.hear(net.link(node, 1), net[node].process, true);
  net[1].exchange.inbound.hear(net.link(2, 1), net[2].process, false);
  net.kill(2);
  net.run(2 * kLongestBreak);
  EXPECT_EQ(net[1].gaps, Scopes());
  net.kill(3);
  net.start(3);
  net.run(2 * kLongestBreak);
  EXPECT_EQ(net[1].gaps, Scopes{Gap::Scope::kEvents});
}

TEST_F(Breaks, AnOlderNodeLosesMessagesWithItsLinkButNotWithItsProcess) {
  net.kill(0);
  net.start(0, false);
  net.run(Millis(100));
  publish("plain");
  net[0].publish("news", "not sent", Message::Kind::kEvent);
  net.settle();
  EXPECT_EQ(subscriber.got, Texts{"plain"});
  EXPECT_FALSE(subscriber.is_closed);
  net.reset(0, 1);
  net.step();
  EXPECT_TRUE(subscriber.is_closed);
}

// Clients subscribe and publish while links are cut and reset. One process dies, and may start again.
class RandomFaults {
 public:
  explicit RandomFaults(uint64_t seed) : rng_(seed) {
    for (size_t node = 0; node < kNodes; ++node) net_[node].has_workers = true;
  }

  void play() {
    const uint64_t death = rng_.below(kRounds);
    const size_t victim = any_node();
    for (uint64_t round = 0; round < kRounds; ++round) {
      if (round == death) kill(victim);
      if (round > death && net_[victim].is_dead && rng_.below(100) == 0) restart(victim);
      make_fault();
      use(any_node(), round);
      net_.step(Millis(rng_.below(100)));
      for (int i = 0; i < 150; ++i) pass_any();
      take_replies();
    }
    net_.mend();
    net_.run(2 * kLongestBreak);
    take_replies();
  }

  // Returns how many messages were due at subscribers that are still open.
  size_t check() {
    size_t checked = 0;
    for (const Publication& p : publications_) {
      for (const auto& [node, subscriber] : p.due) {
        const auto copies = std::ranges::count(subscriber->got, p.text);
        EXPECT_LE(copies, 1) << p.text;
        if (!p.is_answered || subscriber->is_closed) continue;
        EXPECT_EQ(copies, 1) << p.text << " from " << p.node << " at " << node;
        ++checked;
      }
    }
    return checked;
  }

 private:
  static constexpr uint64_t kRounds = 150;
  struct Publication {
    size_t node = 0;
    Ticket ticket = 0;
    std::string text;
    std::vector<std::pair<size_t, const Subscriber*>> due = {};
    bool is_answered = false;
  };

  size_t any_node() { return rng_.below(kNodes); }
  void pass_any() {
    const size_t from = any_node();
    const size_t to = any_node();
    net_.pass_one(from, to, rng_.below(2) == 0 ? from : to);
  }
  void kill(size_t node) {
    net_.kill(node);
    for (Publication& p : publications_) {
      std::erase_if(p.due, [node](const auto& due) { return due.first == node; });
      if (p.node == node && !p.is_answered) p.ticket = kUnawaited;
    }
  }
  void restart(size_t node) {
    net_.start(node);
    net_[node].has_workers = true;
    net_.step();
  }
  void make_fault() {
    const size_t a = any_node();
    const size_t b = any_node();
    const uint64_t dice = rng_.below(150);
    if (dice < 3) net_.cut(a, b, Millis(rng_.below(5000)));
    if (dice == 3) net_.isolate(a);
    if (dice >= 4 && dice < 7) net_.mend();
    if (dice >= 7 && dice < 12) net_.reset(a, b);
  }
  void use(size_t node, uint64_t round) {
    const std::string name = std::to_string(rng_.below(6));
    if (net_[node].is_dead) return;
    if (rng_.below(4) == 0) return void(net_[node].subscribe(name));
    Publication& p = publications_.emplace_back(node, 0, std::to_string(round));
    for (size_t at = 0; at < kNodes; ++at) {
      for (const Subscriber& s : net_[at].subscribers) {
        const bool is_answered = s.ticket <= net_[at].exchange.inbound.confirmed();
        if (at != node && !net_[at].is_dead && s.channel == name && is_answered) p.due.emplace_back(at, &s);
      }
    }
    p.ticket = net_[node].publish(name, p.text);
    take_replies();
  }
  void take_replies() {
    for (Publication& p : publications_) p.is_answered = p.is_answered || net_[p.node].has_confirmed(p.ticket);
  }

  Rng rng_;
  Network net_;
  std::vector<Publication> publications_;
};

TEST(RandomFaults, NoConfirmedMessageIsMissedInSilence) {
  size_t checked = 0;
  for (uint64_t seed = 1; seed <= 80 && !HasFailure(); ++seed) {
    SCOPED_TRACE(seed);
    RandomFaults faults(seed);
    faults.play();
    checked += faults.check();
  }
  EXPECT_GT(checked, 5000U) << "most subscribers were closed";
}

}  // namespace
}  // namespace guccho::pubsub
