// What the node offers to commands that are about more than keys: cluster, configuration, clients, replication,
// process. Implemented by the runtime; unit tests implement what they need.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "node/acl/log.h"
#include "node/acl/users.h"
#include "node/base/archiver_report.h"
#include "node/base/result.h"
#include "node/base/types.h"
#include "node/cluster/events.h"
#include "node/commands/context.h"
#include "node/commands/server/command_log.h"
#include "node/commands/server/latency.h"
#include "node/commands/session.h"
#include "node/commands/traits.h"
#include "node/timelines/history.h"

namespace guccho::cluster {
struct View;
}  // namespace guccho::cluster

namespace guccho::hotkeys {
class HotKeys;
}

namespace guccho::store {
class Keyspace;
}

namespace guccho::scripting {
class ScriptCache;
class Catalog;
class BusyScripts;
}  // namespace guccho::scripting

namespace guccho::commands {

class Intake;
class SearchHost;

struct alignas(uint64_t) ShutdownOptions {  // kept in an atomic
  bool save = false;
  bool nosave = false;
  bool now = false;    // do not wait for lagging replicas
  bool force = false;  // ignore errors of saving
  bool safe = false;   // go on serving if no replica takes the slots over
  bool failover = false;  // hand over also with `now` or `force`
};

// What ROLE, INFO replication and WAIT are made from.
struct ReplicaLink {
  std::string ip;
  uint16_t port = 0;
  bool online = false;  // false: full sync in progress
  ReplOffset acknowledged{};
  ReplOffset in_file{};  // as far as it said to have written its append-only file, 0 when it has none
  Millis lag{};
};

// What a replica must have done with the writes that WAIT or WAITAOF waits for.
enum class Acknowledged : uint8_t { kApplied, kInFile, kInFileHereToo };

// What became of an order to write a file.
enum class FileOrder : uint8_t { kStarted, kScheduled, kAlreadyRuns };

// MIGRATE: keys of one slot of this node, to be carried to another server.
struct Migration {
  std::string host;
  uint16_t port = 0;
  Slot slot;
  std::vector<std::string> keys;
  Database from = {};
  int64_t database = 0;  // over there
  Millis timeout{1000};  // for how long the other server may be silent
  bool copy = false;     // the keys stay here, too
  bool replace = false;  // keys of these names over there are overwritten
  std::optional<std::string> user;
  std::optional<std::string> password;
};

// CLUSTER IMPORTSLOTS: slots that move here as a whole, by the order of their owner.
struct SlotImport {
  enum class Step : uint8_t {
    // From the source to the target (cluster/move_protocol.h).
    kOpen,  // `number` is the source's config epoch
    kSave,
    kSync,
    kPrepare,  // `number` keys have been sent
    kDone,
    kAbort,
    // From the target to a replica: `token` is the replication ID, and `number` an offset.
    kHave,  // the data and the AOF reach that far
    kKeep,  // so does the snapshot file
    // The switch without a confirmation, for clusters with members of other servers.
    kBegin,  // take copies of their keys
    kClaim,  // all are here: own the slots
    kEnd     // no more; says whether they were claimed
  };
  Step step = Step::kBegin;
  NodeId from;
  std::string token;  // of the move
  SlotSet slots;
  Millis patience{0};  // a step that waits answers TRYAGAIN after so long
  int64_t number = 0;
};

// One part of CLUSTER MIGRATESLOTS.
struct SlotExport {
  SlotSet slots;
  NodeId target;
};

// One entry of CLUSTER GETSLOTMIGRATIONS.
struct SlotMigration {
  std::string name;
  bool is_import = false;
  SlotSet slots;
  NodeId source;
  NodeId target;
  UnixMillis created{};
  UnixMillis updated{};
  std::string_view state;
  std::string message;
  uint64_t backlog = 0;  // bytes of changes that are not sent yet
};

struct ReplicationStatus {
  bool is_primary = true;
  std::string replication_id;   // 40 hexadecimal characters
  std::string replication_id2;  // of the time before the last promotion; 40 zeros when none
  ReplOffset offset{};
  ReplOffset second_offset{-1};
  ReplOffset applied{};    // by a replica, as of now
  ReplOffset in_file{-1};  // as far as this node's AOF is synced
  std::vector<ReplicaLink> replicas;
  // Of a replica.
  std::string primary_ip;
  uint16_t primary_port = 0;
  std::string_view link_state = "connect";  // ROLE's words: none, connect, connecting, handshake, sync, connected
  Millis link_idle{};
  ReplOffset read_offset{};
  std::string sync_error = {};
};

// What MEMORY is made from; bytes.
struct MemoryStatus {
  uint64_t used = 0;      // handed out by the allocators
  uint64_t held = 0;      // taken by them from the system
  uint64_t resident = 0;  // of the process
  uint64_t peak = 0;      // greatest `used` so far
  uint64_t startup = 0;
  uint64_t dataset = 0;  // of `used`: keys and values
  uint64_t keys = 0;
  uint64_t replication_backlog = 0;
  uint64_t client_buffers = 0;
  uint64_t replica_buffers = 0;
  uint64_t cluster_links = 0;
};

// A connection of the cluster bus to or from a known peer, for CLUSTER LINKS.
struct ClusterLink {
  bool inbound = false;
  NodeId node;
  UnixMillis created{};
  bool writing = false;  // has bytes to send
  size_t send_buffer_allocated = 0;
  size_t send_buffer_used = 0;
};

// What commands on keys of one slot cost (CLUSTER SLOT-STATS).
struct SlotUsage {
  Micros time{0};
  uint64_t bytes_in = 0;
  uint64_t bytes_out = 0;
};

// The member core, and keys that move.
class ClusterHost {
 public:
  virtual ~ClusterHost() = default;

