// The nodes' PersistentVolumeClaims. A StatefulSet makes them from its template, which can never be changed, and never
// deletes them. So the operator grows each claim by itself, and makes the RedisCluster their owner where they are to go
// with it. Pure.
#pragma once

#include <nlohmann/json.hpp>
#include <optional>
#include <string>
#include <vector>

#include "operator/model/redis_cluster.h"

namespace guccho::ops::kubernetes {

using nlohmann::json;

// A claim is named after the volume and the pod: "data-shop-0-1".
inline constexpr std::string_view kClaimPrefix = "data-";

json claim_template(const StorageSpec& storage, const json& labels);

// Size and class in the set's template; both empty when it has none.
StorageSpec storage_of(const json& stateful_set);
// What all shards get: the storage that the cluster was made with, as large as the spec asks by now.
StorageSpec storage_in_force(const StorageSpec& wanted, const json& stateful_set);

// What the spec asks of storage and cannot have.
std::vector<Trouble> troubles_of_storage(const PersistenceSpec& wanted, const std::vector<json>& stateful_sets);

// Merge patches that make a claim as the spec asks; nothing when it is.
std::optional<json> ownership_patch(const RedisCluster& cluster, const json& claim);
std::optional<json> growth_patch(const RedisCluster& cluster, const json& claim);

}  // namespace guccho::ops::kubernetes
