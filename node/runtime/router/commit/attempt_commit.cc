// Performs the rounds of locks::Commit.
#include <fmt/core.h>

#include <algorithm>

#include "node/base/clock.h"
#include "node/locks/commit_record.h"
#include "node/runtime/router/commit/attempt.h"
#include "node/runtime/router/commit/step_calls.h"

namespace guccho::runtime {

using locks::Commit;
using locks::Decision;

namespace {

Commit::Answer answer_of(const Call& call) {
  if (call.ok()) return Commit::Answer::kYes;
  return call.state == Call::State::kUnknown ? Commit::Answer::kSilent : Commit::Answer::kNo;
}

bool decides(Commit::Message message) {
  return message == Commit::Message::kDecide || message == Commit::Message::kDecideAtOnce;
}

}  // namespace

locks::Decider Attempt::decider_of(const Commit& course) const {
  const HeldLocks::Owner& owner = locks.owners[course.decider()];
  return {.lock = owner.lock, .lineage = owner.known.lineage, .shard = owner.shard, .slot = owner.slots.front()};
}

std::optional<Call> Attempt::call_for(size_t at, const Commit& course) {
  using enum Commit::Message;
  const HeldLocks::Owner& owner = locks.owners[at];
  const Commit::Message message = course.message_to(at);
  const std::string_view mark = members_ > 1 || span_.kind == Span::Kind::kJoined ? Part::kShared : "";
  if (message == kConfirm) return call_of_step(at, Part::Step::kConfirm);
  if (message == kRun && !outbox_of(at).replies.empty()) return call_of_step(at, Part::Step::kPart);
  if (message == kProbe && owner.node != job.view().self().id && owner.known.needs_probe(job.upstreams.now()))
    return step_at_node(job, owner.node, Part::Step::kProbe, owner.lock);
  if (message == kPrepare || message == kPrepareAtOnce) {
    return call_of_step(at, message == kPrepare ? Part::Step::kPrepare : Part::Step::kPrepareAtOnce,
                        locks::print_decider(decider_of(course)).append(mark));
  }
  if (!decides(message)) return std::nullopt;
  std::vector<Slot> prepared;
  for (size_t i = 0; i < locks.owners.size(); ++i) {
    if (course.role_of(i) == Commit::Role::kWriter) prepared.push_back(locks.owners[i].slots.front());
  }
  if (message == kDecide) return call_of_step(at, Part::Step::kDecide, locks::print_slots(prepared).append(mark));
  return call_of_step(
      at, Part::Step::kDecideAtOnce,
      fmt::format("{}{} {} {}", locks::print_slots(prepared), owner.known.permit, owner.known.lineage, mark));
}

Steps Attempt::send_round(Commit& course) {
  using enum Commit::Message;
  std::vector<size_t> asked;
  std::vector<Call> calls;
  calls.reserve(locks.owners.size());
  // The other locks are prepared by the time of the decision, and must stay in any case.
  const Job::Patience patience =
      decides(course.message_to(course.decider())) ? Job::Patience{kLongestStep} : step_patience();
  for (size_t at = 0; at < locks.owners.size(); ++at) {
    locks.owners[at].to_copy.clear();
    if (std::optional<Call> call = call_for(at, course)) calls.push_back(std::move(*call));
    asked.resize(calls.size(), at);
  }
  job.renew_deadline();
  co_await job.at_nodes(calls, patience);
  std::vector<Commit::Answer> answers;
  for (size_t i = 0; i < calls.size(); ++i) {
    const Commit::Message message = course.message_to(asked[i]);
    Commit::Answer& answer = answers.emplace_back(answer_of(calls[i]));
    if ((decides(message) && answer == Commit::Answer::kSilent) || (message == kProbe && calls[i].ok())) continue;
    if (!take_replies(asked[i], calls[i]) && calls[i].ok()) answer = Commit::Answer::kNo;
    const bool has_no_lock =
        calls[i].ok() ? message == kConfirm : way_ == Way::kAtOnce && answer == Commit::Answer::kNo;
    if (has_no_lock) locks.forget(locks.owners[asked[i]]);
    if (calls[i].ok() && (decides(message) || message == kPrepareAtOnce))
      span_.ending.wrote_at.push_back(calls[i].upstream);
  }
  course.advance(answers, monotonic_now());
}

Steps Attempt::ask_decider(Commit& course) {
  for (job.renew_deadline(); !job.is_overdue();) {
    Call call = question_to(job, decider_of(course), Part::kWithReplies);
    co_await job.at_node(call, job.time_left());
    const std::optional<Decision> decision = decision_in(call);
    if (decision == Decision::kUnknown) break;
    if (decision == Decision::kCommitted) {
      span_.ending.wrote_at.push_back(call.upstream);
      // A successor of an earlier release has not kept them.
      if (outbox_of(course.decider()).is_awaited && !call.reply.starts_with('*'))
        give_up(Cause::kUncertain, "UNCERTAIN The transaction is committed, but a failover has lost its replies");
      take_replies(course.decider(), call);
    }
    const Commit::Answer answer = decision == Decision::kCommitted ? Commit::Answer::kYes : Commit::Answer::kNo;
    if (decision) co_return course.advance({&answer, 1}, monotonic_now());
    co_await job.sleep();
  }
  course.stop_asking();
}

// With locks, the client waits for the finish. At once it need not: see Finishes.
Steps Attempt::tell_decision(const Commit& course) {
  const bool is_committed = course.decision() == Decision::kCommitted;
  const bool answers_first = way_ == Way::kAtOnce && members_ != 0 && early_clients_.size() == members_;
  std::vector<Call> calls;
  for (size_t at = 0; at < locks.owners.size(); ++at) {
    HeldLocks::Owner& owner = locks.owners[at];
    const Commit::Message message = course.message_to(at);
    if (message == Commit::Message::kNone || owner.lock == 0 || (way_ == Way::kAtOnce && at == course.decider()))
      continue;
    // The next attempt must not meet the locks of a commit at once. It would not come to a stalled owner.
    if (!is_committed && (way_ == Way::kLocked || job.upstreams.outages().is_stalled(owner.node))) {
      locks.unlock(owner);
      continue;
    }
    const Part::Step step = is_committed ? Part::Step::kFinish : Part::Step::kUnlock;
    Part part = locks.part_for(owner, step, Part::Need::kKeep);
    const bool is_unhurried = is_committed && answers_first && owner.node != job.view().self().id;
    if (is_unhurried) part.detail = Part::kUnhurried;
    Call& call = calls.emplace_back(step_at_owner(owner.slots.front(), part));
    call.kind = pending_kind_;  // the next commit follows on this link
    call.message.may_be_delayed = is_unhurried;
  }
  if (calls.empty()) co_return;
  if (is_committed && answers_first)
    co_return span_.shared.finishes.send(job.jobs, std::move(calls), std::move(early_clients_));
  job.renew_deadline();
  co_await job.at_owners(calls);
  for (const Call& call : calls) {
    if (call.ok()) span_.ending.wrote_at.push_back(call.upstream);
    span_.ending.has_lost_finish |= is_committed && !call.ok();
  }
}

Steps Attempt::commit() {
  std::vector<Commit::Owner> facts;
  for (size_t at = 0; at < locks.owners.size(); ++at) {
    const HeldLocks::Owner& owner = locks.owners[at];
    facts.push_back(
        {owner.written_bytes, std::ranges::contains(publishers_, at), owner.shard == job.view().self().shard_id});
    if (outbox_of(at).replies.empty()) require_locks();  // only commands name the slots
  }
  Commit course(facts, way_ == Way::kAtOnce ? Commit::Way::kAtOnce : Commit::Way::kLocked);
  // After a long command, the decider would refuse for the age of the step's time or the size of its replies.
  if (written_bytes() == 0 || std::ranges::any_of(outboxes_, &Outbox::may_take_long)) require_locks();
  if (!is_good()) co_return;
  while (course.decision() == Decision::kUnknown && !course.is_over())
    co_await (course.message_to(course.decider()) == Commit::Message::kAsk ? ask_decider(course) : send_round(course));
  if (way_ == Way::kAtOnce)
    span_.shared.owners.note_try(span_.needs.slots.size(), span_.ending.is_for(Cause::kConflict));
  co_await tell_decision(course);
  // The messages of a failed owner may have left or not, whatever was decided (links/lost_publications.h).
  const auto is_replaced = [this](size_t at) {
    const cluster::NodeView* node = job.view().find(locks.owners[at].node);
    return node == nullptr || node->has(bus::kFlagFail) || !node->is_primary();
  };
  if (std::ranges::any_of(publishers_, is_replaced))
    job.worker.node().bus_outbox.push({.kind = pubsub::Message::Kind::kLossOfAll});
  const NodeId shard = locks.owners[course.decider()].shard;
  for (HeldLocks::Owner& owner : locks.owners) locks.forget(owner);
  if (course.decision() == Decision::kAborted) {
    span_.ending.wrote_at.clear();
    span_.ending.repeat(Cause::kLockLost, commands::kLockEnded);
  }
  if (course.decision() != Decision::kUnknown) co_return;
  give_up(Cause::kUncertain,
          fmt::format(
              "UNCERTAIN Shard {} decides the transaction, and has not answered. The transaction is whole or absent",
              shard.view()));
}

}  // namespace guccho::runtime