  // Any thread: the cluster as this node knows it, immutable.
  virtual std::shared_ptr<const cluster::View> view() const = 0;
  // Hands a request to the member core; its reply completes `reply_to`.
  virtual void cluster_request(cluster::Request request, Deferred reply_to) = 0;
  virtual std::vector<ClusterLink> cluster_links() const = 0;
  // How many were closed for cluster-link-sendbuf-limit.
  virtual uint64_t cluster_links_over_limit() const { return 0; }
  virtual NodeId my_id() const = 0;
  // MIGRATE: completes with its reply. The keys are looked up later, at their owner.
  virtual void migrate(Migration migration, Deferred reply_to) = 0;
  // CLUSTER IMPORTSLOTS: completes with its reply.
  virtual void import_slots(SlotImport import, Deferred reply_to) = 0;
  // CLUSTER MIGRATESLOTS: the moves run one after the other. The error is a whole reply, and none of them begins.
  virtual Status export_slots(const std::vector<SlotExport>& moves) = 0;
  // False: no move from this node runs or waits.
  virtual bool cancel_exports() = 0;
  // The newest first.
  virtual std::vector<SlotMigration> slot_migrations() const = 0;
};

// CONFIG.
class ConfigHost {
 public:
  virtual ~ConfigHost() = default;

  // kExclusive only: applied to all workers or not at all. Texts of errors are complete ("ERR CONFIG SET failed ...").
  virtual Status config_set(std::span<const std::pair<std::string, std::string>> pairs) = 0;
  // Writes the configuration file; error text complete.
  virtual Status config_rewrite() = 0;
  virtual std::vector<std::pair<std::string, std::string>> config_get(std::span<const std::string_view> patterns) = 0;
  // Before a CONFIG SET, ACL SETUSER or ACL DELUSER. Fails with a whole reply if the operator manages the setting.
  virtual Status check_setting(const Context& context) = 0;
  // After such a command of a router port's client: the change is for all nodes, and lasts.
  virtual void share_setting(const Context& context) = 0;
  // CLUSTER RENEWSECRET. The error is a whole reply.
  virtual Status renew_bus_secret() = 0;
};

// INFO, LATENCY, MEMORY and the statistics.
class DiagnosticsHost {
 public:
  virtual ~DiagnosticsHost() = default;

  // INFO's text for these sections (empty: default). `standalone`: as of a primary without cluster support.
  virtual std::string info(std::span<const std::string_view> sections, bool standalone) = 0;
  virtual UnixMillis started() const = 0;
  // kExclusive only.
  virtual void reset_statistics() = 0;
  // LATENCY. Any thread.
  virtual std::map<std::string, LatencyEvent, std::less<>> latency_events() const = 0;
  virtual size_t reset_latency_events(std::span<const std::string_view> names) = 0;
  virtual CommandLatency command_latency(const CommandSpec& spec) const = 0;
  // MEMORY. Any thread.
  virtual MemoryStatus memory_status() const = 0;
  virtual std::string allocator_report() const = 0;
  // Gives pages that nobody uses back to the system.
  virtual void release_free_memory() = 0;
  // Since CONFIG RESETSTAT, or since the slot came here; zeros while cluster-slot-stats-enabled was off.
  virtual SlotUsage slot_usage(Slot slot) const = 0;
  virtual hotkeys::HotKeys& hot_keys() = 0;
};

// The keyspaces of all workers.
class DataHost {
 public:
  virtual ~DataHost() = default;

