// A worker: one thread with one event loop, the keyspaces of its slots, and the connections that it accepted. The loop
// is its own job. Each other job has a part, and the parts reach each other through the worker.
//
// A turn parks if the exclusive section is asked for, takes the messages of other workers, and serves the sockets that
// are ready. Then it commits: it appends its writes to the log, sends its messages, and only then writes to sockets. So
// no reply leaves before the log covers it.
#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <memory>
#include <span>
#include <string_view>
#include <thread>

#include "node/dataset/batch.h"
#include "node/metrics/worker_stats.h"
#include "node/migration/host.h"
#include "node/migration/leaving_keys.h"
#include "node/net/poller.h"
#include "node/runtime/worker/connection/connection.h"
#include "node/runtime/worker/connection/forwarder.h"
#include "node/runtime/worker/connection/memory_gate.h"
#include "node/runtime/worker/connection/output_gate.h"
#include "node/runtime/worker/connection/read_ahead.h"
#include "node/runtime/worker/core/log_batch.h"
#include "node/runtime/worker/core/mailbox.h"
#include "node/runtime/worker/core/sleep_lock.h"
#include "node/runtime/worker/core/spsc_queue.h"
#include "node/runtime/worker/dispatch/clients.h"
#include "node/runtime/worker/dispatch/dispatch.h"
#include "node/runtime/worker/dispatch/transaction.h"
#include "node/runtime/worker/execution/blocking.h"
#include "node/runtime/worker/execution/eviction.h"
#include "node/runtime/worker/execution/execute.h"
#include "node/runtime/worker/execution/parts.h"
#include "node/runtime/worker/execution/script_runner.h"
#include "node/runtime/worker/execution/section.h"
#include "node/runtime/worker/lookup/locate.h"
#include "node/runtime/worker/lookup/lock_gate.h"
#include "node/runtime/worker/node_state.h"
#include "node/runtime/worker/notify/invalidate.h"
#include "node/runtime/worker/notify/publish.h"
#include "node/runtime/worker/tasks/held_commands.h"
#include "node/runtime/worker/tasks/task_runner.h"
#include "node/runtime/worker/upkeep/defragment.h"
#include "node/runtime/worker/upkeep/expiry.h"
#include "node/store/keyspace.h"

namespace guccho::runtime {

// The clocks as a worker last read them.
struct TurnClock {
  UnixMillis now{};
  uint64_t command_start = 0;  // by nanos_now(): when the running command began
};

class Worker final : public migration::Worker, public dataset::Worker {
 public:
  // A worker's store takes this much without any key. It counts as used memory, so `maxmemory 1` refuses every write.
  static constexpr size_t kBaseMemory = sizeof(store::Keyspace);

  Worker(NodeState& node, uint16_t index, uint16_t count);
  ~Worker() override;

  void set_router(std::unique_ptr<Forwarder> router) { router_ = std::move(router); }
  void start();
  void join();
  // One turn of the loop, which sleeps for `longest_sleep` at most. The thread of start() takes one after the other.
  void turn(Millis longest_sleep = Millis::max());

  // ---- any thread ----
  uint16_t index() const { return index_; }
  NodeState& node() { return node_; }
  SleepLock& sleep_lock() { return sleep_lock_; }
  void wake() override { mailbox_.wake(); }
  void post(std::function<void()> work) override { mailbox_.post(std::move(work)); }
  bool push_batch(std::unique_ptr<dataset::Batch>& batch) override;
  uint64_t applied_batches() const override { return applied_batches_.load(std::memory_order_acquire); }
  uint64_t last_turn_nanos() const { return last_turn_.load(std::memory_order_relaxed); }
  metrics::WorkerStats& stats() { return stats_; }

  // ---- this worker's thread, a borrower of its sleep lock, or anybody inside the exclusive section ----
  UnixMillis now() const override { return clock_.now; }
  TurnClock& clock() { return clock_; }
  const config::Config& config() const { return *config_; }
  void set_config(std::shared_ptr<const config::Config> config);
  const RouteTable& routes() const { return *routes_; }
  uint64_t routes_version() const { return routes_version_; }
  // Takes over the newest routes if they changed.
  void refresh_routes() override;
  const cluster::View& view() const override { return *routes_->view; }
  // The worker whose data a command of this slot touches. Inside the section that may be another one.
  Worker& data_owner(Slot slot) {
    return node_.exclusive.inside() ? node_.workers.at(node_.workers.owner_of(slot)) : *this;
  }
  Connection* find_connection(uint64_t id) { return clients_.find(id); }
  // An event of LATENCY, when it took latency-monitor-threshold or more.
  void note_if_slow(std::string_view event, uint64_t nanos);
  // The loop is alive, although its turn has not ended.
  void note_turn(uint64_t nanos) { last_turn_.store(nanos, std::memory_order_relaxed); }

