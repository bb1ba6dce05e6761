// Reading versions and tags.
#include "operator/model/releases.h"

#include <fmt/format.h>

#include <charconv>

#include "node/base/version.h"

namespace guccho::ops {

std::optional<VersionNumbers> version_numbers(std::string_view version) {
  if (version.starts_with('v')) version.remove_prefix(1);
  VersionNumbers out{};
  const char* at = version.data();
  const char* const end = at + version.size();
  for (size_t i = 0; i < out.size(); ++i) {
    if (i > 0 && (at == end || *at != '.')) return std::nullopt;
    const auto [stop, error] = std::from_chars(i > 0 ? at + 1 : at, end, out[i]);
    if (error != std::errc()) return std::nullopt;
    at = stop;
  }
  return at == end ? std::optional(out) : std::nullopt;
}

std::string_view image_tag(std::string_view image) {
  image = image.substr(0, image.find('@'));
  const size_t colon = image.find_last_of(":/");  // a colon before the last slash is a port's
  return colon == image.npos || image[colon] == '/' ? std::string_view() : image.substr(colon + 1);
}

bool runs_at_least(const RedisCluster& cluster, std::string_view release) {
  const RedisClusterSpec& spec = cluster.spec;
  const auto first = version_numbers(release);
  if (!spec.version.empty()) return version_numbers(spec.version) >= first;
  // A tag beyond the operator's own release may be a number of the user's own.
  const auto tag = version_numbers(image_tag(spec.image));
  return (tag && tag <= version_numbers(release_version()) ? tag : version_numbers(cluster.status.version)) >= first;
}

bool has_live_settings(const RedisCluster& cluster) {
  return runs_at_least(cluster, kFirstLiveRelease);
}

std::string field_too_new(const RedisCluster& cluster) {
  const RedisClusterSpec& spec = cluster.spec;
  std::string_view field = spec.transfers.any_field();
  if (!spec.listeners.empty()) field = "listeners";
  if (spec.node_tls.value_or(NodeTls::kNone) != NodeTls::kNone) field = "nodeTLS";
  if (spec.acknowledge_replica) field = "durability";
  if (spec.tls) field = "tls";
  if (spec.linearizable_reads) field = "durability.linearizableReads";
  std::string_view first = spec.linearizable_reads ? kFirstHealingRelease : kFirstLiveRelease;
  if (spec.ports != PortsSpec()) field = "ports";
  if (spec.local.first_reader_port != 0) field = "local.firstReaderPort";
  if (spec.local.first_sentinel_port != 0) field = "local.firstSentinelPort";
  if (field == "ports" || field.starts_with("local.")) first = kFirstPortsRelease;
  if (field.empty() || runs_at_least(cluster, first)) return {};
  return fmt::format("spec.{}: nodes before {} lack it, so raise spec.version", field, first);
}

}  // namespace guccho::ops
