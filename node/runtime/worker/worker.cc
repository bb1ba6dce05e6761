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
  std::vector<Partition*> partitions;
  for (const auto& worker : node_.workers.all()) partitions.push_back(&worker->partition_);
  held_.connect(std::move(partitions));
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
  partition_.databases.configure(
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
  if (has_partition()) {
    held_.update_held();
    blocking_.recheck(was_primary);
  } else {
    due_.recheck = due_.recheck.value_or(false) || was_primary;
    partition_.needs_keeper.store(true);
  }
  pubsub_.drop_foreign_shard_channels();
  if (before && routes_->view->forgotten && !before->view->forgotten) pubsub_.close_subscribers();
}

void Worker::close_client(uint64_t id) {
  if (Connection* c = find_connection(id)) c->close_soon();
}

void Worker::release_paused() {
  holds_own_partition() ? blocking_.retry_paused() : partition_.needs_keeper.store(true);
  waiting_.release_paused();
  section_jobs_.release_paused();
}

void Worker::wake_at_lock(uint64_t client) {
  if (!is_nested() && held_.try_add(PartitionSet::of(index_))) {
    blocking_.retry_locked();
  } else {
    due_.turn_at_lock = true;
    partition_.needs_keeper.store(true);
  }
  if (!is_nested()) section_jobs_.release_paused();  // else the timer does
  waiting_.release_for_lock(client);
}

void Worker::end_absence() {
  refresh_routes();
  output_.end_absence();
  release_paused();
}

// ---- a turn ----

Millis Worker::sleep_time(bool parked) {
  if (parked || mailbox_.has_input() || partitions_.has_active_waiters() || !connections_.closed().empty()) return Millis(0);
  const uint64_t now = nanos_now();
  Millis timeout = millis_until(next_periodic_, now);
  // The release of the partition ends the sleep of a keeper that watches it.
  if (!partitions_.is_upkeep_waiting()) timeout = std::min(timeout, time_until_upkeep(now));
  if (!connections_.scheduled().empty()) timeout = std::min(timeout, kFlushDelay);
  if (node_checks_.are_writes_throttled() || eviction_.has_waiters() || memory_gate_.has_waiters() ||
      waiting_.awaits_frees() || node_checks_.has_waiting_publishers() || node_.pauses.end_of_backup_hold() != passed_hold_) {
    timeout = std::min(timeout, Millis(1));
  }
  if (router_->has_delayed_messages()) timeout = std::min(timeout, Millis(1));
  if (router_->active()) timeout = std::min(timeout, Forwarder::kTick);
  if (!node_.locks.is_idle() && routes_->is_primary) timeout = std::min(timeout, LockGate::kTick);
  return timeout;
}

void Worker::read_clocks() {
  clock_ = {.now = wall_now(), .command_start = nanos_now()};
  held_.update_held();
}

void Worker::turn(Millis longest_sleep) {
  const bool parks = node_.exclusive.requested();
  if (parks) {
    node_.exclusive.park([this] {
      if (auto busy = node_.busy_scripts.one())
        serve_beside_script({.is_on = true, .only_answers = true, .busy = std::move(busy)}, kBusyPause);
    });
    // The section may have changed any keys.
    read_clocks();
    finish_unit();
    partition_.needs_keeper.store(true);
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
    read_clocks();
    start = clock_.command_start;
    refresh_routes();
    node_.notice_absence();
    if (node_checks_.look_at_files()) release_paused();
    eviction_.forget_room();
    mail_.read();
    read_ahead_.set_gathering(true);
  });
  const bool is_idle = events == 0 && !woken;
  read_ahead_.run_gathered();
  if (partitions_.has_waiters()) {
    if (partitions_.wait(is_idle && longest_sleep != Millis(0))) keep_partition();
    mail_.read();
    partitions_.retry();
  }
  held_.rest();
  if (output_.was_fenced() && !node_.fence.is_up()) end_absence();
  if (!node_.locks.is_idle()) lock_gate_.step();
  mailbox_.run_posted();
  release_waiting_clients();
  if (router_->active()) router_->step();
  if (nanos_now() >= next_periodic_) periodic();
  commit_turn();
  if (snapshot_step_ && !is_idle) put_snapshot_off(start);
  if (has_upkeep(clock_.command_start) && keep_partition()) commit_turn();
  memory_gate_.end_turn();
  measure_turn(start);
}

void Worker::release_waiting_clients() {
  if (memory_gate_.needs_turn()) memory_upkeep_.turn();
  if (eviction_.has_waiters()) eviction_.release_waiters();
  if (waiting_.awaits_frees()) waiting_.look_at_frees();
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
}

void Worker::measure_turn(uint64_t start) {
  const uint64_t end = nanos_now();
  note_turn(end);
  held_.note_turn(start, end);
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
  append_finished_units();
  mailbox_.flush();
  held_.rest();
}

// A blocked client that gets its reply runs its next commands, which may serve further clients. A flood of mail from
// other workers must not keep the turn from ending.
void Worker::commit_turn() {
  constexpr int kMostRounds = 8;
  for (int round = 0; round < kMostRounds; ++round) {
    unit_end_.finish();
    if (!mailbox_.has_unsent() && !mailbox_.has_mail()) break;
    publish_units();
    mail_.read();
  }
  unit_end_.finish();
  if (!tracking_.changed.empty()) tracker_.send_broadcasts();
  held_.rest();
  router_->flush();
  share_results();
  output_.flush();
  client_limits_.evict();
  if (connections_.closed().empty()) return;
  clients_.reap();
  share_results();
}

// ---- timers ----

void Worker::periodic() {
  next_periodic_ = nanos_now() + 1'000'000'000 / config_->hz;
  const bool once_a_second = ++periodic_count_ % config_->hz == 0;
  due_.periodic = true;
  partition_.needs_keeper.store(true);
  node_.host.watch_files();
  router_->step();
  output_.release_unhurried();
  release_paused();
  held_.rest();
  memory_upkeep_.look_after_clients(once_a_second);
  clients_.look_after(once_a_second);
  scripts_.count_memory();
  if (index_ == 0) node_.scripts.free_flushed();
}

}  // namespace guccho::runtime
