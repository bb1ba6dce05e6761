// The node: owns the workers, the replication log, the exclusive section and the other threads, and implements what
// each folder's host.h asks of the whole.
#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <memory>
#include <mutex>
#include <shared_mutex>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "node/base/clock.h"
#include "node/base/result.h"
#include "node/cluster/events.h"
#include "node/cluster/view.h"
#include "node/commands/host.h"
#include "node/config/config.h"
#include "node/dataset/snapshot.h"
#include "node/files/data_dir.h"
#include "node/metrics/rate.h"
#include "node/metrics/snapshot.h"
#include "node/migration/host.h"
#include "node/net/poller.h"
#include "node/net/tls.h"
#include "node/oplog/replication_log.h"
#include "node/persistence/persistence.h"
#include "node/replication/dialect.h"
#include "node/replication/host.h"
#include "node/runtime/exclusive.h"
#include "node/runtime/huge_pages.h"
#include "node/runtime/single_job.h"
#include "node/runtime/worker/receipts.h"
#include "node/runtime/worker/worker.h"
#include "node/scripting/catalog.h"
#include "node/scripting/running.h"
#include "node/scripting/script_cache.h"
#include "node/slots/slots.h"

namespace guccho::migration {
class Migrations;
class SlotMoves;
}  // namespace guccho::migration
namespace guccho::replication {
class Replication;
}

namespace guccho::runtime {

class Control;
class Listener;

struct NodeOptions {
  config::Config config;
  config::Config defaults;  // of this machine, for CONFIG REWRITE
  std::string config_file;  // absolute; empty: started without one
  std::string executable;
  bool notifies = false;  // systemd is told when the node serves
};

class Node final : public commands::Host, public migration::Host, public replication::Host, public persistence::Host {
 public:
  explicit Node(NodeOptions options);
  ~Node() override;

  // Locks the data directory, loads the cluster state, opens all ports. The error is one line: what, where, what to do.
  Status start();
  // Loads the data files, unless they were so small that start() did. Clients are answered LOADING meanwhile. Succeeds
  // without them when a stop is requested.
  Status restore();
  bool is_restoring() const { return restoring_.load(); }
  // Returns when the node has stopped (after request_stop()).
  void run();
  // Async-signal-safe: begins an orderly shutdown, as SIGTERM does.
  void request_stop();

  bool stop_requested() const override { return stop_asked_.load() || abortable_.load() || ending(); }
  // As request_stop(); without the hand-over of the primary role, or without waiting for replicas, when told so. A
  // later call may cut an earlier one short.
  void begin_shutdown(bool hand_over, bool wait = true);
  // Hands the primary role to the most advanced synced replica and goes on serving. One at a time: another is refused
  // meanwhile, and when the node has stopped. `done` runs on a thread of its own, or at once when refused.
  void begin_role_hand_over(std::function<void(Result<std::string>)> done);
  // This node ends soon: clients without a command under way are to find another one.
  bool sends_clients_away() const { return sends_clients_away_.load(std::memory_order_relaxed); }
  // Our replicas that are online.
  std::vector<NodeId> synced_replicas() const;

  // ---- parts ----
  ExclusiveSection& exclusive() { return *exclusive_; }
  HugePages& huge_pages() { return huge_pages_; }
  oplog::ReplicationLog& replication_log() override { return log_; }
  replication::LogDialect& log_dialect() override { return log_dialect_; }
  persistence::Persistence& persistence() { return persistence_; }
  const persistence::Persistence& persistence() const { return persistence_; }
  Control& control() { return *control_; }
  replication::Replication& replication() { return *replication_; }
  migration::SlotMoves& slot_moves() { return *slot_moves_; }
  SubscriptionDirectory& directory() { return directory_; }
  // What other nodes' routers subscribed to. They are not counted as subscribers.
  SubscriptionDirectory& relay_directory() { return relay_directory_; }
  Worker& worker(uint16_t i) override { return *workers_[i]; }
  uint16_t worker_count() const override { return static_cast<uint16_t>(workers_.size()); }
  uint16_t owner_of(Slot slot) const override { return static_cast<uint16_t>(slot.value % worker_count_); }
  // Writer indexes of the log beyond the workers'.
  size_t replication_writer() const override { return workers_.size(); }
  std::shared_ptr<const config::Config> config() const override { return config_.load(); }
  std::shared_ptr<const net::TlsContexts> tls() const override { return tls_.load(); }
  Status reload_tls();
  // Where the bus was opened at the start.
  uint16_t bus_port() const { return bus_port_; }
  files::DataDir& data_dir() override { return data_dir_; }

