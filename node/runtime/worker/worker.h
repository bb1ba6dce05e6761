// A worker: one thread with one event loop, the connections that it was given, and the upkeep of one partition. The loop
// is its own job. Each other job has a part. The parts lie in layers, one a folder, and each gets the parts below it
// that it uses. No part knows this class.
//
// A turn parks if the exclusive section is asked for, reads its mail, and serves the sockets that are ready. It runs
// their commands itself, on the partitions that these need. Then it commits: it appends its writes to the log, sends its
// messages, releases its partitions, and only then writes to sockets. So no reply leaves before the log covers it.
#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string_view>
#include <thread>

#include "node/dataset/batch.h"
#include "node/metrics/worker_stats.h"
#include "node/migration/host.h"
#include "node/migration/leaving_keys.h"
#include "node/net/poller.h"
#include "node/runtime/worker/connection/callers.h"
#include "node/runtime/worker/connection/client_limits.h"
#include "node/runtime/worker/connection/connection.h"
#include "node/runtime/worker/connection/connection_table.h"
#include "node/runtime/worker/connection/forwarder.h"
#include "node/runtime/worker/connection/memory_gate.h"
#include "node/runtime/worker/connection/output_gate.h"
#include "node/runtime/worker/connection/read_ahead.h"
#include "node/runtime/worker/connection/waiting_clients.h"
#include "node/runtime/worker/core/log_batch.h"
#include "node/runtime/worker/core/mailbox.h"
#include "node/runtime/worker/core/sleep_lock.h"
#include "node/runtime/worker/core/spsc_queue.h"
#include "node/runtime/worker/dispatch/admission.h"
#include "node/runtime/worker/dispatch/clients.h"
#include "node/runtime/worker/dispatch/dispatch.h"
#include "node/runtime/worker/dispatch/transaction.h"
#include "node/runtime/worker/execution/blocking.h"
#include "node/runtime/worker/execution/eviction.h"
#include "node/runtime/worker/execution/execute.h"
#include "node/runtime/worker/execution/node_checks.h"
#include "node/runtime/worker/execution/partition_gate.h"
#include "node/runtime/worker/execution/script_run.h"
#include "node/runtime/worker/execution/script_runner.h"
#include "node/runtime/worker/execution/section_jobs.h"
#include "node/runtime/worker/execution/transaction_runner.h"
#include "node/runtime/worker/execution/unit_end.h"
#include "node/runtime/worker/lookup/locate.h"
#include "node/runtime/worker/lookup/lock_gate.h"
#include "node/runtime/worker/lookup/script_inspector.h"
#include "node/runtime/worker/node_state.h"
#include "node/runtime/worker/notify/invalidate.h"
#include "node/runtime/worker/notify/mail_reader.h"
#include "node/runtime/worker/notify/publish.h"
#include "node/runtime/worker/upkeep/defragment.h"
#include "node/runtime/worker/upkeep/expiry.h"
#include "node/runtime/worker/upkeep/key_lists.h"
#include "node/runtime/worker/upkeep/memory_upkeep.h"
#include "node/runtime/worker/upkeep/searches.h"
#include "node/store/keyspace.h"

namespace guccho::runtime {

class Worker final : public WorkerState, public migration::Worker, public dataset::Worker, private BusyServer {
 public:
  // A worker's store takes this much without any key. It counts as used memory, so `maxmemory 1` refuses every write.
  static constexpr size_t kBaseMemory = sizeof(store::Keyspace);

  Worker(NodeState& node, uint16_t index, uint16_t count);
  ~Worker() override;

  void set_router(std::unique_ptr<Forwarder> router) { router_ = std::move(router); }
  // Once all workers exist.
  void connect_parts();
  void start();
  void join();
  // One turn of the loop, which sleeps for `longest_sleep` at most. The thread of start() takes one after the other.
  void turn(Millis longest_sleep = Millis::max());

  // ---- any thread ----
  void wake() override { mailbox_.wake(); }
  void post_to_partition(std::function<void()> work) override;
  bool push_batch(std::unique_ptr<dataset::Batch>& batch) override;
  uint64_t applied_batches() const override { return applied_batches_.load(std::memory_order_acquire); }
  // The AOF or a replica has more of the log. The caller itself may write to so many connections, which are deducted.
  void send_released_replies(size_t& connections_left);
  // `adopt` gives the worker a new connection. It may run later.
  void take_client(std::function<void()> adopt);

