// The command lines of guccho and guccho-operator, as values.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <variant>
#include <vector>

namespace guccho::ops::app {

// Where a local cluster's state lies: a directory, or the name of a cluster below the default one; neither: the only
// cluster there is.
struct Where {
  std::string state;
  std::string name;
};

struct Up {
  Where where;
  std::string file;  // empty: the resource of the state directory
  std::string node_program;
  uint16_t metrics_port = 0;  // 0: none
};
struct StatusCommand {
  Where where;
  bool json = false;
};
struct PlanCommand {
  Where where;
  std::string file;  // empty: the resource of the state directory
};
// Changes of spec.slotMoves; empty: the field stays.
struct MoveOptions {
  std::string bytes_per_second;
  std::string balance_by;
};
struct Scale {
  Where where;
  std::optional<int> replicas_per_primary;
  std::optional<int> primaries;
  MoveOptions moves;
};
struct Rebalance {
  Where where;
  MoveOptions moves;
};
struct Kill {
  Where where;
  std::string node;    // place ("0-1") or the beginning of a node id
  std::string signal;  // name or number
};
struct Down {
  Where where;
  bool purge = false;
  bool yes = false;
};
struct List {};
// A command of `kubectl guccho`.
struct Plugin {
  enum class Verb { kStatus, kFailover, kReplace, kRestart, kCli, kBackup, kRestore, kRewind, kRecover, kTop };
  Verb verb = Verb::kStatus;
  std::string name;  // of a pod for kFailover and kReplace, else of the RedisCluster; empty: the only one
  std::vector<std::string> kubectl_flags;
  std::vector<std::string> arguments;  // for redis-cli
  std::string store;                   // empty: the one that the cluster names
  std::string from_cluster;            // [NAMESPACE/]NAME, whose backups are read; empty: this cluster's
  std::string store_verb;              // of `guccho backup`: list, verify or prune; empty: a backup is made
  std::string image;                   // of a Job without a cluster; empty: the operator's
  std::vector<std::string> job_flags;  // for the guccho command in the Job or the pod
  bool skips_backup = false;           // before a rewind
};
// A server or a cluster, as the flags of one side name it.
struct Endpoint {
  std::string uri;
  std::string authorities;
  std::string certificate;
  std::string key;
  std::string server_name;
};
// backup and its subcommands, restore, recover, import, compare and takeover.
struct Transfer {
  enum class Verb { kBackup, kList, kVerify, kPrune, kRestore, kRecover, kImport, kCompare, kTakeover };
  Verb verb = Verb::kBackup;
  Where where;
  Endpoint cluster;  // without a URI: the local one
  Endpoint source;
  std::string place;
  std::string s3_endpoint;
  std::string s3_region;
  std::string s3_authorities;
  std::string s3_addressing;
  std::string s3_encryption;
  std::string s3_kms_key;
  std::string id;
  std::string series;
  std::string cluster_id;
  std::string loss;
  size_t keep = 0;            // 0: no limit by count
  uint64_t keep_seconds = 0;  // 0: no limit by age
  bool adopt = false;
  bool dry_run = false;
  bool skip_modules = false;
  bool wait_for_connection = false;
  std::string accept_rewind;
  bool replace = false;
  bool if_empty = false;
  bool missing_ok = false;
  bool force = false;
  bool or_force = false;
  bool accept_partial = false;
  bool json = false;
  unsigned wait_seconds = 60;
  std::string result_file;
  bool follow = false;
  uint64_t base_every_seconds = 86'400;
  unsigned hold_millis = 5;
  bool compress = false;
  std::vector<std::string> recipients;
  std::string identity;
  std::string at;
  std::vector<std::string> patterns;
  std::vector<uint16_t> databases;
  bool overwrite = false;
  bool shift_ttl = false;
  bool all = false;
  bool wrong_checksum_ok = false;
  uint64_t replay_mebibytes = 0;
  bool apply = false;
  bool list = false;
  std::vector<std::string> files;
  std::vector<std::string> discards;
};
struct Top {
  Where where;
  Endpoint cluster;  // without a URI: the local one
  bool once = false;
  bool json = false;
  double interval_seconds = 2;
};
// --help, --version, or a command line that is none: what to print, and the exit status.
struct Print {
  std::string text;
  int exit_status = 0;
};
using Command =
    std::variant<Up, StatusCommand, PlanCommand, Scale, Rebalance, Kill, Down, List, Plugin, Transfer, Top, Print>;

inline constexpr int kFailed = 1;
inline constexpr int kBadUsage = 2;  // also a resource file that is refused

// `args` with the program's name; as `kubectl-guccho` it is a kubectl plugin.
Command parse_guccho(int argc, const char* const* argv);

struct OperatorOptions {
  Up up;
};
// guccho-operator for the RedisClusters of a Kubernetes cluster.
struct InCluster {
  std::string kubeconfig;               // empty: the pod's service account, else as kubectl finds it
  std::vector<std::string> namespaces;  // whose RedisClusters are kept; none: all
  std::string lease_namespace;          // empty: the pod's own
  std::string lease_name = "guccho-operator";
  std::string node_image;  // of clusters that name none
  bool allow_pod_template = true;  // whether a RedisCluster may have spec.podTemplate
  uint16_t metrics_port = 9402;
  uint16_t health_port = 9403;
};
std::variant<OperatorOptions, InCluster, Print> parse_guccho_operator(int argc, const char* const* argv);

}  // namespace guccho::ops::app
