// The schema cannot refuse these values, since stored resources may have them.
#include "operator/model/refused_field.h"

#include <fmt/format.h>

#include "node/config/fields.h"
#include "operator/model/render.h"

namespace guccho::ops {
namespace {

std::string refused_memory_quantity(const std::string& limit) {
  constexpr int64_t kLeastMillis = int64_t{1000} << 20;
  const int64_t millis = limit.empty() ? 0 : quantity_millis(limit);
  if (millis == 0 || millis >= kLeastMillis) return {};
  const std::string number = limit.substr(0, limit.find_first_not_of("0123456789."));
  return fmt::format("spec.resources.limits.memory: {} is less than 1Mi{}. For mebibytes, write {}Mi", limit,
                     limit.ends_with('m') ? ", since m means a thousandth of a byte" : "", number);
}

std::string refused_memory_directive(const RedisClusterSpec& spec) {
  constexpr uint64_t kLeastBytes = uint64_t{8} << 20;
  const auto given = spec.config.find("memory-limit");
  if (given == spec.config.end()) return {};
  std::string text = given->second;
  std::erase_if(text, [](char letter) { return letter == '"' || letter == '\'' || letter == ' '; });
  const uint64_t bytes = config::parse_memory(text).value_or(0);
  if (bytes == 0 || bytes >= kLeastBytes) return {};
  return fmt::format("spec.config.memory-limit: {} is less than 8mb, so a node would refuse every write", text);
}

}  // namespace

std::string refused_field(const RedisCluster& cluster) {
  for (const std::string& refusal :
       {refused_memory_quantity(cluster.spec.resources.limits.memory), refused_memory_directive(cluster.spec)}) {
    if (!refusal.empty()) return refusal;
  }
  return {};
}

}  // namespace guccho::ops
