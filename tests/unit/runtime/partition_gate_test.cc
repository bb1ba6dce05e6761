// Commands on the partitions of other workers, and commands that wait for a busy partition.
#include "tests/unit/runtime/rig.h"

namespace guccho::runtime::testing {
namespace {

class PartitionGateTest : public Rig {
 protected:
  // As a worker does that runs a long command on "a".
  void occupy_a() { ASSERT_TRUE(node.partition_locks.try_lock(kOfA, PartitionLocks::Use::kLasting)); }
  void free_a() {
    node.partition_locks.unlock(kOfA);
    settle();
  }
  // A client of a node that is alone may name any keys.
  Client connect_for_any_keys(uint16_t index) {
    Client client = connect(index);
    worker(index).find_connection(client.id)->router = true;
    return client;
  }
  // The commands wait for the partition of "a".
  Client hold_back(std::string_view commands) {
    occupy_a();
    Client client = connect(0);
    client.write(commands);
    turn(0);
    return client;
  }

  static constexpr PartitionSet kOfA = PartitionSet::of(1);
};

TEST_F(PartitionGateTest, OneTurnAnswersAPipelineOnAllPartitions) {
  const Client client = connect_for_any_keys(0);
  client.write("SET a 1;SET b 2;MGET a b;RENAME a b;KEYS *");
  turn(0);
  EXPECT_EQ(client.read(), "+OK|+OK|*2|$1|1|$1|2|+OK|*1|$1|b|");
  EXPECT_EQ(worker(0).stats().exclusive_sections.value(), 0U);
  EXPECT_TRUE(node.partition_locks.is_available(PartitionSet::all(2)));
}

TEST_F(PartitionGateTest, NoCommandOvertakesOneThatWaits) {
  const Client client = hold_back("SET a 1;SET b 1");
  EXPECT_EQ(ask(connect(0), "GET b"), "$-1|");
  EXPECT_EQ(worker(0).stats().partition_waits.value(), 1U);
  free_a();
  EXPECT_EQ(client.read(), "+OK|+OK|");
}

TEST_F(PartitionGateTest, ACommandThatWaitsHoldsNoneOfItsPartitions) {
  occupy_a();
  const Client client = connect_for_any_keys(0);
  EXPECT_EQ(ask(client, "MSET b 1 a 1"), "");
  EXPECT_EQ(ask(connect(1), "GET b"), "$-1|");
  free_a();
  EXPECT_EQ(client.read(), "+OK|");
}

TEST_F(PartitionGateTest, AWorkerSleepsUntilALongHolderReleasesThePartition) {
  const Client client = hold_back("GET a");
  worker(0).turn(Millis(1));
  EXPECT_EQ(node.partition_locks.watched_by(0), kOfA);
  worker(0).mailbox().end_sleep();
  node.partition_locks.unlock(kOfA);
  EXPECT_TRUE(worker(0).mailbox().end_sleep());
  turn(0);
  EXPECT_EQ(client.read(), "$-1|");
}

TEST_F(PartitionGateTest, ACommandWhoseSlotLeftMeanwhileDoesNotRun) {
  const Client client = hold_back("SET a 1");
  give_away("a");
  free_a();
  EXPECT_EQ(client.read(), "-MOVED 15495 10.0.0.2:7000|");
  EXPECT_EQ(node.workers.key_count(), 0U);
}

TEST_F(PartitionGateTest, ACommandRunsAlthoughItsClientIsGone) {
  hold_back("SET a 1");
  settle();
  free_a();
  EXPECT_EQ(ask(connect(1), "GET a"), "$1|1|");
}

TEST_F(PartitionGateTest, APauseHoldsAWriteThatHasWaited) {
  const Client client = hold_back("GET a;SET a 1;GET a");
  pause_writes();
  free_a();
  EXPECT_EQ(client.read(), "$-1|");
  EXPECT_EQ(worker(0).stats().blocked_clients.value(), 1U);
  unpause();
  settle();
  EXPECT_EQ(client.read(), "+OK|$1|1|");
}

TEST_F(PartitionGateTest, TheWriterServesABlockedClientOfAnotherWorker) {
  const Client waiting = connect(1);
  ask(waiting, "BLPOP a 0");
  const Client writer = connect(0);
  writer.write("RPUSH a x;LLEN a");
  turn(0);
  EXPECT_EQ(writer.read(), ":1|:0|");
  turn(1);
  EXPECT_EQ(waiting.read(), "*2|$1|a|$1|x|");
}

TEST_F(PartitionGateTest, NobodyTakesTheElementOfAClientThatNeedsABusyPartition) {
  const Client waiting = connect_for_any_keys(1);
  ask(waiting, "BLMOVE b a LEFT LEFT 0");
  occupy_a();
  EXPECT_EQ(ask(connect(0), "RPUSH b x"), ":1|");
  const Client rival = connect(0);
  EXPECT_EQ(ask(rival, "LPOP b"), "");
  free_a();
  EXPECT_EQ(rival.read(), "$-1|");
  EXPECT_EQ(waiting.read(), "$1|x|");
}

TEST_F(PartitionGateTest, AClientThatLeavesABusyPartitionTakesNoElement) {
  {
    const Client waiting = connect(0);
    ask(waiting, "BLPOP a 0");
    occupy_a();
  }
  turn(0);
  node.partition_locks.unlock(kOfA);
  const Client writer = connect(0);
  writer.write("RPUSH a x;LLEN a");
  turn(0);
  EXPECT_EQ(writer.read(), ":1|:1|");
}

constexpr std::string_view kReachesForA = R"lua(EVAL "redis.call('INCR','b') return redis.call('INCR','a')" 1 b)lua";

TEST_F(PartitionGateTest, AScriptThatMeetsABusyPartitionIsUndoneAndRunsOnce) {
  occupy_a();
  const Client client = connect(0);
  EXPECT_EQ(ask(client, kReachesForA), "");
  EXPECT_EQ(ask(connect(1), "GET b"), "$-1|");
  free_a();
  EXPECT_EQ(client.read(), ":1|");
  EXPECT_EQ(ask(client, "GET b"), "$1|1|");
}

TEST_F(PartitionGateTest, ATransactionIsUndoneWithItsScript) {
  occupy_a();
  const Client client = connect(0);
  ask(client, "WATCH b;MULTI;INCR b;" + std::string(kReachesForA));
  EXPECT_EQ(ask(client, "EXEC"), "");
  EXPECT_EQ(ask(connect(1), "GET b"), "$-1|");
  free_a();
  EXPECT_EQ(client.read(), "*2|:1|:1|");
  EXPECT_EQ(ask(client, "GET b"), "$1|2|");
}

}  // namespace
}  // namespace guccho::runtime::testing
