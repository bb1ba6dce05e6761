// A worker: one thread with one event loop, the keyspace of its slots, and the connections that it accepted.
//
// A turn of the loop: park if an exclusive section is asked for; take what other workers sent; serve the sockets that
// are ready; then commit: append the turn's writes to the log, send replies and hand-overs to other workers, and only
// then write to sockets, so that no reply leaves before the log covers it.
#pragma once

#include <atomic>
#include <cstdint>
#include <deque>
#include <functional>
#include <memory>
#include <mutex>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <thread>
#include <unordered_map>
#include <unordered_set>
#include <vector>

#include "node/acl/log.h"
#include "node/commands/context.h"
#include "node/dataset/batch.h"
#include "node/metrics/worker_stats.h"
#include "node/migration/host.h"
#include "node/migration/leaving_keys.h"
#include "node/net/poller.h"
#include "node/net/sockets.h"
#include "node/runtime/worker/aof_wait.h"
#include "node/runtime/worker/blocked_clients.h"
#include "node/runtime/worker/blocking.h"
#include "node/runtime/worker/connection.h"
#include "node/runtime/worker/defragment.h"
#include "node/runtime/worker/eviction.h"
#include "node/runtime/worker/exec_plan.h"
#include "node/runtime/worker/forwarder.h"
#include "node/runtime/worker/log_batch.h"
#include "node/runtime/worker/parcels.h"
#include "node/runtime/worker/pubsub.h"
#include "node/runtime/worker/read_ahead.h"
#include "node/runtime/worker/spsc_queue.h"
#include "node/runtime/worker/tracking.h"
#include "node/runtime/worker/watch_table.h"
#include "node/scripting/evaluator.h"
#include "node/scripting/function_engine.h"
#include "node/scripting/running.h"
#include "node/store/keyspace.h"

namespace guccho::runtime {

class Node;
class ScriptRun;

class Worker final : public migration::Worker, public dataset::Worker {
 public:
  Worker(Node& node, uint16_t index, uint16_t count);
  ~Worker() override;

  void set_router(std::unique_ptr<Forwarder> router) { router_ = std::move(router); }
  void start();
  void join();
  uint16_t index() const { return index_; }

  // ---- any thread ----
  void wake() override { wakeup_.notify(); }
  // Runs on this worker's thread, in the next turn.
  void post(std::function<void()> mail) override;
  bool push_batch(std::unique_ptr<dataset::Batch>& batch) override;
  uint64_t applied_batches() const override { return applied_batches_.load(std::memory_order_acquire); }
  uint64_t last_turn_nanos() const { return last_turn_.load(std::memory_order_relaxed); }
  metrics::WorkerStats& stats() { return stats_; }

  // ---- this worker's thread, or anybody inside the exclusive section ----
  dataset::Databases& databases() override { return databases_; }
  WatchTable& watches() { return watches_; }
  migration::LeavingKeys& leaving() override { return leaving_; }
  // This is a turn within the turn of a script, here or on another worker: mail must leave the data alone.
  bool serves_busy() const override { return serving_busy_ != nullptr; }
  Node& node() { return node_; }
  UnixMillis now() const override { return now_; }
  const config::Config& config() const { return *config_; }
  const RouteTable& routes() const { return *routes_; }
  uint64_t routes_version() const { return routes_version_; }
  void set_config(std::shared_ptr<const config::Config> config);
  // Takes over the newest routes if they changed.
  void refresh_routes() override;
  std::unordered_map<uint64_t, std::unique_ptr<Connection>>& connections() { return connections_; }
  Connection* find_connection(uint64_t id);
  bool has_client(uint64_t id) override { return connections_.contains(id); }
  void close_client(uint64_t id) override;
  const cluster::View& view() const override;
  void watch_key(Database db, std::string_view key, const commands::WatchFlag& changed) override {
    watches_.add(key, changed, false, db);
  }
  void announce_drop(Database db, std::string_view key) override;
  // An event of LATENCY, when it took latency-monitor-threshold or more.
  void note_if_slow(std::string_view event, uint64_t nanos);

  AofWait& aof_wait() { return aof_wait_; }
  Blocking& blocking() { return blocking_; }
  BlockedClients& blocked() { return blocking_.clients(); }
  Eviction& eviction() { return eviction_; }
  ReadAhead& read_ahead() { return read_ahead_; }
  Forwarder& router() { return *router_; }

