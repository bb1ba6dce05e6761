// Rendering of a local node's configuration.
#include "operator/backend/local/node_config.h"

#include <fmt/format.h>

#include <algorithm>

#include "node/base/words.h"
#include "node/machine/machine.h"
#include "node/supervise/lines.h"
#include "operator/model/render.h"

namespace guccho::ops::local {

std::string node_config(const RedisClusterSpec& spec, const std::string& data_directory, const std::string& password) {
  std::string out = "# Written by guccho and replaced with each change of the RedisCluster.\n";
  // Values of the spec are as redis.conf writes them, several words included.
  for (const auto& [name, value] : node_directives(spec)) {
    out += fmt::format("{} {}\n", name, value.empty() ? "\"\"" : value);
  }
  for (const auto& [name, value] : limit_directives(spec)) out += fmt::format("{} {}\n", name, value);
  for (const auto& [name, value] : request_directives(spec)) out += fmt::format("{} {}\n", name, value);
  // Each node would take the limit of a container around them all for its own.
  static const uint64_t of_all = machine::defaults_of_this_machine().maxmemory;
  if (of_all != 0 && spec.resources.limits.memory.empty() && !spec.config.contains("maxmemory")) {
    out += fmt::format("maxmemory {}\n", of_all / static_cast<uint64_t>(std::max(1, spec.total())));
  }
  const auto put = [&](std::string_view name, std::string_view value) {
    out += fmt::format("{} {}\n", name, quote_word(value));
  };
  put("dir", data_directory);
  put("admin-socket", kAdminSocket);
  put("logfile", "");  // the supervisor keeps the output
  if (!password.empty()) {
    put("requirepass", password);
    put("masterauth", password);
  }
  return out;
}

std::vector<std::string> node_arguments(const std::string& config_path, const Place& place, const LocalSpec& local) {
  std::vector<std::string> arguments = {config_path,
                                        "--bind",
                                        place.host,
                                        "--port",
                                        std::to_string(place.port),
                                        "--cluster-port",
                                        std::to_string(place.bus_port),
                                        "--router-port",
                                        std::to_string(place.router_port),
                                        "--cluster-announce-ip",
                                        place.host};
  if (place.metrics_port != 0)
    arguments.insert(arguments.end(), {"--metrics-port", std::to_string(place.metrics_port)});
  const auto add_beside_router_port = [&](const char* flag, uint16_t first) {
    if (first != 0)
      arguments.insert(arguments.end(), {flag, std::to_string(first + place.router_port - place.first_router_port)});
  };
  add_beside_router_port(kReaderPortFlag, local.first_reader_port);
  add_beside_router_port(kSentinelPortFlag, local.first_sentinel_port);
  return arguments;
}

uint16_t port_in(const std::vector<std::string>& arguments, std::string_view flag) {
  const auto found = std::ranges::adjacent_find(arguments, [flag](const auto& word, const auto&) { return word == flag; });
  uint16_t port = 0;
  return found != arguments.end() && supervise::read_number(found[1], port) ? port : 0;
}

}  // namespace guccho::ops::local
