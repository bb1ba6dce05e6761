// One function for each step. Functions that visit a worker do so between two of its commands.
#include "node/migration/slot_move.h"

#include <fmt/core.h>

#include <algorithm>
#include <charconv>
#include <memory>
#include <utility>

#include "node/base/clock.h"
#include "node/base/clock_skew.h"
#include "node/base/log.h"
#include "node/base/random.h"
#include "node/cluster/claim_text.h"
#include "node/cluster/whole_slots.h"
#include "node/migration/core_request.h"
#include "node/migration/host.h"
#include "node/migration/open_slot.h"
#include "node/migration/slot_purge.h"
#include "node/migration/worker_visit.h"
#include "node/resp/reply_reader.h"

namespace guccho::migration {
namespace {

namespace request = cluster::request;
using cluster::StepResult;
using Kind = cluster::MoveStep::Kind;

// The time for an answer to come back, beyond the time that the target may take.
constexpr Millis kWayBack{10};
// Commands stop waiting so long after the end of a step, should this thread be stuck.
constexpr Millis kHoldsOver{1000};
// A shorter wait is not worth telling of.
constexpr Millis kLongWait{1000};
// For the target to work off the requests that are under way.
constexpr Millis kDrainTime{1000};
constexpr Millis kLastWord{2000};
constexpr StepResult kMore{.kind = StepResult::Kind::kMore};

std::string millis_until(Instant until) {
  return std::to_string(std::max<int64_t>(std::chrono::ceil<Millis>(until - monotonic_now()).count(), 1));
}

bool is_try_again(std::string_view reply) {
  return reply.starts_with("-TRYAGAIN");
}

// The slot that the target says is open there; nothing when it says something else.
std::optional<Slot> open_slot_in(std::string_view reply) {
  if (!reply.starts_with('-') || !reply.substr(1).starts_with(cluster::kOpenSlot)) return std::nullopt;
  reply.remove_prefix(1 + cluster::kOpenSlot.size());
  const auto slot = parse_slot(reply.substr(0, reply.find(' ')));
  return slot ? std::optional(*slot) : std::nullopt;
}

std::string_view phase_of(const cluster::MoveStep& step, const StepResult& result) {
  if (step.kind == Kind::kOpen) return "connecting";
  if (step.kind > Kind::kHandOver) return "cleaning-up";
  if (step.kind == Kind::kHandOver || step.hold == cluster::MoveStep::Hold::kAll) return "switching";
  return step.kind == Kind::kSend && !result.scanned ? "copying" : "catching-up";
}

bool serves_any(const cluster::View& view, const SlotSet& slots) {
  bool serves = false;
  slots.for_each([&](Slot s) {
    const cluster::SlotTable::Moving* moving = view.slots->migration_of(s);
    serves = serves || (view.owns(s) && (moving == nullptr || !moving->in_doubt));
  });
  return serves;
}

}  // namespace

SlotMove::SlotMove(Host& node, Migrations& migrations, const SlotOrder& order, Control control)
    : node_(node),
      migrations_(migrations),
      order_(order),
      control_(std::move(control)),
      name_{.source = node.my_id(), .target = order.target, .token = random_node_id().str()},
      began_(monotonic_now()),
      whole_(order.slots),
      link_(order.target, control_.stop) {}

Status SlotMove::run() {
  if (Status s = sort_slots(); !s) return s;
  if (whole_.empty() && by_key_.empty()) return control_.on_begin();
  if (Status s = connect(); !s) return s;
  if (Status s = whole_.empty() ? Status() : compare_clocks(); !s) return s;
  if (Status s = move_whole(); !s) return s;
  if (Status s = whole_.empty() ? control_.on_begin() : Status(); !s) return s;
  return finish_open_slots();
}

// An interrupted reshard may have opened further slots at the target only (open).
Status SlotMove::sort_slots() {
  const auto view = node_.view();
  const SlotSet there = SlotSet::where([&](Slot s) {
    return whole_.contains(s) && view->owner_of(s) != nullptr && view->owner_of(s)->id == order_.target;
  });
  whole_ -= there;
  control_.log.update(control_.entry, [&](SlotProgress& p) { p.slots_moved = static_cast<uint32_t>(there.size()); });
  for (const cluster::SlotTable::Moving& moving : view->slots->migrating) {
    if (moving.whole || !whole_.contains(moving.slot)) continue;
    if (moving.peer != order_.target) {
      return fail(
          fmt::format("slot {0} is open towards {1}, which may have some of its keys: move it there first, or run "
                      "redis-cli --cluster fix",
                      moving.slot.value, moving.peer.view()));
    }
    by_key_.insert(moving.slot);
  }
  whole_ -= by_key_;
  return {};
}

Status SlotMove::connect() {
  const auto view = node_.view();
  const cluster::NodeView* target = view->find(order_.target);
  if (target != nullptr && !target->is_primary()) return fail(fmt::format("{} is a replica", order_.target.view()));
  if (Status s = link_.open(node_, PeerLink::kSilence); !s) return s;
  for (;;) {
    const Result<bool> known = link_.wait(monotonic_now() + Millis(50));
    if (!known) return std::unexpected(known.error());
    if (*known) return {};
    if (control_.cancelled.load()) return fail("it was cancelled");
  }
}

// Keys keep their absolute expiry, so a target with another time would lengthen or end their lives.
Status SlotMove::compare_clocks() {
  const UnixMillis asked = wall_now();
  Result<std::string> answer = link_.call({"TIME"});
  // The user of a move needs only the right to CLUSTER.
  if (answer && answer->starts_with('-')) answer = link_.call({"CLUSTER", "ROUTER", "TIME"});
  if (!answer) return std::unexpected(answer.error());
  const std::string reply = *answer + "\r\n";
  resp::Elements time(reply);
  if (time.left() != 2) return {};  // the user may ask neither question
  const auto next_number = [&time] {
    const std::string_view digits = resp::text_of(time.next());
    int64_t number = 0;
    std::from_chars(digits.data(), digits.data() + digits.size(), number);
    return number;
  };
  const std::chrono::seconds seconds(next_number());
  const Millis skew = proven_skew(UnixMillis(seconds + Millis(next_number() / 1000)), asked, wall_now());
  if (std::chrono::abs(skew) <= kMostClockSkew) return {};
  return fail(
      fmt::format("ClockSkew: the target's clock is {} ms {} this node's, which would change when keys expire. "
                  "Correct the clock, and try again",
                  std::chrono::abs(skew).count(), skew > Millis(0) ? "ahead of" : "behind"));
}

Status SlotMove::move_whole() {
  cluster::MoveProtocol protocol(monotonic_now());
  Status outcome = fail("it was cancelled");
  for (Step step = protocol.step(); step.kind != Kind::kEnd && !whole_.empty(); step = protocol.step()) {
    hold(step);
    const Progress progress = perform(step);
    if (!progress) outcome = std::unexpected(progress.error());
    if (step.kind == Kind::kFinish) outcome = {};
    const StepResult result = progress.value_or(StepResult{.kind = StepResult::Kind::kFailed});
    report(step, result);
    if (control_.cancelled.load()) protocol.cancel();
    protocol.advance(monotonic_now(), result);
  }
  return whole_.empty() ? Status() : outcome;
}

Status SlotMove::finish_open_slots() {
  const auto ask_target = [this](const std::vector<std::string>& request) { return link_.call(request); };
  for (const SlotRange& range : by_key_.ranges()) {
    for (uint32_t s = range.first.value; s <= range.last.value; ++s) {
      if (control_.cancelled.load()) return fail("it was cancelled");
      const Slot slot(static_cast<uint16_t>(s));
      log::notice("Migration {}: slot {} was opened by CLUSTER SETSLOT: its keys go one by one", order_.id, s);
      const auto keys = finish_open_slot(node_, migrations_, slot, order_.target, ask_target, control_.stop);
      if (!keys) return fail(plain_error(keys.error().text));
      control_.log.update(control_.entry, [&](SlotProgress& p) {
        ++p.slots_moved;
        p.keys_moved += *keys;
      });
    }
  }
  return {};
}

// ---- around each step ----

void SlotMove::hold(const Step& step) {
  const Step::Hold before = std::exchange(held_, step.hold);
  if (step.hold == Step::Hold::kNone) {
    // While the voters decide, commands that stop waiting are refused.
    if (sender_ && step.kind != Kind::kHandOver) sender_->admit();
    return node_.release_slots();
  }
  const HoldKind kind = step.hold == Step::Hold::kAll ? HoldKind::kAllAtSource : HoldKind::kWritesAtSource;
  node_.hold_slots(whole_, kind, std::chrono::ceil<Millis>(step.until - monotonic_now()) + kHoldsOver);
  // A script that began earlier may still take further partitions.
  const bool begins = step.hold == Step::Hold::kAll && before != Step::Hold::kAll;
  if (begins && node_.worker_count() > 1) visit_all(node_, control_.stop, [](Worker&, uint16_t) {});
}

SlotMove::Progress SlotMove::waiting(const std::string& reason) {
  if (waits_for_.empty()) waits_since_ = monotonic_now();
  waits_for_ = reason;
  return kMore;
}

void SlotMove::report(const Step& step, const StepResult& result) {
  const bool gets_on = step.kind == Kind::kSend ? !result.scanned && !result.blocked
                                                : step.kind != Kind::kRest && result.kind == StepResult::Kind::kDone;
  if (gets_on) waits_for_.clear();
  const bool tells = !waits_for_.empty() && monotonic_now() - waits_since_ >= kLongWait;
  if (!std::exchange(wait_logged_, tells) && tells) log::warning("Migration {} waits: {}", order_.id, waits_for_);
  control_.log.update(control_.entry, [&](SlotProgress& p) {
    p.waits_for = tells ? waits_for_ : "";
    p.phase = phase_of(step, result);
    if (sender_) p.bytes_moved = sender_->bytes_sent();
    if (step.kind == Kind::kSend) p.backlog = result.backlog;
  });
}

SlotMove::Progress SlotMove::perform(const Step& step) {
  switch (step.kind) {
    case Kind::kOpen:
      return open(step);
    case Kind::kSend:
      return send(step);
    case Kind::kRest:
      visit_all(node_, control_.stop, [](Worker&, uint16_t) {});
      pause_for(control_.stop, std::chrono::duration_cast<Micros>(step.until - monotonic_now()));
      break;
    case Kind::kSave:
    case Kind::kSync:
    case Kind::kPrepare:
      return confirmed_ ? confirm(step) : confirm_by_wait(step);
    case Kind::kHandOver:
      return hand_over(step);
    case Kind::kFinish:
    case Kind::kAbort:
    case Kind::kLeave:
    case Kind::kEnd:
      end(step.kind);
  }
  return StepResult();
}

// ---- the steps ----

SlotMove::Progress SlotMove::open(const Step& step) {
  // From here on commands on these slots go by the worker that owns them, which can put them off.
  const auto leaves = ask_core(node_, request::LeaveSlots{whole_, order_.target}, control_.stop);
  if (!leaves && leaves.error().kind == cluster::Refusal::Kind::kUndecided)
    return wait_to_open(step, leaves.error().text);
  if (!leaves) return fail(plain_error(leaves.error().text));
  confirmed_ = *leaves == cluster::kConfirmedSwitch;
  std::vector<std::string> opening = name_.request(confirmed_ ? "OPEN" : "BEGIN", whole_);
  if (confirmed_) opening.push_back(std::to_string(node_.view()->self().config_epoch.value));
  const auto answer = link_.call(opening);
  if (!answer) return std::unexpected(answer.error());
  if (*answer == "+OK") {
    if (Status s = control_.on_begin(); !s) return std::unexpected(s.error());
    sender_.emplace(node_, whole_, order_.bytes_per_second, control_.stop);
    if (Status s = sender_->begin(!confirmed_); !s) return std::unexpected(s.error());
    return StepResult();
  }
  // The target may be waiting to hear that an earlier move from here is over.
  (void)ask_core(node_, request::LeaveSlots{}, control_.stop);
  if (is_try_again(*answer)) return wait_to_open(step, "the target refuses: " + plain_error(*answer));
  const std::optional<Slot> slot = open_slot_in(*answer);
  if (!slot || !whole_.contains(*slot)) return fail("the target refuses: " + plain_error(*answer));
  whole_.erase(*slot);
  by_key_.insert(*slot);
  return kMore;
}

SlotMove::Progress SlotMove::wait_to_open(const Step& step, const std::string& reason) {
  if (monotonic_now() - began_ >= order_.patience) return fail(plain_error(reason));
  if (!pause_for(control_.stop, std::chrono::duration_cast<Micros>(step.until - monotonic_now())))
    return fail("this node stops");
  return waiting(plain_error(reason));
}

SlotMove::Progress SlotMove::send(const Step& step) {
  const auto view = node_.view();
  if (!view->self().is_primary()) return fail("this node is a replica now");
  bool all_ours = true;
  whole_.for_each([&](Slot s) { all_ours &= view->owns(s); });
  if (!all_ours) return fail("this node lost the slots to another one");
  const cluster::NodeView* target = view->find(order_.target);
  if (target == nullptr || !target->is_primary()) return fail(fmt::format("{} was replaced", order_.target.view()));
  while (step.hold == Step::Hold::kAll && node_.has_locks(whole_)) {
    if (monotonic_now() >= step.until) return waiting("a transaction over several primaries holds a slot");
    if (!pause_for(control_.stop, Micros(200))) return fail("this node stops");
  }
  if (Status s = send_catalog(*target); !s) return std::unexpected(s.error());
  Progress progress = sender_->send(link_, step);
  if (progress && progress->blocked) (void)waiting("a big value waits for the end of a snapshot of the source");
  return progress;
}

// The definitions precede the first key, so the target indexes each key as it arrives.
Status SlotMove::send_catalog(const cluster::NodeView& target) {
  const search::CatalogPtr catalog = node_.catalog();
  if (std::exchange(sent_catalog_, catalog->stamp()) == catalog->stamp()) return {};
  if (target.is_other_server()) {
    if (catalog->contents().indexes.empty()) return {};
    return fail("IndexesUnknown: the cluster has indexes, and the target is not Guccho");
  }
  Requests request = link_.spare();
  request.add(Database(), {"CLUSTER", "SETINDEXES", catalog->encoded(), "FIRST"});
  link_.send(std::move(request));
  return {};
}

SlotMove::Progress SlotMove::confirm(const Step& step) {
  const bool prepares = step.kind == Kind::kPrepare;
  // Questions do not pile up at a target that is silent. The step's time begins when the link is empty: otherwise a
  // target that is slower than the writers would never be asked, and the writers would never be slowed down.
  const Instant began = monotonic_now();
  const Result<bool> is_free = prepares ? link_.wait(step.until, SIZE_MAX) : link_.wait(began + kDrainTime, 0);
  const Instant until = prepares ? step.until : step.until + (monotonic_now() - began);
  if (!is_free) return std::unexpected(is_free.error());
  std::vector<std::string> question = name_.request(prepares ? "PREPARE" : step.kind == Kind::kSave ? "SAVE" : "SYNC");
  question.push_back(millis_until(until));
  if (prepares) question.push_back(std::to_string(sender_->keys()));
  if (*is_free) link_.ask(question);
  const Result<bool> answered = *is_free ? link_.wait(prepares ? until : until + kWayBack) : false;
  if (!answered) return std::unexpected(answered.error());
  if (!*answered)
    return waiting(waits_for_.empty() ? fmt::format("the target {} is slow", order_.target.view()) : waits_for_);
  const std::string& answer = link_.answer();
  if (is_try_again(answer)) return waiting(plain_error(answer));
  if (!answer.starts_with('+'))
    return fail(fmt::format("the target {} refuses: {}", order_.target.view(), plain_error(answer)));
  if (!prepares) return StepResult();
  const std::optional<bus::Claim> claim = cluster::parse_claim(std::string_view(answer).substr(1));
  if (!claim) return fail("the target's claim cannot be read");
  claim_ = *claim;
  return StepResult();
}

SlotMove::Progress SlotMove::confirm_by_wait(const Step& step) {
  if (step.kind == Kind::kSave) return StepResult();
  const std::string replicas = std::to_string(old_switch_.replicas_of_target());
  const auto answer = link_.call({"WAIT", replicas, step.kind == Kind::kPrepare ? millis_until(step.until) : "500"});
  if (!answer) return std::unexpected(answer.error());
  if (!answer->starts_with(':')) return fail("the target refuses to wait for its replicas: " + plain_error(*answer));
  if (std::stoull(answer->substr(1)) >= std::stoull(replicas)) return StepResult();
  return waiting(fmt::format("a replica of the target {} does not confirm the keys", order_.target.view()));
}

SlotMove::Progress SlotMove::hand_over(const Step& step) {
  if (!confirmed_) {
    const Status given = old_switch_.hand_over(link_);
    return given ? Progress(StepResult()) : std::unexpected(given.error());
  }
  if (!outcome_.valid()) {
    // Shared: the answer may come after this node has begun to stop.
    const auto promise = std::make_shared<std::promise<cluster::Answer>>();
    outcome_ = promise->get_future();
    node_.submit_to_core(request::HandOver{claim_}, [promise](const cluster::Answer& a) { promise->set_value(a); });
  }
  while (outcome_.wait_for(Millis(20)) != std::future_status::ready) {
    if (!pause_for(control_.stop, Micros(0)))
      return fail("this node stops, and the voters may still decide for the move");
    // The hold ends with this step, so the view must stop the clients by then.
    if (monotonic_now() >= step.until && !serves_any(*node_.view(), whole_)) {
      return waiting("a majority of the voters has not confirmed the claim");
    }
  }
  const cluster::Answer answer = outcome_.get();
  if (!answer) return fail(plain_error(answer.error().text));
  return StepResult();
}

void SlotMove::end(Kind kind) {
  const uint64_t keys = sender_ ? sender_->keys() : 0;
  const bool opened = sender_.has_value();
  sender_.reset();
  // Refused only by a node that is a replica now, and has nothing to end.
  (void)ask_core(node_, request::LeaveSlots{}, control_.stop);
  // Without this word the target finds out by itself, a little later.
  if (confirmed_ && opened && kind != Kind::kLeave) {
    link_.ask(name_.request(kind == Kind::kFinish ? "DONE" : "ABORT"));
    (void)link_.wait(monotonic_now() + kLastWord);
  }
  if (opened && kind != Kind::kAbort) purge_foreign_keys(node_, whole_, control_.stop);
  if (kind != Kind::kFinish) return;
  control_.log.update(control_.entry, [&](SlotProgress& p) {
    p.slots_moved += static_cast<uint32_t>(whole_.size());
    p.keys_moved += keys;
  });
}

}  // namespace guccho::migration