  // ---- state that workers ask for ----
  bool stopping() const override { return stopping_.load(std::memory_order_relaxed); }
  // The node stops and that cannot be undone: scripts end, and so does whatever waits for something that takes long.
  bool ending() const { return ending_.load(std::memory_order_relaxed); }
  bool loading() const override { return loading_.load(std::memory_order_relaxed); }
  void set_loading(bool loading) override { loading_.store(loading); }
  bool link_to_primary_up() const;
  uint64_t good_replicas() const;
  // Whether writes are refused by min-replicas-to-write.
  bool lacks_replicas(const config::Config& config) const {
    return config.counts_good_replicas() && good_replicas() < config.min_replicas_to_write;
  }
  uint64_t used_memory() const;
  // The greatest used memory that anybody was told of, and no less than now.
  uint64_t peak_memory() const;
  // Whether clients wait: CLIENT PAUSE, a manual failover, or the end of this process.
  bool paused(UnixMillis now, bool writes) const override {
    const int64_t t = now.time_since_epoch().count();
    return t < paused_all_until_.load(std::memory_order_relaxed) ||
           (writes &&
            (t < paused_writes_until_.load(std::memory_order_relaxed) ||
             t < failover_pause_until_.load(std::memory_order_relaxed) || writes_end_.load(std::memory_order_relaxed)));
  }
  // Whether this node did not run for a while and does not know yet whether its slots are still its own, or knows that
  // some are not while its workers do not: clients get no answers meanwhile, lest they be told of writes that no other
  // node will ever have.
  bool fenced() const override {
    return absence_.load(std::memory_order_acquire) != confirmed_absence_.load(std::memory_order_acquire) ||
           loss_pending_.load(std::memory_order_acquire);
  }
  // From the control thread: the latest moment at which it will run again by itself; the moment it woke while it runs.
  void control_sleeps_until(Instant latest);
  // Any thread: fences this node if the control thread is overdue by more than others take for an absence.
  void notice_absence();
  void presence_confirmed(uint64_t number);
  // The control thread: a view that takes slots away cannot be put in force yet; it is now.
  void set_loss_pending(bool pending);
  bool paused_for_failover(UnixMillis now) const override {
    return now.time_since_epoch().count() < failover_pause_until_.load(std::memory_order_relaxed);
  }
  void pause_for_failover(UnixMillis until) { failover_pause_until_.store(until.time_since_epoch().count()); }
  // Whether some script was seen to touch keys of several workers: only then are scripts looked up before they run.
  bool has_far_scripts() const { return far_scripts_.load(std::memory_order_relaxed); }
  void note_far_script() { far_scripts_.store(true, std::memory_order_relaxed); }
  // While a script takes long, shared by turns of workers within the script's (nested_turn.h); alone for what the
  // script does to other workers' data once it holds the exclusive section.
  std::shared_mutex& nested_turns() { return nested_turns_; }
  bool has_monitors() const { return monitors_.load(std::memory_order_relaxed) > 0; }
  void feed_monitors(const std::string& line);
  uint64_t next_client_id() override { return next_client_id_.fetch_add(1) + 1; }
  // False when maxclients is reached.
  bool client_joined();
  void client_left() { clients_.fetch_sub(1); }
  // About ten times a second: gives memory that many clients left behind back to the system. The control thread.
  void tidy_after_clients();
  // Likewise: what INFO shows as rates, and the peak of used memory.
  void sample_statistics();
  void log_grew() override;
  // Inside the exclusive section, before all keys are removed.
  void all_keys_go();
  // Likewise for EffectSink::replacing_databases().
  void databases_change(Database a, Database b);

