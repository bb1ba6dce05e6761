// The objects that follow from the live settings and from spec.networkPolicy. Pure.
#pragma once

#include <nlohmann/json.hpp>
#include <optional>
#include <string>

#include "operator/model/redis_cluster.h"
#include "operator/settings/record.h"

namespace guccho::ops::kubernetes {

using nlohmann::json;

json settings_secret(const RedisCluster& cluster, const SettingsRecord& record);
Result<SettingsRecord> record_in(const json& secret);

// NAME-app, with the published parts of the record. `present` is the stored Secret, or null.
json published_secret(const RedisCluster& cluster, const SettingsRecord& record, const json* present);
// The same for a RedisUser whose password is published. The RedisUser owns it.
json user_secret(const RedisCluster& cluster, const SettingsRecord& record, const RedisUser& user, const json* present);
// Whether that Secret belongs to this RedisUser, or is left from one of its name and has no owner.
bool is_secret_of(const json& secret, const RedisCluster& cluster, const RedisUser& user);

// `place`: for the target Nodes. `open`: the nodes' listeners, with this one among them.
json listener_service(const RedisCluster& cluster, const ListenerSpec& listener, std::optional<InstanceId> place,
                      const std::map<std::string, config::ListenerPort>& open);
// With the pod's name in the place of "{pod}", or the cluster's.
std::string for_place(std::string text, const RedisCluster& cluster, std::optional<InstanceId> place);

// `operator_namespace` is empty when the operator runs in no pod. `record` may be null.
json network_policy(const RedisCluster& cluster, const SettingsRecord* record, const std::string& operator_namespace);

}  // namespace guccho::ops::kubernetes
