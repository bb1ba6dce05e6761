// A model of node/replication/primary_link.cc. The decisions about a full sync are those of the product.
#include "tests/sim/keyed/replica_link.h"

#include <utility>

#include "node/timelines/comparison.h"
#include "tests/sim/keyed/keyed_cluster.h"

namespace guccho::sim {
namespace {

constexpr Millis kRetryPeriod{250};
constexpr Millis kLinkTimeout{60'000};
constexpr Millis kLongestTransfer{150};
constexpr Millis kLongestSyncLoad{100};
constexpr Millis kUsualDelay{1};
constexpr Millis kLongDelay{60};

}  // namespace

void ReplicaLink::reset(uint64_t boot) {
  disconnect();
  state_ = State::kOff;
  primary_ = NodeId();
  boot_ = boot != 0 ? boot : cluster_.rng.next() | 1U;
  down_since_.reset();
  sync_error_.clear();
}

void ReplicaLink::follow(const NodeId& primary) {
  if (state_ != State::kOff && primary == primary_) return;
  if (state_ == State::kLoading) finish_load();
  disconnect();
  primary_ = primary;
  later(kUsualDelay, [this] { connect(); });
}

void ReplicaLink::finish() {
  if (state_ == State::kLoading) finish_load();
  reset(boot_);
}

void ReplicaLink::disconnect() {
  if (state_ == State::kOnline) down_since_ = cluster_.now();
  state_ = State::kConnecting;
  peer_ = nullptr;
  ++connection_;
  is_pull_due_ = false;
  without_room_since_.reset();
  next_attempt_ = cluster_.now() + kRetryPeriod;
}

// A frozen process does the action after its thaw.
void ReplicaLink::later(Micros most, std::function<void()> action) {
  cluster_.after(cluster_.up_to(most), [this, connection = connection_, action = std::move(action)] {
    if (connection != connection_) return;
    self_.frozen() ? later(kLongDelay, action) : action();
  });
}

bool ReplicaLink::is_fed_by(const KeyedNode& primary) const {
  return state_ == State::kOnline && peer_ == &primary && peer_run_ == primary.incarnation();
}

bool ReplicaLink::is_stalled() const {
  return without_room_since_ && cluster_.now() - *without_room_since_ > self_.node_timeout();
}

// A primary closes its links when it gets another replication ID, or becomes a replica.
bool ReplicaLink::is_intact() const {
  return peer_->incarnation() == peer_run_ && peer_->link.state() == State::kOff &&
         peer_->data().history().timelines.back().name == peer_timeline_;
}

void ReplicaLink::tick() {
  const bool is_duplicate = self_.view()->down_reason == cluster::DownReason::kDuplicate;
  if (state_ == State::kConnecting && cluster_.now() >= next_attempt_) connect();
  if (state_ != State::kOnline) return;
  const bool drops_packets = peer_->host_silent() || !cluster_.reaches(*peer_, self_);
  const Micros patience = drops_packets ? 2 * self_.node_timeout() : kLinkTimeout;
  if (is_duplicate || cluster_.now() - last_io_ > patience || (!drops_packets && !is_intact())) return disconnect();
  pull();
}

void ReplicaLink::connect() {
  next_attempt_ = cluster_.now() + kRetryPeriod;
  if (state_ != State::kConnecting || self_.view()->down_reason == cluster::DownReason::kDuplicate) return;
  KeyedNode* primary = cluster_.dial(self_, primary_);
  if (primary == nullptr || !primary->is_loaded() || primary->link.state() != State::kOff) return;
  peer_ = primary;
  peer_run_ = primary->incarnation();
  peer_timeline_ = primary->data().history().timelines.back().name;
  if (primary->data().can_continue(self_.data())) return continue_stream(*primary);
  if (!primary->view()->lacks_valid_data()) begin_transfer(*primary);
}

void ReplicaLink::continue_stream(KeyedNode& primary) {
  timelines::TimelineHistory history = self_.data().history();
  const timelines::TimelineHistory& told = primary.data().history();
  if (history.root == timelines::TimelineName()) history.epoch = told.epoch;
  if (told.root != timelines::TimelineName()) history.root = told.root;
  history.timelines = told.timelines;
  self_.continue_as(std::move(history));
  go_online();
}

void ReplicaLink::begin_transfer(KeyedNode& primary) {
  const cluster::View& view = *self_.view();
  if (cluster::decide_full_sync(view.held, primary_, view.find(primary_)->generation) !=
      cluster::SyncDecision::kAccept) {
    sync_error_ = "refused: the primary restarted without the data that we hold of it";
    return;
  }
  if (primary.data().keys().size() > self_.room_for_keys()) {
    sync_error_ = "cannot load the transfer: it needs more memory than this node has";
    return;
  }
  DataCopy payload = primary.data().snapshot();
  const std::optional<discard::Permit> permit =
      self_.prepare_full_sync(timelines::remainder_of(self_.history(), payload.history(), view.released_root));
  if (!permit) {
    sync_error_ = "CopyNotSetAside: No space left on device";
    return;
  }
  state_ = State::kTransfer;
  later(kLongestTransfer, [this, payload = std::move(payload), permit = *permit] { finish_transfer(payload, permit); });
  self_.report();
  cluster_.note_step(self_, "a full sync begins");
}

void ReplicaLink::finish_transfer(const DataCopy& payload, const discard::Permit& permit) {
  if (!cluster_.reaches(self_, *peer_) || !is_intact()) return disconnect();
  boot_ = cluster_.rng.next() | 1U;
  state_ = State::kLoading;
  self_.replace_data(payload, permit);
  later(kLongestSyncLoad, [this] { finish_load(); });
  self_.report();
  self_.post(cluster::DataDropped{});
  cluster_.note_step(self_, "a full sync drops the data");
}

void ReplicaLink::finish_load() {
  self_.files.follow_memory();
  go_online();
}

void ReplicaLink::go_online() {
  state_ = State::kOnline;
  last_io_ = cluster_.now();
  down_since_.reset();
  sync_error_.clear();
  pull_soon();
  self_.post(cluster::SyncedFrom{primary_, self_.history()});
  self_.report();
  cluster_.note_step(self_, "a sync ends");
}

void ReplicaLink::pull_soon() {
  if (std::exchange(is_pull_due_, true)) return;
  later(cluster_.rng.below(50) == 0 ? kLongDelay : kUsualDelay, [this] {
    is_pull_due_ = false;
    pull();
  });
}

// A replica without room stops reading, and its link stays up.
void ReplicaLink::pull() {
  if (state_ != State::kOnline || !cluster_.reaches(self_, *peer_) || !is_intact()) return;
  last_io_ = cluster_.now();
  for (const DataCopy::Record& record : peer_->data().records_after(self_.data().end())) {
    if (self_.data().keys().size() + record->added.size() > self_.room_for_keys()) {
      without_room_since_ = without_room_since_.value_or(cluster_.now());
      break;
    }
    without_room_since_.reset();
    self_.apply(record);
  }
  send_receipt();
  if (peer_->is_paused()) self_.report();
}

void ReplicaLink::send_receipt() {
  if (state_ != State::kOnline || !self_.view()->primary_keeps_roster() || is_stalled()) return;
  const bool syncs_first = self_.files.mode() == Persistence::kAlways;
  self_.volume.kept_boot = syncs_first ? boot_ : 0;
  const cluster::ReplicaProgress receipt{self_.id(), boot_, syncs_first ? self_.files.synced() : self_.data().end()};
  later(kUsualDelay, [this, receipt] {
    if (cluster_.reaches(self_, *peer_) && is_intact()) peer_->gate.take_receipt(self_, receipt);
  });
}

void ReplicaLink::describe(cluster::ReplicationStatus& status) const {
  const auto on_own_clock = [this](Instant at) { return self_.local_now() - (cluster_.now() - at); };
  status.link_up = state_ == State::kOnline;
  status.full_sync = state_ == State::kTransfer || state_ == State::kLoading;
  status.last_interaction = on_own_clock(last_io_);
  if (down_since_) status.down_since = on_own_clock(*down_since_);
  status.boot = boot_;
}

}  // namespace guccho::sim