  void adopt(net::Stream stream, const net::Accepted& peer, bool router);
  // The other end of the stream is this worker's router.
  void adopt_internal(net::Stream stream);
  // The connection goes on in the next turn.
  void release_later(uint64_t client_id);
  void close_later(Connection& connection);
  void schedule_flush(Connection& connection);
  net::Poller& poller() { return poller_; }

  // One client command, complete in the query buffer. False: not now, try the same bytes again later.
  bool dispatch(Connection& connection, std::span<const std::string_view> args);
  bool dispatch(Connection& connection, std::span<const std::string_view> args, const Ahead::Command& known);

  // Runs a handler here; its reply goes to `out`. Returns false when the reply was deferred.
  bool execute(const commands::CommandSpec& spec, std::span<const std::string_view> args, Slot slot,
               const commands::Caller& caller, commands::Session* session, resp::Buffer& out);

  // ---- where a command runs (locate.cc) ----
  Target find_target(const commands::Caller& caller, const commands::CommandSpec& spec,
                     std::span<const std::string_view> args, std::optional<Slot> first_slot = {});
  Target find_target(const commands::Caller& caller, std::span<const commands::QueuedCommand> queue,
                     std::span<const commands::WatchedKey> watched);
  // Why a command or a transaction may not run now, which was let through earlier or by other routes. Empty: it runs.
  // Its keys must be this worker's, unless the section is held.
  std::string why_no_longer(const commands::CommandSpec& spec, std::span<const std::string_view> args,
                            const commands::Caller& caller);
  std::string why_no_longer(const ExecJob& job, const commands::Caller& caller);
  void collect_keys(const commands::CommandSpec& spec, std::span<const std::string_view> args,
                    std::vector<std::string_view>& keys);
  // A command or transaction of a connection, to be run in the exclusive section.
  struct SectionJob {
    uint64_t client_id = 0;
    bool writes = false;  // a pause of writes holds it back
    std::function<void(Connection&)> run;
  };
  void request_section(SectionJob job);

  // ---- keys of several workers (section.cc) ----
  // True: the data of all workers may be used until the unit ends. False: the next turn tries again.
  bool take_section();
  // While the section is held: runs `work`, in which `other` executes commands.
  void act_for(Worker& other, const std::function<void()>& work);

  // The record's flags, for a script with those that its head adds or takes away.
  uint32_t effective_flags(const commands::CommandSpec& spec, std::span<const std::string_view> args);
  // Why the caller's user may not do this, without the code NOPERM; noted for ACL LOG. Empty when it may.
  std::string denial(const commands::Caller& caller, const commands::CommandSpec& spec,
                     std::span<const std::string_view> args, acl::LogContext context);
  // The same of a command, or of all that a transaction (`exec`, else null) holds, that had to wait since it was
  // allowed: the whole error.
  std::string late_denial(const commands::Caller& caller, const commands::CommandSpec& spec,
                          std::span<const std::string_view> args, const ExecJob* exec);
  // Inside the exclusive section: what of this connection waits here is bound by its user's present rules.
  void rebind_waiting(const Connection& c);
  commands::Caller caller_of(const Connection& c) const;
  // Whether the node as a whole takes a command with these flags now; the error text otherwise.
  std::string_view node_refusal(uint32_t flags);
  // Runs a whole transaction here.
  void execute_exec(const ExecJob& job, commands::Caller caller, commands::Session* session, resp::Buffer& out);
  // After each command, transaction or script as a whole: serves those who wait for what it changed, and sends the
  // messages that it caused.
  void finish_unit() override {
    if (seized_ || has_unfinished()) [[unlikely]]
      finish_unit_slowly();
  }

  // ---- client-side caching (invalidate.cc) ----
  TrackingState& tracking() { return tracking_; }
  // A key that somebody may have read was changed by a client, or by nobody (0).
  void touch_tracked(std::string_view key, uint64_t origin);
  // The connection is gone or switched it off; other workers forget its prefixes in their next turn.
  void leave_tracking(Connection& c);
  // To a connection of this worker. No keys: all of them.
  void send_invalidation(Connection& c, const std::vector<std::string>& keys);
  // An invalidation of a connection on worker `of_worker` for one that lives here; no keys: all of them.
  void deliver_redirected(uint64_t to, uint64_t of, uint16_t of_worker, const std::vector<std::string>& keys);

