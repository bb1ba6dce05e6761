// What the pods and the files that they are given agree on. Only for rendering.
#pragma once

#include <array>
#include <nlohmann/json.hpp>
#include <string>

#include "operator/model/redis_cluster.h"

namespace guccho::ops::kubernetes {

// Inside a node's container.
inline constexpr const char* kDataPath = "/data";
inline constexpr const char* kConfigPath = "/etc/guccho/config";
inline constexpr const char* kAuthPath = "/etc/guccho/auth";
inline constexpr const char* kAdminPath = "/etc/guccho/admin";
inline constexpr const char* kSettingsPath = "/etc/guccho/live";
inline constexpr const char* kSitePath = "/etc/guccho/site";
inline constexpr const char* kSettingsFile = "settings";
// For guccho-cli: the nodes' certificate, its key and their authorities.
inline constexpr std::array<const char*, 3> kNodeTlsFiles = {"node.crt", "node.key", "node-ca.crt"};
inline constexpr const char* kConfigFile = "node.conf";
inline constexpr const char* kAuthFile = "auth.conf";
// Beside kAuthFile. No patch removes a key, so the seed outlasts a lost record.
inline constexpr const char* kHashSeedFile = "hash-seed.conf";

// A pod under the rules of `restricted` must name its user.
inline constexpr int kImageUser = 10001;

// How long a stopping node still answers, until no Service names it any more.
inline constexpr int kLingerSeconds = 5;
// That time, or the one that spec.config asks for.
int linger_seconds(const RedisCluster& cluster);

nlohmann::json labels_of(const RedisCluster& cluster);
// With the cluster as its owner.
nlohmann::json metadata_of(const RedisCluster& cluster, const std::string& name);

// Whether this pod or pod template was rendered for a release before kOldestRelease. Those lack the volume `site`.
bool is_for_old_release(const json& pod);

}  // namespace guccho::ops::kubernetes
