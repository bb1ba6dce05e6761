// When replies leave, and how connections end.
#include "tests/unit/runtime/rig.h"

namespace guccho::runtime::testing {
namespace {

class OutputGateTest : public Rig {
 protected:
  // The write has run, and the fence is up before its reply has left.
  Client write_before_the_fence() {
    Client client = connect(0);
    client.write("SET a 1");
    worker(0).find_connection(client.id)->requests.read_input();
    node.fence.set_loss_pending(true);
    settle();
    EXPECT_EQ(client.read(), "");
    return client;
  }
};

TEST_F(OutputGateTest, AReplyLeavesWhenTheFenceFalls) {
  const Client client = write_before_the_fence();
  node.fence.set_loss_pending(false);
  settle();
  EXPECT_EQ(client.read(), "+OK|");
}

TEST_F(OutputGateTest, AReplyNeverLeavesIfSlotsWereLost) {
  const Client client = write_before_the_fence();
  give_away("a");
  node.fence.set_loss_pending(false);
  settle();
  EXPECT_EQ(client.read(), "closed");
}

TEST_F(OutputGateTest, KeptRepliesGoOnlyWhenAnElectionTakesSlots) {
  cluster::View view = *node.view();
  const auto take_role = [&] { node.take_role(view, *node.routes.current().first); };
  take_role();
  const uint64_t session = node.outcomes.with([](auto& state) { return state.kept.open_session(); });
  outcomes::Entries entries;
  entries.add({session, 1}, "+OK\r\n");
  node.outcomes.with([&](auto& state) { state.kept.add(entries.bytes()); });
  const auto replies = [&] {
    return node.outcomes.with([&](auto& state) { return state.kept.find(state.kept.lineage(), {session, 1}).found; });
  };
  take_role();
  EXPECT_EQ(replies().size(), 1U);
  ++view.member_rule.losses;
  take_role();
  EXPECT_TRUE(replies().empty());
}

TEST_F(OutputGateTest, RepliesFromBothPartitionsLeaveInOneWrite) {
  const Client client = connect(0);
  EXPECT_EQ(ask(client, "GET b;GET a"), "$-1|$-1|");
  EXPECT_EQ(worker(0).stats().writes.value(), 1U);
}

using ClientsTest = Rig;

TEST_F(ClientsTest, AClientThatLeavesTakesNoElement) {
  uint64_t id = 0;
  {
    const Client waiting = connect(0);
    id = waiting.id;
    EXPECT_EQ(ask(waiting, "BLPOP a 0"), "");
  }
  settle();
  EXPECT_EQ(gone, std::vector<uint64_t>{id});
  EXPECT_EQ(ask(connect(1), "RPUSH a x;LLEN a"), ":1|:1|");
}

TEST_F(ClientsTest, AReplyAboveTheOutputLimitClosesItsClientOnly) {
  const Client other = connect(0);
  EXPECT_EQ(ask(other, "SETRANGE b 50000 x"), ":50001|");
  configure([](config::Config& config) { config.client_output_normal.hard = 1000; });
  EXPECT_EQ(ask(connect(0), "GET b"), "closed");
  EXPECT_EQ(ask(other, "STRLEN b"), ":50001|");
}

}  // namespace
}  // namespace guccho::runtime::testing
