// The data of one worker, which each of its parts may use: keys, routes, clocks, statistics, the log's batch, and
// messages.
#pragma once

#include <memory>

#include "node/dataset/databases.h"
#include "node/metrics/worker_stats.h"
#include "node/migration/leaving_keys.h"
#include "node/net/poller.h"
#include "node/runtime/worker/core/blocked_clients.h"
#include "node/runtime/worker/core/log_batch.h"
#include "node/runtime/worker/core/mailbox.h"
#include "node/runtime/worker/core/per_worker.h"
#include "node/runtime/worker/core/sleep_lock.h"
#include "node/runtime/worker/core/target.h"
#include "node/runtime/worker/core/tracking.h"
#include "node/runtime/worker/core/watch_table.h"
#include "node/runtime/worker/node_state.h"

namespace guccho::runtime {

// The clocks as a worker last read them.
struct TurnClock {
  UnixMillis now{};
  uint64_t command_start = 0;  // by nanos_now(): when the running command began
};

// What runs on the worker now.
struct RunningCommand {
  Database db;  // replication and keyspace events are about this one
  uint64_t client = 0;
  bool in_script = false;
  bool replicates = true;          // a script may switch that off
  Tentative* tentative = nullptr;  // takes the effects of its writes
  bool is_handed_back = false;     // its trial was undone, and it has no reply: the caller gives it to the router
};

class WorkerState : public PerWorker<WorkerState> {
 public:
  // The poller reports at most `events_per_turn` sockets at once.
  WorkerState(NodeState& node, uint16_t index, uint16_t count, size_t events_per_turn);

  // ---- any thread ----
  uint16_t index() const { return index_; }
  NodeState& node() { return node_; }
  SleepLock& sleep_lock() { return sleep_lock_; }
  metrics::WorkerStats& stats() { return stats_; }
  uint64_t last_turn_nanos() const { return last_turn_.load(std::memory_order_relaxed); }
  void wake() { mailbox_.wake(); }
  void post(std::function<void()> work) { mailbox_.post(std::move(work)); }

  // ---- this worker's thread, a borrower of its sleep lock, or anybody inside the exclusive section ----
  UnixMillis now() const { return clock_.now; }
  TurnClock& clock() { return clock_; }
  const config::Config& config() const { return *config_; }
  const RouteTable& routes() const { return *routes_; }
  uint64_t routes_version() const { return routes_version_; }
  const cluster::View& view() const { return *routes_->view; }
  // With linearizable-reads: a hand-over has made the log final, so reads wait as writes do.
  bool cannot_probe() const { return config_->linearizable_reads && node_.pauses.is_for_failover(); }
  // The worker whose data a command of this slot touches. Inside the section that may be another one.
  WorkerState& data_owner(Slot slot) {
    return node_.exclusive.inside() ? at_worker(node_.workers.owner_of(slot)) : *this;
  }
  // An event of LATENCY, when it took latency-monitor-threshold or more.
  void note_if_slow(std::string_view event, uint64_t nanos);
  // The loop is alive, although its turn has not ended.
  void note_turn(uint64_t nanos) { last_turn_.store(nanos, std::memory_order_relaxed); }

  RunningCommand& running() { return running_; }
  // The last message that the running command has published for a client of the router port, whose reply waits for it.
  void note_bus_ticket(pubsub::Ticket ticket) { bus_ticket_ = ticket; }
  pubsub::Ticket take_bus_ticket() { return std::exchange(bus_ticket_, 0); }
  // Not null during a turn within the turn of that script, whichever worker runs it (nested_turn.h).
  const scripting::BusyScriptPtr& serving_busy() const { return serving_busy_; }
  void set_serving_busy(scripting::BusyScriptPtr script) { serving_busy_ = std::move(script); }
  bool serves_busy() const { return serving_busy_ != nullptr; }

  // Appends the writes collected so far to the log, but for those of the script or transaction that runs. Returns the
  // log's position after them.
  int64_t append_log_batch();
  // ... and tells the log's readers.
  void append_finished_units();

  dataset::Databases& databases() { return databases_; }
  migration::LeavingKeys& leaving() { return leaving_; }
  net::Poller& poller() { return poller_; }
  LogBatch& log_batch() { return log_batch_; }
  Mailbox& mailbox() { return mailbox_; }
  // The clients that wait for this worker's keys, watch them, or cache them.
  BlockedClients& blocked() { return blocked_; }
  WatchTable& watches() { return watches_; }
  TrackingState& tracking() { return tracking_; }

 protected:
  NodeState& node_;
  const uint16_t index_;
  const uint16_t count_;
  std::shared_ptr<const config::Config> config_;
  std::shared_ptr<const RouteTable> routes_;
  uint64_t routes_version_ = 0;
  TurnClock clock_;
  RunningCommand running_;
  pubsub::Ticket bus_ticket_ = 0;
  scripting::BusyScriptPtr serving_busy_;
  std::atomic<uint64_t> last_turn_{0};
  net::Poller poller_;
  metrics::WorkerStats stats_;
  dataset::Databases databases_;
  migration::LeavingKeys leaving_;
  LogBatch log_batch_;
  Mailbox mailbox_{index_, count_, stats_};
  SleepLock sleep_lock_;
  BlockedClients blocked_;
  WatchTable watches_;
  TrackingState tracking_;
};

}  // namespace guccho::runtime
