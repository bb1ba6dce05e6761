// Reads the inputs of a cluster's live settings: the Secrets that its resources name, its RedisUsers, and the addresses
// of its listeners. It calls the API server only for a Secret that has changed.
#pragma once

#include <expected>
#include <optional>
#include <string>

#include "operator/backend/kubernetes/cluster_objects.h"
#include "operator/backend/kubernetes/user_secrets.h"
#include "operator/settings/sources.h"

namespace guccho::ops::kubernetes {

// `stored` may be null. `first_password` is left to the caller.
SettingsSources read_sources(const RedisCluster& cluster, const ClusterObjects& objects, const SettingsRecord* stored,
                             UserSecrets& secrets, const CallContext& call);

// The password in the Secret of spec.auth.secretName, which is null if it does not exist.
std::expected<std::string, Trouble> given_password(const RedisCluster& cluster, const kube::Object& secret);
// The spec asks for a cluster without a password.
bool wants_no_password(const RedisClusterSpec& spec);
// A cluster without a password and without TLS has no NAME-app, unless it had one before.
bool has_published_secret(const RedisCluster& cluster, const ClusterObjects& objects, const SettingsRecord& record);

}  // namespace guccho::ops::kubernetes
