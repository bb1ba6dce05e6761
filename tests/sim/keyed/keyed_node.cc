// A model of node/runtime/data.cc, and of the effects that node/runtime/control carries out.
#include "tests/sim/keyed/keyed_node.h"

#include <algorithm>
#include <utility>
#include <variant>

#include "tests/sim/keyed/keyed_cluster.h"
#include "tests/sim/overloaded.h"

namespace guccho::sim {
namespace {

constexpr Millis kUpkeepPeriod{100};
constexpr uint64_t kTicksPerSync = 10;
constexpr uint64_t kTicksPerPing = 100;
constexpr Millis kLongestLoad{50};
constexpr Millis kLongestSync{2};

}  // namespace

KeyedNode::KeyedNode(KeyedCluster& cluster, int index, NodeClock clock)
    : CoreProcess(cluster, index, NodeId(), clock, {}), link(cluster, *this), gate(cluster, *this), cluster_(cluster) {}

void KeyedNode::later(Micros delay, std::function<void()> action) {
  cluster_.after(delay, [this, run = incarnation(), action = std::move(action)] {
    if (run == incarnation()) frozen() ? later(kUpkeepPeriod, action) : action();
  });
}

// --- the life of its processes ---

void KeyedNode::start(const NodeSettings& settings) {
  settings_ = settings;
  config_ = settings.cluster;
  if (disk_.nodes_conf.empty()) id_ = cluster_.rng.node_id();
  if (!start_core(settings.make_core)) return;
  if (settings.persistence == Persistence::kNone) volume.data.reset();
  files.open(settings.persistence);
  data_ = DataCopy::of_new_data(cluster_.new_timeline());
  link.reset(0);
  if (volume.last_move && volume.last_move->state == MoveProgress::State::kRunning) {
    volume.last_move->state = MoveProgress::State::kFailed;
    volume.last_move->reason = "the node was restarted";
  }
  take_first_steps(volume.data ? volume.data->copy.history() : cluster::TimelineHistory());
  later(cluster_.up_to(kLongestLoad) + extra_load_time, [this] { finish_load(); });
}

void KeyedNode::finish_load() {
  if (view() == nullptr) return later(kLongestSync, [this] { finish_load(); });
  using LoadOutcome = cluster::DatasetLoaded::Outcome;
  const uint64_t generation = view()->self().generation.generation.value;
  const std::optional<StoredData>& found = volume.data;
  const bool is_current = found && generation != 0 && found->generation == generation;
  LoadOutcome outcome = is_current && found->is_complete ? LoadOutcome::kComplete : LoadOutcome::kPartial;
  if (found) {
    data_ = found->copy.snapshot();
    history_of_files_ = data_.history();
    data_.branch(cluster_.new_timeline());
  }
  if (!found || (!is_current && data_.end() == ReplOffset())) outcome = LoadOutcome::kNothing;
  files.follow_memory();
  if (found && view()->self().is_replica()) link.reset(volume.kept_boot);
  is_loaded_ = true;
  const cluster::DatasetLoaded loaded{outcome, data_.end(), data_.keys().slots(), !is_current, history()};
  report();
  post(loaded);
  later(cluster_.up_to(kUpkeepPeriod), [this] { tick(); });
  cluster_.note_step(*this, "a load ends");
}

void KeyedNode::cut_power() {
  if (alive()) files.cut_power(cluster_.rng);
  stop(true);
}

void KeyedNode::on_stop() {
  files.detach();
  data_ = DataCopy::of_new_data(cluster_.new_timeline());
  link.reset(0);
  gate.reset();
  is_loaded_ = is_stopping_ = is_stalled_ = refuses_writes_ = is_sync_due_ = false;
  reported_end_.reset();
  history_of_files_.reset();
  paused_until_.reset();
  hold_ = cluster::MoveStep::Hold::kNone;
}

void KeyedNode::reconfigure(const NodeSettings& settings) {
  if (settings.persistence != settings_.persistence) files.set_mode(settings.persistence);
  settings_ = settings;
  if (std::exchange(config_, settings.cluster) != config_) post(cluster::ConfigChanged{config_});
}

void KeyedNode::set_stopping() {
  is_stopping_ = true;
  report_fitness();
}

void KeyedNode::report_fitness() {
  post(cluster::Fitness{.stopping = is_stopping_, .is_stalled = is_stalled_});
}

Volume KeyedNode::snapshot_of_volume() const {
  Volume copy = volume;
  copy.state = disk_;
  copy.data = files.written();
  return copy;
}

void KeyedNode::mount(Volume other) {
  volume = std::move(other);
  disk_ = volume.state;
}

// --- effects of the core ---

void KeyedNode::on_effect(const cluster::Effect& effect) {
  using namespace cluster;
  std::visit(Overloaded{
                 [&](const SetReplicaOf& e) { follow(e.primary); },
                 [&](const PromoteSelf&) { promote(); },
                 [&](const DropKeysInSlots& e) { drop_keys(e); },
                 [&](const PauseWrites& e) {
                   paused_until_ = e.until;
                   report();
                 },
                 [&](const ResumeWrites&) { paused_until_.reset(); },
                 [](const auto&) {},
             },
             effect);
}

void KeyedNode::on_view(const cluster::View* old) {
  const cluster::NodeView& self = view()->self();
  id_ = self.id;
  if (self.is_primary()) promote();
  const bool is_own_data = self.is_primary() && view()->held.source == self.id && is_loaded_;
  files.set_generation(is_own_data ? self.generation.generation.value : 0);
  if (files.mode() == Persistence::kAlways) log_grew();
  gate.take_view(*view());
  log_epoch();
  if (old != nullptr && (old->self().primary_id != self.primary_id || old->self().slot_count != self.slot_count)) {
    cluster_.note_step(*this, "the role or the slots change");
  }
}

// A node that has written nothing since its load returns to the replication ID of its files.
void KeyedNode::follow(const NodeId& primary) {
  if (!is_loaded_) return;
  const auto loaded = std::exchange(history_of_files_, std::nullopt);
  if (loaded && loaded->end == data_.end()) data_.set_history(*loaded);
  link.follow(primary);
}

void KeyedNode::promote() {
  if (link.state() == ReplicaLink::State::kOff) return;
  link.finish();
  volume.kept_boot = 0;
  data_.branch(cluster_.new_timeline());
}

void KeyedNode::drop_keys(const cluster::DropKeysInSlots& order) {
  const KeySet keys = data_.keys().in(order.slots);
  if (keys.empty()) return;
  if (!discard::pass({.proof = order.proof}, [&] { return set_aside(keys, false); })) return;
  append({.removed = keys});
}

// --- data ---

cluster::TimelineHistory KeyedNode::history() const {
  const bool is_known = link.state() != ReplicaLink::State::kLoading;
  return is_known ? data_.history().ending_at(data_.end()) : cluster::TimelineHistory();
}

// The stream and a load may use nine tenths of the limit.
size_t KeyedNode::room_for_keys() const {
  return settings_.memory_limit == 0 ? SIZE_MAX : settings_.memory_limit / 10 * 9 / cluster_.bytes_per_key;
}

bool KeyedNode::serves(Slot slot) const {
  if (!running() || fenced() || !is_loaded_ || !view()->cluster_ok || !view()->owns(slot)) return false;
  const cluster::SlotTable::Moving* moving = view()->slots->migration_of(slot);
  return (moving == nullptr || !moving->in_doubt) &&
         (hold_ != cluster::MoveStep::Hold::kAll || !held_slots_.contains(slot));
}

// The default of maxmemory is three quarters of the limit.
bool KeyedNode::takes_write(Slot slot) const {
  const uint64_t limit = settings_.memory_limit;
  const bool is_full = limit != 0 && data_.keys().size() * cluster_.bytes_per_key >= limit / 4 * 3;
  const bool is_held = hold_ != cluster::MoveStep::Hold::kNone && held_slots_.contains(slot);
  return serves(slot) && !is_held && !is_full && !is_paused() && !view()->writes_paused && !refuses_writes_;
}

void KeyedNode::write(const KeySet& keys) {
  log_epoch();
  append({.added = keys});
  cluster_.ledger.note_written(keys, data_.lineage());
  gate.hold(keys);
}

void KeyedNode::append(LogRecord record) {
  if (!record.removed.empty()) cluster_.trace_event("deletes keys", index(), -1, record.removed.size());
  data_.write(std::move(record));
  log_grew();
  for (KeyedNode* node : cluster_.nodes()) {
    if (node->link.is_fed_by(*this)) node->link.pull_soon();
  }
}

void KeyedNode::apply(const DataCopy::Record& record) {
  data_.apply(record);
  log_grew();
}

void KeyedNode::log_grew() {
  if (files.mode() != Persistence::kAlways || std::exchange(is_sync_due_, true)) return;
  later(cluster_.up_to(kLongestSync), [this] {
    is_sync_due_ = false;
    files.sync();
    gate.release();
    link.send_receipt();
  });
}

void KeyedNode::log_epoch() {
  if (!is_loaded_ || view()->self().slot_count == 0 || !view()->cluster_ok || is_paused()) return;
  const timelines::EpochRecord record{view()->self().config_epoch, view()->root};
  if (record.is_news_to(data_.history())) append({.epoch = record});
}

void KeyedNode::hold(const SlotSet& slots, cluster::MoveStep::Hold hold) {
  held_slots_ = slots;
  hold_ = hold;
}

std::vector<KeyedNode*> KeyedNode::synced_replicas() const {
  std::vector<KeyedNode*> replicas;
  for (KeyedNode* node : cluster_.nodes()) {
    if (!node->link.is_fed_by(*this)) continue;
    const cluster::NodeView* known = view()->find(node->id());
    const bool may_stand = !view()->members || std::ranges::count(*view()->members, node->id()) != 0;
    if (known != nullptr && known->primary_id == id() && may_stand) replicas.push_back(node);
  }
  return replicas;
}

std::optional<discard::Permit> KeyedNode::prepare_full_sync(const timelines::Remainder& remainder) {
  using Kind = timelines::Remainder::Kind;
  const bool has_tail = remainder.kind == Kind::kTail && data_.has_log_from(remainder.fork);
  const KeySet keys = has_tail ? data_.keys() - data_.ending_at(remainder.fork).keys() : data_.keys();
  discard::Request request = discard::Request::of_full_sync(remainder);
  request.has_keys = !keys.empty();
  const auto permit =
      discard::pass(request, [&] { return set_aside(keys, has_tail || remainder.kind == Kind::kPossibleTail); });
  // The lack of room is a fault, and has destroyed these keys.
  if (lacks_room_to_set_aside && request.is_tail) cluster_.ledger.note_destroyed(keys);
  return permit.value_or(std::nullopt);
}

void KeyedNode::replace_data(const DataCopy& payload, const discard::Permit& /*permit*/) {
  volume.kept_boot = 0;
  files.detach();
  data_ = payload;
  reported_end_.reset();
}

Result<bool> KeyedNode::set_aside(const KeySet& keys, bool is_tail) {
  if (on_set_aside) std::exchange(on_set_aside, nullptr)();
  if (lacks_room_to_set_aside) return fail("No space left on device");
  cluster_.trace_event("set aside", index(), -1, keys.size(), is_tail ? 1 : 0);
  volume.set_aside.push_back({is_tail, keys.size(), cluster_.now()});
  cluster_.ledger.note_set_aside(keys);
  return true;
}

// --- reports to the core ---

void KeyedNode::tick() {
  later(kUpkeepPeriod, [this] { tick(); });
  if (paused_until_ && local_now() >= *paused_until_) paused_until_.reset();
  if (++ticks_ % kTicksPerSync == 0) files.sync();
  const bool may_ping = view()->self().is_primary() && !view()->lacks_valid_data() && !is_paused();
  if (ticks_ % kTicksPerPing == 0 && may_ping && !synced_replicas().empty()) append({});
  log_epoch();
  gate.release();
  link.tick();
  if (is_stalled_ != link.is_stalled()) {
    is_stalled_ = !is_stalled_;
    report_fitness();
  }
  if (std::exchange(reported_end_, data_.end()) != data_.end()) post(dataset_status());
  report();
}

void KeyedNode::report() {
  if (!alive()) return;
  cluster::ReplicationStatus status{.offset = data_.end(), .writes_stopped = is_paused(), .history = history()};
  link.describe(status);
  gate.describe(status);
  post(std::move(status));
}

}  // namespace guccho::sim
