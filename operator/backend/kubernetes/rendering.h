// From a RedisCluster to the objects of Kubernetes that it consists of. Pure: the same resource gives the same objects,
// byte for byte, so that a newer operator restarts no pod; golden files of the last release hold it to that.
#pragma once

#include <nlohmann/json.hpp>
#include <string>
#include <string_view>

#include "node/base/result.h"
#include "node/config/live_settings.h"
#include "operator/model/redis_cluster.h"

namespace guccho::ops::kubernetes {

using nlohmann::json;

// OpenShift gives each namespace its own users and groups, and refuses a pod that names others.
enum class PodUser { kOfImage, kOfPlatform };

// The StatefulSet of one shard. Its pods run `revision`, whose configuration is in config_secret().
json stateful_set(const RedisCluster& cluster, int shard, int size, const std::string& revision,
                  PodUser user = PodUser::kOfImage);

// The resources of the node's container in those pods; a podTemplate may set them too.
json node_resources_of(const RedisClusterSpec& spec);
// Their memory limit in bytes. 0: none.
uint64_t memory_limit_of(const RedisClusterSpec& spec);

// node.conf for all nodes of a revision, but for the password and the pod's own address.
json config_secret(const RedisCluster& cluster, const std::string& revision);
// The directives of spec.config that have another value in that file.
std::vector<std::string> overridden_directives(const RedisCluster& cluster);

// The password as the nodes read it, and as applications do: host, ports, user, password, URI.
json auth_secret(const RedisCluster& cluster, std::string_view password);
json app_secret(const RedisCluster& cluster, std::string_view password);

// Ready nodes, for applications: the cluster port, the router port, and those of spec.ports.
json service(const RedisCluster& cluster);
// The reader port, under the router port's number.
json reader_service(const RedisCluster& cluster);
// The live directives that open the ports of spec.ports.
config::LiveDirectives port_directives(const RedisCluster& cluster);
// Every node, ready or not: nodes find each other by its names.
json nodes_service(const RedisCluster& cluster);

// One of a shard's `size` pods may be evicted at a time, and never its only one. A successor counts as one of them.
json disruption_budget(const RedisCluster& cluster, int shard, int size);

// A Secret of this cluster that holds what `data` says: text, not yet in base64.
json secret(const RedisCluster& cluster, const std::string& name, const json& data);

// `change` merged over `base`: objects by key, lists of objects by their `name`, everything else replaced; null
// removes.
json merged(json base, const json& change);

// True when `present` has all that `wanted` says; what the API server added by itself is no difference.
bool has_all_of(const json& present, const json& wanted);

}  // namespace guccho::ops::kubernetes
