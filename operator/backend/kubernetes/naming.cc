// How objects of Kubernetes are named, and how they are found again by their names.
#include "operator/backend/kubernetes/naming.h"

#include <fmt/format.h>

#include <charconv>

namespace guccho::ops::kubernetes {

std::string shard_name(std::string_view cluster, int shard) {
  return fmt::format("{}-{}", cluster, shard);
}
std::string pod_name(std::string_view cluster, InstanceId place) {
  return fmt::format("{}-{}", cluster, place.str());
}

std::optional<int> number_after(std::string_view prefix, std::string_view name) {
  if (!name.starts_with(prefix)) return std::nullopt;
  name.remove_prefix(prefix.size());
  if (!name.starts_with('-')) return std::nullopt;
  name.remove_prefix(1);
  int number = 0;
  const char* const end = name.data() + name.size();
  const auto [stop, error] = std::from_chars(name.data(), name.data() + name.size(), number);
  return error == std::errc() && stop == end && number >= 0 ? std::optional(number) : std::nullopt;
}

std::optional<InstanceId> place_of_pod(std::string_view cluster, std::string_view name) {
  const std::string_view set = name.substr(0, name.rfind('-'));
  const auto shard = number_after(cluster, set);
  const auto ordinal = number_after(set, name);
  return shard && ordinal ? std::optional(InstanceId{*shard, *ordinal}) : std::nullopt;
}

std::string service_host(const ObjectKey& cluster) {
  return fmt::format("{}.{}.svc", cluster.name, cluster.namespace_name);
}
std::string pod_host(const ObjectKey& cluster, std::string_view pod) {
  return fmt::format("{}.{}.{}.svc", pod, nodes_service_name(cluster.name), cluster.namespace_name);
}

std::string nodes_service_name(std::string_view cluster) {
  return fmt::format("{}-nodes", cluster);
}
std::string reader_service_name(std::string_view cluster) {
  return fmt::format("{}-ro", cluster);
}
std::string app_secret_name(std::string_view cluster) {
  return fmt::format("{}-app", cluster);
}
std::string auth_secret_name(std::string_view cluster) {
  return fmt::format("{}-auth", cluster);
}
std::string admin_secret_name(std::string_view cluster) {
  return fmt::format("{}-admin", cluster);
}
std::string authority_secret_name(std::string_view cluster) {
  return fmt::format("{}-admin-ca", cluster);
}
std::string name_beside(std::string_view users_secret, std::string name) {
  if (name == users_secret) name += "-guccho";
  return name;
}
std::string nodes_auth_secret(const RedisCluster& cluster) {
  return name_beside(cluster.spec.auth.secret_name, auth_secret_name(cluster.key.name));
}
std::string nodes_admin_secret(const RedisCluster& cluster) {
  return name_beside(cluster.spec.auth.secret_name, admin_secret_name(cluster.key.name));
}
std::string authority_secret(const RedisCluster& cluster) {
  return name_beside(cluster.spec.auth.secret_name, authority_secret_name(cluster.key.name));
}
std::string applications_secret(const RedisCluster& cluster) {
  return name_beside(cluster.spec.auth.secret_name, app_secret_name(cluster.key.name));
}
std::string settings_secret_name(std::string_view cluster) {
  return fmt::format("{}-live-settings", cluster);
}
std::string user_secret_name(std::string_view cluster, std::string_view user) {
  return fmt::format("{}-user-{}", cluster, user);
}
std::string listener_service_name(std::string_view cluster, std::string_view listener,
                                  std::optional<InstanceId> place) {
  return fmt::format("{}-{}{}", cluster, listener, place ? "-" + place->str() : "");
}
std::string config_secret_name(std::string_view cluster, std::string_view revision) {
  return fmt::format("{}-config-{}", cluster, revision);
}

}  // namespace guccho::ops::kubernetes
