// The addresses in NAME-app and in the Secrets of RedisUsers. Pure.
//
// The short name of a Service, "shop", leads to the Service in the namespace of the application. So a restored
// application reaches the restored cluster, even before the operator has seen the Secret. The full name,
// "shop.web.svc", also works in a copy of the Secret in another namespace. Applications may rely on that, so a Secret
// that has the full name keeps it.
#pragma once

#include <nlohmann/json.hpp>
#include <optional>
#include <string>

#include "operator/model/redis_cluster.h"
#include "operator/settings/record.h"

namespace guccho::ops::kubernetes {

// Takes a Secret whose `host` and `uri` have the full name, and returns it with all its addresses.
// `present` is the stored Secret, or null. `record` is null until the cluster has one.
nlohmann::json with_addresses(nlohmann::json secret, const RedisCluster& cluster, const SettingsRecord* record,
                              const nlohmann::json* present);

// The namespace in the `host` of a Secret that was restored from there, if that is not the cluster's.
std::optional<std::string> other_namespace_in(const nlohmann::json& secret, const RedisCluster& cluster);

}  // namespace guccho::ops::kubernetes