  // ---- this worker's thread, a borrower of its sleep lock, or anybody inside the exclusive section ----
  UnixMillis now() const override { return clock_.now; }
  void set_config(std::shared_ptr<const config::Config> config);
  // Takes over the newest routes if they changed.
  void refresh_routes() override;
  const cluster::View& view() const override { return *routes_->view; }
  Connection* find_connection(uint64_t id) { return connections_.find(id); }
  void finish_unit() override { unit_end_.finish_everywhere(); }
  int64_t append_log_batch() override { return WorkerState::append_log_batch(); }
  // Connections and jobs that a pause holds back try again.
  void release_paused();
  // Passes the finished work of this turn on to the log and to the other workers.
  void share_results();
  // The client's turn at a lock has come, wherever it waits on this worker.
  void wake_at_lock(uint64_t client);

  // ---- for the threads of migration, replication and files ----
  bool has_partition() const override { return holds_own_partition() && !is_nested(); }
  bool has_client(uint64_t id) override { return find_connection(id) != nullptr; }
  bool search_delays_purge_of(Slot slot) const override { return searches_.delays_purge_of(slot); }
  void close_client(uint64_t id) override;
  void set_snapshot(std::function<dataset::SnapshotStep()> step) override { snapshot_step_ = std::move(step); }
  void watch_key(Database db, std::string_view key, const commands::WatchFlag& changed) override {
    partition_.watches.add(key, changed, false, db);
  }
  void announce_drop(Database db, std::span<const std::string> keys, const discard::Permit& /*permit*/) override {
    executor_.announce_drop(db, keys);
  }
  std::string_view apply(dataset::Source source, const commands::CommandSpec& spec,
                         std::span<const std::string_view> args, dataset::Place place) override {
    return executor_.apply(source, spec, args, place);
  }
  dataset::Databases& databases() override { return partition_.databases; }
  dataset::Databases& databases_of(Slot slot) override { return partition_of(slot).databases; }
  migration::LeavingKeys& leaving() override { return partition_.leaving; }
  commands::EffectSink& effects() override { return executor_; }

  // ---- the parts that the router and the node use ----
  Forwarder& router() { return *router_; }
  ScriptInspector& script_inspector() { return script_inspector_; }
  Locator& locator() { return locator_; }
  ConnectionTable& connections() { return connections_; }
  ReadAhead& read_ahead() { return read_ahead_; }
  MemoryGate& memory_gate() { return memory_gate_; }
  OutputGate& output() { return output_; }
  WaitingClients& waiting() { return waiting_; }
  PubSub& pubsub() { return pubsub_; }
  Tracker& tracker() { return tracker_; }
  Executor& executor() { return executor_; }
  Eviction& eviction() { return eviction_; }
  Blocking& blocking() { return blocking_; }
  OwnerSteps& owner_steps() { return owner_steps_; }
  SectionJobs& section_jobs() { return section_jobs_; }
  Clients& clients() { return clients_; }
  Defragmenter& defragmenter() { return defragmenter_; }
  Searches& searches() { return searches_; }
  MemoryUpkeep& memory_upkeep() { return memory_upkeep_; }

 private:
  // ---- worker.cc ----
  Millis sleep_time(bool parked);
  void read_clocks();
  void end_absence();
  void release_waiting_clients();
  void commit_turn();
  void measure_turn(uint64_t start);
  void periodic();
  // ---- nested_turn.cc ----
  void serve_beside_script(Nesting nesting, Millis timeout) override;
  // ---- borrowed_turn.cc ----
  std::unique_lock<std::mutex> begin_borrowed_turn();
  void end_borrowed_turn(uint64_t start);
  bool apply_in_borrowed_turn(dataset::Batch& batch);
  // ---- keeper_turn.cc ----
  bool has_upkeep(uint64_t now);
  Millis time_until_upkeep(uint64_t now);
  // False: the partition is busy.
  bool keep_partition();
  void run_partition_work();
  bool has_applies() const { return next_apply_ || !applies_.empty(); }
  PartitionSet needed_by(const dataset::Batch* batch) const;
  void take_applies();
  void partition_periodic();
  void put_snapshot_off(uint64_t turn_start);
  void step_snapshot();

  std::thread thread_;
  uint64_t term_ = 0;  // NodeState::term() at these routes
  uint64_t next_periodic_ = 0;
  UnixMillis passed_hold_{};  // the end of the last backup hold whose waiters this worker has released
  uint64_t periodic_count_ = 0;
  // Work that waits for the worker's own partition.
  struct Due {
    bool periodic = false;
    bool turn_at_lock = false;
    std::optional<bool> recheck = {};  // of blocked clients, after a change of routes: whether this node was a primary
    std::vector<std::function<void()>> work = {};
  };
  Due due_;
  uint64_t turn_cpu_mark_ = 0;  // thread CPU time at the end of the last turn; 0: not measured

