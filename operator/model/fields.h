// The resources from and to JSON. The input has passed the schema, so its values have the right types and defaults
// are filled in.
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
inline constexpr const char* kRotatePasswordAnnotation = "guccho.io/rotate-password";
inline constexpr const char* kRotateAuthorityAnnotation = "guccho.io/rotate-authority";

Result<RedisCluster> cluster_of(const nlohmann::json& admitted);
Result<RedisClusterStatus> status_of(const nlohmann::json& admitted);
// Adds the fields to the JSON object of a status.
void write_transfers(const TransfersStatus& transfers, nlohmann::ordered_json& status);

RedisUser user_of(const nlohmann::json& admitted);
nlohmann::json user_json(const RedisUser& user);

// For the patterns of spec.podsInherit.
bool matches_any(const std::vector<std::string>& patterns, std::string_view name);

}  // namespace guccho::ops
