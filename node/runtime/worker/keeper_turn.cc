// The part of a turn in which a worker keeps its partition: timers, background work, and the work of other threads.
#include <algorithm>
#include <utility>

#include "node/base/clock.h"
#include "node/runtime/worker/worker.h"

namespace guccho::runtime {
namespace {

// Watchers looked at by one timer for those that are gone.
constexpr int64_t kSweepBudget = 4096;
// The poller sleeps in whole milliseconds, so the loop does not sleep for less than this.
constexpr uint64_t kShortestSleepNanos = 100'000;
// Frees of large values in one turn.
constexpr size_t kFreeBudget = 512;
// After so long with the primary's stream or a file, the clients have their turn.
constexpr uint64_t kApplyNanos = 1'000'000;

void count_data(Worker& worker) {
  using store::Keyspace;
  dataset::Databases& databases = worker.databases();
  metrics::WorkerStats& stats = worker.stats();
  for (const auto& keyspace : databases.all()) keyspace->estimate_step(worker.now());
  const size_t used = databases.sum(&Keyspace::used_bytes);
  stats.keys.set(databases.sum(&Keyspace::keys));
  stats.store_bytes.set(Worker::kBaseMemory + used);
  stats.store_payload_bytes.set(used - std::min(used, databases.sum(&Keyspace::table_bytes)));
  stats.lazyfreed_objects.add(databases.sum(&Keyspace::take_freed));
  stats.lazyfree_pending.set(databases.sum(&Keyspace::pending_frees));
}

}  // namespace

void Worker::post_to_partition(std::function<void()> work) {
  post([this, work = std::move(work)] { due_.work.push_back(work); });
}

// ---- when it is due ----

bool Worker::has_upkeep(uint64_t now) {
  const uint64_t deadline = partition_.next_deadline.load();
  return partition_.needs_keeper.load() || !due_.work.empty() || has_applies() || eviction_.is_asked() ||
         partition_.databases.sum(&store::Keyspace::pending_frees) != 0 || searches_.wants_turn() ||
         expiry_.is_due(now) || (deadline != 0 && deadline <= now) || (snapshot_step_ && now >= snapshot_not_before_) ||
         (defragmenter_.is_active() && now >= defragmenter_.next_step());
}

Millis Worker::time_until_upkeep(uint64_t now) {
  const bool snapshot_runs = snapshot_step_ && !snapshot_waits_ && snapshot_not_before_ < now + kShortestSleepNanos;
  if (partition_.needs_keeper.load() || !due_.work.empty() || has_applies() || snapshot_runs || eviction_.is_asked() ||
      partition_.databases.sum(&store::Keyspace::pending_frees) != 0) {
    return Millis(0);
  }
  Millis timeout = searches_.longest_sleep();
  if (expiry_.has_more() || snapshot_step_) timeout = std::min(timeout, Millis(1));
  if (defragmenter_.is_active()) timeout = std::min(timeout, millis_until(defragmenter_.next_step(), now));
  if (const uint64_t due = partition_.next_deadline.load(); due != 0)
    timeout = std::min(timeout, millis_until(due, now));
  return timeout;
}

// ---- the work ----

PartitionSet Worker::needed_by(const dataset::Batch* batch) const {
  PartitionSet needed = PartitionSet::of(index_);
  if (batch == nullptr) return needed;
  for (const uint16_t index : batch->partitions()) needed |= PartitionSet::of(index);
  return needed;
}

bool Worker::keep_partition() {
  if (!next_apply_) applies_.pop(next_apply_);
  if (!partitions_.take(needed_by(next_apply_.get()), PartitionGate::Length::kUnknown)) {
    partitions_.hold_upkeep();
    // The script may never end, and the threads that wait for their work must be able to stop.
    if (node_.busy_scripts.any()) run_partition_work();
    return false;
  }
  partitions_.end_upkeep_wait();
  const HeldPartitions::Pin pin(held_);
  partition_.needs_keeper.store(false);
  dataset::Databases& databases = partition_.databases;
  blocking_.sweep();
  if (const std::optional<bool> was_primary = std::exchange(due_.recheck, {})) blocking_.recheck(*was_primary);
  if (std::exchange(due_.turn_at_lock, false)) blocking_.retry_locked();
  blocking_.retry_paused();
  run_partition_work();
  take_applies();
  if (eviction_.is_asked()) eviction_.evict_when_asked();
  if (databases.sum(&store::Keyspace::pending_frees) != 0) {
    databases.free_step(kFreeBudget);
    stats_.lazyfree_pending.set(databases.sum(&store::Keyspace::pending_frees));
  }
  if (defragmenter_.is_active() && nanos_now() >= defragmenter_.next_step()) defragmenter_.step();
  if (std::exchange(due_.periodic, false)) partition_periodic();
  memory_upkeep_.give_back_if_due();
  if (expiry_.has_more()) expiry_.step();
  if (partition_.blocked.next_deadline() != 0) blocking_.time_out();
  finish_unit();
  append_finished_units();
  searches_.turn();
  if (snapshot_step_) step_snapshot();
  for (const auto& keyspace : databases.all()) {
    if (keyspace->has_filled_parts()) node_.huge_pages.add(keyspace->take_filled_parts());
  }
  return true;
}

void Worker::run_partition_work() {
  for (const auto& work : std::exchange(due_.work, {})) work();
}

void Worker::take_applies() {
  if (!has_applies() || node_.shutdown.is_stopping()) return;
  const uint64_t end = nanos_now() + kApplyNanos;
  while ((next_apply_ || applies_.pop(next_apply_)) && held_.has(needed_by(next_apply_.get()))) {
    const std::unique_ptr<dataset::Batch> batch = std::move(next_apply_);
    batch->apply(*this);
    Wakeup& dealer = batch->applied();
    applied_batches_.fetch_add(1, std::memory_order_release);
    dealer.notify();
    unit_end_.finish();
    if (nanos_now() >= end) break;
  }
}

void Worker::partition_periodic() {
  if (routes_->is_primary && !node_.loading()) expiry_.begin_cycle();
  if (!node_.loading()) eviction_.watch_memory();
  defragmenter_.watch_fragmentation();
  partition_.blocked.touch_polled();
  partition_.watches.sweep(kSweepBudget);
  tracker_.trim_table();
  memory_upkeep_.look_after_partition();
  stats_.watched_keys.set(partition_.watches.size());
  count_data(*this);
  searches_.periodic();
  key_lists_.step();
}

// ---- snapshots ----

// An idle worker gives a snapshot all of its time. A turn for clients puts the next step off by twice its own length,
// since more of their work is likely to follow, but the snapshot keeps a twelfth of the time.
void Worker::put_snapshot_off(uint64_t turn_start) {
  const uint64_t now = nanos_now();
  snapshot_not_before_ = std::min(std::max(snapshot_not_before_, now) + 2 * (now - turn_start), snapshot_due_);
}

void Worker::step_snapshot() {
  const uint64_t begin = nanos_now();
  if (begin < snapshot_not_before_) return;
  const dataset::SnapshotStep outcome = snapshot_step_();
  const uint64_t took = nanos_now() - begin;
  snapshot_due_ = begin + 12 * took;
  note_if_slow("snapshot-step", took);
  snapshot_waits_ = outcome == dataset::SnapshotStep::kWait;
  if (outcome == dataset::SnapshotStep::kDone) snapshot_step_ = nullptr;
}

}  // namespace guccho::runtime
