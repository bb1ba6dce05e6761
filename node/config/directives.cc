// The table itself, and its checks at compile time.
#include "node/config/directives.h"

#include <algorithm>
#include <array>
#include <limits>
#include <vector>

#include "node/base/spelling.h"
#include "node/config/fields.h"

namespace guccho::config {
namespace {

constexpr int64_t kAny = std::numeric_limits<int64_t>::max();
constexpr int64_t kInt = std::numeric_limits<int32_t>::max();
constexpr int64_t kPort = 65535;
constexpr int64_t kMiB = 1 << 20;
constexpr int64_t kDayMillis = 86'400'000;

// One row of each kind. Ranges are Redis' own, except that durations end where microseconds in 64 bits do.
template <auto Field>
constexpr Directive yes_no(std::string_view name, uint8_t flags, std::string_view help, std::string_view alias = "") {
  return {name, alias, Kind::kBool, flags, 0, 1, "", fields::read_bool<Field>, fields::print_bool<Field>, "", help};
}
template <auto Field>
constexpr Directive number(std::string_view name, uint8_t flags, int64_t min, int64_t max, std::string_view help,
                           std::string_view alias = "") {
  return {name, alias, Kind::kInteger, flags, min, max, "", fields::read_number<Field>, fields::print_number<Field>,
          "",   help};
}
template <auto Field>
constexpr Directive memory(std::string_view name, uint8_t flags, int64_t min, int64_t max, std::string_view help,
                           std::string_view alias = "") {
  return {name, alias, Kind::kMemory, flags, min, max, "", fields::read_number<Field>, fields::print_number<Field>,
          "",   help};
}
template <auto Field>
constexpr Directive one_of(std::string_view name, uint8_t flags, std::string_view choices, std::string_view help) {
  return {name, "", Kind::kEnum, flags, 0, 0, choices, fields::read_enum<Field>, fields::print_enum<Field>, "", help};
}
template <auto Field>
constexpr Directive text(std::string_view name, uint8_t flags, std::string_view help, std::string_view alias = "") {
  return {name, alias, Kind::kString, flags, 0, 0, "", fields::read_string<Field>, fields::print_string<Field>,
          "",   help};
}
template <auto Field>
constexpr Directive file_name(std::string_view name, uint8_t flags, std::string_view help) {
  return {name, "",  Kind::kString, flags, 0, 0, "", fields::read_file_name<Field>, fields::print_string<Field>,
          "",   help};
}

using Read = Status (*)(const Directive&, Arguments, Config&);
using Print = std::string (*)(const Directive&, const Config&);
constexpr Directive special(std::string_view name, Kind kind, uint8_t flags, Read read, Print print,
                            std::string_view help, int64_t min = 0, int64_t max = 0) {
  return {name, "", kind, flags, min, max, "", read, print, "", help};
}

// Accepted for the sake of existing files; `why` says why nothing here needs it.
constexpr Directive unused(std::string_view name, Kind kind, std::string_view default_text, std::string_view why,
                           std::string_view choices = "", uint8_t flags = kPlain) {
  const uint8_t all = kIneffective | flags;
  return {name,
          "",
          kind,
          all,
          std::numeric_limits<int64_t>::min(),
          kAny,
          choices,
          fields::read_ineffective,
          fields::print_ineffective,
          default_text,
          why};
}
// One value alone is possible; a file that says otherwise is read when the command line puts it right.
constexpr Directive only(std::string_view name, std::string_view value, std::string_view why, uint8_t flags) {
  const uint8_t all = kReplaceable | flags;
  return {name, "", Kind::kString, all, 0, 0, "", fields::read_only_value, fields::print_only_value, value, why};
}

constexpr Directive also_named(std::string_view alias, Directive directive) {
  directive.alias = alias;
  return directive;
}

constexpr std::string_view kNoRdma = "there is no RDMA";
constexpr std::string_view kOwnMoves = "slots move by the operator or by MIGRATE";
constexpr std::string_view kOwnPace = "the node chooses how much it does at once";
constexpr std::string_view kNoFork = "nothing here forks";
constexpr std::string_view kAlwaysInSteps = "large files always go to the disk in steps";
constexpr std::string_view kOwnTables = "the tables have an allocator and a growth of their own";
constexpr std::string_view kNoPinning = "threads are not pinned to CPUs";

constexpr Directive kDirectives[] = {
    // Network.
    special("bind", Kind::kList, kManyArguments, fields::read_bind, fields::print_bind,
            "addresses to listen on; '*' all, '-' before one that may be missing"),
    text<&Config::bind_source_addr>("bind-source-addr", kPlain, "source address of connections to other nodes"),
    number<&Config::port>("port", kPlain, 0, kPort, "cluster port, plain TCP; 0: off"),
    number<&Config::tls_port>("tls-port", kPlain, 0, kPort, "cluster port over TLS; 0: off"),
    number<&Config::router_port>("router-port", kPlain, 0, kPort,
                                 "port for clients that know nothing of clusters; 0: off"),
    number<&Config::router_reader_port>("router-reader-port", kPlain, 0, kPort,
                                        "port where the cluster is one read-only replica; 0: off"),
    number<&Config::router_sentinel_port>("router-sentinel-port", kPlain, 0, kPort,
                                          "port where the node is a sentinel; 0: off"),
    yes_no<&Config::router_tls>("router-tls", kImmutable, "the router, reader and Sentinel ports speak TLS"),
    number<&Config::router_max_wait>("router-max-wait", kPlain, 0, 600'000,
                                     "milliseconds that a command on the router port waits for a shard's new primary"),
    one_of<&Config::router_uncertain>("router-uncertain", kPlain, "reply, close",
                                      "when the outcome of a write is lost: answer UNCERTAIN, or close the connection"),
    yes_no<&Config::router_retry_writes>(
        "router-retry-writes", kPlain,
        "after a failover, the router finds out which writes ran, and sends the others again"),
    yes_no<&Config::router_span_primaries>("router-span-primaries", kPlain,
                                           "a command, transaction or script may use keys of several primaries"),
    yes_no<&Config::router_atomic_commands>(
        "router-atomic-commands", kPlain,
        "MSET, DEL, MGET, XREAD, and KEYS in a script are isolated between primaries; no is cheaper for a cache"),
    one_of<&Config::router_read_from>("router-read-from", kPlain, "primary, replica, nearest",
                                      "where the router port reads; nearest: at this node, else in its zone"),
    one_of<&Config::pipeline_order>("pipeline-order", kPlain, "slot, strict, wakeups",
                                    "whether a pipeline's commands take effect in their order only within each slot, "
                                    "or as on one server; wakeups means strict"),
    text<&Config::sentinel_names>("sentinel-names", kPlain,
                                  "the names that SENTINEL MASTERS lists, with commas between"),
    text<&Config::sentinel_host>("sentinel-host", kPlain,
                                 "host that clients of Sentinel are told; empty: the socket's"),
    number<&Config::sentinel_port>("sentinel-port", kPlain, 0, kPort,
                                   "port that clients of Sentinel are told; 0: the socket's"),
    text<&Config::sentinel_password>("sentinel-password", kSensitive,
                                     "a password that allows only Sentinel's commands; nopass: they need none"),
    text<&Config::unixsocket>("unixsocket", kImmutable, "path of a Unix socket to listen on, relative to dir"),
    special("unixsocketperm", Kind::kOctal, kImmutable, fields::read_file_mode, fields::print_file_mode,
            "file mode of the Unix socket; 0: as the umask says", 0, 0777),
    text<&Config::unixsocketgroup>("unixsocketgroup", kImmutable, "group that owns the Unix socket"),
    unused("max-new-connections-per-cycle", Kind::kInteger, "10", kOwnPace),
    unused("max-new-tls-connections-per-cycle", Kind::kInteger, "1", kOwnPace),
    unused("prefetch-batch-max-size", Kind::kInteger, "16", kOwnPace),
    unused("lookahead", Kind::kInteger, "16", kOwnPace),
    unused("mptcp", Kind::kBool, "no", "connections use plain TCP", "", kImmutable),
    unused("repl-mptcp", Kind::kBool, "no", "connections use plain TCP", "", kImmutable),
    only("rdma-port", "0", kNoRdma, kPlain),
    unused("rdma-bind", Kind::kString, "", kNoRdma, "", kManyArguments),
    unused("rdma-completion-vector", Kind::kInteger, "-1", kNoRdma),
    unused("rdma-rx-size", Kind::kInteger, "1048576", kNoRdma),
    number<&Config::tcp_backlog>("tcp-backlog", kImmutable, 0, kInt, "length of the accept queue"),
    number<&Config::tcp_keepalive>("tcp-keepalive", kPlain, 0, kInt, "seconds between TCP keep-alives; 0: none"),
    number<&Config::timeout>("timeout", kPlain, 0, kInt, "seconds after which idle clients are closed; 0: never"),
    number<&Config::maxclients>("maxclients", kPlain, 1, std::numeric_limits<uint32_t>::max(),
                                "greatest number of client connections"),
    yes_no<&Config::protected_mode>("protected-mode", kPlain,
                                    "without a password for the default user, serve loopback addresses only, "
                                    "whatever bind says"),
    text<&Config::requirepass>("requirepass", kSensitive, "password of the default user"),
    text<&Config::aclfile>("aclfile", kImmutable, "file of users and their rules, relative to dir"),
    number<&Config::acllog_max_len>("acllog-max-len", kPlain, 0, kAny, "denials kept for ACL LOG"),
    one_of<&Config::acl_pubsub_default>("acl-pubsub-default", kPlain, "allchannels, resetchannels",
                                        "channels that new users may use"),
    number<&Config::io_threads>("io-threads", kImmutable, 1, 128,
                                "worker threads, which run commands side by side; default: the CPU limit, at most 16"),
    special("client-output-buffer-limit", Kind::kList, kManyArguments | kRepeatable, fields::read_buffer_limits,
            fields::print_buffer_limits, "class hard soft seconds, for normal, replica and pubsub"),
    memory<&Config::client_query_buffer_limit>("client-query-buffer-limit", kPlain, kMiB, kAny,
                                               "greatest size of a client's unread commands"),
    memory<&Config::proto_max_bulk_len>("proto-max-bulk-len", kPlain, kMiB, kMaxBulkLength,
                                        "greatest size of one argument and of a string, at most 4095mb"),
    special("maxmemory-clients", Kind::kMemoryOrPercent, kPlain, fields::read_memory_or_percent,
            fields::print_memory_or_percent, "memory of all clients' buffers, or percent of maxmemory; 0: no limit"),
    number<&Config::tracking_table_max_keys>("tracking-table-max-keys", kPlain, 0, kAny,
                                             "keys remembered for client-side caching"),

    // TLS.
    text<&Config::tls_cert_file>("tls-cert-file", kPlain,
                                 "certificate of this node (PEM); as all files, relative to dir"),
    text<&Config::tls_key_file>("tls-key-file", kPlain, "its private key (PEM)"),
    text<&Config::tls_key_file_pass>("tls-key-file-pass", kSensitive, "passphrase of the private key"),
    text<&Config::tls_client_cert_file>("tls-client-cert-file", kPlain,
                                        "certificate for connections to other nodes; default: tls-cert-file"),
    text<&Config::tls_client_key_file>("tls-client-key-file", kPlain, "its private key"),
    text<&Config::tls_client_key_file_pass>("tls-client-key-file-pass", kSensitive, "passphrase of that key"),
    text<&Config::tls_ca_cert_file>("tls-ca-cert-file", kPlain, "certificates of the trusted authorities (PEM)"),
    text<&Config::tls_ca_cert_dir>("tls-ca-cert-dir", kPlain, "directory of trusted certificates"),
    one_of<&Config::tls_auth_clients>("tls-auth-clients", kPlain, "no, yes, optional",
                                      "whether clients must show a certificate"),
    yes_no<&Config::tls_replication>("tls-replication", kPlain, "replicas connect to their primary over TLS"),
    yes_no<&Config::tls_cluster>("tls-cluster", kImmutable, "the cluster bus uses TLS"),
    special("tls-protocols", Kind::kString, kPlain, fields::read_tls_protocols,
            fields::print_string<&Config::tls_protocols>, "allowed versions, such as \"TLSv1.2 TLSv1.3\""),
    text<&Config::tls_ciphers>("tls-ciphers", kPlain, "allowed ciphers of TLS 1.2"),
    text<&Config::tls_ciphersuites>("tls-ciphersuites", kPlain, "allowed ciphers of TLS 1.3"),
    yes_no<&Config::tls_prefer_server_ciphers>("tls-prefer-server-ciphers", kPlain, "the server's order decides"),
    yes_no<&Config::tls_session_caching>("tls-session-caching", kPlain, "resumption of TLS sessions"),
    number<&Config::tls_session_cache_size>("tls-session-cache-size", kPlain, 0, kInt, "sessions kept"),
    number<&Config::tls_session_cache_timeout>("tls-session-cache-timeout", kPlain, 0, kInt,
                                               "seconds that a session is kept"),
    only("tls-auth-clients-user", "off", "clients log in by AUTH, not by their certificate", kPlain),
    only("tls-auto-reload-interval", "0", "CONFIG SET of any tls- directive reads the certificates again", kPlain),
    unused("tls-dh-params-file", Kind::kString, "", "elliptic curves are used"),

    // Process and files.
    special("dir", Kind::kString, kImmutable | kProtected, fields::read_dir, fields::print_string<&Config::dir>,
            "the data directory; the node enters it, and relative paths mean what is in it"),
    text<&Config::logfile>("logfile", kImmutable, "relative to dir; empty: standard output"),
    one_of<&Config::loglevel>("loglevel", kPlain, "debug, verbose, notice, warning, nothing", "what is logged"),
    one_of<&Config::log_format>("log-format", kPlain, "legacy, logfmt, json", "form of the log's lines"),
    one_of<&Config::log_timestamp_format>("log-timestamp-format", kPlain, "legacy, iso8601, milliseconds",
                                          "form of the log's times"),
    unused("hide-user-data-from-log", Kind::kBool, "no", "a warning about a key names the key"),
    unused("extended-redis-compatibility", Kind::kBool, "no", "replies always have the words of Redis"),
    text<&Config::hash_seed>("hash-seed", kImmutable | kSensitive,
                             "secret that seeds the hash of keys, fields and members; all nodes need the same one"),
    text<&Config::pidfile>("pidfile", kImmutable, "file with the process id, relative to dir; empty: none"),
    number<&Config::shutdown_timeout>("shutdown-timeout", kPlain, 0, kInt,
                                      "seconds that a stopping primary waits for its replicas"),
    number<&Config::shutdown_linger>(
        "shutdown-linger", kPlain, 0, kInt,
        "seconds that a stopping node still answers, so that clients find the others; 5 behind a Kubernetes Service"),
    one_of<&Config::enable_protected_configs>("enable-protected-configs", kImmutable, "no, yes, local",
                                              "who may set protected directives"),
    one_of<&Config::enable_debug_command>("enable-debug-command", kImmutable, "no, yes, local", "who may use DEBUG"),
    yes_no<&Config::daemonize>("daemonize", kImmutable,
                               "go to the background once the ports are open, unless supervised"),
    number<&Config::databases>("databases", kImmutable, 1, kInt, "how many databases SELECT offers, up to 4096"),
    only("syslog-enabled", "no", "write to standard output and let the service manager collect it", kImmutable),
    unused("syslog-ident", Kind::kString, "redis", "there is no logging to syslog", "", kImmutable),
    unused("syslog-facility", Kind::kString, "local0", "there is no logging to syslog", "", kImmutable),
    one_of<&Config::supervised>("supervised", kImmutable, "no, auto, systemd, upstart",
                                "auto and systemd tell systemd when the node serves; upstart has no effect"),
    unused("always-show-logo", Kind::kBool, "no", "there is no logo", "", kImmutable),
    unused("set-proc-title", Kind::kBool, "yes", "the process keeps its command line, without passwords"),
    unused("proc-title-template", Kind::kString, "{title} {listen-addr} {server-mode}",
           "the process keeps its command line, without passwords"),
    unused("crash-log-enabled", Kind::kBool, "yes", "the system's core dumps are used"),
    unused("crash-memcheck-enabled", Kind::kBool, "yes", "the system's core dumps are used"),
    unused("oom-score-adj", Kind::kEnum, "no", "the score is left to the service manager",
           "no, yes, relative, absolute"),
    unused("oom-score-adj-values", Kind::kList, "0 200 800", "the score is left to the service manager", "",
           kManyArguments),
    unused("disable-thp", Kind::kBool, "yes", kNoFork, "", kImmutable),
    unused("ignore-warnings", Kind::kString, "", "no system check needs it"),
    unused("io-threads-do-reads", Kind::kBool, "no", "workers always read", "", kImmutable),
    also_named("server-cpulist", unused("server_cpulist", Kind::kString, "", kNoPinning, "", kImmutable)),
    also_named("bio-cpulist", unused("bio_cpulist", Kind::kString, "", kNoPinning, "", kImmutable)),
    also_named("aof-rewrite-cpulist", unused("aof_rewrite_cpulist", Kind::kString, "", kNoPinning, "", kImmutable)),
    also_named("bgsave-cpulist", unused("bgsave_cpulist", Kind::kString, "", kNoPinning, "", kImmutable)),
    unused("socket-mark-id", Kind::kInteger, "0", "sockets are not marked", "", kImmutable),
    unused("shutdown-on-sigint", Kind::kString, "default", "SIGINT hands the primary role over and stops", "",
           kManyArguments),
    unused("shutdown-on-sigterm", Kind::kString, "default", "SIGTERM hands the primary role over and stops", "",
           kManyArguments),
    number<&Config::search_timeout>("search-timeout", kPlain, 1, 3'600'000,
                                    "milliseconds after which a query without TIMEOUT fails"),
    number<&Config::search_default_dialect>("search-default-dialect", kPlain, 1, 4,
                                            "the dialect of a query without DIALECT"),
    number<&Config::search_max_results>("search-max-results", kPlain, 1, INT32_MAX,
                                        "FT.SEARCH fails if it finds more hits up to the end of its page"),
    unused("search-max-document-text", Kind::kMemory, "1048576", "an index takes each document whole"),
    unused("enable-module-command", Kind::kEnum, "no", "there are no modules", "no, yes, local", kImmutable),
    unused("locale-collate", Kind::kString, "", "SORT compares by LC_COLLATE of the environment"),

    // Cluster.
    yes_no<&Config::cluster_enabled>("cluster-enabled", kPlain,
                                     "yes: wait for slots; no: be a plain server. CONFIG SET changes it only at a "
                                     "node alone, which keeps serving"),
    text<&Config::cluster_config_file>("cluster-config-file", kImmutable,
                                       "what the node knows of the cluster; written by the node"),
    number<&Config::cluster_node_timeout>("cluster-node-timeout", kPlain, 100, kDayMillis,
                                          "milliseconds of silence after which a node is suspected"),
    number<&Config::cluster_port>("cluster-port", kImmutable, 0, kPort, "cluster bus; 0: the cluster port + 10000"),
    text<&Config::cluster_announce_ip>("cluster-announce-ip", kPlain, "address told to other nodes"),
    special("cluster-announce-hostname", Kind::kString, kPlain, fields::read_hostname,
            fields::print_string<&Config::cluster_announce_hostname>, "host name told to clients"),
    special("cluster-announce-human-nodename", Kind::kString, kIneffective, fields::read_human_nodename,
            fields::print_string<&Config::cluster_announce_human_nodename>, "other nodes are not told of it"),
    special("availability-zone", Kind::kString, kPlain, fields::read_zone,
            fields::print_string<&Config::availability_zone>,
            "this node's zone, for the choice of voters and for clients that read in their own zone"),
    special("cluster-announce-machine", Kind::kString, kPlain, fields::read_machine,
            fields::print_string<&Config::cluster_announce_machine>, "this node's machine, for the choice of voters"),
    one_of<&Config::cluster_voters>("cluster-voters", kPlain, "auto, classic",
                                    "classic, at any node: zones and machines do not decide which nodes vote"),
    number<&Config::cluster_manual_failover_timeout>("cluster-manual-failover-timeout", kPlain, 1, kDayMillis,
                                                     "milliseconds after which CLUSTER FAILOVER gives up"),
    unused("cluster-databases", Kind::kInteger, "1", "the directive databases also holds in a cluster", "", kImmutable),
    unused("cluster-blacklist-ttl", Kind::kInteger, "60", "a forgotten node stays out for 60 seconds"),
    unused("cluster-config-save-behavior", Kind::kEnum, "sync", "a node that cannot save serves, and does not vote",
           "sync, best-effort"),
    unused("cluster-compatibility-sample-ratio", Kind::kInteger, "0", "guccho_cross_slot_commands_total counts all"),
    unused("cluster-slot-migration-log-max-len", Kind::kInteger, "1000", kOwnMoves),
    unused("cluster-slot-migration-handoff-max-lag-bytes", Kind::kString, "1048576", kOwnMoves),
    unused("cluster-slot-migration-write-pause-timeout", Kind::kInteger, "10000", kOwnMoves),
    unused("slot-migration-max-failover-repl-bytes", Kind::kString, "0", kOwnMoves),
    number<&Config::cluster_announce_port>("cluster-announce-port", kPlain, 0, kPort, "cluster port told to others"),
    number<&Config::cluster_announce_tls_port>("cluster-announce-tls-port", kPlain, 0, kPort,
                                               "TLS cluster port told to others"),
    number<&Config::cluster_announce_bus_port>("cluster-announce-bus-port", kPlain, 0, kPort,
                                               "bus port told to others"),
    text<&Config::cluster_announce_client_ipv4>("cluster-announce-client-ipv4", kPlain,
                                                "IPv4 address told to clients, when nodes use another"),
    text<&Config::cluster_announce_client_ipv6>("cluster-announce-client-ipv6", kPlain, "IPv6 address told to clients"),
    number<&Config::cluster_announce_client_port>("cluster-announce-client-port", kPlain, 0, kPort,
                                                  "cluster port told to clients"),
    number<&Config::cluster_announce_client_tls_port>("cluster-announce-client-tls-port", kPlain, 0, kPort,
                                                      "TLS cluster port told to clients"),
    one_of<&Config::cluster_preferred_endpoint_type>("cluster-preferred-endpoint-type", kPlain,
                                                     "ip, hostname, unknown-endpoint", "what redirections name"),
    number<&Config::cluster_migration_barrier>("cluster-migration-barrier", kPlain, 0, kInt,
                                               "replicas that a primary keeps before one moves to an orphaned primary"),
    yes_no<&Config::cluster_allow_replica_migration>("cluster-allow-replica-migration", kPlain,
                                                     "replicas move to primaries that have none"),
    number<&Config::cluster_replica_validity_factor>("cluster-replica-validity-factor", kPlain, 0, kInt,
                                                     "how old a replica's data may be to take over, in node timeouts",
                                                     "cluster-slave-validity-factor"),
    yes_no<&Config::cluster_replica_no_failover>(
        "cluster-replica-no-failover", kPlain, "this replica never takes over by itself", "cluster-slave-no-failover"),
    yes_no<&Config::cluster_require_full_coverage>("cluster-require-full-coverage", kPlain,
                                                   "refuse all queries while any slot has no owner"),
    yes_no<&Config::cluster_allow_reads_when_down>("cluster-allow-reads-when-down", kPlain,
                                                   "answer reads while the cluster is down"),
    yes_no<&Config::cluster_allow_pubsubshard_when_down>("cluster-allow-pubsubshard-when-down", kPlain,
                                                         "shard channels work while the cluster is down"),
    yes_no<&Config::cluster_slot_stats_enabled>("cluster-slot-stats-enabled", kPlain,
                                                "count CPU time and traffic by slot for CLUSTER SLOT-STATS"),
    memory<&Config::cluster_link_sendbuf_limit>("cluster-link-sendbuf-limit", kPlain, 0, kAny,
                                                "unsent bytes at which a bus connection is closed; 0: no limit"),

    // Replication.
    text<&Config::masteruser>("masteruser", kSensitive, "user name that a replica shows to its primary", "primaryuser"),
    text<&Config::masterauth>("masterauth", kSensitive, "password that a replica shows to its primary", "primaryauth"),
    yes_no<&Config::replica_serve_stale_data>("replica-serve-stale-data", kPlain,
                                              "a replica without its primary answers", "slave-serve-stale-data"),
    yes_no<&Config::replica_read_only>("replica-read-only", kPlain,
                                       "shown in INFO; in a cluster no replica takes writes", "slave-read-only"),
    number<&Config::replica_priority>("replica-priority", kPlain, 0, kInt, "shown in INFO for Sentinel-like tools",
                                      "slave-priority"),
    text<&Config::replica_announce_ip>("replica-announce-ip", kPlain, "address that a replica tells its primary",
                                       "slave-announce-ip"),
    number<&Config::replica_announce_port>("replica-announce-port", kPlain, 0, kPort,
                                           "port that a replica tells its primary", "slave-announce-port"),
    yes_no<&Config::replica_announced>("replica-announced", kPlain, "shown in INFO for Sentinel-like tools"),
    yes_no<&Config::replica_ignore_maxmemory>("replica-ignore-maxmemory", kIneffective,
                                              "replicas never evict by themselves", "slave-ignore-maxmemory"),
    special("repl-backlog-size", Kind::kMemory, kPlain, fields::read_backlog_size,
            fields::print_number<&Config::repl_backlog_size>,
            "bytes of writes kept for replicas that reconnect, at most 8gb", 1, kAny),
    number<&Config::repl_backlog_ttl>("repl-backlog-ttl", kIneffective, 0, kInt,
                                      "the backlog is kept without replicas"),
    yes_no<&Config::repl_assume_field_expiry>(
        "repl-assume-field-expiry", kPlain,
        "replicas that tell no version know hash fields that expire, as Redis 7.4 does"),
    number<&Config::repl_timeout>("repl-timeout", kPlain, 1, kInt, "seconds of silence that end a replication link"),
    number<&Config::repl_ping_replica_period>("repl-ping-replica-period", kPlain, 1, kInt,
                                              "seconds between a primary's pings to replicas",
                                              "repl-ping-slave-period"),
    number<&Config::repl_diskless_sync_delay>("repl-diskless-sync-delay", kIneffective, 0, kInt,
                                              "a full sync starts at once"),
    number<&Config::repl_diskless_sync_max_replicas>("repl-diskless-sync-max-replicas", kIneffective, 0, kInt,
                                                     "a full sync starts at once"),
    yes_no<&Config::repl_disable_tcp_nodelay>("repl-disable-tcp-nodelay", kIneffective,
                                              "replication links send without delay"),
    one_of<&Config::acknowledge>("acknowledge", kPlain, "primary, replica, auto",
                                 "replica: a reply waits until each replica that can be elected has the write. auto: "
                                 "replica, unless a member runs another server or an older release"),
    yes_no<&Config::linearizable_reads>("linearizable-reads", kPlain,
                                        "a read waits until the in-sync replicas confirm their primary"),
    number<&Config::min_replicas_to_write>("min-replicas-to-write", kPlain, 0, kInt,
                                           "writes are refused with fewer good replicas", "min-slaves-to-write"),
    number<&Config::min_replicas_max_lag>("min-replicas-max-lag", kPlain, 0, kInt,
                                          "seconds since its last answer that a good replica may have",
                                          "min-slaves-max-lag"),
    unused("repl-diskless-sync", Kind::kBool, "yes", "a full sync is always streamed"),
    unused("repl-diskless-load", Kind::kEnum, "disabled", "a full sync is always loaded as it arrives",
           "disabled, on-empty-db, swapdb"),
    unused("replica-ignore-disk-write-errors", Kind::kBool, "no", "a replica with a failing disk always goes on"),
    unused("propagation-error-behavior", Kind::kEnum, "ignore", "a replica that fails to apply a write syncs anew",
           "ignore, panic, panic-on-replicas"),
    unused("dual-channel-replication-enabled", Kind::kBool, "no", "a full sync uses one connection"),
    unused("replica-full-sync-buffer-limit", Kind::kString, "0", "a full sync uses one connection"),
    unused("rdb-version-check", Kind::kEnum, "strict", "an unknown version is always refused", "strict, relaxed"),
    only("import-mode", "no", "a primary always expires its keys", kPlain),
    unused("rdb-del-sync-files", Kind::kBool, "no", "a full sync leaves no files"),
    unused("sanitize-dump-payload", Kind::kEnum, "no", "what is received is always checked", "no, yes, clients"),

    // Memory.
    memory<&Config::maxmemory>("maxmemory", kPlain, 0, kAny,
                               "limit of data; 0: none; default: three quarters of the container's limit"),
    memory<&Config::memory_limit>("memory-limit", kPlain, 0, kAny,
                                  "limit of the whole process, if lower than the container's; 0: the container's"),
    one_of<&Config::maxmemory_policy>("maxmemory-policy", kPlain,
                                      "volatile-lru, volatile-lfu, volatile-random, volatile-ttl, allkeys-lru, "
                                      "allkeys-lfu, allkeys-random, noeviction",
                                      "what is evicted at the limit"),
    number<&Config::maxmemory_samples>("maxmemory-samples", kPlain, 1, kInt, "keys compared for one eviction"),
    number<&Config::maxmemory_eviction_tenacity>("maxmemory-eviction-tenacity", kPlain, 0, 100,
                                                 "how long one round of eviction may take; 100: to its end"),
    number<&Config::lfu_log_factor>("lfu-log-factor", kPlain, 0, kInt, "how slowly use counters grow"),
    number<&Config::lfu_decay_time>("lfu-decay-time", kPlain, 0, kInt, "minutes after which use counters shrink"),
    yes_no<&Config::lazyfree_lazy_eviction>("lazyfree-lazy-eviction", kPlain, "evicted values are freed later"),
    yes_no<&Config::lazyfree_lazy_expire>("lazyfree-lazy-expire", kPlain, "expired values are freed later"),
    yes_no<&Config::lazyfree_lazy_server_del>("lazyfree-lazy-server-del", kPlain, "replaced values are freed later"),
    yes_no<&Config::lazyfree_lazy_user_del>("lazyfree-lazy-user-del", kIneffective,
                                            "DEL frees large values later, as UNLINK does"),
    yes_no<&Config::lazyfree_lazy_user_flush>("lazyfree-lazy-user-flush", kPlain, "FLUSHALL frees like ASYNC"),
    yes_no<&Config::replica_lazy_flush>("replica-lazy-flush", kIneffective, "the old data is always freed later",
                                        "slave-lazy-flush"),
    yes_no<&Config::activedefrag>(
        "activedefrag", kPlain,
        "compaction of memory that deleted keys left in pieces; here the default, as it costs little"),
    number<&Config::active_defrag_cycle_max>("active-defrag-cycle-max", kPlain, 1, 99,
                                             "percent of the time for compaction, most"),
    number<&Config::active_defrag_cycle_min>("active-defrag-cycle-min", kPlain, 1, 99,
                                             "percent of the time for compaction, least"),
    memory<&Config::active_defrag_ignore_bytes>("active-defrag-ignore-bytes", kPlain, 1, kAny,
                                                "holes in memory that are left alone"),
    number<&Config::active_defrag_max_scan_fields>("active-defrag-max-scan-fields", kPlain, 1, kAny,
                                                   "elements of the largest value whose parts are moved"),
    number<&Config::active_defrag_threshold_lower>("active-defrag-threshold-lower", kPlain, 0, 1000,
                                                   "percent of holes at which compaction starts"),
    number<&Config::active_defrag_threshold_upper>("active-defrag-threshold-upper", kPlain, 0, 1000,
                                                   "percent of holes at which compaction works hardest"),
    unused("active-defrag-cycle-us", Kind::kInteger, "500", kOwnPace),
    unused("activerehashing", Kind::kBool, "yes", kOwnTables),
    unused("jemalloc-bg-thread", Kind::kBool, "yes", kOwnTables),

    // Encodings.
    number<&Config::hash_max_listpack_entries>("hash-max-listpack-entries", kPlain, 0, kAny, "fields of a packed hash",
                                               "hash-max-ziplist-entries"),
    memory<&Config::hash_max_listpack_value>("hash-max-listpack-value", kPlain, 0, kAny,
                                             "longest field or value of a packed hash", "hash-max-ziplist-value"),
    number<&Config::zset_max_listpack_entries>("zset-max-listpack-entries", kPlain, 0, kAny,
                                               "members of a packed sorted set", "zset-max-ziplist-entries"),
    memory<&Config::zset_max_listpack_value>("zset-max-listpack-value", kPlain, 0, kAny,
                                             "longest member of a packed sorted set", "zset-max-ziplist-value"),
    number<&Config::set_max_intset_entries>("set-max-intset-entries", kPlain, 0, kAny,
                                            "members of a packed set of integers"),
    number<&Config::set_max_listpack_entries>("set-max-listpack-entries", kPlain, 0, kAny, "members of a packed set"),
    memory<&Config::set_max_listpack_value>("set-max-listpack-value", kPlain, 0, kAny,
                                            "longest member of a packed set"),
    number<&Config::list_max_listpack_size>("list-max-listpack-size", kPlain, std::numeric_limits<int32_t>::min(), kInt,
                                            "elements of a list node, or -1 to -5 for 4 to 64 KiB",
                                            "list-max-ziplist-size"),
    number<&Config::list_compress_depth>("list-compress-depth", kIneffective, 0, kInt, "lists are not compressed"),
    memory<&Config::hll_sparse_max_bytes>("hll-sparse-max-bytes", kPlain, 0, kAny,
                                          "size at which a HyperLogLog becomes dense"),
    memory<&Config::stream_node_max_bytes>("stream-node-max-bytes", kPlain, 0, kAny, "size of a stream node"),
    number<&Config::stream_node_max_entries>("stream-node-max-entries", kPlain, 0, kAny, "entries of a stream node"),

    // Time series.
    number<&Config::ts_retention_policy>("ts-retention-policy", kPlain, 0, kAny,
                                         "default retention of a time series, in milliseconds; 0: it keeps all samples"),
    special("ts-chunk-size-bytes", Kind::kInteger, kPlain, fields::read_series_chunk_size,
            fields::print_number<&Config::ts_chunk_size_bytes>, "default CHUNK_SIZE of a time series", 48, kMiB),
    one_of<&Config::ts_encoding>("ts-encoding", kPlain, "compressed, uncompressed", "default ENCODING of a time series"),
    one_of<&Config::ts_duplicate_policy>("ts-duplicate-policy", kPlain, "block, last, first, min, max, sum",
                                         "default DUPLICATE_POLICY of a time series"),
    number<&Config::ts_ignore_max_time_diff>("ts-ignore-max-time-diff", kPlain, 0, kAny,
                                             "default of the first limit of IGNORE, in milliseconds"),
    special("ts-ignore-max-val-diff", Kind::kString, kPlain, fields::read_ignored_difference,
            fields::print_ignored_difference, "default of the second limit of IGNORE"),
    special("ts-compaction-policy", Kind::kString, kPlain, fields::read_compaction_policy,
            fields::print_string<&Config::ts_compaction_policy>,
            "compaction rules of a time series that its first sample makes, such as max:1M:1d;avg:1h:30d"),
    unused("ts-num-threads", Kind::kInteger, "3", "the workers run the queries of time series"),

    // Bloom filters.
    special("bf-error-rate", Kind::kString, kPlain, fields::read_bloom_error_rate, fields::print_bloom_error_rate,
            "default rate of false positives of a Bloom filter, above 0 and below 1"),
    number<&Config::bf_initial_size>("bf-initial-size", kPlain, 1, 1 << 30, "default capacity of a Bloom filter"),
    number<&Config::bf_expansion_factor>("bf-expansion-factor", kPlain, 0, 1 << 15,
                                         "default factor by which a full Bloom filter grows; 0: it does not grow"),

    // Cuckoo filters.
    number<&Config::cf_initial_size>("cf-initial-size", kPlain, 2, 1 << 30, "default capacity of a cuckoo filter"),
    number<&Config::cf_bucket_size>("cf-bucket-size", kPlain, 1, 255, "default items in a bucket of a cuckoo filter"),
    number<&Config::cf_max_iterations>("cf-max-iterations", kPlain, 1, 65535,
                                       "default limit of the items that a cuckoo filter moves for a new one"),
    number<&Config::cf_expansion_factor>("cf-expansion-factor", kPlain, 0, 1 << 15,
                                         "default factor by which a full cuckoo filter grows; 0: it does not grow"),
    number<&Config::cf_max_expansions>("cf-max-expansions", kPlain, 1, 1 << 16,
                                       "tables at which a cuckoo filter takes no further item"),

    // Work and observation.
    special("hz", Kind::kInteger, kPlain, fields::read_hz, fields::print_number<&Config::hz>,
            "background rounds a second, kept within 1 to 500", 0, kInt),
    unused("dynamic-hz", Kind::kBool, "yes", "background work is paced by itself"),
    number<&Config::active_expire_effort>("active-expire-effort", kIneffective, 1, 10,
                                          "the cycle finds what is due, and takes up to a quarter of the time"),
    number<&Config::slowlog_log_slower_than>("slowlog-log-slower-than", kPlain, -1, kAny,
                                             "microseconds from which a command is logged as slow; -1: none",
                                             "commandlog-execution-slower-than"),
    number<&Config::slowlog_max_len>("slowlog-max-len", kPlain, 0, kAny, "slow commands kept",
                                     "commandlog-slow-execution-max-len"),
    number<&Config::commandlog_request_larger_than>("commandlog-request-larger-than", kPlain, -1, kAny,
                                                    "bytes from which COMMANDLOG keeps a request; -1: none"),
    number<&Config::commandlog_large_request_max_len>("commandlog-large-request-max-len", kPlain, 0, kAny,
                                                      "large requests kept"),
    number<&Config::commandlog_reply_larger_than>("commandlog-reply-larger-than", kPlain, -1, kAny,
                                                  "bytes of a reply from which COMMANDLOG keeps its request; -1: none"),
    number<&Config::commandlog_large_reply_max_len>("commandlog-large-reply-max-len", kPlain, 0, kAny,
                                                    "requests with large replies kept"),
    number<&Config::latency_monitor_threshold>("latency-monitor-threshold", kPlain, 0, kInt,
                                               "milliseconds from which LATENCY records an event; 0: off"),
    number<&Config::metrics_key_names>("metrics-key-names", kPlain, 0, 16,
                                       "hot and big keys that each of their metrics names; 0: none"),
    yes_no<&Config::latency_tracking>("latency-tracking", kPlain, "latency percentiles for each command"),
    special("latency-tracking-info-percentiles", Kind::kList, kManyArguments, fields::read_percentiles,
            fields::print_percentiles, "percentiles shown by INFO latencystats"),
    special("notify-keyspace-events", Kind::kString, kPlain, fields::read_notify_events, fields::print_notify_events,
            "classes of keyspace events that are published"),
    number<&Config::busy_reply_threshold>("busy-reply-threshold", kPlain, 0, kInt,
                                          "milliseconds after which a script counts as busy", "lua-time-limit"),

    // Data files.
    special("save", Kind::kList, kManyArguments | kRepeatable | kReplaceable, fields::read_save, fields::print_save,
            "pairs of seconds and writes after which the snapshot file is saved; \"\": never"),
    yes_no<&Config::appendonly>("appendonly", kReplaceable,
                                "write every change to the append-only file (AOF); without this line, yes unless save is set"),
    file_name<&Config::dbfilename>("dbfilename", kProtected, "name of the snapshot file in dir"),
    yes_no<&Config::stop_writes_on_bgsave_error>("stop-writes-on-bgsave-error", kPlain,
                                                 "with save points, refuse writes while saving fails"),
    yes_no<&Config::rdbcompression>("rdbcompression", kPlain,
                                    "compress strings in the snapshot file and the AOF's base"),
    yes_no<&Config::rdbchecksum>("rdbchecksum", kImmutable, "end the snapshot file and the AOF's base with a checksum"),
    unused("rdb-save-incremental-fsync", Kind::kBool, "yes", kAlwaysInSteps),
    file_name<&Config::appendfilename>("appendfilename", kImmutable, "how the names of the AOF's files begin"),
    file_name<&Config::appenddirname>("appenddirname", kImmutable, "name of the AOF's directory in dir"),
    one_of<&Config::appendfsync>("appendfsync", kPlain, "everysec, always, no, auto",
                                 "when the AOF is synced. auto: before each reply, unless an in-sync replica runs on "
                                 "another machine. With a line for appendonly, the default is everysec"),
    yes_no<&Config::assume_separate_machines>("assume-separate-machines", kPlain,
                                              "for tests: appendfsync auto ignores that nodes share a kernel"),
    unused("no-appendfsync-on-rewrite", Kind::kBool, "no", "appendfsync also holds during a rewrite"),
    number<&Config::auto_aof_rewrite_percentage>("auto-aof-rewrite-percentage", kPlain, 0, kInt,
                                                 "rewrite the AOF when it has outgrown its base by so much; 0: never"),
    memory<&Config::auto_aof_rewrite_min_size>("auto-aof-rewrite-min-size", kPlain, 0, kAny,
                                               "a smaller AOF is not rewritten for its growth"),
    yes_no<&Config::aof_load_truncated>("aof-load-truncated", kPlain, "load an AOF whose last command is torn"),
    yes_no<&Config::aof_load_wrong_checksum>("aof-load-wrong-checksum", kPlain,
                                             "load an AOF with a wrong checksum, as after an edit"),
    unused("aof-load-corrupt-tail-max-size", Kind::kInteger, "0", "a damaged AOF is never cut at the start"),
    unused("aof-use-rdb-preamble", Kind::kBool, "yes", "the base is always written as an RDB"),
    yes_no<&Config::aof_timestamp_enabled>("aof-timestamp-enabled", kPlain, "write the time into the AOF"),
    number<&Config::set_aside_copies>("set-aside-copies", kPlain, 0, 1000,
                                      "whole copies that a node keeps in `set-aside` before a full sync replaces "
                                      "them; 0 also keeps no tails"),
    number<&Config::set_aside_max_age>("set-aside-max-age", kPlain, 1, kInt,
                                       "seconds after which a node removes a file from `set-aside`"),
    memory<&Config::set_aside_max_bytes>("set-aside-max-bytes", kPlain, 0, kAny,
                                         "size of all files in `set-aside`; 0: a third of the file system"),
    unused("aof-rewrite-incremental-fsync", Kind::kBool, "yes", kAlwaysInSteps),
    unused("aof-disable-auto-gc", Kind::kBool, "no", "a rewrite always removes the files that it replaces", "",
           kHidden),

    // Operation.
    text<&Config::admin_socket>("admin-socket", kImmutable,
                                "Unix socket of the admin service, relative to dir; \"\": none; default: named after a "
                                "cluster-config-file that is not nodes.conf"),
    number<&Config::admin_port>("admin-port", kImmutable, 0, kPort, "admin service over mutual TLS; 0: off"),
    text<&Config::admin_tls_cert_file>("admin-tls-cert-file", kImmutable, "certificate of the admin service (PEM)"),
    text<&Config::admin_tls_key_file>("admin-tls-key-file", kImmutable, "its private key (PEM)"),
    text<&Config::admin_tls_ca_cert_file>("admin-tls-ca-cert-file", kImmutable,
                                          "authority that signs the operator's certificate (PEM)"),
    text<&Config::live_settings_file>("live-settings-file", kImmutable,
                                      "directives, users and certificates that an operator changes; read last"),
    yes_no<&Config::await_data>("await-data", kPlain,
                                "keys are served only while a restore or an import vouches for them"),
    number<&Config::metrics_port>("metrics-port", kImmutable, 0, kPort, "Prometheus endpoint; 0: off; usually 9121"),
    number<&Config::health_port>("health-port", kImmutable, 0, kPort, "health endpoint; 0: off; usually 9122"),
};

// Directives of Redis that are refused, with what to do instead.
struct Refused {
  std::string_view name;
  std::string_view why;
};
constexpr Refused kRefused[] = {
    {"loadmodule", "there are no modules"},
    {"rename-command", "commands cannot be renamed"},
    {"replicaof", "not allowed in cluster mode; use CLUSTER REPLICATE"},
    {"slaveof", "not allowed in cluster mode; use CLUSTER REPLICATE"},
    {"sentinel", "the cluster fails over by itself"},
};

// Redis 7 reads them from files of the versions before it.
constexpr std::string_view kObsolete[] = {"list-max-ziplist-entries", "list-max-ziplist-value",
                                          "lua-replicate-commands"};

// It sorts the names, since comparing all pairs takes more steps than clang allows a constant expression.
constexpr bool well_formed() {
  std::array<std::string_view, 2 * std::size(kDirectives)> names;
  auto end = names.begin();
  for (const Directive& d : kDirectives) {
    if (d.name.empty() || d.help.empty() || d.min > d.max) return false;
    if ((d.kind == Kind::kEnum) != !d.choices.empty()) return false;
    *end++ = d.name;
    if (!d.alias.empty()) *end++ = d.alias;
  }
  std::sort(names.begin(), end);
  return std::adjacent_find(names.begin(), end) == end;
}
static_assert(well_formed(), "names are unique, ranges and helps are there");

}  // namespace

std::span<const Directive> directives() {
  return kDirectives;
}

const Directive* find_directive(std::string_view name) {
  if (name.empty()) return nullptr;
  for (const Directive& d : kDirectives) {
    if (equal_ignoring_case(d.name, name) || equal_ignoring_case(d.alias, name)) return &d;
  }
  return nullptr;
}

bool is_obsolete(std::string_view name) {
  return std::ranges::any_of(kObsolete, [&](std::string_view o) { return equal_ignoring_case(o, name); });
}

std::string_view refusal(std::string_view name) {
  for (const Refused& r : kRefused) {
    if (equal_ignoring_case(r.name, name)) return r.why;
  }
  return {};
}

std::string_view nearest_directive(std::string_view name) {
  std::vector<std::string_view> names;
  for (const Directive& d : kDirectives) names.push_back(d.name);
  return nearest_word(name, names);
}

}  // namespace guccho::config
