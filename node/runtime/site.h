// Keeps a copy of a pod's volume away from the cluster that it was copied from. See docs/internals/kubernetes.md.
//
// A site is one RedisCluster's name and namespace in one Kubernetes. The domain of the node's host name has the first
// two, and the operator mounts a file that tells one Kubernetes from another.
#pragma once

#include <string>
#include <string_view>

#include "node/base/result.h"
#include "node/config/config.h"
#include "node/files/data_dir.h"

namespace guccho::runtime {

// Drops the saved addresses of the peers, unless the volume was last used at this site.
Status enter_site(const files::DataDir& volume, const config::Config& config, const std::string& site_file);

// Whether both are host names of pods behind different Services.
bool are_of_different_sites(std::string_view host, std::string_view other_host);

}  // namespace guccho::runtime