  // After each command, transaction or script: serves the clients that wait for its changes, and sends its messages.
  void finish_unit() override {
    if (section_.is_seized() || has_unfinished()) [[unlikely]]
      finish_unit_slowly();
  }
  // The same without the shortcut, which does not see the changes at other workers.
  void finish_unit_slowly();
  // Appends the writes collected so far to the log, but for those of the script or transaction that runs. Returns the
  // log's position after them.
  int64_t append_log_batch() override;
  // ... and tells the log's readers.
  void append_finished_units();

  // ---- for the threads of migration, replication and files ----
  // This is a turn within the turn of a script, here or on another worker: posted work must leave the data alone.
  bool serves_busy() const override { return scripts_.serving_busy() != nullptr; }
  bool has_client(uint64_t id) override { return find_connection(id) != nullptr; }
  void close_client(uint64_t id) override;
  void set_snapshot(std::function<dataset::SnapshotStep()> step) override { snapshot_step_ = std::move(step); }
  void watch_key(Database db, std::string_view key, const commands::WatchFlag& changed) override {
    transactions_.watches().add(key, changed, false, db);
  }
  void announce_drop(Database db, std::span<const std::string> keys) override { executor_.announce_drop(db, keys); }
  std::string_view apply(dataset::Source source, const commands::CommandSpec& spec,
                         std::span<const std::string_view> args, dataset::Place place) override {
    return executor_.apply(source, spec, args, place);
  }

  // ---- the parts ----
  dataset::Databases& databases() override { return databases_; }
  migration::LeavingKeys& leaving() override { return leaving_; }
  net::Poller& poller() { return poller_; }
  LogBatch& log_batch() { return log_batch_; }
  Forwarder& router() { return *router_; }
  Blocking& blocking() { return blocking_; }
  BlockedClients& blocked() { return blocking_.clients(); }
  Eviction& eviction() { return eviction_; }
  MemoryGate& memory_gate() { return memory_gate_; }
  ReadAhead& read_ahead() { return read_ahead_; }
  commands::EffectSink& effects() override { return executor_; }
  Dispatcher& dispatcher() { return dispatcher_; }
  Executor& executor() { return executor_; }
  Locator& locator() { return locator_; }
  SectionAccess& section() { return section_; }
  ScriptRunner& scripts() { return scripts_; }
  Transactions& transactions() { return transactions_; }
  Parts& parts() { return parts_; }
  LockGate& lock_gate() { return lock_gate_; }
  PubSub& pubsub() { return pubsub_; }
  Tracker& tracker() { return tracker_; }
  Clients& clients() { return clients_; }
  OutputGate& output() { return output_; }
  TaskRunner& tasks() { return tasks_; }
  HeldCommands& held() { return held_; }
  Mailbox& mailbox() { return mailbox_; }
  Defragmenter& defragmenter() { return defragmenter_; }

 private:
  Millis sleep_time(bool parked);
  void take_applies();
  void commit_turn();
  void measure_turn(uint64_t start);
  void periodic();
  void step_snapshot(uint64_t turn_start, bool idle);
  bool has_unfinished() { return blocked().has_ready() || pubsub_.has_own_messages() || tracker_.state().pending; }

  NodeState& node_;
  const uint16_t index_;
  const uint16_t count_;
  std::thread thread_;
  std::shared_ptr<const config::Config> config_;
  std::shared_ptr<const RouteTable> routes_;
  uint64_t routes_version_ = 0;
  uint64_t term_ = 0;  // NodeState::term() at these routes
  TurnClock clock_;
  uint64_t next_periodic_ = 0;
  uint64_t periodic_count_ = 0;
  uint64_t turn_cpu_mark_ = 0;  // thread CPU time at the end of the last turn; 0: not measured
  std::atomic<uint64_t> last_turn_{0};

  net::Poller poller_{ReadAhead::kGathered};
  metrics::WorkerStats stats_;
  dataset::Databases databases_;
  migration::LeavingKeys leaving_;
  LogBatch log_batch_;
  Mailbox mailbox_{index_, count_, stats_};
  SleepLock sleep_lock_;
  Blocking blocking_{*this};
  Eviction eviction_{node_, *this, databases_, count_};
  MemoryGate memory_gate_{*this};
  Defragmenter defragmenter_{*this, count_};
  ReadAhead read_ahead_{databases_, index_, count_};
  Dispatcher dispatcher_{*this, node_};
  Executor executor_{*this, node_};
  Locator locator_{*this, node_};
  SectionAccess section_{*this, node_};
  ScriptRunner scripts_{*this, node_};
  Transactions transactions_{*this, node_};
  Parts parts_{*this, node_};
  LockGate lock_gate_{*this, node_};
  PubSub pubsub_{*this, node_};
  Tracker tracker_{*this, node_};
  Clients clients_{*this, node_};
  OutputGate output_{*this, node_};
  TaskRunner tasks_{*this, node_};
  HeldCommands held_{*this, node_};
  Expiry expiry_{*this, node_};
  std::unique_ptr<Forwarder> router_;

  // This worker's share of the primary's stream or of a file, which another thread deals out.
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
