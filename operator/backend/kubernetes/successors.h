// The pod of a successor (operator/plan/replacement.h). Pure.
//
// The pods of a shard repel each other by the label guccho.io/shard, which the StatefulSet's selector also demands.
// With placement.required, no further pod of the StatefulSet may fit anywhere, and with soft rules such a pod would
// push the member's next pod out of its zone. So the operator makes a successor itself, with another value in that
// label.
#pragma once

#include <nlohmann/json.hpp>
#include <string>

#include "operator/model/redis_cluster.h"

namespace guccho::ops::kubernetes {

using nlohmann::json;

// "2-successor".
std::string successor_label(int shard);
bool is_successor(const json& pod);

// The pod that the StatefulSet's controller would make for this place, without its owner.
json pod_of_set(const json& set, InstanceId place, bool has_claim);
// That pod as the successor of `replaced`.
json successor_pod(const RedisCluster& cluster, const json& set, InstanceId place, InstanceId replaced, bool has_claim);
// The owner references of such a pod. Null with spec.deletionProtection.
json owners_of_successor(const RedisCluster& cluster);

}  // namespace guccho::ops::kubernetes
