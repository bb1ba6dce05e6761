// What a node is started with, and its revision.
#include "operator/model/render.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cmath>
#include <cstdlib>

#include "node/base/crc.h"
#include "node/config/live_settings.h"

namespace guccho::ops {
namespace {

struct Suffix {
  std::string_view text;
  double factor;  // in thousandths
};
// Longer ones first, since "Mi" ends like "M" begins.
constexpr std::array<Suffix, 12> kSuffixes = {{
    {"Ki", 1024e3},
    {"Mi", 1048576e3},
    {"Gi", 1073741824e3},
    {"Ti", 1099511627776e3},
    {"Pi", 1125899906842624e3},
    {"k", 1e6},
    {"M", 1e9},
    {"G", 1e12},
    {"T", 1e15},
    {"P", 1e18},
    {"m", 1},
    {"", 1e3},
}};

Directives persistence_directives(PersistenceMode mode) {
  switch (mode) {
    case PersistenceMode::kNone:
      return {{"save", ""}, {"appendonly", "no"}};
    case PersistenceMode::kSnapshot:
      return {{"save", "3600 1 300 100 60 10000"}, {"appendonly", "no"}};
    case PersistenceMode::kLog:
      return {{"save", ""}, {"appendonly", "yes"}};
  }
  return {};
}

}  // namespace

int64_t quantity_millis(std::string_view quantity) {
  const auto suffix = std::ranges::find_if(kSuffixes, [&](const Suffix& s) { return quantity.ends_with(s.text); });
  const std::string number(quantity.substr(0, quantity.size() - suffix->text.size()));
  // Saturates: above 9.2 PB a limit means nothing.
  const double millis = std::strtod(number.c_str(), nullptr) * suffix->factor;
  if (!(millis > 0)) return 0;  // a podTemplate has passed no schema
  return millis >= 9.2e18 ? int64_t{9'200'000'000'000'000'000} : static_cast<int64_t>(millis);
}

uint64_t quantity_bytes(std::string_view quantity) {
  return static_cast<uint64_t>(quantity_millis(quantity) / 1000);
}

bool needs_restart(std::string_view directive) {
  // A pod's grace period follows the first. The operator's own lines, which come later, replace the other two.
  constexpr std::array<std::string_view, 3> kOfPods = {"shutdown-timeout", "shutdown-linger",
                                                       "cluster-allow-replica-migration"};
  // These go with router-tls, and with files that a podTemplate brings.
  const bool of_tls_files = directive.starts_with("tls-") && (directive.contains("-file") || directive.ends_with("-dir") ||
                                                              directive == "tls-auth-clients" || directive == "tls-replication");
  return !config::is_live_directive(directive) || of_tls_files || std::ranges::count(kOfPods, directive) != 0;
}

RedisClusterSpec started_spec(const RedisCluster& cluster) {
  RedisClusterSpec spec = cluster.spec;
  std::erase_if(spec.config, [](const auto& entry) { return !needs_restart(entry.first); });
  return spec;
}

Directives node_directives(const RedisClusterSpec& spec) {
  Directives out(spec.config.begin(), spec.config.end());
  out.emplace_back("cluster-enabled", "yes");
  for (auto& directive : persistence_directives(spec.persistence.mode)) out.push_back(std::move(directive));
  return out;
}

Directives request_directives(const RedisClusterSpec& spec) {
  const ResourcesSpec& r = spec.resources;
  if (r.requests.cpu.empty() || !r.limits.cpu.empty() || spec.config.contains("io-threads")) return {};
  const int64_t workers = workers_for(quantity_millis(r.requests.cpu), quantity_millis(r.limits.memory) / 1000);
  return {{"io-threads", fmt::format("{}", workers)}};
}

int64_t workers_for(int64_t cpu_millis, int64_t memory_limit) {
  int64_t workers = std::min<int64_t>((cpu_millis + 999) / 1000, 16);
  if (memory_limit != 0) workers = std::min(workers, memory_limit / (64 << 20));
  return std::max<int64_t>(workers, 1);
}

Directives limit_directives(const RedisClusterSpec& spec) {
  Directives out;
  const Quantities& limits = spec.resources.limits;
  if (!limits.cpu.empty() && !spec.config.contains("io-threads")) {
    const int64_t whole = (quantity_millis(limits.cpu) + 999) / 1000;
    out.emplace_back("io-threads", fmt::format("{}", std::clamp<int64_t>(whole, 1, 128)));
  }
  if (!limits.memory.empty() && !spec.config.contains("maxmemory")) {
    out.emplace_back("maxmemory", fmt::format("{}", quantity_millis(limits.memory) / 1000 / 4 * 3));
  }
  return out;
}

namespace {

// These fields are left out where they have their default, so that the revisions of running nodes stay the same text.
// Another text would restart every node after an upgrade of the operator.
std::string later_fields(const RedisClusterSpec& spec) {
  const RedisClusterSpec defaults;
  std::string text;
  if (spec.image_pull_policy != defaults.image_pull_policy) {
    text += fmt::format("imagePullPolicy {}\n", to_string(spec.image_pull_policy));
  }
  for (const std::string& secret : spec.image_pull_secrets) text += fmt::format("imagePullSecret {}\n", secret);
  if (spec.local.first_metrics_port != 0) text += fmt::format("firstMetricsPort {}\n", spec.local.first_metrics_port);
  if (spec.local.first_reader_port != 0 || spec.local.first_sentinel_port != 0)
    text += fmt::format("furtherPorts {} {}\n", spec.local.first_reader_port, spec.local.first_sentinel_port);
  if (spec.placement.topology_key != defaults.placement.topology_key || spec.placement.required) {
    text += fmt::format("placement {} {}\n", spec.placement.topology_key, spec.placement.required);
  }
  if (spec.placement.spread.value_or(false)) text += "spread\n";
  if (!spec.pod_template.empty()) text += fmt::format("podTemplate {}\n", spec.pod_template);
  return text;
}

}  // namespace

std::string revision_of(const RedisClusterSpec& spec) {
  std::string text = fmt::format("version {}\nimage {}\n", spec.version, spec.image);
  for (const auto& [name, value] : node_directives(spec)) text += fmt::format("{} {}\n", name, value);
  const ResourcesSpec& r = spec.resources;
  text += fmt::format("resources {} {} {} {}\n", r.requests.cpu, r.requests.memory, r.limits.cpu, r.limits.memory);
  text += fmt::format("auth {} {}\n", spec.auth.secret_name, spec.auth.password_file);
  text += later_fields(spec);
  return fmt::format("{:016x}", crc64(0, text));
}

std::string revision_of(const RedisCluster& cluster) {
  RedisClusterSpec spec = started_spec(cluster);
  // A Secret with the name of one that pods mount gives that one another name.
  const std::string& secret = spec.auth.secret_name;
  const bool renames = secret == cluster.key.name + "-auth" || secret == cluster.key.name + "-admin";
  if (!renames) spec.auth = {};
  if (spec.version.empty()) spec.version = cluster.status.version;
  if (spec.image.empty()) spec.image = cluster.status.image;
  spec.placement.spread = spreads_pods(cluster);
  return revision_of(spec);
}

}  // namespace guccho::ops