  // ---- views ----
  // How the control thread puts a view in force.
  struct ViewChange {
    std::function<void()> apply;
    bool exclusively = false;  // in the exclusive section, as roles or ownership changed
    bool takes_away = false;   // the node may do less by it than before
  };
  ViewChange change_view(std::shared_ptr<const cluster::View> view);
  std::pair<std::shared_ptr<const RouteTable>, uint64_t> routes() const;
  uint64_t routes_version() const { return routes_version_.load(std::memory_order_acquire); }
  // Runs work in the exclusive section and waits for its end. Not from a worker's thread.
  void run_exclusively(const std::function<void()>& work) override;
  // The slots that hold keys now.
  SlotSet non_empty_slots() const;
  // Erases all keys (inside the exclusive section).
  void flush_everything();
  // The same, and the replication log and the files follow.
  void flush_and_log();
  // Inside the exclusive section: erases the keys of slots that another node owns now, and tells our replicas.
  void drop_keys(const SlotSet& slots);

  // Tells the other nodes of a message (sharded: those of this shard).
  void publish_to_cluster(const cluster::View& view, bool sharded, std::string_view channel, std::string_view message);
  // A message of another node, to our subscribers. The control thread.
  void deliver_from_cluster(bool sharded, std::string channel, std::string message);
  // LATENCY takes note of an event that took at least latency-monitor-threshold. Any thread.
  void note_latency(std::string_view event, UnixMillis when, Micros duration);

  // Everything measured, for INFO, the metrics port and the admin service. Any thread.
  metrics::Snapshot measure() const;
  // The age of the least lively worker's last turn.
  Millis slowest_worker_turn_age() const;

  // ---- the Host of dataset, migration, persistence and replication ----

  dataset::SnapshotQueue& snapshots() override { return snapshots_; }
  void request_section(std::function<void()> work) override { exclusive_->request(std::move(work)); }
  void request_cut(std::function<void()> work) override;
  std::string function_records() override;
  Status load_library(std::string_view code) override;
  void clear_data() override;
  uint32_t database_count() const override { return options_.config.database_count(); }
  bool uses_other_databases() const override;
  uint64_t bytes_in_slot(Slot slot) const override;
  void note_receipt(std::string_view text) override;
  uint64_t write_count() const override;
  void aof_advanced() override;
  void wake_aof() override { persistence_.aof().log_grew(); }
  bool is_aof_congested() const override { return persistence_.aof().is_congested(); }
  Status sync_aof() override { return persistence_.sync_aof(); }
  void replication_id_changed(const std::string& id) override;
  void before_full_sync() override { persistence_.before_full_sync(); }
  void after_full_sync(int fd, const std::function<void()>& between) override {
    persistence_.after_full_sync(fd, between);
  }
  void tell_core(cluster::Event event) override;
  void submit_to_core(cluster::Request request, std::function<void(const Result<std::string>&)> done) override;

