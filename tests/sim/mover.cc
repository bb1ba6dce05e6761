// The steps of a move, as migration/slot_move.cc and slot_import.cc perform them.
#include "tests/sim/mover.h"

#include <utility>

#include "node/cluster/claim_text.h"

namespace guccho::sim {
namespace {

namespace asked = cluster::request;
using StepKind = cluster::MoveStep::Kind;

constexpr Millis kLinkSilence{4000};
constexpr Millis kMoverLooks{20};

}  // namespace

Mover::Mover(World& world, Clients& clients, MoveOrder order, std::function<void()> at_switch)
    : world_(world),
      clients_(clients),
      order_(std::move(order)),
      at_switch_(std::move(at_switch)),
      source_run_(source().incarnation()),
      target_run_(target().incarnation()),
      protocol_(world.now()),
      last_answer_(world.now()) {
  for (const size_t cell : order_.cells) slots_.insert(world.slot_of_cell(cell));
}

bool Mover::reaches(const Process& from, const Process& to) const {
  return to.running() && !world_.network.is_cut(from.index(), to.index()) &&
         !world_.network.is_cut(to.index(), from.index());
}

bool Mover::has_target() {
  const bool linked = reaches(source(), target());
  if (linked && target().incarnation() == target_run_) {
    last_answer_ = world_.now();
    return true;
  }
  if (linked || world_.now() - last_answer_ > kLinkSilence) report(Outcome::kFailed, "the target is lost");
  return false;
}

// A step takes a moment, and now and then a long one. Its time limit runs from its beginning.
void Mover::schedule() {
  const uint64_t step = ++step_;
  clients_.hold(order_.source, slots_, protocol_.step().hold);
  const uint64_t longest = world_.rng.below(40) == 0 ? 400'000 : 1'500;
  const Micros delay(static_cast<int64_t>(50 + world_.rng.below(longest)));
  world_.after(delay, [self = shared_from_this()] { self->perform(); });
  if (protocol_.step().kind > StepKind::kHandOver) return;
  const Instant limit = std::max(protocol_.step().until, world_.now() + delay + kMoverLooks);
  world_.at(limit, [self = shared_from_this(), step] { self->time_out(step); });
}

// As in migration/slot_move.cc, the hold lasts until the source's core has taken the claim.
void Mover::time_out(uint64_t step) {
  if (step_ != step) return;
  if (protocol_.step().kind == StepKind::kHandOver && !order_.old_switch && source_runs()) {
    const Slot slot = world_.slot_of_cell(order_.cells.front());
    const auto* moving = source().view()->slots->migration_of(slot);
    if (source().view()->owns(slot) && (moving == nullptr || !moving->in_doubt)) {
      world_.after(kMoverLooks, [self = shared_from_this(), step] { self->time_out(step); });
      return perform();
    }
  }
  report(Outcome::kMore);
}

void Mover::report(Outcome outcome, std::string reason) {
  if (state_ != State::kRunning) return;
  if (!source_runs()) return end(State::kFailed, false);
  if (source().frozen()) {
    return world_.after(kMoverLooks, [self = shared_from_this(), step = ++step_, outcome, reason] {
      if (self->step_ == step) self->report(outcome, reason);
    });
  }
  if (outcome == Outcome::kFailed) reason_ = std::move(reason);
  protocol_.advance(world_.now(), {.kind = outcome, .scanned = true});
  schedule();
}

void Mover::ask_source(cluster::Request request, Then then) {
  source().request(std::move(request),
                   [self = shared_from_this(), step = step_, then = std::move(then)](const auto& r) {
                     if (self->step_ == step) then(r);
                   });
}

void Mover::ask_target(cluster::Request request, Then then) {
  target().request(std::move(request),
                   [self = shared_from_this(), step = step_, then = std::move(then)](const auto& r) {
                     if (self->step_ == step && self->reaches(self->source(), self->target())) then(r);
                   });
}

void Mover::perform() {
  if (state_ != State::kRunning) return;
  if (!source_runs()) return end(State::kFailed, false);
  const StepKind kind = protocol_.step().kind;
  if (source().frozen()) {
    if (kind > StepKind::kHandOver) world_.after(kMoverLooks, [self = shared_from_this()] { self->perform(); });
    return;
  }
  std::vector<NodeId> copies;
  switch (kind) {
    case StepKind::kOpen:
      return open();
    case StepKind::kSend:
      return send();
    case StepKind::kRest:
    case StepKind::kSave:
      return report(Outcome::kDone);
    case StepKind::kSync:
      if (has_target() && find_copies(copies)) report(Outcome::kDone);
      return;
    case StepKind::kPrepare:
      return prepare();
    case StepKind::kHandOver:
      return order_.old_switch ? hand_over_unconfirmed() : hand_over();
    case StepKind::kFinish:
    case StepKind::kLeave:
    case StepKind::kAbort:
    case StepKind::kEnd:
      purge(source());
      return end(kind == StepKind::kFinish ? State::kDone : State::kFailed, kind == StepKind::kAbort);
  }
}

void Mover::open() {
  if (!has_target()) return;
  ask_source(asked::LeaveSlots{slots_, target().id()}, [this](const auto& left) {
    if (!left) return report(Outcome::kFailed, left.error().text);
    if (target().incarnation() != target_run_) return;
    opened_ = true;
    const NodeId& from = source().id();
    const ConfigEpoch epoch = source().view()->self().config_epoch;
    const auto request = order_.old_switch ? cluster::Request(asked::ReceiveSlots{slots_, from})
                                           : cluster::Request(asked::ExpectSlots{slots_, from, epoch});
    ask_target(request, [this](const auto& taken) {
      opened_ = taken.has_value();
      if (!taken) return report(Outcome::kFailed, taken.error().text);
      purge(target());
      report(Outcome::kDone);
    });
  });
}

void Mover::send() {
  if (!has_target()) return;
  for (const size_t cell : order_.cells) {
    const Slot slot = world_.slot_of_cell(cell);
    if (!source().view()->owns(slot)) return report(Outcome::kFailed, "the source lost the slots");
    if (target().view()->slots->import_of(slot) == nullptr) return report(Outcome::kFailed, "the target takes no keys");
    clients_.read(order_.source, cell);
    target().data.set_cell(cell, source().data.cells()[cell]);
  }
  report(Outcome::kDone);
}

// False: a node that must have the keys does not confirm them.
bool Mover::find_copies(std::vector<NodeId>& copies) {
  const cluster::View& view = *target().view();
  std::vector<NodeId> wanted = view.shard_peers;
  for (const cluster::NodeView& n : view.nodes) {
    const bool counts = n.primary_id == target().id() && !n.has(bus::kFlagPfail | bus::kFlagFail);
    if (order_.old_switch && counts) wanted.push_back(n.id);
  }
  for (const NodeId& id : wanted) {
    Process& peer = *world_.process_of(id);
    peer.data.catch_up();
    if (!reaches(target(), peer) || !peer.data.in_sync() || peer.data.following() != target().id()) return false;
    if (!world_.histories.contains(peer.data.position(), target().data.position())) return false;
    copies.push_back(id);
  }
  return true;
}

void Mover::prepare() {
  std::vector<NodeId> copies;
  if (!has_target() || !find_copies(copies)) return;
  if (order_.old_switch) return report(Outcome::kDone);
  ask_target(asked::OfferClaim{copies}, [this](const auto& offer) {
    if (offer) claim_ = cluster::parse_claim(*offer).value();
    report(offer ? Outcome::kDone : Outcome::kMore);
  });
}

// The answer may come in a later step of the same kind.
void Mover::hand_over() {
  if (std::exchange(asked_voters_, true)) return;
  at_switch_();
  source().request(asked::HandOver{claim_}, [self = shared_from_this()](const auto& outcome) {
    self->report(outcome ? Outcome::kDone : Outcome::kFailed, outcome ? "" : outcome.error().text);
  });
}

// The source keeps the slots when the target has failed.
void Mover::hand_over_unconfirmed() {
  if (!source().view()->owns(world_.slot_of_cell(order_.cells.front()))) return report(Outcome::kDone);
  if (std::exchange(asked_voters_, true)) {
    return ask_source(asked::KeepSlots{slots_}, [this](const auto&) { report(Outcome::kFailed, "no answer"); });
  }
  at_switch_();
  if (!has_target()) return;
  ask_target(asked::ClaimReceived{slots_, source().id()}, [this](const auto& claimed) {
    if (!claimed) return report(Outcome::kFailed, claimed.error().text);
    ask_source(asked::GiveSlots{slots_, target().id()}, [this](const auto&) { report(Outcome::kDone); });
  });
}

// As migration/slot_purge.cc.
void Mover::purge(Process& p) const {
  for (const size_t cell : order_.cells) {
    const Slot slot = world_.slot_of_cell(cell);
    if (p.view() == nullptr || !p.view()->self().is_primary() || p.view()->owns(slot)) continue;
    const cluster::SlotTable::Moving* arriving = p.view()->slots->import_of(slot);
    if (arriving == nullptr || !arriving->in_doubt) p.data.set_cell(cell, 0);
  }
}

void Mover::end(State state, bool given_up) {
  if (source_runs()) {
    clients_.hold(order_.source, {}, cluster::MoveStep::Hold::kNone);
    source().request(asked::LeaveSlots{}, nullptr);
  }
  ++step_;
  state_ = state;
  if (opened_) close_at_target(given_up && reaches(source(), target()));
}

// The target notices the end of the connection whenever it runs.
void Mover::close_at_target(bool given_up) {
  if (target().incarnation() != target_run_) return;
  const auto request = order_.old_switch ? cluster::Request(asked::ReceiveSlots{}) : asked::EndArrival{given_up};
  target().request(request, [self = shared_from_this()](const auto&) { self->purge(self->target()); });
}

}  // namespace guccho::sim
