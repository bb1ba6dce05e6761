// Everything that INFO, CLUSTER INFO and Prometheus print, as plain values at one moment. The workers' part is summed
// by add_worker(); the rest is filled by the runtime, which alone knows sockets, files, the system and the cluster
// view.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "node/metrics/counter.h"
#include "node/metrics/incomplete.h"
#include "node/metrics/worker_stats.h"

namespace guccho::metrics {

struct ServerPart {
  std::string version;  // guccho's own
  std::string redis_version;
  std::string build_id;
  std::string os;
  std::string gcc_version;
  std::string run_id;
  std::string executable;
  std::string config_file;
  std::string supervised = "no";
  std::string zone;
  std::vector<std::string> listeners;  // "name=tcp,bind=*,port=6379", printed as listener0, listener1, ...
  uint64_t search_indexes = 0;
  uint64_t search_cursors = 0;
  uint64_t process_id = 0;
  uint64_t tcp_port = 0;
  uint64_t server_time_usec = 0;
  uint64_t uptime_seconds = 0;
  uint64_t hz = 10;
  uint64_t worker_threads = 1;
  uint64_t slowest_worker_turn_age_millis = 0;  // how long ago the least lively worker's loop turned
};

// When the first certificate of a file that is in use ends.
struct Certificate {
  std::string use;             // server, client, ca, admin
  int64_t expiry_seconds = 0;  // since 1970
};

struct TlsPart {
  std::vector<Certificate> certificates;
  uint64_t handshake_failures = 0;
};

struct PausePart {
  std::string_view reason = "none";
  std::string_view actions = "none";  // or write, all
  int64_t millis_left = 0;
};

// The resident memory by its parts, in bytes. Each part is counted by its owner; docs/memory.md describes them.
struct MemoryAccount {
  uint64_t data = 0;
  uint64_t fragmentation = 0;
  uint64_t clients = 0;
  uint64_t subscriptions = 0;  // of `clients`. They last, so they lower the room for data
  uint64_t replication = 0;
  uint64_t snapshots = 0;
  uint64_t loads = 0;
  uint64_t scripts = 0;
  uint64_t queues = 0;
  uint64_t threads = 0;
  uint64_t program = 0;
  uint64_t other = 0;
  uint64_t total() const {
    return data + fragmentation + clients + replication + snapshots + loads + scripts + queues + threads + program + other;
  }

