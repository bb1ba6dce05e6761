// The types of access.h from and to JSON that has passed the schema.
#pragma once

#include <nlohmann/json.hpp>

#include "operator/model/redis_cluster.h"

namespace guccho::ops {

inline constexpr const char* kRotatePasswordAnnotation = "guccho.io/rotate-password";
inline constexpr const char* kRotateAuthorityAnnotation = "guccho.io/rotate-authority";

void read_access(const nlohmann::json& spec, RedisClusterSpec& out);
void write_access(const RedisClusterSpec& spec, nlohmann::ordered_json& out);

LiveStatus live_status_of(const nlohmann::json& in);
nlohmann::ordered_json live_status_json(const LiveStatus& status);

RedisUser user_of(const nlohmann::json& admitted);
nlohmann::json user_json(const RedisUser& user);

}  // namespace guccho::ops
