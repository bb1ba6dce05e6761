// What absent versions and images mean: resolved once, whichever operator comes later.
#include "operator/engine/release.h"

#include <gtest/gtest.h>

namespace guccho::ops {
namespace {

struct Case {
  const char* name;
  std::string spec_version, spec_image;
  std::string version, image;  // of the status
  std::string want_version, want_image;
};

TEST(Release, IsResolvedOnceAndChangedByTheSpecAlone) {
  const Release own{.version = "0.7.0", .image = "host:5000/guccho:0.7.0"};
  const std::vector<Case> cases = {
      {"a new cluster gets the operator's own", "", "", "", "", "0.7.0", "host:5000/guccho:0.7.0"},
      {"a newer operator changes nothing", "", "", "0.6.0", "guccho:0.6.0", "0.6.0", "guccho:0.6.0"},
      {"the spec names another version", "0.6.1", "", "0.6.0", "guccho:0.6.0", "0.6.1", "host:5000/guccho:0.6.1"},
      {"the spec names the same version", "0.6.0", "", "0.6.0", "guccho:0.6.0", "0.6.0", "guccho:0.6.0"},
      {"the spec names an image", "", "mine:1", "0.6.0", "guccho:0.6.0", "0.6.0", "guccho:0.6.0"},
      {"and there was none", "", "mine:1", "0.6.0", "", "0.6.0", "host:5000/guccho:0.6.0"},
      {"nodes without one keep none", "", "", "0.6.0", "", "0.6.0", ""},
      {"the spec names both", "0.6.1", "mine:1", "", "", "0.6.1", "host:5000/guccho:0.6.1"},
  };
  for (const Case& c : cases) {
    RedisCluster cluster;
    cluster.spec.version = c.spec_version;
    cluster.spec.image = c.spec_image;
    cluster.status.version = c.version;
    cluster.status.image = c.image;
    resolve_release(cluster, own);
    EXPECT_EQ(cluster.status.version, c.want_version) << c.name;
    EXPECT_EQ(cluster.status.image, c.want_image) << c.name;
  }
}

TEST(Release, OfAClusterOfTheFirstReleaseIsTheFirst) {
  RedisCluster cluster;
  cluster.status.observed_generation = 1;
  resolve_release(cluster, {.version = "0.7.0", .image = ""});
  EXPECT_EQ(cluster.status.version, "0.1.0");
  EXPECT_EQ(cluster.status.image, "");
}

TEST(Release, ADigestIsOfOneVersion) {
  RedisCluster cluster;
  cluster.spec.version = "0.6.0";
  resolve_release(cluster, {.version = "0.7.0", .image = "host/guccho@sha256:00"});
  EXPECT_EQ(cluster.status.image, "host/guccho:0.6.0");
}

}  // namespace
}  // namespace guccho::ops
