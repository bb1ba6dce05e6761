// The port, TLS and AUTH for each purpose of a link to a peer.
#include "node/net/peer_login.h"

#include <gtest/gtest.h>

#include "node/net/client.h"

namespace guccho::net {
namespace {

using enum LinkPurpose;
using Words = std::vector<std::string_view>;

constexpr PeerPorts kBoth{.plain = 1, .tls = 2, .confirmed = true};
constexpr PeerPorts kOnlyPlain{.plain = 1, .confirmed = true};
constexpr PeerPorts kOnlyTls{.tls = 2, .confirmed = true};
constexpr PeerPorts kFromNodesConf{.plain = 1};

config::Config with_tls(bool replication, bool cluster) {
  config::Config config;
  config.tls_port = 7100;
  config.tls_replication = replication;
  config.tls_cluster = cluster;
  return config;
}

// For replication, a slot move and the router, in this order.
std::string links(const config::Config& config, PeerPorts ports) {
  std::string out;
  for (const LinkPurpose purpose : {kReplication, kSlotMove, kRouter}) {
    const Result<PeerLogin> login = peer_login(config, purpose, ports);
    if (!out.empty()) out += ' ';
    out += login ? (login->transport == Transport::kTls ? "tls:" : "plain:") + std::to_string(login->port) : "none";
  }
  return out;
}

TEST(PeerLogin, EitherDirectiveProtectsSlotMovesAndTheRouter) {
  EXPECT_EQ(links(with_tls(false, false), kBoth), "plain:1 plain:1 plain:1");
  EXPECT_EQ(links(with_tls(true, false), kBoth), "tls:2 tls:2 tls:2");
  EXPECT_EQ(links(with_tls(false, true), kBoth), "plain:1 tls:2 tls:2");
  EXPECT_EQ(links(with_tls(true, true), kBoth), "tls:2 tls:2 tls:2");
}

TEST(PeerLogin, OnlyTheRouterReachesAPeerWithoutTls) {
  EXPECT_EQ(links(with_tls(true, false), kOnlyPlain), "none none plain:1");
}

TEST(PeerLogin, AnUnknownTlsPortIsNoReasonForPlainText) {
  EXPECT_EQ(links(with_tls(true, false), kFromNodesConf), "none none none");
  EXPECT_EQ(links(with_tls(false, false), kFromNodesConf), "plain:1 plain:1 plain:1");
}

TEST(PeerLogin, APeerWithOnlyTlsNeedsCertificatesHere) {
  EXPECT_EQ(links(with_tls(false, false), kOnlyTls), "none tls:2 tls:2");
  EXPECT_EQ(links(config::Config(), kOnlyTls), "none none none");
}

TEST(PeerLogin, APeerWithoutAnAddressHasNoLogin) {
  EXPECT_EQ(links(config::Config(), {}), "none none none");
  EXPECT_EQ(links(with_tls(true, true), {}), "none none none");
}

TEST(PeerLogin, MasterauthComesBeforeRequirepass) {
  config::Config config;
  config.requirepass = "own";
  config.masterauth = "theirs";
  for (const LinkPurpose purpose : {kReplication, kSlotMove, kRouter}) {
    config.masteruser = "";
    EXPECT_EQ(peer_login(config, purpose, kBoth)->credentials.auth_request(), (Words{"AUTH", "theirs"}));
    config.masteruser = "nodes";
    EXPECT_EQ(peer_login(config, purpose, kBoth)->credentials.auth_request(), (Words{"AUTH", "nodes", "theirs"}));
  }
}

TEST(PeerLogin, RequirepassIsForTheDefaultUserAndNotForReplication) {
  config::Config config;
  config.masteruser = "nodes";
  EXPECT_EQ(peer_credentials(config, kRouter).auth_request(), Words());
  config.requirepass = "own";
  EXPECT_EQ(peer_credentials(config, kRouter).auth_request(), (Words{"AUTH", "own"}));
  EXPECT_EQ(peer_credentials(config, kSlotMove).auth_request(), (Words{"AUTH", "own"}));
  EXPECT_EQ(peer_credentials(config, kReplication).auth_request(), Words());
}

TEST(PeerLogin, MigrateFollowsTlsClusterAndItsOwnArguments) {
  config::Config config = with_tls(true, false);
  config.masterauth = "theirs";
  const PeerLogin login = migrate_login(config, 9, {});
  EXPECT_EQ(login.port, 9);
  EXPECT_EQ(login.transport, Transport::kPlain);
  EXPECT_EQ(login.credentials.auth_request(), Words());
  EXPECT_EQ(migrate_login(with_tls(false, true), 9, {}).transport, Transport::kTls);
  EXPECT_EQ(migrate_login(config, 9, {.password = ""}).credentials.auth_request(), (Words{"AUTH", ""}));
}

TEST(PeerLogin, AClientWithoutCertificatesDoesNotFallBackToPlainText) {
  Client client({.patience = Millis(1)});
  EXPECT_FALSE(client.connect_to_peer("127.0.0.1", {.port = 0, .transport = Transport::kTls}, nullptr));
  EXPECT_EQ(client.reason(), "this node has no certificates");
}

}  // namespace
}  // namespace guccho::net