  uint64_t outside_heap = 0;  // of the total, the bytes that did not come from malloc
  uint64_t kernel = 0;        // beside the total
  uint64_t limit = 0;
  uint64_t data_limit = 0;
  uint64_t pressure = 0;
};

struct MemoryPart {
  MemoryAccount account;
  uint64_t startup = 0;
  uint64_t rss = 0;
  uint64_t allocator_allocated = 0;  // bytes handed out by the allocators, slabs included
  uint64_t allocator_active = 0;
  uint64_t allocator_resident = 0;
  uint64_t peak = 0;  // greatest used() seen
  uint64_t total_system = 0;
  uint64_t maxmemory = 0;
  std::string maxmemory_policy = "noeviction";
  std::string allocator;
  uint64_t cluster_links = 0;
  uint64_t replication_backlog = 0;
};

// Saves of the snapshot file, or rewrites of the AOF.
struct FileJob {
  bool in_progress = false;
  int64_t current_seconds = -1;
  int64_t last_seconds = -1;
  uint64_t count = 0;
  uint64_t failures = 0;  // in a row
  std::string error;      // of the last one
};

// Data that a full sync or a loss of slots would have destroyed.
struct SetAsideFile {
  std::string path;
  bool is_tail = false;  // commands after a fork; otherwise a snapshot
  uint64_t bytes = 0;
  uint64_t age_seconds = 0;
};

struct PersistencePart {
  bool loading = false;
  uint64_t load_began_millis = 0;  // since 1970
  uint64_t bytes_to_load = 0;      // 0 once the files are loaded
  uint64_t bytes_loaded = 0;
  uint64_t last_load_keys_loaded = 0;
  uint64_t rdb_changes_since_last_save = 0;
  uint64_t rdb_last_save_time = 0;  // seconds since 1970
  FileJob save;
  FileJob rewrite;
  bool rewrite_scheduled = false;
  uint64_t keys_to_save = 0;
  uint64_t keys_saved = 0;
  bool aof_enabled = false;
  bool aof_write_failed = false;
  uint64_t aof_size = 0;
  uint64_t aof_base_size = 0;
  uint64_t aof_unwritten = 0;
  uint64_t aof_delayed_syncs = 0;
  std::string error;  // why files that the configuration asks for are not written
  std::vector<SetAsideFile> set_aside;
};

struct ReplicaLine {
  std::string ip;
  uint64_t port = 0;
  std::string state;  // wait_bgsave, send_bulk, online
  int64_t offset = 0;
  int64_t lag_seconds = -1;  // since its last acknowledgement
};

struct ReplicationPart {
  bool is_replica = false;
  // Of a replica.
  std::string master_host;
  uint64_t master_port = 0;
  bool master_link_up = false;
  int64_t master_last_io_seconds = -1;
  bool sync_in_progress = false;
  int64_t replica_read_offset = 0;
  int64_t replica_offset = 0;
  uint64_t link_down_seconds = 0;
  uint64_t sync_total_bytes = 0;
  uint64_t sync_read_bytes = 0;
  uint64_t sync_last_io_seconds = 0;
  uint64_t priority = 100;
  bool read_only = true;
  bool announced = true;
  // Of both.
  std::vector<ReplicaLine> replicas;
  uint64_t min_replicas_to_write = 0;
  uint64_t good_replicas = 0;
  std::string failover_state = "no-failover";
  std::string replid;
  std::string replid2 = "0000000000000000000000000000000000000000";
  int64_t offset = 0;
  int64_t second_offset = -1;
  bool backlog_active = false;
  uint64_t backlog_size = 0;
  int64_t backlog_first_offset = 0;
  uint64_t backlog_length = 0;
  bool diverged = false;
  uint64_t divergences = 0;
  std::string sync_error;
  uint64_t full_syncs = 0;
  uint64_t partial_syncs_ok = 0;
  uint64_t partial_syncs_refused = 0;
  uint64_t waiters = 0;         // clients in WAIT or WAITAOF
  uint64_t bytes_received = 0;  // from the primary
  uint64_t bytes_sent = 0;      // to replicas
  uint64_t buffer_bytes = 0;    // that wait for replicas beside the log
};

struct CpuPart {  // microseconds
  uint64_t sys = 0;
  uint64_t user = 0;
  uint64_t sys_children = 0;
  uint64_t user_children = 0;
  uint64_t sys_main_thread = 0;
  uint64_t user_main_thread = 0;
};

struct BusMessages {
  std::string type;  // "ping", "pong", "fail", ... as CLUSTER INFO names them
  uint64_t sent = 0;
  uint64_t received = 0;
};

struct ClusterPart {
  bool state_ok = false;
  bool lone = false;  // the node serves all keys and was never in a cluster
  uint64_t slots_assigned = 0;
  uint64_t slots_ok = 0;
  uint64_t slots_pfail = 0;
  uint64_t slots_fail = 0;
  uint64_t known_nodes = 0;
  uint64_t size = 0;
  uint64_t current_epoch = 0;
  uint64_t my_epoch = 0;
  std::vector<BusMessages> messages;
  uint64_t links_buffer_limit_exceeded = 0;
  uint64_t links = 0;            // open bus connections
  uint64_t packets_dropped = 0;  // malformed or from strangers
  uint64_t failovers = 0;        // this node became primary by election, manual or takeover
  uint64_t elections_started = 0;
  uint64_t elections_won = 0;
  uint64_t votes = 0;       // that this node gave
  uint64_t suspicions = 0;  // that this node began to have
  uint64_t absences = 0;    // of this node: it stood still
  bool state_not_saved = false;
  std::string_view bus_protection;
  uint64_t members_without_proof = 0;
  uint64_t members_with_other_settings = 0;
  uint64_t electorate_size = 0;
  std::string_view voters_rule;
  bool is_voter = false;
  std::string shard_waits;
  uint64_t data_generation = 0;
  std::string node_id;
  std::string shard_id;
  uint64_t slots_owned = 0;
  uint64_t slots_migrating = 0;
  uint64_t slots_importing = 0;
  bool awaiting_data = false;  // see cluster::DownReason::kAwaitingTakeover
  bool intake_partial = false;
  bool refuses_json = false;  // since a replica cannot read it
  bool refuses_bloom = false;
  bool refuses_sketches = false;
  bool refuses_field_expiry = false;
  std::string acknowledge_mode;
  std::string acknowledge_fallback;
  bool syncs_replies = false;
  uint64_t acknowledge_copies = 0;
  std::string acknowledge_members;
  bool acknowledge_member = false;
  uint64_t unacknowledged_bytes = 0;
  bool intake_marked = false;
  double follow_lag_seconds = 0;
  double archive_age_seconds = -1;  // negative: no archiver has reported a checkpoint
};

// Rates over the last 1.6 s; see rate.h.
struct RatesPart {
  uint64_t commands = 0;
  double input_kbps = 0;
  double output_kbps = 0;
  double repl_input_kbps = 0;
  double repl_output_kbps = 0;
  uint64_t loop_turns = 0;
};

struct DatabasePart {
  uint64_t keys = 0;
  uint64_t expiring = 0;
  uint64_t timed_hashes = 0;  // with fields that expire
  uint64_t average_ttl_millis = 0;

