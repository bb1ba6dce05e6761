// The data of one worker, which each of its parts may use: its partitions, routes, clocks, statistics, the log's batch,
// and messages.
#pragma once

#include <memory>

#include "node/metrics/worker_stats.h"
#include "node/net/poller.h"
#include "node/runtime/worker/core/held_partitions.h"
#include "node/runtime/worker/core/log_batch.h"
#include "node/runtime/worker/core/mailbox.h"
#include "node/runtime/worker/core/per_worker.h"
#include "node/runtime/worker/core/sleep_lock.h"
#include "node/runtime/worker/core/target.h"
#include "node/runtime/worker/core/tracking.h"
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
  bool must_repeat = false;        // likewise, but the caller dispatches it again, and it then takes all partitions
  bool counts_lookups = true;      // see resp::kCountsNothing
  bool may_await_frees = false;    // it is its client's own command, and not a part of a transaction or script
  bool awaits_frees = false;       // see EffectSink::reply_after_frees()
};

// A turn within the turn of a script (nested_turn.h).
struct Nesting {
  bool is_on = false;
  bool only_answers = false;           // the script may use any data, so no command may
  scripting::BusyScriptPtr busy = {};  // null until the script has run for busy-reply-threshold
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
  void post(std::function<void()> work, Mailbox::Order order = Mailbox::Order::kAfterScript) {
    mailbox_.post(std::move(work), order);
  }
  // The partition that this worker keeps, and that of a slot. Without their locks, only their counters may be read.
  Partition& partition() { return partition_; }
  dataset::Databases& databases() { return partition_.databases; }
  uint16_t partition_index(Slot slot) const { return count_ == 1 ? 0 : slot.value % count_; }
  Partition& partition_of(Slot slot) { return count_ == 1 ? partition_ : held_.at(slot.value % count_); }
  void ask_for_upkeep() {
    partition_.needs_keeper.store(true);
    wake();
  }

  // ---- this worker's thread, a borrower of its sleep lock, or anybody inside the exclusive section ----
  UnixMillis now() const { return clock_.now; }
  TurnClock& clock() { return clock_; }
  const config::Config& config() const { return *config_; }
  const RouteTable& routes() const { return *routes_; }
  uint64_t routes_version() const { return routes_version_; }
  const cluster::View& view() const { return *routes_->view; }
  // With linearizable-reads: a hand-over has made the log final, so reads wait as writes do.
  bool cannot_probe() const { return config_->linearizable_reads && node_.pauses.is_for_failover(); }
  HeldPartitions& held() { return held_; }
  bool holds_own_partition() const { return held_.has(PartitionSet::of(index_)); }
  // An event of LATENCY, when it took latency-monitor-threshold or more.
  void note_if_slow(std::string_view event, uint64_t nanos);
  // The loop is alive, although its turn has not ended.
  void note_turn(uint64_t nanos) { last_turn_.store(nanos, std::memory_order_relaxed); }

  RunningCommand& running() { return running_; }
  // The last message or event that the running command has sent to other nodes. See Connection::note_published().
  void note_bus_ticket(pubsub::Ticket ticket) { bus_ticket_ = ticket; }
  pubsub::Ticket take_bus_ticket() { return std::exchange(bus_ticket_, 0); }
  Nesting& nesting() { return nesting_; }
  bool is_nested() const { return nesting_.is_on; }
  bool only_answers() const { return nesting_.only_answers; }

  // Appends the writes collected so far to the log, but for those of the script or transaction that runs. Returns the
  // log's position after them.
  int64_t append_log_batch();
  // ... and tells the log's readers.
  void append_finished_units();
  // Appends them, and sends the messages. Nobody is woken before the end of the turn.
  void publish_units();

  net::Poller& poller() { return poller_; }
  LogBatch& log_batch() { return log_batch_; }
  Mailbox& mailbox() { return mailbox_; }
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
  Nesting nesting_;
  std::atomic<uint64_t> last_turn_{0};
  net::Poller poller_;
  metrics::WorkerStats stats_;
  Partition partition_;
  HeldPartitions held_{*this, node_.partition_locks, clock_.command_start, count_};
  LogBatch log_batch_;
  bool has_log_grown_ = false;  // and its readers do not know yet
  Mailbox mailbox_{index_, count_, stats_};
  SleepLock sleep_lock_;
  TrackingState tracking_;
};

}  // namespace guccho::runtime
