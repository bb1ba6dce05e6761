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

std::string nodes_service_name(std::string_view cluster) {
  return fmt::format("{}-nodes", cluster);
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
std::string config_secret_name(std::string_view cluster, std::string_view revision) {
  return fmt::format("{}-config-{}", cluster, revision);
}

}  // namespace guccho::ops::kubernetes