  // The parts, from the lowest layer up. Each uses only earlier ones, and the router.
  // lookup/
  ScriptInspector script_inspector_{*this};
  Locator locator_{*this, {script_inspector_}};
  LockGate lock_gate_{*this, {script_inspector_}};
  // connection/
  ConnectionTable connections_{*this};
  ReadAhead read_ahead_{*this};
  MemoryGate memory_gate_{*this, {connections_}};
  ClientLimits client_limits_{*this, {connections_}};
  OutputGate output_{*this, {connections_, client_limits_}};
  WaitingClients waiting_{*this, {connections_, router_}};
  // notify/
  PubSub pubsub_{*this, {connections_, router_}};
  Tracker tracker_{*this, {connections_, router_}};
  MailReader mail_{*this, {connections_, pubsub_, tracker_, router_}};
  // execution/
  Executor executor_{*this, {script_inspector_, output_, pubsub_, tracker_}};
  Eviction eviction_{*this, {connections_, executor_}};
  NodeChecks node_checks_{*this, {eviction_}};
  Blocking blocking_{*this, {locator_, lock_gate_, executor_, node_checks_}};
  UnitEnd unit_end_{*this, {pubsub_, tracker_, blocking_}};
  PartitionGate partitions_{*this, {connections_, unit_end_}};
  Trial trial_{*this, {executor_, eviction_}};
  ScriptRunner scripts_{
      *this, {script_inspector_, locator_, lock_gate_, unit_end_, executor_, eviction_, node_checks_, trial_}};
  OwnerSteps owner_steps_{*this, {lock_gate_, executor_, node_checks_}};
  TransactionRunner transaction_runner_{*this, {script_inspector_, executor_, owner_steps_, trial_}};
  SectionJobs section_jobs_{*this, {lock_gate_, connections_, unit_end_}};
  // dispatch/
  Transactions transactions_{*this,
                             {script_inspector_, locator_, lock_gate_, connections_, waiting_, executor_,
                              owner_steps_, transaction_runner_, section_jobs_, router_}};
  Admission admission_{*this,
                       {script_inspector_, locator_, lock_gate_, memory_gate_, output_, waiting_, eviction_,
                        node_checks_, partitions_, transactions_, router_}};
  Dispatcher dispatcher_{
      *this,
      {script_inspector_, locator_, lock_gate_, connections_, memory_gate_, waiting_, executor_, node_checks_,
       blocking_, unit_end_, section_jobs_, partitions_, transactions_, admission_, router_}};
  Clients clients_{*this,
                   {connections_, read_ahead_, memory_gate_, client_limits_, waiting_, pubsub_, tracker_, blocking_,
                    dispatcher_, router_}};
  // upkeep/
  Expiry expiry_{*this, {executor_}};
  Defragmenter defragmenter_{*this};
  KeyLists key_lists_{*this};
  Searches searches_{*this, {connections_, eviction_}};
  MemoryUpkeep memory_upkeep_{*this, {connections_, memory_gate_, eviction_, defragmenter_}};
  std::unique_ptr<Forwarder> router_;

  // This worker's share of the primary's stream or of a file, which another thread deals out.
  static constexpr size_t kApplyCapacity = 256;
  SpscQueue<std::unique_ptr<dataset::Batch>, kApplyCapacity> applies_;
  std::unique_ptr<dataset::Batch> next_apply_;  // it has left the queue, and waits for its partitions
  std::atomic<uint64_t> applied_batches_{0};

  // A snapshot that is under way: continued a little each turn.
  std::function<dataset::SnapshotStep()> snapshot_step_;
  bool snapshot_waits_ = false;
  uint64_t snapshot_not_before_ = 0;  // clients' work puts the next step off
  uint64_t snapshot_due_ = 0;         // but no further than this
};

// How long a poller must sleep to reach `due`. Both times are by nanos_now().
inline Millis millis_until(uint64_t due, uint64_t now) {
  return Millis(now >= due ? 0 : static_cast<int64_t>((due - now) / 1'000'000 + 1));
}

// The worker whose thread this is; null on other threads.
extern thread_local Worker* current_worker;

inline Worker& home_of(const Connection& c) {
  return static_cast<Worker&>(c.home());
}

}  // namespace guccho::runtime
