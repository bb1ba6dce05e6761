// The loop of a worker: turns, parcels between workers, commits, timers.
#include "node/runtime/worker/worker.h"

#include <algorithm>
#include <cstdint>

#include "node/base/clock.h"
#include "node/base/log.h"
#include "node/commands/permission.h"
#include "node/net/sockets.h"
#include "node/runtime/node.h"
#include "node/runtime/worker/client_memory.h"
#include "node/runtime/worker/script_run.h"

namespace guccho::runtime {
namespace {

// Entries looked at by one expire step; about 50 us of work.
constexpr size_t kExpireBudget = 256;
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

// Rounded up; both in nanoseconds.
Millis millis_until(uint64_t due, uint64_t now) {
  return Millis(now >= due ? 0 : static_cast<int64_t>((due - now) / 1'000'000 + 1));
}

}  // namespace

Worker::Worker(Node& node, uint16_t index, uint16_t count)
    : node_(node),
      index_(index),
      count_(count),
      stats_(commands::command_id_count()),
      databases_(index, count, node.config()->database_count()),
      aof_wait_(*this, node.persistence().aof().gate()),
      subscribers_(node.directory()),
      relays_(node.relay_directory()),
      outgoing_(count),
      overflow_(count) {
  for (uint16_t i = 0; i < count; ++i) inbox_.push_back(std::make_unique<SpscQueue<Parcel, kQueueCapacity>>());
  poller_.add(wakeup_.fd(), EPOLLIN, wakeup_);
  now_ = wall_now();
}

Worker::~Worker() = default;

void Worker::start() {
  node_.exclusive().join();
  thread_ = std::thread([this] { run(); });
}

void Worker::join() {
  if (thread_.joinable()) thread_.join();
}

void Worker::post(std::function<void()> mail) {
  {
    std::lock_guard lock(mail_mutex_);
    mail_.push_back(std::move(mail));
  }
  has_mail_.store(true, std::memory_order_release);
  wake();
}

bool Worker::push_batch(std::unique_ptr<dataset::Batch>& batch) {
  if (!applies_.push(batch)) return false;
  wake();
  return true;
}

void Worker::set_config(std::shared_ptr<const config::Config> config) {
  config_ = std::move(config);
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
  if (node_.routes_version() == routes_version_) return;
  const bool was_primary = routes_ && routes_->is_primary;
  const std::shared_ptr<const RouteTable> before = routes_;
  std::tie(routes_, routes_version_) = node_.routes();
  if (before && config_->cluster_slot_stats_enabled && before->served != routes_->served) {
    SlotSet lost = before->served;
    (lost -= routes_->served).for_each([this](Slot slot) { stats_.slots.clear(slot.value); });
  }
  if (!blocked().empty()) blocking_.recheck(was_primary);
  if (!subscriptions_.shard_channels.empty()) drop_foreign_shard_channels();
}

Connection* Worker::find_connection(uint64_t id) {
  const auto it = connections_.find(id);
  return it == connections_.end() ? nullptr : it->second.get();
}

void Worker::close_client(uint64_t id) {
  if (Connection* c = find_connection(id)) c->close_soon();
}

const cluster::View& Worker::view() const {
  return *routes_->view;
}

void Worker::adopt(net::Stream stream, const net::Accepted& peer, bool router) {
  auto connection = std::make_unique<Connection>(*this, std::move(stream));
  connection->id = node_.next_client_id();
  connection->worker = index_;
  connection->router = router;
  if (router) connection->window = Connection::kFirstWindow;
  connection->ipv6 = peer.local_ip.contains(':');
  connection->created = connection->last_interaction = now_;
  const std::shared_ptr<const acl::Users> users = node_.users();
  connection->user = users->default_user();
  connection->authenticated = !users->password_required();
  if (peer.is_unix) {
    connection->address = config_->unixsocket + ":0";
    connection->local_address = connection->address;
  } else {
    connection->address = net::join_address(peer.ip, peer.port);
    connection->local_address = net::join_address(peer.local_ip, peer.local_port);
  }
  stats_.connections_received.add();
  connections_.emplace(connection->id, std::move(connection));
  stats_.connected_clients.set(connections_.size() - internal_connections_);
}

void Worker::adopt_internal(net::Stream stream) {
  auto connection = std::make_unique<Connection>(*this, std::move(stream));
  connection->id = node_.next_client_id();
  connection->worker = index_;
  connection->internal = connection->authenticated = connection->no_evict = true;
  connection->user = acl::Users(commands::acl_rules(*config_)).default_user();  // the router has judged its clients
  connection->address = "router";
  connection->created = connection->last_interaction = now_;
  connections_.emplace(connection->id, std::move(connection));
  ++internal_connections_;
}

void Worker::close_later(Connection& connection) {
  dead_.push_back(connection.id);
}

void Worker::schedule_flush(Connection& connection) {
  if (connection.in_flush_list || connection.closing()) return;
  connection.in_flush_list = true;
  flush_list_.push_back(&connection);
}

bool Worker::has_input() const {
  if (has_mail_.load(std::memory_order_acquire) || !applies_.empty()) return true;
  for (const auto& queue : inbox_) {
    if (!queue->empty()) return true;
  }
  return false;
}

void Worker::run() {
  current_worker = this;
  next_periodic_ = nanos_now();
  while (!node_.stopping()) turn();
  // What was computed is committed before the thread ends.
  commit_turn();
  if (!node_.fenced()) {
    (void)node_.sync_aof();
    for (const auto& [id, c] : connections_) aof_wait_.flush(*c, false, SIZE_MAX);
  }
  node_.exclusive().leave();
}

void Worker::turn() {
  const bool parks = node_.exclusive().requested();
  if (parks) {
    node_.exclusive().park([this] { serve_while_busy(kBusyPause); });
    // What a script or a transaction of another worker changed here meanwhile.
    now_ = wall_now();
    command_start_ = nanos_now();
    finish_unit();
  }
  refresh_routes();
  const uint64_t before = nanos_now();
  Millis timeout(0);
  const bool snapshot_runs = snapshot_step_ && !snapshot_waits_ && snapshot_not_before_ < before + kShortestSleepNanos;
  const bool busy = parks || has_input() || snapshot_runs || databases_.sum(&store::Keyspace::pending_frees) > 0 ||
                    eviction_.is_asked() || (waits_for_section() && !node_.busy_scripts().any());
  if (!busy) {
    timeout = millis_until(next_periodic_, before);
    if (!flush_list_.empty()) timeout = std::min(timeout, kFlushDelay);
    if (expire_more_ || snapshot_step_ || aof_congested_ || eviction_.has_waiters() || waits_for_section())
      timeout = std::min(timeout, Millis(1));
    if (router_->active()) timeout = std::min(timeout, Forwarder::kTick);
    if (defragmenter_.is_active()) timeout = std::min(timeout, millis_until(defragmenter_.next_step(), before));
    if (const uint64_t due = blocked().next_deadline(); due != 0) {
      timeout = std::min(timeout, millis_until(due, before));
    }
  }
  // Handlers run inside wait(); the clock of the turn is read after the sleep, by the first of them.
  now_ = UnixMillis();
  uint64_t start = 0;
  const int events = poller_.wait_then(timeout, [this, &start] {
    now_ = wall_now();
    databases_.set_access_clock(now_);
    start = command_start_ =
        nanos_now();  // each command moves command_start_ on, also those that run inside wait_then()
    node_.notice_absence();
    look_at_files();
    receive_parcels();
    read_ahead_.set_gathering(true);
  });
  read_ahead_.run_gathered();
  if (fenced_ && !node_.fenced()) end_absence();
  if (waits_for_section()) retry_section();
  take_mail();
  take_parcels();
  take_applies();
  if (eviction_.is_asked()) eviction_.evict_when_asked();
  if (eviction_.has_waiters()) eviction_.release_waiters();
  // Those who waited for a hand-over are sent on at once: this node may be stopped next.
  if (!paused_.empty() && !routes_->is_primary && !fenced_ && !aof_congested_ && !node_.paused(now_, true))
    release_paused();
  if (router_->active()) router_->step();
  if (databases_.free_step(kFreeBudget)) stats_.lazyfree_pending.set(databases_.sum(&store::Keyspace::pending_frees));
  if (defragmenter_.is_active() && nanos_now() >= defragmenter_.next_step()) defragmenter_.step();
  if (nanos_now() >= next_periodic_) periodic();
  if (expire_more_) expire_some();
  if (blocked().next_deadline() != 0) blocking_.time_out();
  finish_unit();
  deliver_own_replies();
  if (!tracking_.changed.empty()) send_broadcasts();
  commit_turn();
  if (snapshot_step_) step_snapshot(start, events == 0);
  for (const auto& keyspace : databases_.all()) {
    if (keyspace->has_filled_parts()) node_.huge_pages().add(keyspace->take_filled_parts());
  }
  const uint64_t end = nanos_now();
  last_turn_.store(end, std::memory_order_relaxed);
  stats_.loop_turns.add();
  stats_.loop_busy_nanos.add(end - start);
  stats_.loop_latency.record(end - start);
  measure_turn_cpu();
}

// One reading a turn, and none by default: the end of one turn is the beginning of the next, which so includes the cost
// of going to sleep and waking up. A first turn after a while without has no beginning, and is left out.
void Worker::measure_turn_cpu() {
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

void Worker::take_mail() {
  if (!has_mail_.exchange(false, std::memory_order_acq_rel)) return;
  std::vector<std::function<void()>> mail;
  {
    std::lock_guard lock(mail_mutex_);
    mail.swap(mail_);
  }
  for (const auto& m : mail) m();
}

// ---- the end of a turn ----

int64_t Worker::append_log_batch() {
  const int64_t end = node_.replication_log().append(index_, log_batch_.finished());
  log_batch_.consume_finished();
  return end;
}

void Worker::append_finished_units() {
  if (log_batch_.finished().empty()) return;
  append_log_batch();
  node_.log_grew();
}

void Worker::commit_turn() {
  router_->flush();
  if (seized_) release_section();
  append_finished_units();
  send_parcels();
  flush_connections();
  evict_clients();
  reap_connections();
}

// What a connection has is put off by one turn while other workers are about to add to it: most often one send instead
// of two. Longer only adds to the latency.
void Worker::flush_connections() {
  node_.notice_absence();
  if (node_.fenced()) return withhold_replies();
  const bool counting = client_memory_limit(*config_) != 0;
  const bool away = node_.sends_clients_away();
  aof_wait_.begin_round();
  // A flush may not schedule new ones: it only writes.
  std::vector<Connection*> later;
  for (Connection* c : flush_list_) {
    if (c->processing()) {  // its script runs, and this is a turn within its turn
      later.push_back(c);
      continue;
    }
    const bool more_to_come = c->handed_over && c->has_outstanding();
    if (more_to_come && c->wants_flush() && !c->flush_put_off && !c->closing()) {
      c->flush_put_off = true;
      later.push_back(c);
      continue;
    }
    c->in_flush_list = c->handed_over = c->flush_put_off = false;
    if (c->closing()) continue;
    const bool all_logged = !c->has_outstanding() && c->held() == Hold::kNone && log_batch_.empty();
    if (c->wrote && all_logged) c->note_logged(node_.replication_log().head());
    if (!aof_wait_.flush(*c, all_logged) || (away && c->at_rest())) {
      c->close_soon();
    } else {
      close_if_over_limit(*c);
    }
    if (counting) count_memory(*c);
  }
  flush_list_.swap(later);
  aof_wait_.end_round();
}

// ---- timers ----

void Worker::periodic() {
  next_periodic_ = nanos_now() + 1'000'000'000 / config_->hz;
  ++periodic_count_;
  if (routes_->is_primary && !node_.loading()) {
    expire_more_ = true;
    expire_some();
  }
  node_.persistence().watch();
  if (!node_.loading()) eviction_.watch_memory();
  defragmenter_.watch_fragmentation();
  watches_.sweep(kSweepBudget);
  router_->step();
  release_paused();
  look_after_clients();
  stats_.watched_keys.set(watches_.size());
  count_data();
  stats_.eval_memory.set(evaluator_ ? evaluator_->memory() : 0);
  stats_.function_memory.set(functions_ ? functions_->memory() : 0);
}

void Worker::count_data() {
  using store::Keyspace;
  for (const auto& keyspace : databases_.all()) keyspace->estimate_step(now_);
  const size_t used = databases_.sum(&Keyspace::used_bytes);
  stats_.keys.set(databases_.sum(&Keyspace::keys));
  stats_.store_bytes.set(used);
  stats_.store_payload_bytes.set(used - std::min(used, databases_.sum(&Keyspace::table_bytes)));
  stats_.lazyfreed_objects.add(databases_.sum(&Keyspace::take_freed));
  stats_.lazyfree_pending.set(databases_.sum(&Keyspace::pending_frees));
}

void Worker::release_paused() {
  for (const uint64_t id : std::exchange(paused_, {})) {
    if (Connection* c = find_connection(id); c != nullptr && c->held() == Hold::kPaused) c->release();
  }
  if (held_jobs_.empty() || node_.paused(now_, true)) return;
  for (SectionJob& job : std::exchange(held_jobs_, {})) request_section(std::move(job));
}

// Deletes due keys and due fields of hashes, at most a quarter of the time.
void Worker::expire_some() {
  const uint64_t start = nanos_now();
  if (start < expire_not_before_) return;
  // While writes are paused, the data set and the log stay as they are.
  if (!routes_->is_primary || node_.paused(now_, true)) {
    expire_more_ = false;
    return;
  }
  expire_more_ = false;
  databases_.for_each([this](Database db, store::Keyspace& keyspace) { expire_more_ |= expire_in(db, keyspace); });
  if (expire_more_) stats_.expire_time_cap_reached.add();
  const uint64_t took = nanos_now() - start;
  stats_.expire_cycle_nanos.add(took);
  expire_not_before_ = start + 4 * took;
  note_if_slow("expire-cycle", took);
}

// True: due keys are left.
bool Worker::expire_in(Database db, store::Keyspace& keyspace) {
  const InDatabase selected(*this, db);
  const std::string_view verb = config_->lazyfree_lazy_expire ? "UNLINK" : "DEL";
  const auto on_key = [&](Slot slot, const store::Entry& entry) {
    const std::string_view request[] = {verb, entry.key()};
    replicate(request);
    key_changed(slot, entry.key(), config::kNotifyExpired, "expired");
    count_expired();
  };
  std::vector<std::string_view> request;
  const auto on_fields = [&](Slot slot, std::string_view key, std::span<const std::string_view> fields, bool last) {
    request.assign({"HDEL", key});
    request.insert(request.end(), fields.begin(), fields.end());
    replicate(request);
    count_expired_fields(fields.size());
    key_changed(slot, key, config::kNotifyHash, "hexpired");
    if (last) key_changed(slot, key, config::kNotifyGeneric, "del");
  };
  return keyspace.expire_cycle(now_, kExpireBudget, on_key, on_fields).more;
}

void Worker::note_if_slow(std::string_view event, uint64_t nanos) {
  const auto micros = Micros(static_cast<int64_t>(nanos / 1000));
  if (config_->latency_monitor_threshold.count() != 0 && micros >= config_->latency_monitor_threshold) {
    node_.note_latency(event, now_, micros);
  }
}

void Worker::look_at_files() {
  const persistence::Persistence& files = node_.persistence();
  if (!files.refuses_writes(*config_)) {
    disk_refusal_.clear();
  } else if (disk_refusal_.empty()) {
    disk_refusal_ = files.refusal();
  }
  const bool congested = files.aof().is_congested() && routes_->is_primary;
  if (std::exchange(aof_congested_, congested) && !congested) release_paused();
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

// ---- effects of handlers ----

void Worker::replicate(std::span<const std::string_view> args) {
  if (!node_.replication_log().active() || !routes_->is_primary) return;
  if (script_ != nullptr && !script_->replicates()) return;
  node_.log_dialect().note(args);
  log_batch_.add(db_, args);
}

void Worker::key_changed(Slot slot, std::string_view key, uint32_t event_class, std::string_view event) {
  Worker& owner = data_owner(slot);
  if (!owner.watches_.empty()) {
    // The cycle tells of a key before it goes.
    const auto is_gone = [&] {
      return event_class == config::kNotifyExpired || owner.databases_[db_].find({slot, key}) == nullptr;
    };
    owner.watches_.touch(key, is_gone, db_);
  }
  if (!owner.blocked().empty()) owner.blocked().touch(key);
  if (owner.tracking_.wanted) owner.touch_tracked(key, running_client_);
  if ((config_->notify_keyspace_events & event_class) != 0) [[unlikely]]
    notify_key_event(event_class, event, key);
}

void Worker::announce_drop(Database db, std::string_view key) {
  const InDatabase selected(*this, db);
  const std::string_view request[] = {"UNLINK", key};
  replicate(request);
  watches_.touch(
      key, [] { return true; }, db);
  if (tracking_.wanted) touch_tracked(key, 0);
}

void Worker::key_missed(Slot, std::string_view key) {
  if ((config_->notify_keyspace_events & config::kNotifyKeyMiss) != 0) [[unlikely]]
    notify_key_event(config::kNotifyKeyMiss, "keymiss", key);
}

bool Worker::keeps_expired() const {
  return node_.paused(now_, true);
}

void Worker::replacing_databases(Database a, Database b) {
  node_.databases_change(a, b);
}

void Worker::removing_all_keys() {
  node_.all_keys_go();
  // Else a restart would bring the keys back.
  if (!config_->save.empty() && !node_.loading()) node_.persistence().saver().save(persistence::Saver::Reason::kOwn);
}

}  // namespace guccho::runtime