  // ---- pub/sub (publish.cc) ----
  LocalSubscriptions& subscriptions() { return subscriptions_; }
  // To this worker's subscribers.
  void deliver(const PublishedMessage& message);
  // A message of another node, to the subscribers of `name` on the router port.
  void deliver_relayed(commands::SubscriptionKind kind, std::string_view name, std::string_view channel,
                       std::string_view message);
  // To the subscribers of this node only; returns how many.
  uint64_t publish_here(PublishedMessage::Origin origin, bool sharded, std::string_view channel,
                        std::string_view message);

  // ---- turns within the turn of a script (script_busy.cc) ----
  // For a connection in the middle of a command: it is sent after that.
  void put_off_message(const Connection& c, std::string_view bytes);
  // A connection's commands have run: what came for it meanwhile.
  void deliver_what_waited() {
    if (!late_replies_.empty()) [[unlikely]]
      deliver_late_replies();
  }

  // ---- clients that wait ----

  // What this turn answers to the connections of a worker.
  ReplyBatch& replies_to(uint16_t worker);
  void count_blocked();
  // The client is gone.
  void forget_blocked(uint64_t client);
  void forget_blocked(std::span<const uint64_t> clients) {
    for (const uint64_t client : clients) forget_blocked(client);
  }

  // Registers a client's watch on keys of this worker, or of any while the section is held.
  void execute_watch(const WatchJob& job, Database db, std::span<const std::string_view> keys);

  void set_snapshot(std::function<dataset::SnapshotStep()> step) override { snapshot_step_ = std::move(step); }
  std::string_view apply(dataset::Source source, const commands::CommandSpec& spec,
                         std::span<const std::string_view> args, dataset::Place place) override;

  LogBatch& log_batch() { return log_batch_; }
  // Appends the writes collected so far to the log, but for those of the script or transaction that runs. Returns the
  // log's position after them.
  int64_t append_log_batch() override;
  // ... and tells the log's readers.
  void append_finished_units();

  // Sends a command to the worker that owns its slot.
  void send_task(uint16_t to, Connection& connection, Task task, std::span<const std::string_view> args);

  // While it lives, what is replicated and announced is about this database.
  class InDatabase {
   public:
    InDatabase(Worker& worker, Database db) : worker_(worker), before_(std::exchange(worker.db_, db)) {}
    ~InDatabase() { worker_.db_ = before_; }
    InDatabase(const InDatabase&) = delete;
    InDatabase& operator=(const InDatabase&) = delete;

   private:
    Worker& worker_;
    const Database before_;
  };

  // ---- EffectSink ----
  void use_database(Database db) override { db_ = db; }
  void replacing_databases(Database a, Database b) override;
  void replicate(std::span<const std::string_view> args) override;
  void key_changed(Slot slot, std::string_view key, uint32_t event_class, std::string_view event) override;
  void key_missed(Slot slot, std::string_view key) override;
  void removing_all_keys() override;
  void block(const commands::Context& context, const commands::Block& block) override {
    blocking_.block(context, block);
  }
  uint64_t publish(bool sharded, std::string_view channel, std::string_view message) override;
  void run_script(commands::Context& context, const commands::ScriptCall& call) override;
  scripting::Evaluator& evaluator() override;
  bool keeps_expired() const override;
  void count_hit() override { stats_.keyspace_hits.add(); }
  void count_miss() override { stats_.keyspace_misses.add(); }
  void count_expired() override { stats_.expired_keys.add(); }
  void count_expired_fields(size_t fields) override { stats_.expired_fields.add(fields); }

