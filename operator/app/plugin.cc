// The commands of `kubectl guccho`: status, failover, replace, restart, cli, top. plugin_backups has the others.
#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <cstdio>
#include <thread>

#include "node/base/encoding.h"
#include "operator/app/kubectl.h"
#include "operator/app/look.h"
#include "operator/app/plugin_backups.h"
#include "operator/app/run.h"
#include "operator/app/table.h"
#include "operator/backend/kubernetes/json_path.h"
#include "operator/backend/kubernetes/naming.h"
#include "operator/model/fields.h"
#include "operator/model/parse.h"
#include "operator/model/print.h"

namespace guccho::ops::app {
namespace {

// A node gives a planned failover up after 5 s.
constexpr Millis kFailoverWait{10'000};

void say(std::string_view line) {
  std::puts(printable(line).c_str());
}

// Without a name: the only one of the namespace.
Result<RedisCluster> fetch_cluster(const Kubectl& kubectl, const std::string& name) {
  Kubectl::Words words = {"get", "redisclusters.guccho.io", "--output=json"};
  if (!name.empty()) words.push_back(name);
  const Result<std::string> text = kubectl.output_of(words);
  if (!text) return std::unexpected(text.error());
  auto object = nlohmann::json::parse(*text, nullptr, /*allow_exceptions=*/false);
  if (name.empty() && object.contains("items")) {
    const size_t count = object["items"].size();
    if (count != 1)
      return fail(fmt::format("the namespace has {} RedisClusters: name one, or another namespace", count));
    object = nlohmann::json(object["items"][0]);
  }
  return parse_resource(object.dump());
}

// A store outlives its clusters, and can be looked at without one.
Result<bool> lacks_cluster(const Kubectl& kubectl, const Plugin& command) {
  if (command.store_verb.empty() || (command.name.empty() && command.from_cluster.empty())) return false;
  Kubectl::Words words = {"get", "redisclusters.guccho.io", "--ignore-not-found", "--output=name"};
  if (!command.name.empty()) words.push_back(command.name);
  const Result<std::string> names = kubectl.output_of(words);
  if (!names) return std::unexpected(names.error());
  return std::ranges::count(*names, '\n') != 1;
}

std::string pod_of(const RedisCluster& cluster, const NodeSummary& node) {
  return kubernetes::pod_name(cluster.key.name, node.instance);
}

Kubectl::Words cli_in(const std::string& pod, const Kubectl::Words& flags, const Kubectl::Words& arguments) {
  Kubectl::Words words = {"exec", pod, "--container=node"};
  words.insert(words.end(), flags.begin(), flags.end());
  words.insert(words.end(), {"--", "guccho-cli"});
  words.insert(words.end(), arguments.begin(), arguments.end());
  return words;
}

void say_access(const LiveStatus& live) {
  say(fmt::format("  TLS between nodes: {}; for clients: {}{}", to_string(live.node_tls), live.client_tls,
                  live.certificate_end ? ", certificate until " + time_text(*live.certificate_end) : ""));
  if (!live.set_by_clients.empty()) say(fmt::format("  set by clients: {}", fmt::join(live.set_by_clients, ", ")));
  for (const auto& [name, address] : live.listeners) say(fmt::format("  listener {}: {}", name, address));
  if (live.old_password_end) say("  the old password works until " + time_text(*live.old_password_end));
  if (!live.need_restart.empty()) say(fmt::format("  waiting for a restart: {}", fmt::join(live.need_restart, ", ")));
}

int show_status(const RedisCluster& cluster) {
  for (const std::string& line : stored_summary_lines(cluster, wall_clock())) say(line);
  if (cluster.status.observed_generation != cluster.generation)
    say("  the operator has not looked at the newest spec yet");
  if (const std::string line = moves_line(cluster.status); !line.empty()) say(line);
  for (const std::string& line : transfer_lines(cluster.status.transfers, wall_clock())) say(line);
  if (const Tolerance& tolerance = cluster.status.tolerance; !tolerance.can_lose.empty()) {
    say("  can lose: " + tolerance.can_lose + (tolerance.limited_by.empty() ? "" : "; " + tolerance.limited_by));
  }
  if (cluster.status.live) say_access(*cluster.status.live);
  std::vector<std::vector<std::string>> rows = {{"POD", "ROLE", "IN SYNC", "KEYS", "MACHINE", "ZONE", "SLOTS"}};
  for (const NodeSummary& node : cluster.status.nodes) {
    const bool is_known = !node.ended && !node.is_silent;
    const std::string_view role = is_known ? to_string(node.role) : node.ended ? "ended" : "unknown";
    rows.push_back({pod_of(cluster, node), std::string(role),
                    !is_known      ? ""
                    : node.in_sync ? "yes"
                                   : "no",
                    is_known && !node.slots.empty() ? std::to_string(node.keys) : "", node.machine, node.zone,
                    node.slots});
  }
  std::vector<size_t> widths(rows[0].size());
  for (const auto& row : rows) {
    for (size_t i = 0; i < row.size(); ++i) widths[i] = std::max(widths[i], row[i].size());
  }
  say("");
  for (const auto& row : rows) {
    std::string line;
    for (size_t i = 0; i < row.size(); ++i) line += fmt::format("{:{}}  ", row[i], widths[i]);
    say(line.substr(0, line.find_last_not_of(' ') + 1));
  }
  return 0;
}

// The node judges the order by its own state, since the resource's status may be seconds old.
int fail_over(const Kubectl& kubectl, const std::string& pod) {
  const auto is_primary = [&]() -> Result<bool> {
    const Result<std::string> role = kubectl.output_of(cli_in(pod, {}, {"role"}));
    if (!role) return std::unexpected(role.error());
    return role->starts_with("master");
  };
  Result<bool> done = is_primary();
  if (!done) return complain(done.error().text);
  if (*done) return complain(pod + " is a primary already: name the replica that shall take its place");
  const Result<std::string> reply = kubectl.output_of(cli_in(pod, {}, {"cluster", "failover"}));
  if (!reply) return complain(reply.error().text);
  if (!reply->starts_with("OK")) return complain(fmt::format("{}: {}", pod, reply->substr(0, reply->find('\n'))));
  const auto end = std::chrono::steady_clock::now() + kFailoverWait;
  while ((done = is_primary()) && !*done && std::chrono::steady_clock::now() < end)
    std::this_thread::sleep_for(Millis(200));
  if (!done || !*done) return complain(fmt::format("{0} has not taken over. Its log says why: kubectl logs {0}", pod));
  say(pod + " is the primary now");
  return 0;
}

int ask_for_replacement(const Kubectl& kubectl, const std::string& name) {
  const Result<nlohmann::json> pod = kubectl.object_of({"get", "pod", name});
  if (!pod) return complain(pod.error().text);
  const std::string& owner = kubernetes::string_at(*pod, {"metadata", "labels", kubernetes::kClusterLabel});
  const std::optional<InstanceId> place = kubernetes::place_of_pod(owner, name);
  if (!place) return complain(name + " is no node of a RedisCluster");
  const Result<RedisCluster> cluster = fetch_cluster(kubectl, owner);
  if (!cluster) return complain(cluster.error().text);
  if (place->ordinal >= cluster->spec.shard_size()) return complain(name + " is a temporary pod, and leaves by itself");
  const std::string mark = fmt::format("{}=true", kubernetes::kReplaceAnnotation);
  if (const auto done = kubectl.output_of({"annotate", "--overwrite", "pod", name, mark}); !done)
    return complain(done.error().text);
  say(fmt::format("{}: the operator replaces this pod and its volume{}. `kubectl guccho status {}` shows the progress",
                  name, cluster->spec.paused ? ", once spec.paused is removed" : "", owner));
  return 0;
}

int ask_for_restart(const Kubectl& kubectl, const RedisCluster& cluster) {
  const std::string mark = fmt::format("{}={}", kRestartAnnotation, time_text(wall_clock()));
  const auto done = kubectl.output_of({"annotate", "--overwrite", "redisclusters.guccho.io", cluster.key.name, mark});
  if (!done) return complain(done.error().text);
  say(fmt::format("{}: the operator restarts one node at a time{}", cluster.key.name,
                  cluster.spec.paused ? ", once spec.paused is removed" : ""));
  return 0;
}

// Both `cli` and `top` run in a node's container, which has the password and the certificates.
int open_cli(const Kubectl& kubectl, const RedisCluster& cluster, const Plugin& command) {
  const auto node = std::ranges::find_if(cluster.status.nodes,
                                         [](const NodeSummary& n) { return n.in_sync && !n.ended && !n.is_silent; });
  if (node == cluster.status.nodes.end()) return complain(cluster.key.name + " has no node that serves");
  Kubectl::Words flags = {"--stdin"};
  if (::isatty(STDIN_FILENO) != 0 && ::isatty(STDOUT_FILENO) != 0) flags.emplace_back("--tty");
  const bool is_top = command.verb == Plugin::Verb::kTop;
  Kubectl::Words arguments =
      is_top ? Kubectl::Words{"--top"} : Kubectl::Words{"-p", std::to_string(kubernetes::kRouterPort)};
  std::ranges::copy(is_top ? command.job_flags : command.arguments, std::back_inserter(arguments));
  return complain(kubectl.become(cli_in(pod_of(cluster, *node), flags, arguments)).text);
}

}  // namespace

int run(const Plugin& command) {
  const Kubectl kubectl(command.kubectl_flags);
  if (command.verb == Plugin::Verb::kFailover) return fail_over(kubectl, command.name);
  if (command.verb == Plugin::Verb::kReplace) return ask_for_replacement(kubectl, command.name);
  const Result<bool> is_gone = lacks_cluster(kubectl, command);
  if (!is_gone) return complain(is_gone.error().text);
  if (*is_gone) return run_without_cluster(kubectl, command);
  const Result<RedisCluster> cluster = fetch_cluster(kubectl, command.name);
  if (!cluster) return complain(cluster.error().text);
  if (command.verb == Plugin::Verb::kStatus) return show_status(*cluster);
  if (command.verb == Plugin::Verb::kRecover) return run_recovery(kubectl, *cluster, command);
  if (command.verb == Plugin::Verb::kBackup || command.verb == Plugin::Verb::kRestore ||
      command.verb == Plugin::Verb::kRewind)
    return run_with_store(kubectl, *cluster, command);
  return command.verb == Plugin::Verb::kRestart ? ask_for_restart(kubectl, *cluster)
                                                : open_cli(kubectl, *cluster, command);
}

}  // namespace guccho::ops::app
