// Pub/sub, client-side caching and monitors across workers.
#include "tests/unit/runtime/rig.h"

namespace guccho::runtime::testing {
namespace {

using PubSubTest = Rig;

TEST_F(PubSubTest, AMessageReachesBothWorkersAndTheCluster) {
  const Client by_name = connect(0);
  const Client by_pattern = connect(1);
  ask(by_name, "SUBSCRIBE news");
  ask(by_pattern, "PSUBSCRIBE n*");
  EXPECT_EQ(ask(connect(0), "PUBLISH news x"), ":2|");
  EXPECT_EQ(by_name.read(), "*3|$7|message|$4|news|$1|x|");
  EXPECT_EQ(by_pattern.read(), "*4|$8|pmessage|$2|n*|$4|news|$1|x|");
  EXPECT_EQ(node.bus_outbox.pop().value_or(BusOutbox::Message()).channel, "news");
  EXPECT_TRUE(node.bus_outbox.is_empty());
}

TEST_F(PubSubTest, AClosedSubscriberIsForgotten) {
  ask(connect(1), "SUBSCRIBE news");
  settle();
  EXPECT_EQ(node.channels.receivers("news"), 0U);
}

TEST_F(PubSubTest, AShardChannelEndsWhenItsSlotLeaves) {
  const Client client = connect(0);
  ask(client, "SSUBSCRIBE a");
  give_away("a");
  settle();
  EXPECT_EQ(client.read(), "*3|$12|sunsubscribe|$1|a|:0|");
}

TEST_F(PubSubTest, AKeyspaceEventComesFromTheKeysWorker) {
  configure(
      [](config::Config& config) { config.notify_keyspace_events = config::kNotifyKeyevent | config::kNotifyString; });
  const Client client = connect(0);
  ask(client, "SUBSCRIBE __keyevent@0__:set");
  ask(connect(1), "SET a 1");
  EXPECT_EQ(client.read(), "*3|$7|message|$18|__keyevent@0__:set|$1|a|");
}

class TrackerTest : public Rig {
 protected:
  Client tracking(const std::string& options) {
    Client client = connect(0);
    ask(client, "HELLO 3");
    EXPECT_EQ(ask(client, "CLIENT TRACKING ON " + options), "+OK|");
    return client;
  }
};

TEST_F(TrackerTest, AReaderIsToldOnceOfAChangeAtAnotherWorker) {
  const Client reader = tracking("");
  EXPECT_EQ(ask(reader, "GET a"), "_|");
  ask(connect(1), "SET a 1;SET a 2");
  EXPECT_EQ(reader.read(), ">2|$10|invalidate|*1|$1|a|");
}

TEST_F(TrackerTest, NoLoopHidesAClientsOwnChanges) {
  EXPECT_EQ(ask(tracking("NOLOOP"), "GET a;SET a 1"), "_|+OK|");
}

TEST_F(TrackerTest, APrefixHoldsAtAllWorkersUntilItsClientLeaves) {
  {
    const Client reader = tracking("BCAST PREFIX a");
    ask(connect(1), "SET a 1;SET b 1");
    EXPECT_EQ(reader.read(), ">2|$10|invalidate|*1|$1|a|");
  }
  settle();
  EXPECT_TRUE(worker(1).tracking().prefixes.empty());
}

TEST_F(TrackerTest, AFlushInvalidatesAllKeys) {
  const Client reader = tracking("");
  node.workers.flush_all(discard::pass_by_order());
  settle();
  EXPECT_EQ(reader.read(), ">2|$10|invalidate|_|");
}

using ChannelsTest = Rig;

TEST_F(ChannelsTest, AMonitorSeesTheCommandsOfAnotherWorker) {
  const Client monitor = connect(0);
  EXPECT_EQ(ask(monitor, "MONITOR"), "+OK|");
  ask(connect(1), R"(SET a "x\ty")");
  EXPECT_TRUE(monitor.read().ends_with(R"(] "SET" "a" "x\ty"|)"));
}

}  // namespace
}  // namespace guccho::runtime::testing