 private:
  friend class NestedTurn;
  friend class Node;
  friend class ScriptRun;
  void run();
  void turn();
  void take_mail();
  // parcels.cc
  void take_parcels();
  bool take_parcel(uint16_t from, Parcel& parcel);
  void receive_parcels();
  void run_arrived();
  void send_parcels();
  void run_tasks(uint16_t from, TaskBatch& batch);
  void run_task(uint16_t from, const Task& task, std::span<const std::string_view> args, bool look_again,
                ReplyBatch& replies);
  ReplyBatch::Kind refuse_task(const Task& task, std::span<const std::string_view> args, std::string_view refusal,
                               ReplyBatch& replies);
  std::string why_no_longer_here(const Task& task, std::span<const std::string_view> args);
  bool must_wait(const Task& task, std::span<const std::string_view> args);
  void run_held_tasks();
  void deliver_replies(ReplyBatch& batch);
  // To the client's connection, null when it is gone.
  void deliver_reply(const ReplyBatch::Header& header, std::string_view reply, Connection* c);
  void deliver_news(const Parcel& parcel);
  void take_applies();
  void commit_turn();
  void measure_turn_cpu();
  void flush_connections();
  // clients.cc
  bool over_output_limit(Connection& c) const;
  void close_if_over_limit(Connection& c);
  void count_memory(Connection& c);
  uint64_t memory_of_all_clients() const;
  void evict_clients();
  void look_after_clients();
  void deliver_own_replies();
  void leave_blocked(const Connection& c);
  void reap_connections();
  // absence.cc
  void withhold_replies();
  bool has_current_role() const;
  void end_absence();
  void periodic();
  void release_paused();
  void expire_some();
  bool expire_in(Database db, store::Keyspace& keyspace);
  void count_data();
  bool has_input() const;
  void step_snapshot(uint64_t turn_start, bool idle);
  void look_at_files();

  // invalidate.cc
  void remember_keys(const commands::CommandSpec& spec, std::span<const std::string_view> args,
                     const commands::Caller& caller);
  void invalidate_readers(std::string_view key, uint64_t origin);
  void deliver_own_invalidations();
  void deliver_invalidation(const Invalidation& invalidation);
  void deliver_broadcast(const BroadcastKeys& broadcast);
  void send_broadcasts();
  void redirection_broke(uint64_t client, uint64_t to);

  // publish.cc
  void deliver_own_messages();
  void leave_channels(Connection& c);
  void drop_foreign_shard_channels();
  void notify_key_event(uint32_t event_class, std::string_view event, std::string_view key);

  // dispatch.cc
  bool is_plain(const Connection& connection, const Ahead::Command& known, size_t argc) const;
  // What dispatch() does but for the states of a connection that last for one command.
  bool dispatch_once(Connection& connection, std::span<const std::string_view> args, const Ahead::Command& known);
  bool is_permitted(Connection& c, const commands::CommandSpec& spec, std::span<const std::string_view> args);
  bool refuse(Connection& c, const commands::CommandSpec* spec, std::string_view error);
  bool dispatch_plain(Connection& c, std::span<const std::string_view> args, const Ahead::Command& known);
  // What dispatch_once() finds out about a command.
  struct Dispatch {
    const commands::CommandSpec& spec;
    std::span<const std::string_view> args;
    uint32_t flags = 0;
    bool queueing = false;
    bool runs_queue = false;
    bool about_transaction = false;
    ExecPlan plan = {};  // of any command: its target, and whether it is forwarded
  };
  // Each of these returns nothing when the command goes on, else what dispatch() returns.
  std::optional<bool> check_client(Connection& c, const commands::CommandSpec* spec,
                                   std::span<const std::string_view> args);
  std::optional<bool> find_way(Connection& c, Dispatch& d, std::optional<Slot> first_slot);
  std::optional<bool> check_node(Connection& c, const Dispatch& d);
  bool run_dispatched(Connection& c, const Dispatch& d);
  bool takes_any_keys(const Connection& c) const {
    return c.router || c.of_router || (routes_->is_alone && routes_->serves_all && !config_->cluster_enabled);
  }
  bool run_at_home(Connection& c, const commands::CommandSpec& spec, std::span<const std::string_view> args);
  bool run_exclusive(Connection& c, const commands::CommandSpec& spec, std::span<const std::string_view> args);
  // As release_later(), while its command, a client's of the router port, goes to the node that serves it now.
  void forward_later(uint64_t client_id, std::string request);
  bool may_write(const commands::CommandSpec& spec, std::span<const std::string_view> args);
  bool run_on_owner(Connection& c, const commands::CommandSpec& spec, std::span<const std::string_view> args,
                    const Target& target);
  // locate.cc
  // The error of a command whose slot is moving, by the keys that are here; empty when it is to be served.
  std::string route_by_keys(const commands::Caller& caller, const commands::CommandSpec& spec,
                            std::span<const std::string_view> args);
  std::string route_keys(const commands::Caller& caller, std::span<const std::string_view> keys, uint32_t flags);
  std::string route_in_slot(const commands::Caller& caller, std::span<const std::string_view> keys, uint32_t flags);
  // section.cc
  // False: the connection is held, and dispatched again in a later turn.
  bool take_section_for(Connection& c);
  bool waits_for_section() const;
  void note_seized();
  void retry_section();
  void release_section();
  bool has_unfinished() { return blocked().has_ready() || !own_messages_.empty() || tracking_.pending; }
  void finish_own_unit();
  void finish_unit_slowly();
  // execute.cc
  // Whose data a command of this slot is about: within the section it may be another worker's.
  Worker& data_owner(Slot slot);
  void count_slot_usage(const commands::CommandSpec& spec, std::span<const std::string_view> args, Slot slot,
                        uint64_t nanos, size_t reply_bytes, size_t log_mark);
  std::string monitored_name(const Connection& c) const;
  // Nothing when monitors do not see such commands.
  void feed_monitors(std::string_view who, Database db, std::span<const std::string_view> args,
                     const commands::CommandSpec& spec);

