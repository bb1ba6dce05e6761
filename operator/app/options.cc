// The command lines, by CLI11.
#include "operator/app/options.h"

#include <fmt/format.h>

#include <CLI/CLI.hpp>
#include <string_view>

#include "node/base/spelling.h"
#include "node/base/version.h"
#include "operator/app/transfer_options.h"
#include "operator/app/plugin_options.h"

namespace guccho::ops::app {
namespace {

constexpr const char* kFooter =
    "A cluster's state lies in ~/.local/state/guccho/NAME (or below $XDG_STATE_HOME). Where there is one cluster,\n"
    "it need not be named. Nodes go on running, and heal, while no `guccho up` runs; `guccho down` ends them, and\n"
    "all keys with them unless spec.persistence keeps them on disk.\n"
    "Exit status: 0 done, 1 failed, 2 wrong usage or a file that is refused.";

constexpr const char* kTopHelp = "a live screen of shards, commands, hot and big keys, slow commands and clients";

std::string version_of(std::string_view program) {
  return fmt::format("{} {}", program, release_version());
}

void add_up(CLI::App& command, Up& up) {
  add_where(command, up.where);
  command.add_option("-f,--file", up.file, "RedisCluster resource, YAML or JSON; - is standard input (default: the one last given)")
      ->type_name("FILE");
  command
      .add_option("--node-program", up.node_program,
                  "guccho-node to run (default: the one beside this program, else the last one)")
      ->type_name("FILE");
}

void add_moves(CLI::App& command, MoveOptions& moves) {
  command.add_option("--bytes-per-second", moves.bytes_per_second, "limit of each move from now on, such as 50Mi; 0: none")
      ->type_name("QUANTITY");
  command.add_option("--balance-by", moves.balance_by, "what is evened out from now on: slots or memory")
      ->check(CLI::IsMember({"slots", "memory"}).description(""))
      ->type_name("MEASURE");
}

void add_in_cluster(CLI::App& command, InCluster& options) {
  constexpr const char* kGroup = "With --backend kubernetes";
  const auto add = [&](const char* name, auto& value, const char* help, const char* type) {
    command.add_option(name, value, help)->type_name(type)->group(kGroup)->capture_default_str();
  };
  add("--kubeconfig", options.kubeconfig, "how to reach the API server (default: the pod's service account)", "FILE");
  add("--namespace", options.namespaces, "keep the RedisClusters of this namespace only; may be repeated", "NAME");
  add("--node-image", options.node_image, "image of nodes whose RedisCluster names none", "IMAGE");
  add("--allow-pod-template", options.allow_pod_template,
      "false: refuse spec.podTemplate, by which the author of a RedisCluster can create any pod", "BOOL");
  add("--lease-namespace", options.lease_namespace, "where the Lease is that the leader holds (default: the pod's)",
      "NAME");
  add("--lease-name", options.lease_name, "its name", "NAME");
  add("--metrics-port", options.metrics_port,
      "/metrics for Prometheus; the local backend serves it only if this is given", "PORT");
  add("--health-port", options.health_port, "/live and /ready", "PORT");
}

// For the first word that the parser could not place; empty when there is none.
std::string unknown_word(const CLI::App& app) {
  const std::vector<std::string> left = app.remaining(true);
  if (left.empty()) return "";
  const std::string& word = left.front();
  const CLI::App* deepest = &app;
  while (!deepest->get_subcommands().empty()) deepest = deepest->get_subcommands().front();
  const CLI::App& command = *deepest;
  std::vector<std::string> known;
  for (const CLI::App* sub : command.get_subcommands({})) known.push_back(sub->get_name());
  for (const CLI::Option* option : command.get_options()) known.push_back(option->get_name());
  std::string hint = did_you_mean(word, std::vector<std::string_view>(known.begin(), known.end()));
  if (!word.starts_with('-') && command.get_option_no_throw("-f") != nullptr) {
    hint = fmt::format(" (did you mean '-f {}'?)", word);
  } else if (!word.starts_with('-') && command.get_name() == "recover") {
    hint = " (a cluster's name follows --name, and each file has its own --file or --discard)";
  }
  return fmt::format("'{}' is not expected here{}", word, hint);
}

// Runs the parser; what CLI11 would print is returned.
std::optional<Print> parse(CLI::App& app, int argc, const char* const* argv) {
  try {
    app.parse(argc, argv);
    return std::nullopt;
  } catch (const CLI::Success& wanted) {
    std::ostringstream out, error;
    app.exit(wanted, out, error);
    return Print{out.str(), 0};
  } catch (const CLI::ParseError& wrong) {
    std::string why = unknown_word(app);
    if (why.empty()) why = wrong.what();
    return Print{fmt::format("{}: {} (--help shows the usage)\n", app.get_name(), why), kBadUsage};
  }
}

// All commands at once: CLI11 fills the values of the one that was given.
struct Values {
  Up up;
  StatusCommand status;
  PlanCommand plan;
  Scale scale;
  Rebalance rebalance;
  Kill kill;
  Down down;
  std::optional<Transfer::Verb> verb;
  Transfer transfer;
  Top top;
};

void add_commands(CLI::App& app, Values& values) {
  auto* up =
      app.add_subcommand("up", "run the operator in the foreground: make the cluster as described and keep it so");
  add_up(*up, values.up);
  up->add_option("--metrics-port", values.up.metrics_port,
                 "the operator's /metrics, and the nodes as /targets, for Prometheus")
      ->type_name("PORT");

  add_top(*app.add_subcommand("top", kTopHelp), values.top);

  auto* status = app.add_subcommand("status", "show the cluster's nodes and conditions");
  add_where(*status, values.status.where);
  status->add_flag("--json", values.status.json, "for programs");

  auto* plan = app.add_subcommand("plan", "print the operator's next steps without acting");
  add_where(*plan, values.plan.where);
  plan->add_option("-f,--file", values.plan.file, "plan for this resource instead of the present one")
      ->type_name("FILE");

  auto* scale = app.add_subcommand("scale", "change the number of primaries, or of their replicas");
  add_where(*scale, values.scale.where);
  scale->add_option("--replicas-per-primary", values.scale.replicas_per_primary, "replicas of each primary")
      ->type_name("N");
  scale->add_option("--primaries", values.scale.primaries, "primaries that share the slots")->type_name("N");
  add_moves(*scale, values.scale.moves);
  scale->require_option(1, 0);

  auto* rebalance = app.add_subcommand("rebalance", "divide the slots evenly among the primaries, once");
  add_where(*rebalance, values.rebalance.where);
  add_moves(*rebalance, values.rebalance.moves);

  auto* kill = app.add_subcommand("kill", "send a signal to a node's process");
  add_where(*kill, values.kill.where);
  kill->add_option("node", values.kill.node, "place (0-1) or the beginning of a node id")
      ->required()
      ->type_name("NODE");
  kill->add_option("--signal", values.kill.signal, "KILL, TERM, STOP, CONT or a number")
      ->default_val("KILL")
      ->type_name("SIGNAL");

  auto* down = app.add_subcommand("down", "end the operator, all nodes, and their supervisors");
  add_where(*down, values.down.where);
  down->add_flag("--purge", values.down.purge, "delete the data and all other state too");
  down->add_flag("-y,--yes", values.down.yes, "do not ask");

  app.add_subcommand("list", "the clusters of this user");
  add_transfer_commands(app, values.transfer, values.verb);
}

Command chosen(const CLI::App& app, const Values& values) {
  if (values.verb) return transfer_of(*values.verb, values.transfer);
  if (app.got_subcommand("up")) return values.up;
  if (app.got_subcommand("status")) return values.status;
  if (app.got_subcommand("top")) return values.top;
  if (app.got_subcommand("plan")) return values.plan;
  if (app.got_subcommand("scale")) return values.scale;
  if (app.got_subcommand("rebalance")) return values.rebalance;
  if (app.got_subcommand("kill")) return values.kill;
  if (app.got_subcommand("down")) return values.down;
  return List{};
}

// An unset shell variable must not select a default.
std::string refuse_empty(const std::string& value) {
  return value.empty() ? "its value is empty" : "";
}

Command parse_plugin(int argc, const char* const* argv) {
  CLI::App app("Looks at the RedisClusters of a Kubernetes cluster, and acts on them.", "kubectl guccho");
  app.set_version_flag("--version", version_of("kubectl-guccho"));
  app.require_subcommand(1)->fallthrough();
  Plugin out;
  for (const std::string flag : {"-n,--namespace", "--context", "--kubeconfig"}) {
    const auto pass_on = [&out, name = flag.substr(flag.find("--"))](const std::string& value) {
      out.kubectl_flags.push_back(name + "=" + value);
    };
    app.add_option_function<std::string>(flag, pass_on, "as for kubectl");
  }
  const auto add = [&](const char* name, Plugin::Verb verb, const char* help) {
    return app.add_subcommand(name, help)->callback([&out, verb] { out.verb = verb; });
  };
  constexpr const char* kCluster = "the RedisCluster (default: the only one of the namespace)";
  add("status", Plugin::Verb::kStatus, "show the cluster's nodes and conditions")->add_option("name", out.name, kCluster);
  add("failover", Plugin::Verb::kFailover, "make a replica its shard's primary, without a lost write")
      ->add_option("pod", out.name, "the replica's pod")
      ->required();
  add("replace", Plugin::Verb::kReplace, "give a node a new pod and a new volume, once a successor has its keys")
      ->add_option("pod", out.name, "the node's pod")
      ->required();
  add("restart", Plugin::Verb::kRestart, "restart all nodes, replicas first")->add_option("name", out.name, kCluster)->required();
  add("cli", Plugin::Verb::kCli, "redis-cli on the router port; its arguments follow --")->add_option("name", out.name, kCluster);
  add_plugin_top(*add("top", Plugin::Verb::kTop, kTopHelp), out);
  add_plugin_backup(*add("backup", Plugin::Verb::kBackup, "make a backup and wait for it; list, verify or prune backups"), out);
  add_plugin_restore(*add("restore", Plugin::Verb::kRestore, "bring some keys back into a cluster that serves"), out);
  add_plugin_rewind(*add("rewind", Plugin::Verb::kRewind, "back a cluster up, then replace all its keys by earlier ones"), out);
  add_plugin_recover(*add("recover", Plugin::Verb::kRecover, "show and bring back keys that are set aside"), out);
  const auto* const dashes = std::find(argv, argv + argc, std::string_view("--"));
  if (auto print = parse(app, static_cast<int>(dashes - argv), argv)) return *print;
  if (dashes != argv + argc) out.arguments.assign(dashes + 1, argv + argc);
  const std::string conflict = conflict_of_plugin_flags(out);
  return conflict.empty() ? Command(out) : Print{"kubectl guccho: " + conflict + "\n", kBadUsage};
}

}  // namespace

// An unset shell variable must not select the default cluster, backup or series.
static void refuse_empty_names(CLI::App& command) {
  for (const char* name : {"--state", "--name", "--from", "--to", "--id", "--series", "--cluster-id"}) {
    CLI::Option* option = command.get_option_no_throw(name);
    if (option != nullptr) option->check(refuse_empty);
  }
  for (CLI::App* below : command.get_subcommands({})) refuse_empty_names(*below);
}

void add_where(CLI::App& command, Where& where) {
  auto* state = command.add_option("--state", where.state, "directory of the cluster's state")->type_name("DIR");
  command.add_option("--name", where.name, "name of the cluster")->type_name("NAME")->excludes(state);
}

Command parse_guccho(int argc, const char* const* argv) {
  const std::string_view path = argc > 0 ? argv[0] : "guccho";
  if (path.substr(path.rfind('/') + 1) == "kubectl-guccho") return parse_plugin(argc, argv);
  const std::string name = "guccho";
  CLI::App app("Runs Redis-compatible clusters of guccho-node processes on this machine. Backs clusters up,\nrestores them, and imports from Redis or Valkey, wherever they run.", name);
  app.set_version_flag("--version", version_of(name));
  app.footer(kFooter);
  app.require_subcommand(1);
  Values values;
  add_commands(app, values);
  refuse_empty_names(app);
  if (auto print = parse(app, argc, argv)) return *print;
  return chosen(app, values);
}

std::variant<OperatorOptions, InCluster, Print> parse_guccho_operator(int argc, const char* const* argv) {
  CLI::App app("Keeps RedisCluster resources as described. Logs to standard output.", "guccho-operator");
  app.set_version_flag("--version", version_of("guccho-operator"));
  app.footer(kFooter);
  OperatorOptions options;
  std::string backend;
  app.add_option("--backend", backend,
                 "the world that runs the nodes: local (processes of this machine) or kubernetes (pods)")
      ->check(CLI::IsMember({"local", "kubernetes"}))
      ->default_val("local")
      ->type_name("NAME");
  add_up(app, options.up);
  InCluster in_cluster;
  add_in_cluster(app, in_cluster);
  if (auto print = parse(app, argc, argv)) return *print;
  if (app.count("--metrics-port") != 0) options.up.metrics_port = in_cluster.metrics_port;
  if (backend == "local") return options;
  return in_cluster;
}

}  // namespace guccho::ops::app
