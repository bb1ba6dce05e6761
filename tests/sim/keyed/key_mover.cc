// A model of the copying in node/migration.
#include "tests/sim/keyed/key_mover.h"

#include <fmt/core.h>

#include <utility>

namespace guccho::sim {
namespace {

constexpr Millis kPatience{1000};
constexpr Millis kLongWait{1000};
constexpr Millis kLookAgain{20};

}  // namespace

KeyMover::KeyMover(KeyedCluster& cluster, KeyedNode& source, KeyedNode& target, Order order, OnAnswer on_answer)
    : Mover(cluster, source, target, order.slots, false),
      cluster_(cluster),
      source_(source),
      target_(target),
      target_id_(target.id()),
      order_(std::move(order)),
      on_answer_(std::move(on_answer)),
      source_lineage_(source.data().lineage()),
      target_lineage_(target.data().lineage()),
      began_(cluster.now()) {}

void KeyMover::hold(cluster::MoveStep::Hold hold) {
  if (source_runs()) source_.hold(slots(), hold);
}

bool KeyMover::retries(const cluster::Refusal& refusal) {
  using enum cluster::Refusal::Kind;
  const bool may_pass = refusal.kind == kUndecided || refusal.kind == kWrongOwner || refusal.kind == kUnknownNode ||
                        refusal.kind == kPeerIsReplica;
  return may_pass && cluster_.now() - began_ < kPatience;
}

void KeyMover::on_open() {
  began_ = moved_on_ = cluster_.now();
  source_.volume.last_move = MoveProgress{.id = order_.id,
                                          .target = target_id_,
                                          .slots_moved = order_.slots_total - slots().size(),
                                          .slots_total = order_.slots_total};
  std::exchange(on_answer_, nullptr)({});
  cluster_.note_step(source_, "a move begins");
}

void KeyMover::note_wait(std::string reason) {
  if (cluster_.now() - moved_on_ >= kLongWait) source_.volume.last_move->waits_for = std::move(reason);
}

// The scan passes the slots at a fixed speed.
bool KeyMover::send_data() {
  const KeyedCluster::MoveFaults& faults = cluster_.move_faults;
  if (!faults.failure.empty()) fail(faults.failure);
  if (!faults.wait.empty()) note_wait(faults.wait);
  if (!faults.failure.empty() || !faults.wait.empty() || target_.is_paused()) return false;
  const double seconds = std::chrono::duration<double>(cluster_.now() - began_).count();
  const double by_slots = seconds * cluster_.slots_per_second / static_cast<double>(slots().size());
  const KeySet all = source_.data().keys().in(slots());
  const auto bytes = static_cast<double>(all.size() * cluster_.bytes_per_key + 1);
  const double by_rate =
      order_.bytes_per_second == 0 ? 1 : seconds * static_cast<double>(order_.bytes_per_second) / bytes;
  const double share = std::min({by_slots, by_rate, 1.0});
  const auto count = static_cast<ptrdiff_t>(share * static_cast<double>(all.size()));
  const KeySet keys = KeySet({all.begin(), all.begin() + count}) - sent_;
  if (target_.data().keys().size() + keys.size() > target_.room_for_keys()) {
    fail("the target refuses a key: OOM");
    return false;
  }
  if (!keys.empty()) {
    target_.append({.added = keys});
    if (sent_.empty()) cluster_.note_step(target_, "the first keys of a move arrive");
    sent_ |= keys;
    source_.volume.last_move->keys_sent = sent_.size();
  }
  if (share < 1) {
    moved_on_ = cluster_.now();
    source_.volume.last_move->waits_for.clear();
  }
  return share == 1;
}

bool KeyMover::confirms(const NodeId& peer) {
  KeyedNode* replica = cluster_.dial(target_, peer);
  if (replica != nullptr && replica->link.is_fed_by(target_)) replica->link.pull();
  if (replica != nullptr && replica->link.is_fed_by(target_) && replica->view()->held.source == target_id_ &&
      replica->data().end() == target_.data().end()) {
    return true;
  }
  note_wait(fmt::format("replica {} of the target does not confirm the keys", peer.view()));
  return false;
}

bool KeyMover::save(const std::vector<NodeId>& peers) {
  if (target_.data().keys().in(slots()).size() != sent_.size()) {
    fail("the target has not as many keys as were sent");
    return false;
  }
  target_.files.save(false);
  for (const NodeId& peer : peers) cluster_.dial(target_, peer)->files.save(false);
  return true;
}

void KeyMover::on_switch() {
  cluster_.ledger.note_arrived(sent_, target_lineage_);
  cluster_.note_step(source_, "a move asks the voters");
}

// After a move, the deletion waits while the node takes no writes. It leaves the keys of a later move alone.
void KeyMover::purge_data(CoreProcess& node, const SlotSet& slots) {
  KeyedNode& owner = cluster_.process(node.index());
  const bool has_ended = on_answer_ == nullptr || state() != State::kRunning;
  if (has_ended && (owner.is_paused() || owner.fenced() || owner.frozen())) {
    return cluster_.after(kLookAgain, [this, alive = shared_from_this(), &owner, run = owner.incarnation()] {
      if (run == owner.incarnation()) purge(owner);
    });
  }
  const KeySet keys = owner.data().keys().where([&](const Key& key) {
    return slots.contains(key.slot) && (!has_ended || owner.view()->slots->import_of(key.slot) == nullptr);
  });
  if (!keys.empty()) owner.append({.removed = keys});
}

void KeyMover::on_end() {
  if (!source_runs()) return;
  const bool is_done = state() == State::kDone;
  const std::string why = reason().empty() ? "it was cancelled" : reason();
  if (on_answer_) return std::exchange(on_answer_, nullptr)(guccho::fail(why));
  cluster_.ledger.note_left(sent_, is_done ? source_lineage_ : target_lineage_);
  MoveProgress& progress = *source_.volume.last_move;
  progress.state = is_done ? MoveProgress::State::kDone : MoveProgress::State::kFailed;
  progress.waits_for.clear();
  if (is_done) {
    progress.slots_moved = progress.slots_total;
    cluster_.slots_moved += slots().size();
  } else {
    progress.reason = why;
  }
  cluster_.note_step(target_, "a move ends");
}

}  // namespace guccho::sim
