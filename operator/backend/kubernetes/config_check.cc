// Loads a rendered configuration as a node does.
#include "operator/backend/kubernetes/config_check.h"

#include <fmt/format.h>

#include <charconv>

#include "node/base/version.h"
#include "node/config/load.h"
#include "operator/backend/kubernetes/naming.h"
#include "operator/backend/kubernetes/pods.h"
#include "operator/backend/kubernetes/rendering.h"
#include "operator/model/refused_field.h"
#include "operator/model/releases.h"

namespace guccho::ops::kubernetes {
namespace {

// Nothing: the release of spec.image is not known.
std::optional<VersionNumbers> release_of_nodes(const RedisCluster& cluster) {
  const RedisClusterSpec& spec = cluster.spec;
  if (!spec.version.empty()) return version_numbers(spec.version);
  return version_numbers(spec.image.empty() ? cluster.status.version : image_tag(spec.image));
}

// Turns "node.conf:3: ..." into the field that the line came from.
std::string in_terms_of_the_spec(std::string_view text, std::string_view problem) {
  const std::string prefix = fmt::format("{}:", kConfigFile);
  const size_t number_end = problem.find(": ");
  size_t line = 0;
  if (!problem.starts_with(prefix) || number_end == problem.npos || number_end < prefix.size() ||
      std::from_chars(problem.data() + prefix.size(), problem.data() + number_end, line).ec != std::errc()) {
    return fmt::format("spec.config: {}", problem);
  }
  problem.remove_prefix(number_end + 2);
  for (; line > 1; --line) text.remove_prefix(text.find('\n') + 1);
  const std::string name(text.substr(0, text.find(' ')));
  if (problem.starts_with(name + ": ")) problem.remove_prefix(name.size() + 2);
  return fmt::format("spec.config.{}: {}", name, problem);
}

// An error may quote unescaped bytes of a value, and a status must be UTF-8.
std::string ascii_only(std::string text) {
  for (char& letter : text) {
    if (letter < ' ' || letter > '~') letter = '?';
  }
  return text;
}

}  // namespace

std::optional<ConfigProblem> config_problem(const RedisCluster& cluster) {
  if (std::string refused = refused_field(cluster); !refused.empty()) return ConfigProblem{std::move(refused)};
  if (cluster.spec.ports.reader && std::ranges::count(cluster.spec.listeners, "ro", &ListenerSpec::name) != 0)
    return ConfigProblem{"spec.ports.reader: the listener 'ro' has the name of its Service, so rename that listener"};
  const auto release = release_of_nodes(cluster);
  const std::string text = config_secret(cluster, "")["stringData"][kConfigFile];
  // The only other file is the one with the password.
  const auto read = [&](const std::string& path) -> Result<std::string> { return path == kConfigFile ? text : ""; };
  const auto itself = [](const std::string& pattern) { return std::vector<std::string>{pattern}; };
  config::CommandLine line;
  line.file = kConfigFile;
  const auto loaded = config::load(line, {.read = read, .matching = itself});
  if (loaded) return std::nullopt;
  // A release takes every configuration of earlier ones, so this table is right about older nodes too.
  const bool newer = release && *release > *version_numbers(release_version());
  std::string message = ascii_only(in_terms_of_the_spec(text, loaded.error().text));
  if (!release && !cluster.spec.image.empty()) {
    message += fmt::format(". If spec.image is newer than {}, name its release in spec.version", release_version());
  }
  return ConfigProblem{std::move(message), !newer};
}

}  // namespace guccho::ops::kubernetes
