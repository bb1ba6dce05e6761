// Commands on their way to another worker, and commands that a pause holds.
#include "tests/unit/runtime/rig.h"

namespace guccho::runtime::testing {
namespace {

class HeldCommandsTest : public Rig {
 protected:
  // The commands have left worker 0, and worker 1 has not seen them.
  Client hand_over(std::string_view commands) {
    Client client = connect(0);
    client.write(commands);
    turn(0);
    return client;
  }
};
using TaskRunnerTest = HeldCommandsTest;

TEST_F(TaskRunnerTest, ATaskWhoseSlotLeftOnItsWayDoesNotRun) {
  const Client client = hand_over("SET a 1");
  give_away("a");
  settle();
  EXPECT_EQ(client.read(), "-MOVED 15495 10.0.0.2:7000|");
  EXPECT_EQ(node.workers.key_count(), 0U);
  EXPECT_EQ(worker(1).stats().redirects_moved.value(), 1U);
}

TEST_F(TaskRunnerTest, ATaskRunsAlthoughItsClientIsGone) {
  hand_over("SET a 1");
  settle();
  EXPECT_EQ(ask(connect(1), "GET a"), "$1|1|");
}

TEST_F(TaskRunnerTest, ShortTasksForASleeperAreAnsweredInTheSameTurn) {
  worker(1).sleep_lock().set_asleep(true);
  EXPECT_EQ(hand_over("SET a 1;GET b;INCR a").read(), "+OK|$-1|:2|");
  EXPECT_EQ(hand_over("GET a;SORT a").read(), "");
}

TEST_F(TaskRunnerTest, ATaskForASleeperOvertakesNoEarlierOne) {
  const Client client = hand_over("SET a 1");
  worker(1).sleep_lock().set_asleep(true);
  client.write("SET a 2");
  turn(0);
  worker(1).sleep_lock().set_asleep(false);
  EXPECT_EQ(ask(client, "GET a"), "+OK|+OK|$1|2|");
}

TEST_F(TaskRunnerTest, ASleeperIsWokenForItsSubscribers) {
  configure(
      [](config::Config& config) { config.notify_keyspace_events = config::kNotifyKeyevent | config::kNotifyString; });
  const Client subscriber = connect(1);
  ask(subscriber, "SUBSCRIBE __keyevent@0__:set");
  worker(1).sleep_lock().set_asleep(true);
  EXPECT_EQ(hand_over("SET a 1").read(), "+OK|");
  EXPECT_TRUE(worker(1).mailbox().end_sleep());
  turn(1);
  EXPECT_TRUE(subscriber.read().ends_with("|a|"));
}

TEST_F(TaskRunnerTest, ASleeperServesItsBlockedClientsItself) {
  const Client waiting = connect(1);
  ask(waiting, "BLPOP a 0");
  worker(1).sleep_lock().set_asleep(true);
  EXPECT_EQ(hand_over("RPUSH a x").read(), "");
}

TEST_F(HeldCommandsTest, APauseHoldsAWriteOnItsWayAndTheReadsBehindIt) {
  const Client client = hand_over("GET a;SET a 1;GET a");
  pause_writes();
  settle();
  EXPECT_EQ(client.read(), "$-1|");
  EXPECT_EQ(ask(connect(0), "GET a"), "$-1|");
  unpause();
  settle();
  EXPECT_EQ(client.read(), "+OK|$1|1|");
}

TEST_F(HeldCommandsTest, AHeldWriteIsRoutedAgain) {
  const Client client = hand_over("SET a 1");
  pause_writes();
  settle();
  give_away("a");
  unpause();
  settle();
  EXPECT_EQ(client.read(), "-MOVED 15495 10.0.0.2:7000|");
}

TEST_F(HeldCommandsTest, AHeldWriteObeysItsUsersNewRules) {
  const Client client = hand_over("SET a 1");
  pause_writes();
  settle();
  worker(1).held().set_user(client.id, std::make_shared<const acl::User>("nobody", false));
  unpause();
  settle();
  EXPECT_TRUE(client.read().starts_with("-NOPERM "));
  EXPECT_EQ(node.users.denials(10).size(), 1U);
}

TEST_F(HeldCommandsTest, ANodeThatStopsRefusesHeldWrites) {
  const Client client = hand_over("SET a 1");
  pause_writes();
  settle();
  worker(1).held().refuse_paused_tasks();
  settle();
  EXPECT_EQ(client.read(), "-CLUSTERDOWN The node is stopping; the command was not executed|");
}

TEST_F(HeldCommandsTest, APausedConnectionCountsAsBlocked) {
  pause_writes();
  const Client client = connect(0);
  EXPECT_EQ(ask(client, "GET b;SET b 1"), "$-1|");
  EXPECT_EQ(worker(0).stats().blocked_clients.value(), 1U);
  unpause();
  settle();
  EXPECT_EQ(client.read(), "+OK|");
}

}  // namespace
}  // namespace guccho::runtime::testing