  // ---- commands::Host ----
  std::shared_ptr<const cluster::View> view() const override;
  void cluster_request(cluster::Request request, commands::Deferred reply_to) override;
  std::vector<commands::ClusterLink> cluster_links() const override;
  uint64_t cluster_links_over_limit() const override;
  void complete(commands::Deferred reply_to, std::string resp_bytes) override;
  void end_wait_by_role(commands::Deferred reply_to) override;
  Status config_set(std::span<const std::pair<std::string, std::string>> pairs) override;
  Status config_rewrite() override;
  std::vector<std::pair<std::string, std::string>> config_get(std::span<const std::string_view> patterns) override;
  void reset_statistics() override;
  std::string info(std::span<const std::string_view> sections, bool standalone) override;
  commands::CommandLogs& command_logs() override { return command_logs_; }
  bool cancel_save() override { return persistence_.saver().cancel_save(); }
  std::map<std::string, commands::LatencyEvent, std::less<>> latency_events() const override;
  size_t reset_latency_events(std::span<const std::string_view> names) override;
  commands::CommandLatency command_latency(const commands::CommandSpec& spec) const override;
  commands::MemoryStatus memory_status() const override;
  std::string allocator_report() const override;
  void release_free_memory() override;
  commands::ReplicationStatus replication_status() const override;
  scripting::ScriptCache& scripts() override { return scripts_; }
  scripting::Catalog& functions() override { return functions_; }
  scripting::BusyScripts& busy_scripts() override { return busy_scripts_; }
  std::vector<store::Keyspace*> keyspaces() const override;
  std::vector<store::Keyspace*> keyspaces(Database db) const override;
  store::Keyspace& keyspace_of(Slot slot, Database db) override { return workers_[owner_of(slot)]->databases()[db]; }
  void swap_databases(Database a, Database b) override;
  bool may_have_taken(uint32_t receipt, Millis within) const override {
    return receipts_.may_have(receipt, monotonic_now() - within);
  }
  uint64_t keys_in_slot(Slot slot, Database db) const override;
  uint64_t key_count() const override;
  uint64_t keys_in_slot(Slot slot) const override;
  commands::SlotUsage slot_usage(Slot slot) const override;
  void for_each_session(const std::function<void(commands::Session&)>& visit) override;
  void close_session(commands::Session& session, bool after_reply) override;
  void pause_clients(UnixMillis until, bool all) override;
  void unpause_clients() override;
  bool unblock(uint64_t client_id, bool with_error) override;
  void subscribed(commands::Session& session, commands::SubscriptionKind kind, std::string_view name) override;
  void unsubscribed(commands::Session& session, commands::SubscriptionKind kind, std::string_view name) override;
  std::vector<std::string> channels(bool sharded) override;
  uint64_t subscribers(bool sharded, std::string_view channel) override;
  uint64_t patterns() override;
  std::vector<std::string> pattern_names() override;
  uint64_t receivers(std::string_view channel) override;
  void start_tracking(commands::Session& session) override;
  void stop_tracking(commands::Session& session) override;
  void start_monitor(commands::Session& session) override;
  void stop_monitor(commands::Session& session) override;
  void wait_for_replicas(commands::Acknowledged what, int64_t replicas, Millis timeout,
                         commands::Deferred reply_to) override;
  void migrate(commands::Migration migration, commands::Deferred reply_to) override;
  void import_slots(commands::SlotImport import, commands::Deferred reply_to) override;
  void replication_command(commands::Session& session, commands::Context& context) override;
  void shutdown(const commands::ShutdownOptions& options, commands::Deferred reply_to) override;
  bool abort_shutdown() override;
  void save(bool reload, commands::Deferred reply_to) override;
  commands::FileOrder save_in_background() override;
  commands::FileOrder rewrite_aof() override;
  int64_t last_save() const override;
  std::shared_ptr<const acl::Users> users() const override { return users_.load(); }
  void set_users(acl::Users users, commands::Session& asking) override;
  Status load_users(commands::Session& asking) override;
  Status save_users() override;
  void note_denial(commands::Session& session, acl::LogEntry entry) override;
  std::vector<acl::LogEntry> denials(size_t count) const override;
  void forget_denials() override;
  // Whether new connections must authenticate.
  bool password_required() const { return password_required_.load(std::memory_order_relaxed); }
  uint64_t next_random() override;
  Micros wall_clock() override { return wall_micros(); }
  NodeId my_id() const override { return view_.load()->self().id; }

 private:
  Status open_ports();
  // Inside the exclusive section: listens where `fresh` says. The error is CONFIG SET's.
  Status reopen_ports(const config::Config& old, const config::Config& fresh);
  Status load_cluster_state();
  void put_in_force(std::shared_ptr<const config::Config> config);
  // The users of the aclfile or of the configuration, at the start.
  Status load_users();
  Result<acl::Users> read_aclfile(const config::Config& config) const;
  void put_users(acl::Users users);
  // For CONFIG REWRITE: none while there is nothing but what requirepass says.
  std::vector<std::string> user_lines() const;
  // Inside the exclusive section: connections follow the users that are in force.
  void update_sessions(commands::Session* asking, const acl::Users* closes_changed_since);
  void rebind_blocked(const commands::Session& session);
  Result<std::string> hand_over_role(Instant deadline, const std::function<bool()>& go_on);
  void many_keys_change();
  // The configuration as CONFIG GET and CONFIG REWRITE show it.
  config::Config shown_config() const;
  // data.cc
  void mark_origin(const cluster::View& view);
  void settle_foreign_keys(const persistence::Restored& restored);
  // shutdown.cc
  Status close_files();
  void prepare_to_stop();
  void hand_over_before_stop(Instant deadline);
  void linger(config::Seconds time);
  void serve_until(Instant end);
  void pass_all_workers(Instant deadline);
  void wait_for_lagging_replicas(Instant deadline);
  bool may_wait() const { return abortable_.load() && !stop_now_.load(); }
  void refuse_shutdowns();
  void stop_threads();

