// A member learns its peers' versions and ports from their messages.
#include "node/cluster/peer_version.h"

#include <gtest/gtest.h>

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
  const PeerVersion first_dialect = sender_version({.own = bus::OwnHeader{.version = 1}});
  const PeerVersion last_release = sender_version({.own = bus::OwnHeader{.version = 2}});
  const PeerVersion later = sender_version({.own = bus::OwnHeader{.version = 9, .release = {1, 12, 3}}});

  EXPECT_EQ(print_version(silent), "unknown");
  EXPECT_EQ(print_version(redis), "redis");
  EXPECT_EQ(print_version(valkey), "valkey");
  EXPECT_EQ(print_version(last_release), "guccho");
  EXPECT_EQ(print_version(own_version()), this_build());
  EXPECT_EQ(print_version(later), "guccho-1.12.3");
  EXPECT_EQ(later.dialect, 9);

  for (const PeerVersion& version : {redis, valkey, first_dialect}) EXPECT_TRUE(version.is_older());
  for (const PeerVersion& version : {silent, last_release, own_version(), later}) EXPECT_FALSE(version.is_older());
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
  EXPECT_FALSE(peer().version.is_known());
  EXPECT_FALSE(peer().ports_confirmed);
  EXPECT_EQ(print_info(f.view(0)).back().second, this_build() + "=2,unknown=1");

  f.peers[1].redis = true;
  f.start(1);
  ASSERT_TRUE(f.run_until([&] { return peer().ports_confirmed; }));
  EXPECT_TRUE(peer().is_older());
  EXPECT_EQ(print_info(f.view(0)).back().second, this_build() + "=2,redis=1");
}

}  // namespace
}  // namespace guccho::cluster
