// The CRD file, embedded at build time.
#pragma once

#include <string_view>

namespace guccho::ops {

// deploy/manifests/crd/redisclusters.guccho.io.yaml, byte for byte.
extern const std::string_view kCrdYaml;
// The same of redisusers.guccho.io.yaml.
extern const std::string_view kUserCrdYaml;
// The same of redisbackupstores.guccho.io.yaml.
extern const std::string_view kStoreCrdYaml;

}  // namespace guccho::ops
