// A member learns its peers' versions and ports from their messages.
#include "node/cluster/peer_version.h"

#include <gtest/gtest.h>

#include <algorithm>

#include "node/base/version.h"
#include "tests/unit/cluster/fabric.h"

namespace guccho::cluster {
namespace {

std::string this_build() {
  return "guccho-" + std::string(release_version());
}

TEST(PeerVersion, TellsServersAndReleasesApart) {
  const PeerVersion silent;
  const PeerVersion redis = sender_version({});
  const PeerVersion valkey = sender_version({.flags = bus::kFlagValkey});
  const PeerVersion later = sender_version({.own = bus::OwnHeader{.release = {1, 12, 3}}});

  EXPECT_EQ(print_version(silent), "unknown");
  EXPECT_EQ(print_version(redis), "redis");
  EXPECT_EQ(print_version(valkey), "valkey");
  EXPECT_EQ(print_version(own_version()), this_build());
  EXPECT_EQ(print_version(later), "guccho-1.12.3");

  for (const PeerVersion& version : {redis, valkey}) EXPECT_TRUE(version.is_other_server() && !version.is_guccho());
  for (const PeerVersion& version : {own_version(), later})
    EXPECT_TRUE(version.is_guccho() && !version.is_other_server());
  EXPECT_FALSE(silent.is_guccho() || silent.is_other_server());
}

size_t refusals_at(const Fabric& f, size_t node) {
  return static_cast<size_t>(
      std::ranges::count_if(f.peers[node].log, [](const std::string& line) { return line.contains("ReleaseTooOld"); }));
}

TEST(PeerVersion, ANodeOfATooOldReleaseCannotJoin) {
  for (const bool old_node_meets : {false, true}) {
    Fabric f;
    ASSERT_TRUE(f.form(3, 0));
    const size_t old = f.add();
    f.peers[old].release = bus::Release{0, 4, 255};
    const size_t from = old_node_meets ? old : 0;
    const size_t to = old_node_meets ? 0 : old;
    ASSERT_EQ(f.request(from, request::Meet{.ip = f.peers[to].ip, .port = 7000, .bus_port = 17000}), "OK");
    f.run(Millis(5000));
    EXPECT_EQ(f.view(0).nodes.size(), 3U);
    EXPECT_EQ(f.view(old).nodes.size(), 1U);
    EXPECT_EQ(refusals_at(f, 0), 1U);
    EXPECT_TRUE(f.logged(0, f.id(old).str() + " refused. ReleaseTooOld: it runs a release before 0.5.0"));
  }
}

TEST(PeerVersion, AMemberOfATooOldReleaseIsSilentUntilItsUpgrade) {
  Fabric f;
  ASSERT_TRUE(f.form(3, 1));
  const NodeId id = f.id(5);
  const auto restart_as = [&](bus::Release release) {
    f.kill(5);
    f.peers[5].release = release;
    f.start(5);
    f.run(Millis(5000));
  };
  restart_as({});
  EXPECT_TRUE(f.view(0).find(id)->has(bus::kFlagFail));
  EXPECT_TRUE(f.view(0).cluster_ok);
  EXPECT_EQ(refusals_at(f, 0), 1U);

  restart_as(kOldestPeerRelease);
  EXPECT_FALSE(f.view(0).find(id)->has(bus::kFlagFail));
  EXPECT_EQ(print_version(f.view(0).find(id)->version), "guccho-0.5.0");
}

TEST(PeerVersion, IsUnknownAfterARestartUntilThePeerSpeaks) {
  Fabric f;
  ASSERT_TRUE(f.form(3, 0));
  const NodeId id = f.id(1);
  const auto peer = [&] { return *f.view(0).find(id); };
  EXPECT_EQ(peer().version, own_version());

  f.kill(0);
  f.kill(1);
  f.start(0);
  f.run(Millis(500));
  EXPECT_EQ(peer().version, PeerVersion());
  EXPECT_FALSE(peer().ports_confirmed);
  EXPECT_EQ(print_info(f.view(0)).back().second, this_build() + "=2,unknown=1");

  f.peers[1].redis = true;
  f.start(1);
  ASSERT_TRUE(f.run_until([&] { return peer().ports_confirmed; }));
  EXPECT_TRUE(peer().is_other_server());
  EXPECT_EQ(print_info(f.view(0)).back().second, this_build() + "=2,redis=1");
}

}  // namespace
}  // namespace guccho::cluster
