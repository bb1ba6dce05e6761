// The loop of a worker: turns, commits, timers.
#include "node/runtime/worker/worker.h"

#include <algorithm>
#include <cstdint>

#include "node/base/clock.h"

namespace guccho::runtime {
namespace {

// How long a parked worker waits for its clients while a script that holds the section takes too long.
constexpr Millis kBusyPause{20};
// After which a worker without anything else to do sends what it put off.
constexpr Millis kFlushDelay{1};
// Watchers looked at by one timer for those that are gone.
constexpr int64_t kSweepBudget = 4096;
// The poller sleeps in whole milliseconds, so the loop does not sleep for less than this.
constexpr uint64_t kShortestSleepNanos = 100'000;
// Frees of large values in one turn.
constexpr size_t kFreeBudget = 512;
// After so long with the primary's stream or a file, the clients have their turn.
constexpr uint64_t kApplyNanos = 1'000'000;

// Rounded up; both in nanoseconds.
Millis millis_until(uint64_t due, uint64_t now) {
  return Millis(now >= due ? 0 : static_cast<int64_t>((due - now) / 1'000'000 + 1));
}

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

thread_local Worker* current_worker = nullptr;

Worker::Worker(NodeState& node, uint16_t index, uint16_t count)
    : WorkerState(node, index, count, ReadAhead::kGathered) {
  executor_.set_handlers(blocking_, scripts_);
}

Worker::~Worker() = default;

void Worker::connect_parts() {
  const auto connect_all = [this]<class Part>(Part& own, auto part_of) {
    std::vector<Part*> all;
    for (const auto& worker : node_.workers.all()) all.push_back(&std::invoke(part_of, *worker));
    own.connect(std::move(all));
  };
  connect_all(static_cast<WorkerState&>(*this), std::identity());
  connect_all(mailbox_, &Worker::mailbox_);
  connect_all(client_limits_, &Worker::client_limits_);
  connect_all(tracker_, &Worker::tracker_);
  connect_all(eviction_, &Worker::eviction_);
  connect_all(blocking_, &Worker::blocking_);
  connect_all(unit_end_, &Worker::unit_end_);
  connect_all(held_, &Worker::held_);
  connect_all(tasks_, &Worker::tasks_);
}

void Worker::start() {
  node_.exclusive.join();
  thread_ = std::thread([this] {
    current_worker = this;
    busy_server = this;
    set_growth_guard(&memory_gate_);
    next_periodic_ = nanos_now();
    while (!node_.shutdown.is_stopping()) turn();
    commit_turn();
    output_.flush_for_exit();
    node_.exclusive.leave();
  });
}

void Worker::join() {
  if (thread_.joinable()) thread_.join();
}

bool Worker::push_batch(std::unique_ptr<dataset::Batch>& batch) {
  if (apply_in_borrowed_turn(*batch)) return true;
  batch->count_memory();
  if (!applies_.push(batch)) return false;
  wake();
  return true;
}

void Worker::set_config(std::shared_ptr<const config::Config> config) {
  config_ = std::move(config);
  if (index_ == 0) node_.memory_keeper.hurry();
  eviction_.forget_room();
  eviction_.forget_sample();  // it may be of another policy
  const store::PackedLimits limits = {.hash_max_listpack_entries = config_->hash_max_listpack_entries,
                                      .hash_max_listpack_value = config_->hash_max_listpack_value,
                                      .zset_max_listpack_entries = config_->zset_max_listpack_entries,
                                      .zset_max_listpack_value = config_->zset_max_listpack_value,
                                      .set_max_intset_entries = config_->set_max_intset_entries,
                                      .set_max_listpack_entries = config_->set_max_listpack_entries,
                                      .set_max_listpack_value = config_->set_max_listpack_value,
                                      .list_max_listpack_size = config_->list_max_listpack_size,
                                      .stream_node_max_bytes = config_->stream_node_max_bytes,
                                      .stream_node_max_entries = config_->stream_node_max_entries};
  using Policy = config::MaxmemoryPolicy;
  const bool lfu =
      config_->maxmemory_policy == Policy::kAllkeysLfu || config_->maxmemory_policy == Policy::kVolatileLfu;
  databases_.configure(
      limits, {.lfu = lfu, .lfu_log_factor = config_->lfu_log_factor, .lfu_decay_minutes = config_->lfu_decay_time});
}

void Worker::refresh_routes() {
  if (node_.routes.version() == routes_version_) return;
  const bool was_primary = routes_ && routes_->is_primary;
  const std::shared_ptr<const RouteTable> before = routes_;
  std::tie(routes_, routes_version_) = node_.routes.current();
  if (before && config_->cluster_slot_stats_enabled && before->served != routes_->served) {
    SlotSet lost = before->served;
    (lost -= routes_->served).for_each([this](Slot slot) { stats_.slots.clear(slot.value); });
  }
  // A successor has told the routers that the rest of these links never ran. TCP may still deliver it, seconds later.
  if (const uint64_t term = node_.term(); std::exchange(term_, term) != term) {
    for (const auto& [id, c] : connections_.all()) {
      if (c->numbering.session != 0) c->abandon();
    }
  }
  databases_.spare(routes_->arriving);
  if (!blocked().empty()) blocking_.recheck(was_primary);
  pubsub_.drop_foreign_shard_channels();
  if (before && routes_->view->forgotten && !before->view->forgotten) pubsub_.close_subscribers();
}

void Worker::close_client(uint64_t id) {
  if (Connection* c = find_connection(id)) c->close_soon();
}

void Worker::release_paused() {
  blocking_.retry_paused();
  waiting_.release_paused();
  section_jobs_.release_paused();
}

void Worker::wake_at_lock(uint64_t client) {
  held_.retry_tasks();
  blocking_.retry_locked();
  if (!serves_busy()) section_jobs_.release_paused();  // else the timer does
  waiting_.release_for_lock(client);
}

void Worker::end_absence() {
  refresh_routes();
  output_.end_absence();
  release_paused();
}

// ---- a turn ----

Millis Worker::sleep_time(bool parked) {
  const uint64_t now = nanos_now();
  const bool snapshot_runs = snapshot_step_ && !snapshot_waits_ && snapshot_not_before_ < now + kShortestSleepNanos;
  const bool wants_section = section_jobs_.is_wanted();
  if (parked || mailbox_.has_input() || !applies_.empty() || snapshot_runs || eviction_.is_asked() ||
      databases_.sum(&store::Keyspace::pending_frees) > 0 || (wants_section && !node_.busy_scripts.any())) {
    return Millis(0);
  }
  Millis timeout = std::min(millis_until(next_periodic_, now), searches_.longest_sleep());
  if (!connections_.scheduled().empty()) timeout = std::min(timeout, kFlushDelay);
  if (expiry_.has_more() || snapshot_step_ || node_checks_.are_writes_throttled() || eviction_.has_waiters() ||
      wants_section || memory_gate_.has_waiters() || held_.is_due() || node_checks_.has_waiting_publishers() ||
      node_.pauses.end_of_backup_hold() != passed_hold_) {
    timeout = std::min(timeout, Millis(1));
  }
  if (router_->active()) timeout = std::min(timeout, Forwarder::kTick);
  if (!node_.locks.is_idle() && routes_->is_primary) timeout = std::min(timeout, LockGate::kTick);
  if (defragmenter_.is_active()) timeout = std::min(timeout, millis_until(defragmenter_.next_step(), now));
  if (const uint64_t due = blocked().next_deadline(); due != 0) timeout = std::min(timeout, millis_until(due, now));
  return timeout;
}

void Worker::turn(Millis longest_sleep) {
  const bool parks = node_.exclusive.requested();
  if (parks) {
    node_.exclusive.park([this] { serve_while_busy(kBusyPause); });
    // A script or a transaction of another worker may have changed keys here.
    clock_ = {.now = wall_now(), .command_start = nanos_now()};
    finish_unit();
  }
  refresh_routes();
  uint64_t start = 0;
  bool woken = false;
  const Millis timeout = mailbox_.begin_sleep(std::min(longest_sleep, sleep_time(parks)));
  const bool lends = timeout != Millis(0);
  if (lends) sleep_lock_.set_asleep(true);
  // The handlers of sockets run inside wait_then().
  const int events = poller_.wait_then(timeout, [&] {
    if (lends) sleep_lock_.set_asleep(false);
    woken = mailbox_.end_sleep();
    start = nanos_now();
    clock_ = {.now = wall_now(), .command_start = start};
    databases_.set_access_clock(clock_.now);
    node_.notice_absence();
    if (node_checks_.look_at_files()) release_paused();
    eviction_.forget_room();
    tasks_.receive();
    read_ahead_.set_gathering(true);
  });
  read_ahead_.run_gathered();
  if (output_.was_fenced() && !node_.fence.is_up()) end_absence();
  if (section_jobs_.is_wanted()) section_jobs_.retry();
  if (!node_.locks.is_idle()) lock_gate_.step();
  mailbox_.run_posted();
  tasks_.run_due();
  tasks_.run_at_sleepers();
  take_applies();
  if (memory_gate_.needs_turn()) memory_upkeep_.turn();
  if (eviction_.is_asked()) eviction_.evict_when_asked();
  if (eviction_.has_waiters()) eviction_.release_waiters();
  if (node_checks_.look_at_bus()) release_paused();
  if (const UnixMillis end = node_.pauses.end_of_backup_hold(); end != passed_hold_ && end <= clock_.now) {
    passed_hold_ = end;
    release_paused();
  }
  // Clients that waited for a hand-over are sent on at once, since this node may be stopped next.
  if (waiting_.paused_clients() != 0 && !routes_->is_primary && !output_.was_fenced() &&
      !node_checks_.are_writes_throttled() && !node_.pauses.holds(clock_.now, true)) {
    release_paused();
  }
  if (router_->active()) router_->step();
  if (databases_.free_step(kFreeBudget)) stats_.lazyfree_pending.set(databases_.sum(&store::Keyspace::pending_frees));
  if (defragmenter_.is_active() && nanos_now() >= defragmenter_.next_step()) defragmenter_.step();
  if (nanos_now() >= next_periodic_) periodic();
  if (expiry_.has_more()) expiry_.step();
  if (blocked().next_deadline() != 0) blocking_.time_out();
  finish_unit();
  tasks_.deliver_own_replies();
  if (!tracking_.changed.empty()) tracker_.send_broadcasts();
  commit_turn();
  if (searches_.is_active()) searches_.turn();
  if (snapshot_step_) step_snapshot(start, events == 0 && !woken);
  for (const auto& keyspace : databases_.all()) {
    if (keyspace->has_filled_parts()) node_.huge_pages.add(keyspace->take_filled_parts());
  }
  memory_gate_.end_turn();
  measure_turn(start);
}

void Worker::take_applies() {
  if (applies_.empty() || node_.shutdown.is_stopping()) return;
  const uint64_t end = nanos_now() + kApplyNanos;
  std::unique_ptr<dataset::Batch> batch;
  while (applies_.pop(batch)) {
    batch->apply(*this);
    Wakeup& dealer = batch->applied();
    applied_batches_.fetch_add(1, std::memory_order_release);
    dealer.notify();
    finish_unit();
    if (nanos_now() >= end) break;
  }
}

// An idle worker gives a snapshot all of its time. A turn for clients puts the next step off by twice its own length,
// since more of their work is likely to follow, but the snapshot keeps a twelfth of the time.
void Worker::step_snapshot(uint64_t turn_start, bool idle) {
  const uint64_t begin = nanos_now();
  if (!idle)
    snapshot_not_before_ = std::min(std::max(snapshot_not_before_, begin) + 2 * (begin - turn_start), snapshot_due_);
  if (begin < snapshot_not_before_) return;
  const dataset::SnapshotStep outcome = snapshot_step_();
  const uint64_t took = nanos_now() - begin;
  snapshot_due_ = begin + 12 * took;
  note_if_slow("snapshot-step", took);
  snapshot_waits_ = outcome == dataset::SnapshotStep::kWait;
  if (outcome == dataset::SnapshotStep::kDone) snapshot_step_ = nullptr;
}

void Worker::measure_turn(uint64_t start) {
  const uint64_t end = nanos_now();
  note_turn(end);
  stats_.loop_turns.add();
  stats_.loop_busy_nanos.add(end - start);
  stats_.loop_latency.record(end - start);
  // The thread's CPU clock is a system call. So it is read once a turn, and not at all by default. The end of one turn
  // is the beginning of the next, which so includes the cost of sleeping and waking.
  if (config_->latency_monitor_threshold.count() == 0) [[likely]] {
    turn_cpu_mark_ = 0;
    return;
  }
  const uint64_t now = thread_cpu_nanos();
  if (const uint64_t mark = std::exchange(turn_cpu_mark_, now); mark != 0) {
    const uint64_t took = now - mark;
    stats_.loop_cpu.record(took);
    stats_.loop_cpu_max_nanos.raise_to(took);
    note_if_slow("worker-turn", took);
  }
}

// ---- the end of a turn ----

void Worker::share_results() {
  if (section_.is_seized()) section_.release();
  append_finished_units();
  mailbox_.flush();
}

void Worker::commit_turn() {
  router_->flush();
  share_results();
  output_.flush();
  client_limits_.evict();
  clients_.reap();
}

// ---- timers ----

void Worker::periodic() {
  next_periodic_ = nanos_now() + 1'000'000'000 / config_->hz;
  const bool once_a_second = ++periodic_count_ % config_->hz == 0;
  if (routes_->is_primary && !node_.loading()) {
    expiry_.begin_cycle();
    expiry_.step();
  }
  node_.host.watch_files();
  if (!node_.loading()) eviction_.watch_memory();
  defragmenter_.watch_fragmentation();
  blocked_.touch_polled();
  watches_.sweep(kSweepBudget);
  tracker_.trim_table();
  router_->step();
  release_paused();
  memory_upkeep_.look_after_memory(once_a_second);
  clients_.look_after(once_a_second);
  stats_.watched_keys.set(watches_.size());
  count_data(*this);
  searches_.periodic();
  key_lists_.step();
  scripts_.count_memory();
}

}  // namespace guccho::runtime
