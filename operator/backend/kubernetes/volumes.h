// The nodes' PersistentVolumeClaims. A StatefulSet makes them from its template, which can never be changed, and never
// deletes them. So the operator grows or replaces each claim by itself, and makes the RedisCluster their owner where
// they are to go with it. Pure.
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

StorageSpec storage_in_claim(const json& claim);
// For a claim or its template. Admission fills in the default class and may round the size, so the annotation counts.
StorageSpec storage_asked_by(const json& claim);
StorageSpec storage_asked_by_set(const json& set);
// The value of that annotation.
std::string storage_text(const StorageSpec& storage);
// A claim can grow once it is bound.
bool can_become(const StorageSpec& made, const StorageSpec& wanted);

// A claim that waits for a restore or for a chosen volume is unbound too, but stands for data.
bool was_never_bound(const json& claim);
// Whether this claim may hold data that is not this cluster's. The operator marks each claim that a cluster uses. One
// without a mark is foreign if it is older than the resource.
bool is_foreign_claim(const RedisCluster& cluster, const json& claim);
bool has_chosen_size(const RedisCluster& cluster);

// Whether only a new claim, or a new StatefulSet, can give what the spec asks for.
bool is_outdated_claim(const RedisCluster& cluster, const json& claim);
bool has_outdated_claim_template(const RedisCluster& cluster, const json& set);

std::string claim_name_of(const json& pod);
bool mounts_its_claim(const json& pod);

// What the spec asks of storage and cannot have.
std::vector<Trouble> troubles_of_storage(const RedisCluster& cluster, const std::vector<json>& stateful_sets);
// In words: this bound claim is smaller than the spec says. Empty: it is not.
std::string missing_growth(const RedisCluster& cluster, const json& claim);

// Merge patches that make a claim as the spec asks; nothing when it is.
std::optional<json> ownership_patch(const RedisCluster& cluster, const json& claim);
std::optional<json> growth_patch(const RedisCluster& cluster, const json& claim);

}  // namespace guccho::ops::kubernetes