  // script.cc
  // Whether it is a script that may touch keys of other workers than that of its first key.
  bool reaches_far(const commands::Caller& caller, commands::Reach reach, const commands::CommandSpec& spec,
                   std::span<const std::string_view> args);

  // script_busy.cc: while a script takes too long
  void serve_while_busy(Millis timeout);
  void refuse_parcels();
  // 0: of all clients.
  void refuse_tasks(uint16_t from, std::span<Task> tasks, uint64_t but_of_client);
  void deliver_late_replies();
  void tell_of_dead();

  // transaction.cc
  bool run_transaction_command(Connection& c, const Dispatch& d);
  bool queue_command(Connection& c, const commands::CommandSpec& spec, std::span<const std::string_view> args,
                     uint32_t flags);
  ExecPlan plan_exec(const Connection& c);
  // EXEC's own flags and those of its queue, as redis-server takes them together.
  static uint32_t exec_flags(const commands::CommandSpec& exec, const commands::Transaction& transaction);
  bool run_exec(Connection& c, std::span<const std::string_view> args, const ExecPlan& plan);
  // What the connection's user may no longer do of what was queued: the error for each command, empty for the others.
  std::vector<std::string> exec_denials(Connection& c, std::span<const commands::QueuedCommand> queue);
  bool forward_exec(Connection& c, std::string_view word, std::unique_ptr<ExecJob> job, const Target& target);
  void run_exec_in_section(Connection& c, const std::shared_ptr<ExecJob>& job, const commands::Caller& caller,
                           const ExecPlan& plan);
  void run_watch(Connection& c, const Dispatch& d);

  Node& node_;
  const uint16_t index_;
  const uint16_t count_;
  std::thread thread_;
  net::Poller poller_{ReadAhead::kGathered};
  Wakeup wakeup_;
  metrics::WorkerStats stats_;
  dataset::Databases databases_;
  Database db_;  // of what runs now
  WatchTable watches_;
  migration::LeavingKeys leaving_;
  AofWait aof_wait_;
  // As of the beginning of the turn: the error for writes while files fail; the AOF is so far behind that writes wait.
  std::string disk_refusal_;
  bool aof_congested_ = false;
  Blocking blocking_{*this};
  Eviction eviction_{node_, *this, databases_, count_};
  Defragmenter defragmenter_{*this, count_};
  TrackingState tracking_;
  uint64_t running_client_ = 0;  // whose command runs
  LocalSubscriptions subscriptions_;
  std::vector<std::shared_ptr<const PublishedMessage>> own_messages_;  // of the running unit, to our own subscribers
  DirectoryReader subscribers_;
  DirectoryReader relays_;
  std::vector<uint16_t> receivers_;  // scratch
  size_t deferred_ = 0;              // connections that wait for WAIT and the like, when last counted
  std::shared_ptr<const config::Config> config_;
  std::shared_ptr<const RouteTable> routes_;
  uint64_t routes_version_ = 0;
  UnixMillis now_{};
  uint64_t command_start_ = 0;  // nanoseconds; when the running command began
  uint64_t next_periodic_ = 0;
  uint64_t periodic_count_ = 0;
  uint64_t turn_cpu_mark_ = 0;  // thread CPU time at the end of the last turn; 0: not measured
  std::atomic<uint64_t> last_turn_{0};

