// Drives Acquisition and Commit as a router does.
#include "tests/sim/commit/batch.h"

#include "tests/sim/commit/world.h"

namespace guccho::sim::commit {

using locks::Acquisition;
using locks::Commit;
using locks::Decision;

constexpr uint32_t kMostAttempts = 4;
constexpr Millis kStepPatience{700};

Batch::Batch(World& world, Coordinator& host, locks::Scheduler::Ticket leader, const locks::Scheduler::Batch& plan,
             std::vector<size_t> transactions)
    : world_(world),
      host_(host),
      leader_(leader),
      slots_(plan.slots),
      awaited_(plan.is_of_split ? plan.common : plan.slots),
      is_brief_(!plan.is_of_split && plan.common != plan.slots),
      transactions_(std::move(transactions)) {}

bool Batch::uses(locks::LockId lock) const {
  return std::ranges::count(parts_, lock, &Part::lock) != 0;
}

void Batch::gather(const std::vector<Call>& calls, Micros patience, std::function<void(const Replies&)> then) {
  world_.gather(host_, calls, patience, [this, then = std::move(then)](const Replies& replies) {
    if (host_.stalled_until <= world_.now()) return then(replies);
    world_.after(host_, host_.stalled_until - world_.now(), [then, replies] { then(replies); });
  });
}

bool Batch::writes() const {
  return std::ranges::any_of(transactions_,
                             [this](size_t number) { return !world_.transactions[number].postings.empty(); });
}

// ---- locks and commands ----

Batch::Part& Batch::part_at(Shard& shard) {
  for (const size_t number : transactions_) world_.transactions[number].shards.insert(&shard);
  const auto found = std::ranges::find(parts_, &shard, &Part::shard);
  return found != parts_.end() ? *found : parts_.emplace_back(Part{.shard = &shard, .node = &shard.route()});
}

void Batch::attempt() {
  sum_ = 0;
  undeclared_.clear();
  has_fresh_reads_ = std::make_shared<bool>(false);
  is_at_once_ = !std::exchange(has_tried_at_once_, true) && attempt_at_once();
  if (is_at_once_) return commit(plan_commit(Commit::Way::kAtOnce));
  parts_.clear();
  for (const Slot slot : slots_) {
    const bool is_declared =
        std::ranges::contains(awaited_, slot) && (parts_.empty() || attempts_ != 0 || !world_.one_in(4));
    (is_declared ? part_at(world_.route(slot)).slots : undeclared_).push_back(slot);
  }
  std::ranges::sort(parts_, {}, [](const Part& part) { return part.shard->id; });
  parts_.empty() ? extend() : acquire(Acquisition(parts_.size(), attempts_));
  ++attempts_;
}

bool Batch::attempt_at_once() {
  const auto knows_commands = [this](size_t number) { return world_.transactions[number].knows_commands; };
  if (!writes() || !std::ranges::all_of(transactions_, knows_commands)) return false;
  for (const Slot slot : slots_) part_at(world_.route(slot)).slots.push_back(slot);
  for (Part& part : parts_) {
    part.known = host_.known[part.node->id];
    part.lock = world_.rng().next();
  }
  clock_ = world_.wall_clock(host_);
  return std::ranges::all_of(parts_, [](const Part& part) { return part.known.permit != 0; });
}

Call Batch::lock(Part& part, locks::Request::Kind kind) {
  part.lock = world_.rng().next();
  std::ranges::sort(part.slots);
  for (const size_t number : kind == locks::Request::Kind::kLock && !is_brief_ ? transactions_ : std::vector<size_t>())
    world_.check(std::ranges::includes(world_.transactions[number].slots, part.slots), "own_slots");
  return lock_call(world_, *part.node, host_.id,
                   {.kind = kind, .waiter = {part.lock}, .slots = part.slots, .lock = part.lock}, writes());
}

void Batch::take_grant(Part& part, const Reply& reply, UnixMillis asked) {
  part.known = {reply.lineage, reply.permit, locks::skew_of(reply.time, asked, world_.wall_clock(host_)), world_.now()};
  if (reply.permit != 0) host_.known[part.node->id] = part.known;
}

void Batch::unlock_from(size_t first_part) {
  for (Part& part : std::span(parts_).subspan(first_part)) {
    if (part.lock != 0)
      world_.tell(host_, finish_call(world_, *part.node, std::exchange(part.lock, 0), Decision::kAborted));
  }
}

Call Batch::step(Part& part, Step step) {
  step.lock = part.lock;
  step.number = ++part.steps;
  world_.on_step(host_, *part.node, step.kind);
  return step_call(world_, *part.node, step);
}

Call Batch::step_at_once(Part& part, Step step) {
  step.writes = part.writes;
  step.at_once = {
      .coordinator = host_.id, .slots = part.slots, .known = part.known, .clock = clock_ + part.known.clock_skew};
  return this->step(part, std::move(step));
}

void Batch::acquire(Acquisition course) {
  using enum Acquisition::Step::Kind;
  const Acquisition::Step next = course.step();
  if (next.kind == kPause) return abandon();
  std::vector<Call> calls;
  if (next.kind == kHeld) {
    stalled_at_.clear();
    for (Part& part : parts_) calls.push_back(step(part, {.slots = part.slots}));
    return read(calls, 0);
  }
  unlock_from(next.keeps);
  if (next.kind == kWait) {
    stalled_at_ = parts_[next.keeps].slots;
    calls.push_back(lock(parts_[next.keeps], locks::Request::Kind::kLock));
  } else {
    for (Part& part : parts_) calls.push_back(lock(part, locks::Request::Kind::kTryLock));
  }
  gather(calls, is_brief_ && next.kind == kWait ? locks::Scheduler::kBriefWait : next.patience.value_or(1500ms),
         [this, course, asked = world_.wall_clock(host_)](const Replies& replies) mutable {
           using enum Acquisition::Answer;
           std::vector<Acquisition::Answer> answers;
           for (const Reply& reply : replies) {
             take_grant(parts_[course.step().keeps + answers.size()], reply, asked);
             answers.push_back(reply.is_yes() ? kGranted : (reply.kind == Reply::Kind::kBusy ? kBusy : kNotNow));
           }
           course.advance(answers);
           acquire(course);
         });
}

void Batch::read(const std::vector<Call>& calls, size_t first_part) {
  gather(calls, kStepPatience, [this, first_part](const Replies& replies) {
    if (!std::ranges::all_of(replies, &Reply::is_yes)) return abandon();
    for (size_t i = 0; i < replies.size(); ++i) {
      sum_ += replies[i].sum;
      parts_[first_part + i].postings_read += replies[i].postings;
    }
    undeclared_.empty() ? write() : extend();
  });
}

void Batch::extend() {
  const Slot slot = undeclared_.back();
  undeclared_.pop_back();
  Part& part = part_at(world_.route(slot));
  part.slots.push_back(slot);
  const bool is_new = part.lock == 0;
  const Call call =
      is_new ? lock(part, locks::Request::Kind::kTryLock) : step(part, {.kind = Step::Kind::kExtend, .slots = {slot}});
  gather({call}, kStepPatience, [this, &part, slot, is_new, asked = world_.wall_clock(host_)](const Replies& replies) {
    if (!replies.front().is_yes()) return abandon();
    if (is_new) take_grant(part, replies.front(), asked);
    read({step(part, {.slots = {slot}})}, static_cast<size_t>(&part - parts_.data()));
  });
}

// At once, the other owners have the batch's writes by then. The decider reads last, and a loss does not stop the
// commit.
std::function<bool()> Batch::test_of_fresh_reads() const {
  return [&world = world_, parts = parts_, own = is_at_once_ ? transactions_ : std::vector<size_t>()] {
    if (!own.empty() && std::ranges::any_of(world.shards, &Shard::has_lost_writes)) return true;
    return std::ranges::all_of(parts, [&](const Part& part) {
      const auto is_other = [&own](const Posting& posting) { return !std::ranges::contains(own, posting.transaction); };
      ptrdiff_t postings = 0;
      for (const Slot slot : part.slots)
        postings += std::ranges::count_if(world.places[slot].owner->primary().store->accounts[slot], is_other);
      return std::cmp_equal(postings, part.postings_read) || part.steps == 0;
    });
  };
}

Commit Batch::plan_commit(Commit::Way way) {
  std::vector<Commit::Owner> owners;
  for (Part& part : parts_) {
    const auto is_here = [&part](const Posting& posting) { return std::ranges::contains(part.slots, posting.slot); };
    for (const size_t number : transactions_) {
      world_.transactions[number].shards.insert(part.shard);
      std::ranges::copy_if(world_.transactions[number].postings, std::back_inserter(part.writes), is_here);
    }
    owners.push_back({.written_bytes = part.writes.size(), .is_own_shard = world_.one_in(3)});
  }
  Commit course(owners, way);
  const Part& decider = parts_[course.decider()];
  decider_ = {.lock = decider.lock,
              .lineage = decider.known.lineage,
              .shard = decider.shard->id,
              .slot = decider.slots.front()};
  prepared_owners_.clear();
  for (size_t i = 0; i < parts_.size(); ++i) {
    if (course.role_of(i) == Commit::Role::kWriter) prepared_owners_.push_back(parts_[i].slots.front());
  }
  return course;
}

// Some writes go ahead without a wait for their replies, so only the numbers of the steps reveal a lost one.
void Batch::write() {
  transactions_ = host_.take_latecomers(leader_);
  *has_fresh_reads_ = test_of_fresh_reads()();
  const Commit course = plan_commit(Commit::Way::kLocked);
  for (Part& part : parts_) {
    if (!part.writes.empty() && world_.one_in(3))
      world_.tell(host_, step(part, {.writes = std::exchange(part.writes, {})}));
  }
  world_.after(host_, 5ms, [this, course] { commit(course); });
}

// ---- the commit ----

std::optional<Call> Batch::call_for(Part& part, Commit::Message message) {
  switch (message) {
    case Commit::Message::kConfirm:
      return is_at_once_ ? step_at_once(part, {.kind = Step::Kind::kConfirm})
                         : step(part, {.kind = Step::Kind::kConfirm});
    case Commit::Message::kRun:
      return step(part, {.writes = part.writes});
    case Commit::Message::kPrepare:
      return step(part, {.kind = Step::Kind::kPrepare, .writes = part.writes, .decider = decider_});
    case Commit::Message::kDecide:
      return step(part, {.kind = Step::Kind::kDecide, .slots = prepared_owners_});
    case Commit::Message::kProbe:
      if (!part.known.needs_probe(world_.now()) || world_.one_in(2)) break;
      return Call{part.node, [](const Respond& respond) { respond({Reply::Kind::kYes}); }};
    case Commit::Message::kPrepareAtOnce:
      return step_at_once(part, {.kind = Step::Kind::kPrepare, .decider = decider_});
    case Commit::Message::kDecideAtOnce:
      return step_at_once(
          part, {.kind = Step::Kind::kDecide,
                 .slots = prepared_owners_,
                 .on_decision = [is_fresh = has_fresh_reads_, test = test_of_fresh_reads()] { *is_fresh = test(); }});
    case Commit::Message::kAsk:
      return ask_call(world_, decider_);
    case Commit::Message::kFinish:
      return finish_call(world_, part.shard->route(), part.lock, Decision::kCommitted);
    case Commit::Message::kAbort:
      return finish_call(world_, part.shard->route(), part.lock, Decision::kAborted);
    case Commit::Message::kNone:
      break;
  }
  return std::nullopt;
}

void Batch::take_reply(Part& part, Commit::Message message, const Reply& reply) {
  if (!is_at_once_ || !reply.is_yes()) return;
  sum_ += reply.sum;
  part.postings_read += reply.postings;
  if (message != Commit::Message::kAsk) return;
  world_.count(Path::kRepliesFromRecord);
  world_.check(reply.logged_replies == print_replies(world_.sums_at_decision.at(decider_.lock)), "true_replies");
  sum_ += world_.sums_at_decision.at(decider_.lock);
}

void Batch::commit(const Commit& course) {
  if (course.is_over()) return end(course.decision());
  std::vector<Call> calls;
  std::vector<size_t> asked;
  const bool asks = course.message_to(course.decider()) == Commit::Message::kAsk;
  for (size_t i = 0; i < parts_.size(); ++i) {
    if (auto call = call_for(parts_[i], course.message_to(i))) calls.push_back(std::move(*call));
    asked.resize(calls.size(), i);
  }
  // At once, the client has its reply before the finish.
  if (is_at_once_ && course.decision() == Decision::kCommitted) {
    for (const Call& call : calls) world_.tell(host_, call);
    return end(course.decision());
  }
  gather(calls, kStepPatience, [this, course = course, asks, asked](const Replies& replies) mutable {
    using enum Commit::Answer;
    std::vector<Commit::Answer> answers;
    for (const Reply& reply : replies) {
      take_reply(parts_[asked[answers.size()]], course.message_to(asked[answers.size()]), reply);
      answers.push_back(reply.is_yes() ? kYes : (reply.kind == Reply::Kind::kNo ? kNo : kSilent));
    }
    course.advance(answers, world_.now());
    if (asks && answers.front() == kYes) world_.count(Path::kCoordinatorLearnsCommit);
    if (asks && answers.front() == kNo) world_.count(Path::kCoordinatorLearnsAbort);
    if (course.is_over() && course.decision() == Decision::kUnknown) world_.count(Path::kTooLateToAsk);
    if (asks && answers.front() == kSilent && world_.one_in(8)) course.stop_asking();
    commit(course);
  });
}

void Batch::abandon() {
  unlock_from(0);
  end(Decision::kAborted);
}

void Batch::end(Decision decision) {
  parts_.clear();
  if (decision != Decision::kCommitted && !is_at_once_) ++world_.aborts;
  const bool may_repeat = is_at_once_ || (attempts_ < kMostAttempts && awaited_ == slots_ && !is_brief_);
  if (decision == Decision::kAborted && may_repeat) {
    world_.count(Path::kRunAgain);
    return world_.after(host_, world_.up_to(200ms), [this] { attempt(); });
  }
  if (decision == Decision::kUnknown) world_.count(Path::kClientInDoubt);
  if (decision == Decision::kCommitted) {
    world_.count(Path::kCommitted);
    if (is_at_once_) world_.count(Path::kCommittedAtOnce);
    world_.check(*has_fresh_reads_, "fresh_reads");
    if (slots_.size() == world_.places.size() && std::ranges::none_of(world_.shards, &Shard::has_lost_writes)) {
      world_.count(Path::kAudit);
      world_.check(sum_ == 0, "constant_sum");
    }
  }
  host_.end_batch(leader_, decision, transactions_.size());
}

}  // namespace guccho::sim::commit
