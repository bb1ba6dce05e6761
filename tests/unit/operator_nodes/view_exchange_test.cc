// Both ends of the exchange of views: the operator always gets the node's present peers, and few of them travel.
#include "operator/backend/nodes/view_exchange.h"

#include <fmt/format.h>
#include <gtest/gtest.h>

#include <functional>

#include "node/admin/peer_groups.h"
#include "tests/unit/operator_plan/cost.h"

namespace guccho::ops {
namespace {

namespace wire = admin::v1;

class Views : public testing::Test {
 protected:
  void make_nodes(size_t count) {
    kept_.resize(count);
    for (size_t i = 0; i < count; ++i) {
      wire::Peer& peer = nodes_.emplace_back();
      peer.set_node_id(fmt::format("{:04x}{:036x}", i * 0x10000 / count, 1));
      peer.set_role(wire::ROLE_PRIMARY);
      peer.mutable_endpoint()->set_host("127.0.0.1");
      peer.add_slots()->set_last(static_cast<uint32_t>(i));
    }
  }
  wire::NodeStatus status_of(size_t node) const {
    wire::NodeStatus status;
    status.set_node_id(nodes_[node].node_id());
    status.set_role(wire::ROLE_PRIMARY);
    for (size_t i = 0; i < nodes_.size(); ++i) {
      if (i != node) *status.add_peers() = nodes_[i];
    }
    return status;
  }
  PeerTable ask(ViewExchange& exchange, size_t node, wire::NodeStatus status) {
    admin::group_peers(exchange.request(kept_[node]), status);
    for (const wire::PeerGroup& group : status.peer_groups()) peers_sent_ += group.peers().size();
    const std::string bytes = status.SerializeAsString();
    const std::clock_t start = std::clock();
    wire::NodeStatus received;
    EXPECT_TRUE(received.ParseFromString(bytes));
    PeerTable table = exchange.read(received, kept_[node]).value().peers;
    operator_ticks_ += std::clock() - start;
    return table;
  }
  static PeerTable whole(wire::NodeStatus status) {
    admin::group_peers(ViewExchange().request({}), status);
    PeerGroups none;
    return from_proto(status, none).value().peers;
  }

  std::vector<wire::Peer> nodes_;
  std::vector<KeptView> kept_;
  int peers_sent_ = 0;
  std::clock_t operator_ticks_ = 0;
};

TEST_F(Views, EachChangeArrivesAndOnlyItsGroupTravels) {
  make_nodes(96);
  const std::function<void(wire::Peer&)> changes[] = {
      [](wire::Peer& p) { p.set_linked(true); },
      [](wire::Peer& p) { p.set_suspected(true); },
      [](wire::Peer& p) { p.set_failed(true); },
      [](wire::Peer& p) { p.set_config_epoch(9); },
      [](wire::Peer& p) { p.clear_slots(); },
      [](wire::Peer& p) { p.set_role(wire::ROLE_REPLICA); },
      [](wire::Peer& p) { p.mutable_endpoint()->set_port(1); },
  };
  const auto peers_in_round = [&] {
    ViewExchange exchange;
    for (const size_t node : {0U, 10U}) EXPECT_EQ(ask(exchange, node, status_of(node)), whole(status_of(node)));
    return std::exchange(peers_sent_, 0);
  };
  EXPECT_EQ(peers_in_round(), 95 + 3 + 2);
  nodes_[50].set_replication_offset(77);
  EXPECT_EQ(peers_in_round(), 0);
  for (const auto& change : changes) {
    change(nodes_[50]);
    EXPECT_EQ(peers_in_round(), 3);
  }
  nodes_.resize(92);
  EXPECT_EQ(peers_in_round(), 2);
}

TEST_F(Views, ANodeThatDisagreesKeepsItsOwnView) {
  make_nodes(6);
  ViewExchange exchange;
  for (size_t node = 0; node < 6; ++node) {
    nodes_[5].set_failed(node == 2);
    EXPECT_EQ(ask(exchange, node, status_of(node)), whole(status_of(node)));
  }
}

TEST_F(Views, ACallerThatAsksForNoGroupsGetsAllPeers) {
  make_nodes(6);
  wire::NodeStatus status = status_of(0);
  admin::group_peers({}, status);
  EXPECT_EQ(status.SerializeAsString(), status_of(0).SerializeAsString());
}

TEST_F(Views, AMalformedOrUnknownGroupMakesTheAnswerInvalid) {
  make_nodes(2);
  nodes_[1].clear_role();
  ViewExchange exchange;
  wire::NodeStatus status = status_of(0);
  admin::group_peers(exchange.request({}), status);
  EXPECT_FALSE(exchange.read(status, kept_[0]));
  status.mutable_peer_groups(0)->clear_peers();
  EXPECT_FALSE(exchange.read(status, kept_[0]));
}

// The test plays all nodes, which would take too long under a sanitizer.
TEST_F(Views, TheFirstLookAtALargeClusterTakesLittleTimeAndMemory) {
  constexpr int kNodes = kCostsAreReal ? 1000 : 200;
  make_nodes(kNodes);
  ViewExchange exchange;
  for (size_t i = 0; i < kNodes; ++i) {
    const size_t node = i * 251 % kNodes;  // places have no order of IDs
    EXPECT_EQ(ask(exchange, node, status_of(node)).entries().size(), kNodes - 1U);
  }
  EXPECT_LT(peers_sent_, kNodes * kNodes / 25);
  expect_little_cpu("first_look", operator_ticks_);
  expect_little_memory();
}

}  // namespace
}  // namespace guccho::ops
