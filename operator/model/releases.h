// The release of a cluster's nodes, and the features that follow from it.
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "operator/model/redis_cluster.h"

namespace guccho::ops {

using VersionNumbers = std::array<uint64_t, 3>;
// Of "0.2.0" or "v0.2.0"; nothing for any other text.
std::optional<VersionNumbers> version_numbers(std::string_view version);
// "0.2.0" of "registry:5000/guccho:0.2.0"; empty: the image has no tag.
std::string_view image_tag(std::string_view image);

inline constexpr std::string_view kFirstLiveRelease = "0.2.0";
// It has chosen voters and linearizable reads, and answers no command about all keys for a part of them.
inline constexpr std::string_view kFirstHealingRelease = "0.3.0";
// The directive hash-seed takes effect.
inline constexpr std::string_view kFirstSeededRelease = "0.4.0";
// A node knows whether its volume was last used in this cluster (node/runtime/site.h).
inline constexpr std::string_view kFirstSitedRelease = "0.5.0";
// It has the reader port and the Sentinel port.
inline constexpr std::string_view kFirstPortsRelease = "0.5.0";

// Nodes that start by this resource are of this release or a later one.
bool runs_at_least(const RedisCluster& cluster, std::string_view release);
// Nodes that start by this resource take live settings.
bool has_live_settings(const RedisCluster& cluster);
// Names a field of the spec that the cluster's release lacks; empty: there is none.
std::string field_too_new(const RedisCluster& cluster);

}  // namespace guccho::ops
