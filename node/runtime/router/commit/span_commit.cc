// The steps of a span with locks: its commands, and the rounds of locks::Commit.
#include <fmt/core.h>

#include <algorithm>

#include "node/base/clock.h"
#include "node/locks/commit_record.h"
#include "node/resp/reply_reader.h"
#include "node/runtime/router/commit/span.h"
#include "node/runtime/router/commit/step_calls.h"
#include "node/runtime/router/links/router_reply.h"

namespace guccho::runtime {

using locks::Commit;

namespace {

// A link to a node that has failed ends much sooner.
constexpr Millis kLongestStep = locks::kLongestLock / 2;

Commit::Answer answer_of(const Call& call) {
  if (call.ok()) return Commit::Answer::kYes;
  return call.state == Call::State::kUnknown ? Commit::Answer::kSilent : Commit::Answer::kNo;
}

}  // namespace

void Span::ask_for_copies(const Group& group, Part& part, Message& message) {
  part.wants_copies = !group.to_copy.empty();
  if (!part.wants_copies) return;
  std::vector<std::string_view> words{"EXISTS"};
  words.insert(words.end(), group.to_copy.begin(), group.to_copy.end());
  message.request += encode(words);
  ++message.commands;
}

Call Span::call_of_step(Group& group, Part::Step step, std::string detail) {
  Call call{.message = std::move(group.pending), .route = Route(group.slots.front()), .node = group.node};
  call.kind = {.purpose = Purpose::kSteps, .version = pending_kind_.version, .db = pending_kind_.db};
  if (call.message.checks_rights) call.message.proxy_exec = rights_;
  ++group.parts;
  Part part = part_for(group, step, std::min(group.need, Part::Need::kKeep));
  part.bytes = std::exchange(call.message.writes, false) ? call.message.request.size() : 0;
  part.detail = std::move(detail);
  ask_for_copies(group, part, call.message);
  call.message.open_with(part);
  return call;
}

// Silence after a short step means that the owner is stalled. Each further attempt waits twice as long.
Millis Span::step_patience() const {
  constexpr Millis kFirstPatience{1000};
  constexpr size_t kLongRequest = size_t{64} << 10;
  constexpr uint32_t kMostDoublings = 4;
  const auto is_long = [](const Group& g) { return g.may_take_long || g.pending.request.size() > kLongRequest; };
  if (!can_repeat_ || std::ranges::any_of(groups_, is_long)) return kLongestStep;
  return kFirstPatience * (1 << std::min(silent_steps_, kMostDoublings));
}

void Span::note_failure(const Call& call) {
  if (call.state == Call::State::kUnknown) {
    job.upstreams.outages().set_stalled(call.node, true);
    silent_steps_ += is_good() ? 1 : 0;
  }
  if (call.reply == kReplyTooLarge) return give_up(Cause::kLimit, kNoRoomAtCoordinator);
  const std::string error(without_abort(job.failure(call)));
  if (call.state != Call::State::kDone || call.keys_apart || error == commands::kLockEnded)
    return repeat(Cause::kLockLost, error);
  give_up(error == kNoRoomForJournal ? Cause::kLimit : Cause::kRefused, error);
}

bool Span::take_replies(Group& group, const Call& call) {
  bool holds = call.ok() && may_copy(call.reply.size());
  resp::Elements parts(holds ? std::string_view(call.reply) : "");
  resp::Elements replies(parts.next());
  for (const Awaited& awaited : group.replies) {
    const std::string_view reply = replies.next();
    awaited.take(reply);
    holds = holds && (awaited.predicted.empty() || awaited.predicted == reply);
  }
  if (holds) take_copies(group, parts.next());
  group.clear_pending();
  if (!call.ok()) {
    note_failure(call);
  } else if (!holds) {
    predicts_ = false;
    repeat(Cause::kMisprediction, "A command had another result than on its copy");
  }
  return holds;
}

Steps Span::send_steps(bool all, std::string detail) {
  std::vector<Group*> due;
  std::vector<Call> calls;
  const Millis patience = step_patience();
  all = all || is_full();  // the owners then work side by side
  for (Group& group : groups_) {
    if (!is_good()) group.clear_pending();
    if (group.replies.empty() || !(all || group.is_awaited)) continue;
    due.push_back(&group);
    calls.push_back(call_of_step(group, Part::Step::kPart, detail));
  }
  if (calls.empty()) co_return;
  job.renew_deadline();
  co_await job.at_nodes(calls, patience);
  for (size_t i = 0; i < calls.size(); ++i) take_replies(*due[i], calls[i]);
}

Steps Span::flush_as_event(uint32_t event_class, std::string_view event) {
  return send_steps(true, fmt::format("{}{} {}", Part::kAsEvent, event_class, event));
}

Steps Span::send_round(Commit& course, const locks::Decider& decider, const std::vector<Slot>& writers) {
  using enum Commit::Message;
  std::vector<size_t> asked;
  std::vector<Call> calls;
  Millis patience = step_patience();
  asked.reserve(groups_.size());
  calls.reserve(groups_.size());
  for (size_t i = 0; i < groups_.size(); ++i) {
    Group& group = groups_[i];
    const Commit::Message message = course.message_to(i);
    group.to_copy.clear();
    if (message == kConfirm) calls.push_back(call_of_step(group, Part::Step::kConfirm));
    if (message == kRun && !group.replies.empty()) calls.push_back(call_of_step(group, Part::Step::kPart));
    if (message == kPrepare) calls.push_back(call_of_step(group, Part::Step::kPrepare, locks::print_decider(decider)));
    if (message == kDecide) calls.push_back(call_of_step(group, Part::Step::kDecide, locks::print_slots(writers)));
    if (message == kDecide) patience = kLongestStep;  // the other locks are prepared, and must stay in any case
    asked.resize(calls.size(), i);
  }
  job.renew_deadline();
  co_await job.at_nodes(calls, patience);
  std::vector<Commit::Answer> answers;
  for (size_t i = 0; i < calls.size(); ++i) {
    Group& group = groups_[asked[i]];
    const Commit::Message message = course.message_to(asked[i]);
    Commit::Answer& answer = answers.emplace_back(answer_of(calls[i]));
    if (message == kDecide && answer == Commit::Answer::kSilent) continue;
    if (!take_replies(group, calls[i])) answer = Commit::Answer::kNo;
    if (calls[i].ok() && message == kConfirm) forget_lock(group);
    if (calls[i].ok() && message == kDecide) wrote_at_.push_back(calls[i].upstream);
  }
  course.advance(answers, monotonic_now());
}

Steps Span::ask_decider(Commit& course, const locks::Decider& decider) {
  for (job.renew_deadline(); !job.is_overdue();) {
    Call call = question_to(job, decider);
    co_await job.at_node(call, job.time_left());
    const std::optional<locks::Decision> decision = decision_in(call);
    if (decision == locks::Decision::kUnknown) break;
    if (decision == locks::Decision::kCommitted) wrote_at_.push_back(call.upstream);
    const Commit::Answer answer = decision == locks::Decision::kCommitted ? Commit::Answer::kYes : Commit::Answer::kNo;
    if (decision) co_return course.advance({&answer, 1}, monotonic_now());
    co_await job.sleep();
  }
  course.stop_asking();
}

// The client waits for the finish, so that its next command finds the writes in all logs, and the messages sent.
Steps Span::tell_decision(const Commit& course) {
  std::vector<Call> calls;
  calls.reserve(groups_.size());
  for (size_t i = 0; i < groups_.size(); ++i) {
    Group& group = groups_[i];
    if (course.message_to(i) == Commit::Message::kAbort) unlock(group);
    if (course.message_to(i) == Commit::Message::kFinish)
      calls.push_back(step_at_owner(group.slots.front(), part_for(group, Part::Step::kFinish, Part::Need::kKeep)));
  }
  job.renew_deadline();
  co_await job.at_owners(calls);
  for (const Call& call : calls) {
    if (call.ok()) wrote_at_.push_back(call.upstream);
    if (!call.ok() && job.client != nullptr) job.client->routed.lost_writes = true;  // WAIT cannot vouch for that owner
  }
}

Steps Span::commit() {
  const auto chosen =
      std::ranges::max_element(groups_, {}, [](const Group& g) { return std::pair(g.publishes, g.written_bytes); });
  const auto deciding = static_cast<size_t>(chosen - groups_.begin());
  const locks::Decider decider{
      .lock = chosen->lock, .lineage = chosen->lineage, .shard = chosen->shard, .slot = chosen->slots.front()};
  std::vector<Commit::Role> roles(groups_.size(), Commit::Role::kReader);
  std::vector<Slot> writers;
  for (size_t i = 0; i < groups_.size(); ++i) {
    if (groups_[i].written_bytes != 0) roles[i] = i == deciding ? Commit::Role::kDecider : Commit::Role::kWriter;
    if (roles[i] == Commit::Role::kWriter) writers.push_back(groups_[i].slots.front());
  }
  Commit course(std::move(roles));
  while (course.decision() == locks::Decision::kUnknown && !course.is_over()) {
    if (course.message_to(deciding) == Commit::Message::kAsk) {
      co_await ask_decider(course, decider);
    } else {
      co_await send_round(course, decider, writers);
    }
  }
  co_await tell_decision(course);
  // From here on only the decider's answer may end a lock.
  for (Group& group : groups_) forget_lock(group);
  if (course.decision() == locks::Decision::kAborted) repeat(Cause::kLockLost, commands::kLockEnded);
  if (course.decision() != locks::Decision::kUnknown) co_return;
  give_up(Cause::kUncertain,
          fmt::format(
              "UNCERTAIN Shard {} decides the transaction, and has not answered. The transaction is whole or absent",
              decider.shard.view()));
}

}  // namespace guccho::runtime