  std::unordered_map<uint64_t, std::unique_ptr<Connection>> connections_;
  size_t internal_connections_ = 0;
  std::vector<Connection*> flush_list_;
  std::vector<uint64_t> dead_;
  std::atomic<uint64_t> client_memory_{0};  // of the connections, as last counted
  metrics::Counter largest_client_;         // of those that maxmemory-clients may close, or more
  uint64_t evict_clients_not_before_ = 0;
  size_t dead_told_ = 0;               // of dead_, those that other workers know of already
  std::vector<uint64_t> paused_;       // ids of connections on hold by a pause
  std::vector<SectionJob> held_jobs_;  // likewise, of connections whose command waited for the section already
  bool memory_wait_ = false;           // node_refusal(): the command must wait until keys are evicted
  // What another worker handed over together with the task that runs, whose client this is, and comes after it.
  struct TasksBehind {
    uint16_t from = 0;
    std::span<Task> tasks;
    uint64_t client = 0;
  };
  TasksBehind tasks_behind_;
  // Tasks of parcels whose replies and news are delivered, and the clients that are gone once these have run.
  struct Arrived {
    uint16_t from = 0;
    std::unique_ptr<TaskBatch> tasks;
    std::vector<uint64_t> gone;
  };
  std::vector<Arrived> arrived_;
  size_t arrived_run_ = 0;                     // how many of these have had their turn
  std::vector<HeldTask> held_tasks_;           // in the order in which they came
  std::unordered_set<uint64_t> held_clients_;  // whose they are: what these send afterwards waits, too
  // After an absence: connections whose replies wait (may repeat), and the routes by which those were made; null: none.
  std::vector<uint64_t> withheld_;
  std::shared_ptr<const RouteTable> withheld_routes_;
  bool fenced_ = false;  // at the last look
  ReadAhead read_ahead_{databases_, index_, count_};
  bool expire_more_ = false;  // due keys are left
  uint64_t expire_not_before_ = 0;

  LogBatch log_batch_;
  resp::Buffer apply_reply_;  // of commands of the primary's stream, looked at and forgotten

  std::unique_ptr<scripting::Evaluator> evaluator_;  // made for the first script
  std::unique_ptr<scripting::Functions> functions_;
  std::unique_ptr<commands::Session> script_session_;  // what commands called by scripts see
  resp::Buffer script_reply_;
  ScriptRun* script_ = nullptr;            // the script that runs here
  scripting::BusyScriptPtr serving_busy_;  // this is a turn within the turn of that script: all others are refused
  bool seized_ = false;                    // this worker holds the exclusive section
  bool wants_section_ = false;             // it was refused
  uint64_t seized_at_ = 0;
  std::vector<uint64_t> section_waiters_;  // connections
  struct LateReply {
    ReplyBatch::Header header;
    std::string bytes;
  };
  std::vector<LateReply> late_replies_;  // and messages, for the connection whose script runs
  std::vector<commands::KeyPosition> key_scratch_;
  std::unique_ptr<Forwarder> router_;

  // To and from the other workers; [i] belongs to worker i.
  static constexpr size_t kQueueCapacity = 1024;
  std::vector<std::unique_ptr<SpscQueue<Parcel, kQueueCapacity>>> inbox_;
  std::vector<Parcel> outgoing_;        // of this turn
  std::atomic<uint64_t> sent_turn_{0};  // Parcel::turn of the last turn whose parcels are all in their queues
  SpareBatches<TaskBatch> spare_tasks_;
  SpareBatches<ReplyBatch> spare_replies_;
  std::vector<std::deque<Parcel>> overflow_;  // bounded by the connections' outstanding limits

  std::mutex mail_mutex_;
  std::vector<std::function<void()>> mail_;
  std::atomic<bool> has_mail_{false};

  static constexpr size_t kApplyCapacity = 256;
  SpscQueue<std::unique_ptr<dataset::Batch>, kApplyCapacity> applies_;
  std::atomic<uint64_t> applied_batches_{0};

  // A snapshot that is under way: continued a little each turn.
  std::function<dataset::SnapshotStep()> snapshot_step_;
  bool snapshot_waits_ = false;
  uint64_t snapshot_not_before_ = 0;  // clients' work puts the next step off
  uint64_t snapshot_due_ = 0;         // but no further than this
};

}  // namespace guccho::runtime