  void add(const DatabasePart& more);
};

struct CommandTotals {
  std::string name;  // "get", "config|set"
  uint64_t calls = 0;
  uint64_t nanos = 0;
  uint64_t rejected = 0;
  uint64_t failed = 0;
  uint64_t cross_slot = 0;
  HistogramTotals latency;
};

// Sums over workers; names as in WorkerStats.
struct WorkerTotals {
  uint64_t connections_received = 0, connections_rejected = 0;
  uint64_t net_input_bytes = 0, net_output_bytes = 0;
  uint64_t reads = 0, writes = 0, query_limit_disconnections = 0, output_limit_disconnections = 0;
  uint64_t protocol_errors = 0;
  uint64_t commands_processed = 0, keyspace_hits = 0, keyspace_misses = 0;
  uint64_t expired_fields = 0;
  uint64_t expired_keys = 0, expire_cycle_nanos = 0, expire_time_cap_reached = 0, evicted_keys = 0, auth_failures = 0;
  uint64_t evicted_clients = 0;
  uint64_t defrag_hits = 0, defrag_misses = 0, defrag_key_hits = 0, defrag_key_misses = 0, defrag_nanos = 0;
  uint64_t defrag_effort = 0;
  uint64_t denied_commands = 0, denied_keys = 0, denied_channels = 0;
  uint64_t redirects_moved = 0, redirects_ask = 0;
  uint64_t errors = 0;
  std::map<std::string, uint64_t, std::less<>> errors_by_prefix;
  uint64_t handover_batches = 0, partition_waits = 0, partition_wait_nanos = 0;
  uint64_t memory_waits = 0, memory_refusals = 0;
  uint64_t exclusive_sections = 0, exclusive_nanos = 0;
  HistogramTotals exclusive_latency;
  uint64_t router_spans = 0, router_lock_conflicts = 0, locks_ended = 0, transaction_commits = 0;
  uint64_t aborts_conflict = 0, aborts_lock_lost = 0, aborts_misprediction = 0, aborts_refused = 0, aborts_limit = 0,
           aborts_killed = 0;
  uint64_t router_commands = 0, router_waits = 0, router_retries = 0, router_timeouts = 0, router_uncertain = 0;
  uint64_t router_repeated_reads = 0;
  uint64_t loop_turns = 0, loop_busy_nanos = 0, loop_command_nanos = 0;
  HistogramTotals loop_latency, loop_cpu;
  uint64_t loop_cpu_max_nanos = 0;
  uint64_t connected_clients = 0, blocked_clients = 0, pubsub_clients = 0, watching_clients = 0;
  uint64_t clients_with_timeout = 0;
  uint64_t eval_memory = 0, function_memory = 0;
  uint64_t forwarded_blocked_clients = 0, blocking_keys = 0, blocking_keys_when_gone = 0;
  uint64_t watched_keys = 0, max_input_buffer = 0, max_output_buffer = 0;
  uint64_t client_buffer_bytes = 0;
  uint64_t keys = 0;
  uint64_t store_bytes = 0, store_payload_bytes = 0, lazyfree_pending = 0, lazyfreed_objects = 0;
  uint64_t search_documents = 0, search_bytes = 0, search_vector_backlog = 0, search_builds = 0;
  uint64_t search_builds_without_memory = 0, search_retries = 0, search_timeouts = 0;
};

struct PubsubPart {
  uint64_t channels = 0, patterns = 0, shard_channels = 0;
};

// Interpreters are the workers' (WorkerTotals).
struct ScriptsPart {
  uint64_t cached = 0;  // scripts of EVAL
  uint64_t cached_bytes = 0;
  uint64_t evicted = 0;
  uint64_t libraries = 0;
  uint64_t functions = 0;
  uint64_t library_bytes = 0;
};

// Client-side caching.
struct TransactionsPart {
  uint64_t in_doubt = 0, decisions = 0;
};

struct TrackingPart {
  uint64_t clients = 0, keys = 0, items = 0, prefixes = 0;
};

struct ListedKey {
  std::string name;
  uint16_t database = 0;
  uint64_t amount = 0;
};

// Each list has the greatest amount first.
struct KeyListsPart {
  size_t named = 0;  // the directive metrics-key-names
  std::vector<ListedKey> calls, cpu_micros, net_bytes, memory_bytes;
};

struct Snapshot {
  std::vector<IncompleteReason> incomplete;
  KeyListsPart key_lists;
  ServerPart server;
  TlsPart tls;
  PausePart pause;
  ScriptsPart scripts;
  PubsubPart pubsub;
  TrackingPart tracking;
  TransactionsPart transactions;
  uint64_t maxclients = 0;
  MemoryPart memory;
  PersistencePart persistence;
  ReplicationPart replication;
  CpuPart cpu;
  ClusterPart cluster;
  RatesPart rates;
  WorkerTotals workers;
  std::map<uint64_t, DatabasePart> databases = {{0, {}}};  // by number
  bool standalone = false;                                 // see standalone.h
  std::vector<CommandTotals> commands;  // by command index; those never called are not printed
  std::vector<double> latency_percentiles = {50, 99, 99.9};
  bool latency_tracking = true;

  // What maxmemory limits: tables, keys and values. Buffers of clients and the replication log have limits of their
  // own.
  uint64_t used_memory() const { return memory.allocator_allocated; }
  // Client libraries choose by this whether they treat the server as one of a cluster.
  const char* mode() const { return standalone || cluster.lone ? "standalone" : "cluster"; }
};

// Adds one worker's numbers. `command_names` by command index; all workers are given the same ones.
void add_worker(Snapshot& snapshot, const WorkerStats& stats, const std::vector<std::string>& command_names);
// The same without the histograms and the commands.
void add_worker_counters(Snapshot& snapshot, const WorkerStats& stats);

}  // namespace guccho::metrics
