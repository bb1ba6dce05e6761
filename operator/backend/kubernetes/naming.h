// Names, labels and ports of all that a cluster consists of on Kubernetes. What a release wrote is found again by them:
// they never change.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "operator/model/redis_cluster.h"

namespace guccho::ops::kubernetes {

inline constexpr std::string_view kManager = "guccho-operator";

// Labels. A cluster's pods are found by the first two.
inline constexpr const char* kManagedByLabel = "app.kubernetes.io/managed-by";
inline constexpr const char* kClusterLabel = "guccho.io/cluster";
inline constexpr const char* kShardLabel = "guccho.io/shard";
inline constexpr const char* kPodNameLabel = "statefulset.kubernetes.io/pod-name";
inline constexpr const char* kRoleLabel = "guccho.io/role";
inline constexpr const char* kListenerLabel = "guccho.io/listener";
inline constexpr const char* kUserLabel = "guccho.io/user";
// Of a Job that backs a cluster up or fills it, and of its pods: the cluster's name. Services must not select these.
inline constexpr const char* kTransferLabel = "guccho.io/transfer-for";
inline constexpr const char* kScheduleLabel = "guccho.io/schedule";  // of a RedisBackup that a schedule made
// By this label the owner of a Secret lets the RedisUsers of one cluster take passwords from it.
inline constexpr const char* kPasswordForLabel = "guccho.io/password-for";

// Annotations.
inline constexpr const char* kRevisionAnnotation = "guccho.io/revision";  // of a pod and of a StatefulSet's template
// The RedisCluster's uid, where no reference has it. Of a claim: the uid of the RedisCluster that has used it.
inline constexpr const char* kOwnerAnnotation = "guccho.io/owner";
inline constexpr const char* kTermAnnotation = "guccho.io/term";    // the greatest that led this StatefulSet
inline constexpr const char* kLeaseAnnotation = "guccho.io/lease";  // the Lease that counts that term
// Of a pod: the revision whose resources it has got in place, and "REVISION TIME" of a resize that has not ended.
inline constexpr const char* kResizedAnnotation = "guccho.io/resized";
inline constexpr const char* kResizingAnnotation = "guccho.io/resizing";
// The keys of the user's labels and annotations that the operator added to this object, with commas between them.
inline constexpr const char* kAddedLabelsAnnotation = "guccho.io/added-labels";
inline constexpr const char* kAddedAnnotationsAnnotation = "guccho.io/added-annotations";
// Of a configuration Secret: the resource that it was rendered from, and a checksum of its file.
inline constexpr const char* kSourceAnnotation = "guccho.io/source";
inline constexpr const char* kChecksumAnnotation = "guccho.io/checksum";
// Of a claim: the size and the class that the operator asked for, with a blank between them.
inline constexpr const char* kStorageAnnotation = "guccho.io/storage";
// Of a claim: the operator has made it for a successor.
inline constexpr const char* kSuccessorAnnotation = "guccho.io/successor";
// Of a pod: with the value "true", a person asks for its replacement.
inline constexpr const char* kReplaceAnnotation = "guccho.io/replace";
// Of a StatefulSet: when the operator saw that the API server takes its missing pod again.
inline constexpr const char* kRetriedAnnotation = "guccho.io/retried";
// Of a template and its pods, by `kubectl rollout restart`.
inline constexpr const char* kRestartedAtAnnotation = "kubectl.kubernetes.io/restartedAt";
inline constexpr const char* kDefaultContainerAnnotation = "kubectl.kubernetes.io/default-container";
// Of a StatefulSet without pods: how many it had before it hibernated.
inline constexpr const char* kAwakeSizeAnnotation = "guccho.io/awake-size";

// Follows the revision of a pod that was made from an edited template and cannot start.
inline constexpr const char* kEditedSuffix = "-edited";

// Every pod has an address of its own, so that all have the same ports.
inline constexpr uint16_t kPort = 6379;
inline constexpr uint16_t kRouterPort = 6380;
inline constexpr uint16_t kReaderPort = 6378;  // listeners take the ports from 6381 on
inline constexpr uint16_t kSentinelPort = 26379;
inline constexpr uint16_t kBusPort = 16379;
inline constexpr uint16_t kAdminPort = 7379;
inline constexpr uint16_t kMetricsPort = 9121;
inline constexpr uint16_t kHealthPort = 8079;

constexpr uint16_t port_of(PortRole role) {
  return role == PortRole::kPrimary ? kRouterPort : role == PortRole::kReader ? kReaderPort : kSentinelPort;
}

// The name in the certificates of a cluster's nodes. What tells clusters apart is the authority.
inline constexpr const char* kAdminServerName = "guccho-node";

// "shop-0": the StatefulSet of a shard, and its PodDisruptionBudget.
std::string shard_name(std::string_view cluster, int shard);
// "shop-0-1".
std::string pod_name(std::string_view cluster, InstanceId place);
// The number behind the last dash of a name that begins with `prefix` and a dash; nothing for any other name.
std::optional<int> number_after(std::string_view prefix, std::string_view name);
// The place of a pod of this name; nothing for any other name.
std::optional<InstanceId> place_of_pod(std::string_view cluster, std::string_view name);
// "shop.web.svc", and "shop-0-1.shop-nodes.web.svc" for that pod.
std::string service_host(const ObjectKey& cluster);
std::string pod_host(const ObjectKey& cluster, std::string_view pod);

// "shop-nodes": the headless Service that gives pods their names.
std::string nodes_service_name(std::string_view cluster);
// "shop-ro": the Service of the reader port.
std::string reader_service_name(std::string_view cluster);
// "shop-app": how an application connects.
std::string app_secret_name(std::string_view cluster);
// "shop-auth": the password as the nodes read it.
std::string auth_secret_name(std::string_view cluster);
// "shop-admin": the certificates of the nodes' admin service. "shop-admin-ca": the authority and the operator's own.
std::string admin_secret_name(std::string_view cluster);
std::string authority_secret_name(std::string_view cluster);
// `name`, or "NAME-guccho" if the user's Secret has that name.
std::string name_beside(std::string_view users_secret, std::string name);
// The names of those three Secrets for this resource, whose spec.auth.secretName may be one of the usual ones.
std::string nodes_auth_secret(const RedisCluster& cluster);
std::string nodes_admin_secret(const RedisCluster& cluster);
std::string authority_secret(const RedisCluster& cluster);
// NAME-app, beside a user's Secret of that name.
std::string applications_secret(const RedisCluster& cluster);
// "shop-live-settings": the record of the live settings.
std::string settings_secret_name(std::string_view cluster);
// "shop-user-cart": the password that the operator made for a RedisUser.
std::string user_secret_name(std::string_view cluster, std::string_view user);
// "shop-public", and "shop-public-0-1" for one pod.
std::string listener_service_name(std::string_view cluster, std::string_view listener, std::optional<InstanceId> place);
// "shop-config-REVISION": what nodes of that revision are started with. Never changed once it is there.
std::string config_secret_name(std::string_view cluster, std::string_view revision);

}  // namespace guccho::ops::kubernetes