  NodeOptions options_;
  const uint16_t worker_count_;
  std::atomic<std::shared_ptr<const config::Config>> config_;
  std::atomic<std::shared_ptr<const net::TlsContexts>> tls_;
  std::atomic<std::shared_ptr<const acl::Users>> users_;
  std::atomic<bool> password_required_{false};
  files::DataDir data_dir_;
  const uint16_t bus_port_;
  std::string run_id_;
  UnixMillis started_{};

  SubscriptionDirectory directory_;
  SubscriptionDirectory relay_directory_{worker_count_};
  Receipts receipts_;
  oplog::ReplicationLog log_;
  replication::LogDialect log_dialect_;
  scripting::ScriptCache scripts_;
  scripting::Catalog functions_;
  scripting::BusyScripts busy_scripts_;
  std::shared_mutex nested_turns_;
  HugePages huge_pages_;
  dataset::SnapshotQueue snapshots_{*this};  // outlives the workers, whose walks end their turn in it
  std::vector<std::unique_ptr<Worker>> workers_;
  std::unique_ptr<ExclusiveSection> exclusive_;
  persistence::Persistence persistence_{*this};
  std::unique_ptr<Control> control_;
  std::unique_ptr<replication::Replication> replication_;
  std::unique_ptr<migration::Migrations> migrations_;
  std::unique_ptr<migration::SlotMoves> slot_moves_;
  std::vector<std::unique_ptr<Listener>> listeners_;
  std::vector<commands::Session> link_sessions_;  // what for_each_session() last showed of replication's links
  Wakeup stop_event_;
  std::mutex hand_over_mutex_;  // one at a time: that of a stop waits for one that was asked for
  SingleJob hand_over_job_;

  std::atomic<std::shared_ptr<const cluster::View>> view_;
  mutable std::mutex routes_mutex_;
  std::shared_ptr<const RouteTable> routes_;
  std::atomic<uint64_t> routes_version_{0};

  mutable std::mutex acl_log_mutex_;
  acl::Log acl_log_;

  mutable std::mutex latency_mutex_;
  commands::LatencyMonitor latency_monitor_;

  commands::CommandLogs command_logs_;
  metrics::PausePart measure_pause(UnixMillis now) const;

  metrics::Rates rates_;
  uint64_t startup_memory_ = 0;  // of the first sample, before any thread runs
  mutable std::atomic<uint64_t> peak_memory_{0};
  std::atomic<uint64_t> failovers_{0};
  std::atomic<uint64_t> writes_before_reset_{0};  // CONFIG RESETSTAT forgets the calls of commands

  std::atomic<bool> stop_asked_{false};
  std::atomic<bool> abortable_{false};  // the stop is being prepared
  std::atomic<bool> stop_without_hand_over_{false};
  std::atomic<commands::ShutdownOptions> shutdown_options_;  // of the last SHUTDOWN
  std::atomic<bool> restoring_{true};
  std::atomic<bool> stop_now_{false};  // waits for nothing
  std::atomic<bool> sends_clients_away_{false};
  std::mutex shutdowns_mutex_;
  std::vector<commands::Deferred> shutdowns_;  // clients to be told when it is aborted
  std::atomic<bool> ending_{false};
  std::atomic<bool> stopping_{false};
  std::atomic<bool> writes_end_{false};  // clients' writes wait for the end of the process, or for an abort
  std::atomic<bool> loading_{true};
  std::atomic<int64_t> paused_all_until_{0};
  std::atomic<int64_t> paused_writes_until_{0};
  std::atomic<int64_t> failover_pause_until_{0};
  std::atomic<int64_t> control_due_{Instant::max().time_since_epoch().count()};
  // An absence is known by control_due_ as it was meanwhile: the newest, and the one after which our slots were
  // confirmed.
  std::atomic<int64_t> absence_{0};
  std::atomic<int64_t> confirmed_absence_{0};
  std::atomic<bool> loss_pending_{false};
  std::atomic<bool> far_scripts_{false};
  std::atomic<int> monitors_{0};
  std::atomic<uint64_t> next_client_id_{0};
  std::atomic<uint64_t> clients_{0};
  // tidy_after_clients(): the most clients of the last ten seconds.
  uint64_t most_clients_ = 0;
  uint64_t looks_at_clients_ = 0;
  std::atomic<uint64_t> rejected_clients_{0};
};

// Printable text as it is, quotes and others escaped, as MONITOR and redis-cli show arguments.
void append_escaped(std::string& out, std::string_view bytes);

}  // namespace guccho::runtime
