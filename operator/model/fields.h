// The fields of a resource that has passed the schema, so that what is there has the right type and defaults are filled
// in.
#pragma once

#include <nlohmann/json.hpp>
#include <string_view>

#include "node/base/result.h"
#include "operator/model/redis_cluster.h"

namespace guccho::ops {

// The annotation that RedisCluster::rebalance is.
inline constexpr const char* kRebalanceAnnotation = "guccho.io/rebalance";
inline constexpr const char* kRestartAnnotation = "guccho.io/restart";
inline constexpr const char* kReplaceVolumesAnnotation = "guccho.io/replace-volumes";

Result<RedisCluster> cluster_of(const nlohmann::json& admitted);
Result<RedisClusterStatus> status_of(const nlohmann::json& admitted);

// For the patterns of spec.podsInherit.
bool matches_any(const std::vector<std::string>& patterns, std::string_view name);

// As status.nodes[].ended writes it: "ProcessReaped".
std::string_view field_text(Evidence evidence);

}  // namespace guccho::ops
