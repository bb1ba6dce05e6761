// What the router reads out of error replies, and which node a redirection names.
#include "node/runtime/router/links/router_reply.h"

#include <gtest/gtest.h>

#include <string>

namespace guccho::runtime {
namespace {

struct ReplyCase {
  std::string reply;
  Fault fault;
  std::string host;
  uint16_t port = 0;
};

TEST(RouterReply, TellsRefusalsFromAnswers) {
  const ReplyCase cases[] = {
      {"+OK\r\n", Fault::kNone, ""},
      {"$5\r\nMOVED\r\n", Fault::kNone, ""},
      {"-ERR value is not an integer or out of range\r\n", Fault::kGeneric, ""},
      {"-NOREPLICAS Not enough good replicas to write.\r\n", Fault::kOther, ""},
      {"-UNCERTAIN anything\r\n", Fault::kUncertain, ""},
      {"-MOVEDX 1 a:1\r\n", Fault::kOther, ""},
      {"-\r\n", Fault::kOther, ""},
      {"-MOVED 3999 127.0.0.1:6381\r\n", Fault::kMoved, "127.0.0.1", 6381},
      {"-ASK 3999 127.0.0.1:6381\r\n", Fault::kAsk, "127.0.0.1", 6381},
      {"-MOVED 3999 ::1:6381\r\n", Fault::kMoved, "::1", 6381},
      {"-MOVED 3999 node.example:7\r\n", Fault::kMoved, "node.example", 7},
      {"-MOVED 3999 :6381\r\n", Fault::kMoved, "", 6381},
      {"-CLUSTERDOWN The cluster is down\r\n", Fault::kClusterDown, ""},
      {"-CLUSTERDOWN Hash slot not served\r\n", Fault::kClusterDown, ""},
      {"-LOADING Redis is loading the dataset in memory\r\n", Fault::kLoading, ""},
      {"-MASTERDOWN Link with MASTER is down and replica-serve-stale-data is set to 'no'.\r\n", Fault::kNotNow, ""},
      {"-READONLY You can't write against a read only replica.\r\n", Fault::kNotNow, ""},
      {"-TRYAGAIN Multiple keys request during rehashing of slot\r\n", Fault::kKeysMoving, ""},
      {"-TRYAGAIN A transaction over several primaries holds slot 7\r\n", Fault::kSlotLocked, ""},
      {"-TRYAGAIN A transaction over several primaries holds slot 7. It is in doubt: x\r\n", Fault::kInDoubt, ""},
      {"-TRYAGAIN Another transaction over several primaries has the slots. It is in doubt: x\r\n", Fault::kInDoubt, ""},
      {"-BUSYKEY Target key name already exists.\r\n", Fault::kKeyExists, ""},
      {std::string(kReplyTooLarge), Fault::kReplyTooLarge, ""},
      // Redirections that cannot be understood were still not executed.
      {"-MOVED\r\n", Fault::kMoved, ""},
      {"-MOVED 3999\r\n", Fault::kMoved, ""},
      {"-MOVED 127.0.0.1:6381\r\n", Fault::kMoved, ""},
      {"-MOVED 3999 127.0.0.1\r\n", Fault::kMoved, ""},
      {"-MOVED 3999 127.0.0.1:\r\n", Fault::kMoved, ""},
      {"-MOVED 3999 127.0.0.1:0\r\n", Fault::kMoved, ""},
      {"-MOVED 3999 127.0.0.1:70000\r\n", Fault::kMoved, ""},
      {"-ASK 3999 127.0.0.1:63x\r\n", Fault::kAsk, ""},
  };
  for (const ReplyCase& c : cases) {
    EXPECT_EQ(fault_of(c.reply), c.fault) << c.reply;
    if (!is_redirection(c.fault)) continue;
    const Redirection r = redirection_in(c.reply).value_or(Redirection());
    EXPECT_EQ(r.host, c.host) << c.reply;
    EXPECT_EQ(r.port, c.port) << c.reply;
  }
}

TEST(RouterReply, TellsWhyATransactionWasNotExecuted) {
  const std::string moved = "-MOVED 3999 127.0.0.1:6381\r\n";
  const std::string because = "-EXECABORT Transaction discarded because of: ";
  const std::string earlier = "-EXECABORT Transaction discarded because of previous errors.\r\n";
  EXPECT_EQ(abort_reason(earlier, moved), moved);
  EXPECT_EQ(abort_reason(because + "LOADING later\r\n", ""), "-LOADING later\r\n");
  EXPECT_EQ(abort_reason(because + "LOADING later\r\n", moved), moved) << "what came first";
  EXPECT_EQ(abort_reason(earlier, ""), "");
  // It was executed, or says itself what is wrong.
  EXPECT_EQ(abort_reason("*1\r\n-EXECABORT x\r\n", moved), "");
  EXPECT_EQ(abort_reason(moved, ""), "");
}

TEST(RouterReply, FindsTheNamedNodeByAnyOfItsAddresses) {
  cluster::View view;
  view.nodes.resize(3);
  view.nodes[0].ip = "10.0.0.1";
  view.nodes[0].tcp_port = 6379;
  view.nodes[1].ip = "10.0.0.1";
  view.nodes[1].tcp_port = 6380;
  view.nodes[1].tls_port = 7380;
  view.nodes[1].hostname = "second.example";
  view.nodes[2].ip = "10.0.0.2";
  view.nodes[2].tcp_port = 6379;
  view.nodes[2].client.ipv4 = "192.0.2.7";
  view.nodes[2].client.port = 30002;

  const auto named = [&](std::string_view host, uint16_t port, const cluster::NodeView* asked = nullptr) {
    const cluster::NodeView* node = named_node(view, {.host = host, .port = port}, asked);
    return node == nullptr ? -1 : static_cast<int>(node - view.nodes.data());
  };
  EXPECT_EQ(named("10.0.0.1", 6379), 0);
  EXPECT_EQ(named("10.0.0.1", 6380), 1);
  EXPECT_EQ(named("10.0.0.1", 7380), 1);
  EXPECT_EQ(named("second.example", 6380), 1);
  EXPECT_EQ(named("192.0.2.7", 30002), 2);
  EXPECT_EQ(named("10.0.0.2", 6379), 2);
  EXPECT_EQ(named("10.0.0.3", 6379), -1);
  EXPECT_EQ(named("10.0.0.2", 6380), -1);
  // Without a host: the one that was asked.
  EXPECT_EQ(named("", 6380, &view.nodes[0]), 1);
  EXPECT_EQ(named("?", 6379, &view.nodes[2]), 2);
  EXPECT_EQ(named("", 6380), -1);
}

}  // namespace
}  // namespace guccho::runtime
