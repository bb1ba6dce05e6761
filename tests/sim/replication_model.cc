// The model of data and replication.
#include "tests/sim/replication_model.h"

#include <algorithm>
#include <utility>

#include "node/cluster/generation.h"
#include "node/timelines/comparison.h"
#include "node/timelines/history_text.h"
#include "tests/sim/process.h"
#include "tests/sim/world.h"

namespace guccho::sim {
namespace {

constexpr Millis kReplTimeout{5000};  // a silent link is given up
constexpr Millis kConnectEvery{500};

}  // namespace

// --- process life ---

void ReplicationModel::load(Loaded outcome) {
  gate.start(outcome == Loaded::kComplete);
  outcome_ = position_.empty() ? Loaded::kNothing : outcome;
  const Position before = position_;
  emptied_ = !before.empty() && outcome_ != Loaded::kComplete;
  if (outcome_ == Loaded::kNothing) {
    position_ = world_.histories.begin(-1);
    has_copy_ &= outcome == Loaded::kComplete && world_.acknowledges();  // of a shard without keys
  } else if (outcome_ == Loaded::kPartial) {
    const auto most_lost = static_cast<uint64_t>(world_.files_lose_tails ? position_.offset / 2 : 0);
    position_.offset = aof.kept().value_or(position_.offset - static_cast<int64_t>(world_.rng.below(most_lost + 1)));
    // What is written from here on is another history than the one that was cut off.
    position_ = world_.histories.fork(position_);
  }
  if (outcome == Loaded::kNothing || !timelines_.is_known()) {
    timelines_ = cluster::TimelineHistory::of_new_data(new_name());
  } else {
    timelines_ = history();
    if (world_.has_old_files() && world_.rng.below(4) == 0) {
      timelines_ = cluster::TimelineHistory::with_unknown_root(timelines_.timelines.back().name, timelines_.end);
    }
    timelines_.branch(new_name(), ReplOffset(position_.offset));
  }
  aof.start();
  if (!before.empty()) world_.checker.on_data_lost_by_fault(self_.index());
}

void ReplicationModel::restore_files(const Files& snapshot) {
  position_ = world_.histories.fork(snapshot.position);
  timelines_ = snapshot.timelines;
  world_.checker.on_volume_rolled_back(world_.histories.shard(position_));
}

// The model's log has no PINGs.
cluster::TimelineHistory ReplicationModel::history() const {
  cluster::TimelineHistory now = timelines_.ending_at(ReplOffset(position_.offset));
  now.last_write = now.end;
  return now;
}

cluster::TimelineName ReplicationModel::new_name() {
  return cluster::TimelineName(world_.rng.next() | 1U);
}

void ReplicationModel::loaded() {
  loaded_ = true;
  self_.post(cluster::DatasetLoaded{outcome_, ReplOffset(position_.offset), non_empty(), false, history()});
  report();
}

void ReplicationModel::process_ended() {
  loaded_ = false;
  current_at_.reset();
  state_ = State::kOff;
  ++attempt_;
  down_since_.reset();
  paused_until_.reset();
}

void ReplicationModel::lose_for_good() {
  const bool held = !position_.empty();
  position_ = Position();
  timelines_ = {};
  following_ = NodeId();
  emptied_ = false;
  if (held) world_.checker.on_data_lost_by_fault(self_.index());
}

// --- effects of the core ---

void ReplicationModel::take_view(const cluster::View& view) {
  gate.take_view(view);
  aof.take_view(view);
  if (!view.self().is_primary() || !view.cluster_ok || view.self().slot_count == 0) return;
  timelines::EpochRecord{view.self().config_epoch, view.root}.apply_to(timelines_);
}

void ReplicationModel::follow(const NodeId& primary) {
  if (following_ == primary && state_ != State::kOff) return;
  // The runtime ends a load before it turns to another primary.
  if (state_ == State::kLoading) finish_load(attempt_, following_, peer_incarnation_);
  if (state_ == State::kOnline) down_since_ = world_.now();
  following_ = primary;
  state_ = State::kConnecting;
  ++attempt_;
  paused_until_.reset();
  next_connect_ = world_.now();
}

void ReplicationModel::promote() {
  has_copy_ = true;
  following_ = NodeId();
  state_ = State::kOff;
  ++attempt_;
  down_since_.reset();
  if (!position_.empty()) position_ = world_.histories.fork(position_);
  timelines_.branch(new_name(), ReplOffset(position_.offset));
}

void ReplicationModel::drop(const char* why) {
  timelines_ = cluster::TimelineHistory::of_new_data(new_name());
  replace(world_.histories.begin(-1), why);
}

void ReplicationModel::drop_slots(const SlotSet& slots) {
  for (size_t cell = 0; cell < kCells; ++cell) {
    if (slots.contains(world_.slot_of_cell(cell))) set_cell(cell, 0);
  }
  for (const Slot s : world_.key_slots(world_.histories.shard(position_))) {
    if (slots.contains(s)) return drop("drop slots");
  }
}

void ReplicationModel::pause(Instant until) {
  paused_until_ = until;
  report();
}

// --- cells ---

Cells ReplicationModel::cells() const {
  return world_.histories.cells(position_);
}

void ReplicationModel::set_cell(size_t cell, Version version) {
  Cells now = cells();
  if (std::exchange(now[cell], version) == version) return;
  if (position_.empty()) position_ = world_.histories.begin(world_.shard_owned_by(*self_.view()));
  ++position_.offset;
  world_.histories.record(position_, now);
  self_.post(status());
}

bool ReplicationModel::may_append() const {
  return following_.is_null() && !position_.empty() && !paused_until_ && !self_.view()->writes_paused;
}

void ReplicationModel::append_note(std::string text, bool joined) {
  if (!joined) ++position_.offset;
  world_.histories.note(position_, std::move(text));
}

void ReplicationModel::catch_up() {
  if (self_.running() && state_ == State::kOnline) pull();
}

// --- the periodic part ---

void ReplicationModel::tick() {
  if (!self_.running() || !loaded_ || self_.view() == nullptr) return;
  // A crash can come between the write that makes it a primary and the effect: the disk then says what it is.
  if (!following_.is_null() && self_.view()->self().is_primary()) promote();
  if (paused_until_ && self_.local_now() >= *paused_until_) paused_until_.reset();
  aof.tick();
  if (in_sync() || serves()) current_at_ = world_.now();
  if (following_.is_null()) {
    gate.append_summary();
    if (serves()) write_some();
  } else if (state_ == State::kOnline) {
    pull();
  } else if (state_ == State::kConnecting && world_.now() >= next_connect_) {
    connect();
  }
  report();
}

bool ReplicationModel::serves() const {
  const cluster::View* view = self_.view();
  return self_.running() && !self_.fenced() && loaded_ && view != nullptr && view->self().is_primary() &&
         view->self().slot_count > 0 && view->cluster_ok && following_.is_null();
}

void ReplicationModel::write_some() {
  const int shard = world_.shard_owned_by(*self_.view());
  has_copy_ = true;
  if (shard < 0 || paused_until_ || self_.view()->writes_paused) return;
  world_.checker.on_serve(self_.index(), shard);
  if (!world_.writes_on() || world_.is_idle(self_.index()) || world_.rng.below(4) != 0) return;
  write(1 + static_cast<int64_t>(world_.rng.below(100)));
}

void ReplicationModel::write(int64_t bytes) {
  const bool was_empty = position_.empty();
  if (was_empty) position_ = world_.histories.begin(world_.shard_owned_by(*self_.view()));
  position_.offset += bytes;
  if (was_empty) self_.post(status());
}

Process* ReplicationModel::primary() const {
  return world_.process_of(following_);
}

bool ReplicationModel::reachable(const Process& peer) const {
  return peer.running() && !world_.network.is_cut(self_.index(), peer.index()) &&
         !world_.network.is_cut(peer.index(), self_.index());
}

void ReplicationModel::pull() {
  Process* from = primary();
  if (from == nullptr) return link_down();  // it is no more
  const bool cut =
      world_.network.is_cut(self_.index(), from->index()) || world_.network.is_cut(from->index(), self_.index());
  if (from->incarnation() != peer_incarnation_ && !cut && !from->host_silent()) return link_down();
  if (!reachable(*from) || from->incarnation() != peer_incarnation_) {
    if (world_.now() - last_interaction_ > kReplTimeout) link_down();
    return;
  }
  if (!from->data.following().is_null()) return link_down();  // it became a replica: it hangs up
  last_interaction_ = world_.now();
  if (world_.rng.below(4) == 0) return;  // lag
  if (!world_.histories.contains(from->data.position(), position_)) return link_down();
  const bool was_empty = position_.empty();
  const Cells before = cells();
  take_data_of(*from);
  gate.send_receipt(*from);
  if ((was_empty && !position_.empty()) || cells() != before) self_.post(status());
}

void ReplicationModel::take_data_of(const Process& primary) {
  gate.take_stream(position_.offset, primary.data.position());
  position_ = primary.data.position();
  timelines_ = primary.data.history();
}

void ReplicationModel::link_down() {
  state_ = State::kConnecting;
  down_since_ = world_.now();
  next_connect_ = world_.now() + kConnectEvery;
}

void ReplicationModel::connect() {
  next_connect_ = world_.now() + kConnectEvery;
  Process* from = primary();
  if (from == nullptr || !reachable(*from) || !from->data.is_loaded() || from->view() == nullptr) return;
  const cluster::View& theirs = *from->view();
  if (theirs.down_reason == cluster::DownReason::kLoading) return;
  if (!theirs.self().is_primary() || !from->data.following().is_null()) return;
  const auto& histories = world_.histories;
  const bool prefix = !position_.empty() && histories.contains(from->data.position(), position_);
  if (prefix && from->data.position().offset - position_.offset <= world_.backlog()) return online(*from);
  if (theirs.lacks_valid_data()) return;  // it feeds nobody
  begin_full_sync(*from);
}

void ReplicationModel::begin_full_sync(Process& from) {
  const cluster::NodeView* known = self_.view()->find(from.id());
  if (known == nullptr) return;
  const auto decision = cluster::decide_full_sync(self_.view()->held, from.id(), known->generation);
  world_.trace_event("full sync?", self_.index(), from.index(), static_cast<uint64_t>(decision), 0);
  if (decision != cluster::SyncDecision::kAccept) return;
  state_ = State::kSyncing;
  const uint32_t attempt = ++attempt_;
  world_.after(Micros(static_cast<int64_t>(20'000 + world_.rng.below(1'000'000))),
               [this, to = from.index(), incarnation = from.incarnation(), attempt] {
                 finish_full_sync(to, incarnation, attempt);
               });
}

void ReplicationModel::finish_full_sync(int index, uint32_t incarnation, uint32_t attempt) {
  if (attempt != attempt_ || state_ != State::kSyncing) return;
  Process& from = world_.process(index);
  const bool usable = self_.running() && reachable(from) && from.incarnation() == incarnation &&
                      from.id() == following_ && from.data.following().is_null() && from.view() != nullptr &&
                      !from.view()->lacks_valid_data();
  if (!usable) {
    state_ = State::kConnecting;
    next_connect_ = world_.now() + kConnectEvery;
    return;
  }
  // The payload is here. A load that has begun ends whatever becomes of the primary.
  gate.drop_data();
  from.data.gate.outcomes().want_summary();
  const timelines::Remainder rest = timelines::remainder_of(history(), from.data.history(), self_.view()->released_root);
  world_.checker.on_full_sync(self_.index(), from.index(), rest);
  timelines_ = from.data.history();
  replace(from.data.position(), "full sync");
  state_ = State::kLoading;
  // The source may lose its first slots before any tick has seen it serve.
  has_copy_ = from.data.has_copy_ = true;
  report();
  self_.post(cluster::DataDropped{});
  world_.after(Micros(static_cast<int64_t>(world_.rng.below(400'000))),
               [this, attempt, source = from.id(), incarnation] { finish_load(attempt, source, incarnation); });
}

void ReplicationModel::finish_load(uint32_t attempt, const NodeId& source, uint32_t incarnation) {
  if (attempt != attempt_) return;
  state_ = State::kOnline;
  emptied_ = false;
  peer_incarnation_ = incarnation;
  last_interaction_ = world_.now();
  down_since_.reset();
  self_.post(cluster::SyncedFrom{source, history()});
  report();
}

void ReplicationModel::online(Process& from) {
  world_.trace_event("in sync", self_.index(), from.index(), position_.history,
                     static_cast<uint64_t>(position_.offset));
  state_ = State::kOnline;
  emptied_ = false;
  has_copy_ = true;
  peer_incarnation_ = from.incarnation();
  last_interaction_ = world_.now();
  down_since_.reset();
  const Position before = position_;
  from.data.gate.outcomes().want_summary();
  take_data_of(from);
  if (before.empty() != position_.empty()) self_.post(status());
  self_.post(cluster::SyncedFrom{from.id(), history()});
  report();
}

void ReplicationModel::report() {
  cluster::ReplicationStatus status;
  status.offset = ReplOffset(position_.offset);
  status.link_up = state_ == State::kOnline;
  if (state_ != State::kLoading) status.history = history();
  status.full_sync = in_full_sync();
  status.writes_stopped = paused_until_.has_value();
  const Instant local = self_.local_now();
  status.last_interaction = local - (world_.now() - last_interaction_);
  if (down_since_) status.down_since = local - (world_.now() - *down_since_);
  gate.report(status);
  self_.post(status);
}

void ReplicationModel::replace(const Position& with, const char* why) {
  const Position before = position_;
  position_ = with;
  aof.sync();
  world_.checker.on_data_replaced(self_.index(), before, why);
  if (before.empty() != position_.empty()) self_.post(status());
}

SlotSet ReplicationModel::non_empty() const {
  SlotSet slots;
  if (position_.empty()) return slots;
  for (const Slot s : world_.key_slots(world_.histories.shard(position_))) slots.insert(s);
  const Cells held = cells();
  for (size_t cell = 0; cell < kCells; ++cell) {
    if (held[cell] != 0) slots.insert(world_.slot_of_cell(cell));
  }
  return slots;
}

cluster::DatasetStatus ReplicationModel::status() const {
  return {non_empty()};
}

}  // namespace guccho::sim
