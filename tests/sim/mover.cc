// The steps of a move, as migration/slot_move.cc and slot_import.cc perform them.
#include "tests/sim/mover.h"

#include <utility>

#include "node/cluster/claim_text.h"
#include "node/discard/door.h"

namespace guccho::sim {
namespace {

namespace asked = cluster::request;
using StepKind = cluster::MoveStep::Kind;

constexpr Millis kLinkSilence{4000};
constexpr Millis kMoverLooks{20};

}  // namespace

Mover::Mover(Simulation& world, CoreProcess& source, CoreProcess& target, const SlotSet& slots, bool old_switch)
    : world_(world),
      source_(source),
      target_(target),
      slots_(slots),
      first_slot_(slots.ranges().front().first),
      old_switch_(old_switch),
      source_run_(source.incarnation()),
      target_run_(target.incarnation()),
      protocol_(world.now()),
      last_answer_(world.now()) {}

bool Mover::has_target() {
  const bool linked = world_.reaches(source_, target_);
  if (linked && target_.incarnation() == target_run_) {
    last_answer_ = world_.now();
    return true;
  }
  if (linked || world_.now() - last_answer_ > kLinkSilence) report(Outcome::kFailed, "the target is lost");
  return false;
}

// A step takes a moment, and now and then a long one. Its time limit runs from its beginning.
void Mover::schedule() {
  const uint64_t step = ++step_;
  hold(protocol_.step().hold);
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
  if (protocol_.step().kind == StepKind::kHandOver && !old_switch_ && source_runs()) {
    const auto* moving = source_.view()->slots->migration_of(first_slot_);
    if (source_.view()->owns(first_slot_) && (moving == nullptr || !moving->in_doubt)) {
      world_.after(kMoverLooks, [self = shared_from_this(), step] { self->time_out(step); });
      return perform();
    }
  }
  report(Outcome::kMore);
}

void Mover::report(Outcome outcome, std::string reason) {
  if (state_ != State::kRunning) return;
  if (!source_runs()) return end(State::kFailed, false);
  if (source_.frozen()) {
    return world_.after(kMoverLooks, [self = shared_from_this(), step = ++step_, outcome, reason] {
      if (self->step_ == step) self->report(outcome, reason);
    });
  }
  if (outcome == Outcome::kFailed) reason_ = std::move(reason);
  protocol_.advance(world_.now(), {.kind = outcome, .scanned = scanned_});
  schedule();
}

void Mover::ask_source(cluster::Request request, Then then) {
  source_.request(std::move(request), [self = shared_from_this(), step = step_, then = std::move(then)](const auto& r) {
    if (self->step_ == step) then(r);
  });
}

void Mover::ask_target(cluster::Request request, Then then) {
  target_.request(std::move(request), [self = shared_from_this(), step = step_, then = std::move(then)](const auto& r) {
    if (self->step_ == step && self->world_.reaches(self->source_, self->target_)) then(r);
  });
}

void Mover::perform() {
  if (state_ != State::kRunning) return;
  if (!source_runs()) return end(State::kFailed, false);
  const StepKind kind = protocol_.step().kind;
  if (source_.frozen()) {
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
      if (has_target() && find_copies(copies) && save(copies)) report(Outcome::kDone);
      return;
    case StepKind::kPrepare:
      return prepare();
    case StepKind::kHandOver:
      return old_switch_ ? hand_over_unconfirmed() : hand_over();
    case StepKind::kFinish:
    case StepKind::kLeave:
    case StepKind::kAbort:
    case StepKind::kEnd:
      purge(source_);
      return end(kind == StepKind::kFinish ? State::kDone : State::kFailed, kind == StepKind::kAbort);
  }
}

void Mover::open() {
  if (!has_target()) return;
  ask_source(asked::LeaveSlots{slots_, target_.id()}, [this](const auto& left) {
    if (!left) return refused(left.error());
    if (target_.incarnation() != target_run_) return;
    opened_ = true;
    const NodeId& from = source_.id();
    const ConfigEpoch epoch = source_.view()->self().config_epoch;
    const auto request = old_switch_ ? cluster::Request(asked::ReceiveSlots{slots_, from})
                                     : cluster::Request(asked::ExpectSlots{slots_, from, epoch});
    ask_target(request, [this](const auto& taken) {
      opened_ = taken.has_value();
      if (!taken) return refused(taken.error());
      purge(target_);
      on_open();
      report(Outcome::kDone);
    });
  });
}

// After a refusal that may pass, the step ends by its time limit.
void Mover::refused(const cluster::Refusal& refusal) {
  if (!retries(refusal)) return fail(refusal.text);
  source_.request(asked::LeaveSlots{}, nullptr);
}

void Mover::send() {
  if (!has_target()) return;
  const cluster::View& view = *source_.view();
  bool owns_all = true;
  slots_.for_each([&](Slot slot) { owns_all &= view.owns(slot); });
  if (!owns_all) return fail("the source lost the slots");
  if (target_.view()->slots->import_of(first_slot_) == nullptr) return fail("the target takes no keys");
  scanned_ = send_data();
  if (scanned_) report(Outcome::kDone);
}

// False: a node that must have the keys does not confirm them.
bool Mover::find_copies(std::vector<NodeId>& copies) {
  const cluster::View& view = *target_.view();
  std::vector<NodeId> wanted = view.shard_peers;
  for (const cluster::NodeView& n : view.nodes) {
    const bool counts = n.primary_id == target_.id() && !n.has(bus::kFlagPfail | bus::kFlagFail);
    if (old_switch_ && counts) wanted.push_back(n.id);
  }
  for (const NodeId& id : wanted) {
    if (!confirms(id)) return false;
    copies.push_back(id);
  }
  return true;
}

void Mover::prepare() {
  std::vector<NodeId> copies;
  if (!has_target() || !find_copies(copies) || !save(copies)) return;
  if (old_switch_) return report(Outcome::kDone);
  ask_target(asked::OfferClaim{copies}, [this](const auto& offer) {
    if (offer) claim_ = cluster::parse_claim(*offer).value();
    report(offer ? Outcome::kDone : Outcome::kMore);
  });
}

// The answer may come in a later step of the same kind.
void Mover::hand_over() {
  if (std::exchange(asked_voters_, true)) return;
  on_switch();
  source_.request(asked::HandOver{claim_}, [self = shared_from_this()](const auto& outcome) {
    self->report(outcome ? Outcome::kDone : Outcome::kFailed, outcome ? "" : outcome.error().text);
  });
}

// The source keeps the slots when the target has failed.
void Mover::hand_over_unconfirmed() {
  if (!source_.view()->owns(first_slot_)) return report(Outcome::kDone);
  if (std::exchange(asked_voters_, true)) {
    return ask_source(asked::KeepSlots{slots_}, [this](const auto&) { report(Outcome::kFailed, "no answer"); });
  }
  on_switch();
  if (!has_target()) return;
  ask_target(asked::ClaimReceived{slots_, source_.id()}, [this](const auto& claimed) {
    if (!claimed) return report(Outcome::kFailed, claimed.error().text);
    ask_source(asked::GiveSlots{slots_, target_.id()}, [this](const auto&) { report(Outcome::kDone); });
  });
}

// As migration/slot_purge.cc.
void Mover::purge(CoreProcess& node) {
  const cluster::View* view = node.view();
  if (view == nullptr || !view->self().is_primary()) return;
  SlotSet foreign;
  slots_.for_each([&](Slot slot) {
    const cluster::SlotTable::Moving* arriving = view->slots->import_of(slot);
    const bool is_foreign = !view->owns(slot) && (arriving == nullptr || !arriving->in_doubt);
    if (is_foreign && discard::pass(view->proof_for(slot))) foreign.insert(slot);
  });
  purge_data(node, foreign);
}

void Mover::end(State state, bool given_up) {
  if (source_runs()) {
    hold(cluster::MoveStep::Hold::kNone);
    source_.request(asked::LeaveSlots{}, nullptr);
  }
  ++step_;
  state_ = state;
  on_end();
  if (opened_) close_at_target(given_up && world_.reaches(source_, target_));
}

// The target notices the end of the connection whenever it runs.
void Mover::close_at_target(bool given_up) {
  if (target_.incarnation() != target_run_) return;
  // The target has ended this import itself, and begun another one.
  const cluster::View* view = target_.view();
  if (view != nullptr && !view->slots->importing.empty() && view->slots->import_of(first_slot_) == nullptr) {
    if (target_.is_idle()) return purge(target_);
    // The view may be about an earlier import, while the request for this one still waits.
    return world_.after(kMoverLooks, [self = shared_from_this(), given_up] { self->close_at_target(given_up); });
  }
  const auto request = old_switch_ ? cluster::Request(asked::ReceiveSlots{}) : asked::EndArrival{given_up};
  target_.request(request, [self = shared_from_this()](const auto&) { self->purge(self->target_); });
}

}  // namespace guccho::sim