  // The keyspaces of all workers and databases, and those of one database. Outside of kExclusive for counters only.
  virtual std::vector<store::Keyspace*> keyspaces() const = 0;
  virtual std::vector<store::Keyspace*> keyspaces(Database db) const = 0;
  // For a slot within the caller's Reach, and in kExclusive.
  virtual store::Keyspace& keyspace_of(Slot slot, Database db) = 0;
  // kExclusive only.
  virtual void swap_databases(Database a, Database b) = 0;
  // Sums of live counters, of all databases unless one is named. Any thread.
  virtual uint64_t keys_in_slot(Slot slot, Database db) const = 0;
  virtual uint64_t keys_in_slot(Slot slot) const = 0;
  virtual uint64_t key_count() const = 0;
};

// CLIENT.
class ClientsHost {
 public:
  virtual ~ClientsHost() = default;

  // kExclusive only: all client connections of all workers, and replication's links (kinds kReplica and kPrimary).
  virtual void for_each_session(const std::function<void(Session&)>& visit) = 0;
  // kExclusive only: closes after pending output is sent (`after_reply`) or at once.
  virtual void close_session(Session& session, bool after_reply) = 0;
  // CLIENT PAUSE: commands (only writes unless `all`) of clients wait until then; a past time ends it.
  virtual void pause_clients(UnixMillis until, bool all) = 0;
  virtual void unpause_clients() = 0;
  // kExclusive only: writes wait until this client releases them, or the time is up. False: another client holds them.
  virtual bool hold_for_backup(uint64_t client_id, Millis longest) = 0;
  // kExclusive only. False: the client's hold had ended already.
  virtual bool release_for_backup(uint64_t client_id) = 0;
  // Transactions over several primaries get no new lock for this time, or until a hold is released. Once each worker
  // has had a turn, completes with the age of the oldest lock in milliseconds, or with -1.
  virtual void drain_locks(Millis longest, Deferred reply_to) = 0;
  virtual bool has_locks() = 0;
  // CLIENT UNBLOCK: false when the client is not blocked.
  virtual bool unblock(uint64_t client_id, bool with_error) = 0;
};

// Subscriptions, client-side caching and monitors.
class MessagesHost {
 public:
  virtual ~MessagesHost() = default;

  // kHome: the session's subscription (already entered in, or taken out of, Session::subscriptions) is in force.
  virtual void subscribed(Session& session, SubscriptionKind kind, std::string_view name) = 0;
  virtual void unsubscribed(Session& session, SubscriptionKind kind, std::string_view name) = 0;
  // Any thread. Of this node: the channels that have subscribers; how many one of them has; how many patterns there
  // are.
  virtual std::vector<std::string> channels(bool sharded) = 0;
  virtual uint64_t subscribers(bool sharded, std::string_view channel) = 0;
  virtual uint64_t patterns() = 0;
  virtual std::vector<std::string> pattern_names() = 0;
  // How many would get a message of PUBLISH, by channel or by pattern.
  virtual uint64_t receivers(std::string_view channel) = 0;
  // kExclusive only: switches client-side caching on, or adds to its prefixes, with Session::tracking as it is now.
  virtual void start_tracking(Session& session) = 0;
  // kHome or kExclusive: switches it off.
  virtual void stop_tracking(Session& session) = 0;
  // Gives another node's invalidation to a connection of this one. No keys: all of them; nullopt: nothing is sent.
  // Completes with 1, or with 0 if there is no such connection.
  virtual void pass_invalidation(uint64_t client_id, std::optional<std::vector<std::string>> keys,
                                 Deferred reply_to) = 0;
  // kHome: turns the connection into a MONITOR.
  virtual void start_monitor(Session& session) = 0;
  // RESET: it is one no more.
  virtual void stop_monitor(Session& session) = 0;
};

// Replication, as clients and replicas see it.
class ReplicationHost {
 public:
  virtual ~ReplicationHost() = default;

