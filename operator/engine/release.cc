// Versions and images of clusters.
#include "operator/engine/release.h"

#include <string_view>

namespace guccho::ops {
namespace {

// Clusters of the first release had its version in their spec by default, and none in their status.
constexpr std::string_view kFirstVersion = "0.1.0";

// The image of another version than the operator's own: the same name with that version as its tag.
std::string image_of(const std::string& version, const Release& own) {
  if (own.image.empty() || version == own.version) return own.image;
  std::string_view name = own.image;
  name = name.substr(0, name.find('@'));  // a digest is of one version
  const size_t slash = name.rfind('/');
  const size_t tag = name.find(':', slash == name.npos ? 0 : slash);  // a colon before the last slash is a port's
  return std::string(name.substr(0, tag)) + ":" + version;
}

}  // namespace

void resolve_release(RedisCluster& cluster, const Release& own) {
  const RedisClusterSpec& spec = cluster.spec;
  RedisClusterStatus& status = cluster.status;
  const bool of_first_release = status.version.empty() && status.observed_generation > 0;
  const std::string before = of_first_release ? std::string(kFirstVersion) : status.version;
  // A world without images has one machine.
  if (before.empty()) status.spread = !own.image.empty();
  status.version = !spec.version.empty() ? spec.version : !before.empty() ? before : own.version;
  // Once the spec names no image any more, the nodes go back to this one. Nodes that never had an image keep none.
  const bool none_to_go_back_to = status.image.empty() && !spec.image.empty();
  if (status.version != before || none_to_go_back_to) status.image = image_of(status.version, own);
}

}  // namespace guccho::ops
