// Whose an object is, and which labels and annotations it carries besides the operator's own. Pure.
#pragma once

#include <nlohmann/json.hpp>
#include <optional>
#include <string>

#include "operator/model/redis_cluster.h"

namespace guccho::ops::kubernetes {

using nlohmann::json;

enum class Ownership {
  kOurs,          // this very RedisCluster owns it, by a reference or by kOwnerAnnotation
  kOrphan,        // it has this cluster's labels and no owner but claims, as after a restore: it may be adopted
  kEarlierOwner,  // a deleted RedisCluster of this name owns it, so Kubernetes is deleting it
  kForeign,
};
Ownership ownership_of(const json& object, const RedisCluster& cluster);
bool is_claim_reference(const json& owner);
bool has_cluster_labels(const json& object, const std::string& cluster_name);
// With spec.deletionProtection, replaces the owner reference to the cluster by kOwnerAnnotation. Kubernetes then has no
// reason to delete the object. Returns whether that has changed the metadata.
bool hide_owner_if_protected(json& metadata, const RedisCluster& cluster);

// The resource's labels and `own`, which wins. Leaves out labels by which a tool claims an object, and entries that
// Kubernetes would refuse.
ExtraMetadata extra_metadata(const RedisCluster& cluster, const ExtraMetadata& own = {});
// Those labels and the resource's annotations, as far as spec.podsInherit selects them.
ExtraMetadata inherited_by_pods(const RedisCluster& cluster);
// The same without the entries that spec.podTemplate sets.
ExtraMetadata extra_pod_metadata(const RedisCluster& cluster);
// Names the first entry of spec.service or spec.persistence.storage that Kubernetes would refuse.
std::optional<Trouble> invalid_metadata(const RedisClusterSpec& spec);

// Adds the entries that `metadata` lacks, and lists their keys in annotations, so that they can be removed later.
void add_metadata(json& metadata, const ExtraMetadata& extra);

// The merge patch that gives `present` the labels and annotations of `wanted`, and removes those that add_metadata()
// added earlier. Entries of other programs stay. Empty: nothing differs.
json metadata_patch(const json& present, const json& wanted);

}  // namespace guccho::ops::kubernetes