  virtual ReplicationStatus replication_status() const = 0;
  // CLUSTER ARCHIVE REPORT. Nullopt: the archive has no checkpoint yet.
  virtual void note_archive(std::optional<Millis> checkpoint_age) = 0;
  virtual void note_archiver(ArchiverReport report) = 0;
  virtual std::vector<ArchiverReport> archivers() = 0;
  virtual timelines::TimelineHistory timeline_history() = 0;
  // WAIT, WAITAOF: completes with the number of replicas that acknowledged all writes of this connection.
  virtual void wait_for_replicas(Acknowledged what, int64_t replicas, Millis timeout, Deferred reply_to) = 0;
  // PSYNC, SYNC, REPLCONF: the connection becomes, or speaks as, a replica. Writes its own replies.
  virtual void replication_command(Session& session, Context& context) = 0;
  // CLUSTER ROUTER NUMBER, and CLUSTER ROUTER OUTCOMES. They write their own replies.
  virtual void number_requests(Context& context) = 0;
  virtual void tell_outcomes(Context& context) = 0;
  // CLUSTER ROUTER REOPEN, USES and USED.
  virtual void reopen_slot(uint64_t client, Slot slot) = 0;
  virtual bool uses_lock(uint64_t lock) = 0;
  virtual std::vector<uint64_t> used_locks() = 0;
  // For commands that list keys. See locks/lock_table.h and locks/commit_times.h.
  virtual std::optional<Slot> next_slot_with_open_writes(Slot after) = 0;
  virtual std::optional<Micros> age_of_last_commit() = 0;
  // For members of 0.5.0, in the words of runtime/state/setting_rules.h.
  virtual std::vector<std::string> shared_settings() = 0;
  virtual void note_shared_settings(std::span<const std::string_view> words) = 0;
  // CLUSTER TRANSACTIONS. False: no such transaction has been in doubt for long.
  virtual void list_doubtful_transactions(Context& context) = 0;
  virtual bool decide_transaction(uint64_t id, bool commits) = 0;
  // Whether a blocking command with this receipt took an element within that time. True also when that is not known.
  virtual bool may_have_taken(uint32_t receipt, Millis within) const = 0;
};

// The data files.
class FilesHost {
 public:
  virtual ~FilesHost() = default;

  // SAVE, and DEBUG RELOAD with `reload`: completes when the file is on disk.
  virtual void save(bool reload, Deferred reply_to) = 0;
  virtual FileOrder save_in_background() = 0;
  // False: no save in the background is under way.
  virtual bool cancel_save() = 0;
  virtual FileOrder rewrite_aof() = 0;
  // Seconds since 1970; before the first save the start, as in redis-server.
  virtual int64_t last_save() const = 0;
};

// CLUSTER SETASIDE: the files with keys that this node has set aside. Each call completes with its reply.
class SetAsideHost {
 public:
  virtual ~SetAsideHost() = default;

  virtual void list_set_aside(Deferred reply_to) = 0;
  virtual void read_set_aside(std::string name, uint64_t offset, Deferred reply_to) = 0;
  virtual void discard_set_aside(std::string name, Deferred reply_to) = 0;
};

// SHUTDOWN.
class ShutdownHost {
 public:
  virtual ~ShutdownHost() = default;

  // Does not return a reply when the process ends; completes with an error otherwise.
  virtual void shutdown(const ShutdownOptions& options, Deferred reply_to) = 0;
  // SHUTDOWN ABORT: ends a shutdown that still waits for replicas; false when there is none.
  virtual bool abort_shutdown() = 0;
};

// ACL.
class UsersHost {
 public:
  virtual ~UsersHost() = default;

  // The users of this node. kHome and kExclusive: they change in the exclusive section only.
  virtual std::shared_ptr<const acl::Users> users() const = 0;
  // kExclusive only. Connections go on with their users' new rules; those of users that are gone are closed, the asking
  // one after its reply.
  virtual void set_users(acl::Users users, Session& asking) = 0;
  // kExclusive only: reads and writes the aclfile; texts of errors are without a code. Loading closes the connections
  // of users that are changed or gone.
  virtual Status load_users(Session& asking) = 0;
  virtual Status save_users() = 0;
  // ACL LOG: takes note of a denial, from the connection's own worker; `entry` without the client. The newest first.
  virtual void note_denial(Session& session, acl::LogEntry entry) = 0;
  virtual std::vector<acl::LogEntry> denials(size_t count) const = 0;
  virtual void forget_denials() = 0;
};

// Chance and time, which tests replace.
class SystemHost {
 public:
  virtual ~SystemHost() = default;

  virtual uint64_t next_random() = 0;
  // TIME: since 1970, as of now.
  virtual Micros wall_clock() = 0;
};

// The parts of the node.
struct Host {
  ClusterHost& cluster;
  ConfigHost& config;
  DiagnosticsHost& diagnostics;
  DataHost& data;
  ClientsHost& clients;
  MessagesHost& messages;
  ReplicationHost& replicas;
  FilesHost& files;
  SetAsideHost& set_aside;
  ShutdownHost& process;
  UsersHost& acl;
  SystemHost& system;
  CommandLogs& command_logs;
  scripting::ScriptCache& scripts;
  scripting::Catalog& functions;  // changed in kExclusive only
  scripting::BusyScripts& busy_scripts;
  Intake& intake;
  SearchHost& search;
};

}  // namespace guccho::commands
