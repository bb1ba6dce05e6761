// A span whose writes are final: one without locks, or one beside release 0.2.0. Once it has written, it is completed
// at all costs, and waits for successors.
#include <algorithm>

#include "node/resp/reply_reader.h"
#include "node/runtime/router/commit/span.h"
#include "node/runtime/router/forwarding/client.h"
#include "node/runtime/router/links/router_reply.h"

namespace guccho::runtime {

using commands::Part;

namespace {

constexpr std::string_view kReplyLost =
    "UNCERTAIN a primary failed, and a reply of the transaction was lost; the other primaries have run their parts";

// A transaction that waits for this one while it has the slot gives up within a second.
constexpr Millis kLongestExtension{3000};
// For a transaction that can still begin again.
constexpr Millis kShortExtension{40};
constexpr uint32_t kShortExtensions = 8;

bool is_error(const Call& call, std::string_view error) {
  return call.state == Call::State::kDone && call.reply.starts_with('-') &&
         without_abort(resp::text_of(call.reply)) == error;
}

}  // namespace

// A lock knows whether a part has run, so a part may always be sent again. The last one's reply is kept as any other.
Call Span::call_of_part(Group& group, bool last) {
  Call call{.message = group.pending, .route = Route(group.slots.front())};
  const Purpose unlocked = end_turn ? Purpose::kTurns : Purpose::kCommands;
  call.kind = {
      .purpose = locked_ ? Purpose::kParts : unlocked, .version = pending_kind_.version, .db = pending_kind_.db};
  if (call.message.checks_rights) call.message.proxy_exec = rights_;
  if (!locked_) return call;
  call.message.open_with(part_for(group, last ? Part::Step::kLastPart : Part::Step::kPart, judged_));
  call.message.repeatable = !last;
  // Its lock is gone afterwards, so its reads must not be done again either.
  call.message.writes |= last && group.need != Part::Need::kRead;
  return call;
}

void Span::answer_all(Group& group, std::string_view reply) {
  for (const Awaited& awaited : group.replies) awaited.take(reply);
}

bool Span::take_result(Group& group, const Call& call, bool last) {
  const bool lacks_lock = is_error(call, commands::kLockUnknown);
  // Only the last part itself takes the lock out of the log.
  const bool has_run = is_error(call, commands::kPartRan) || (lacks_lock && last && group.sent_twice);
  const bool is_judged = call.state == Call::State::kDone && judged_ != Part::Need::kRead;
  // The owner has waited for room already. A single command can fail as it would for a wrong type.
  const bool is_too_big = call.state == Call::State::kDone && call.reply.starts_with('-') &&
                          without_abort(resp::text_of(call.reply)).starts_with("OOM");
  const bool fails_alone = is_too_big && group.replies.size() == 1 && group.replies.front().place != nullptr;
  if (call.ok()) {
    resp::Elements replies(call.reply);
    for (const Awaited& awaited : group.replies) awaited.take(replies.next());
  } else if (has_run) {
    reply_lost_ = true;
    answer_all(group, "-" + std::string(kReplyLost) + "\r\n");
  } else if (locked_ && (lacks_lock || is_error(call, commands::kLockEnded))) {
    if (lacks_lock && written_ && !group.sent_twice) return false;
    written_ ? give_up(Cause::kLockLost, without_abort(resp::text_of(call.reply)))
             : repeat(Cause::kLockLost, commands::kLockEnded);
  } else if (!locked_ || is_judged || fails_alone) {
    answer_all(group, "-" + std::string(without_abort(job.failure(call))) + "\r\n");
  } else if (written_ && !is_too_big && job.upstreams.now() - locked_at_ < locks::kLongestLock) {
    return false;
  } else {
    give_up(Cause::kLockLost, without_abort(job.failure(call)));
  }
  if (last && (call.ok() || has_run)) forget_lock(group);
  return true;
}

Steps Span::send_parts(bool last) {
  std::vector<Group*> open;
  for (Group& group : groups_) {
    if (group.replies.empty()) continue;
    open.push_back(&group);
    ++group.parts;
    group.sent_twice = false;
  }
  const std::vector<Group*> all = open;
  // A part that has failed does not hold back the others of its round.
  for (bool begins = is_good(); begins && !open.empty(); begins = is_good() || written_) {
    std::vector<Call> calls;
    for (Group* group : open) calls.push_back(call_of_part(*group, last));
    job.renew_deadline();
    co_await job.at_owners(calls);
    for (size_t i = 0; i < calls.size(); ++i) {
      const bool is_unknown = calls[i].state == Call::State::kUnknown;
      written_ |= open[i]->pending.writes && (calls[i].ok() || is_unknown);
      open[i]->sent_twice |= is_unknown;
    }
    std::vector<Group*> again;
    for (size_t i = 0; i < calls.size(); ++i) {
      if (take_result(*open[i], calls[i], last)) continue;
      again.push_back(open[i]);
      // The lock had not reached the successor. To complete the transaction is better than to leave half of it.
      if (!is_error(calls[i], commands::kLockUnknown)) continue;
      co_await lock_again(*open[i], job.worker.config().router_max_wait);
      if (open[i]->lock != 0) continue;
      again.pop_back();
      give_up(Cause::kLockLost, commands::kLockUnknown);
    }
    open = std::move(again);
    if (!open.empty()) co_await job.sleep();
  }
  judged_ = Part::Need::kRead;
  for (Group* group : all) group->clear_pending();
  if (last && is_good() && reply_lost_) give_up(Cause::kUncertain, kReplyLost);
}

// The slot's own owner judges the next part.
Steps Span::judge_at_others(Slot slot, uint32_t command_flags, std::string& refusal) {
  co_await flush();
  std::vector<std::string> replies(groups_.size());
  for (size_t i = 0; i < groups_.size(); ++i) {
    if (i != group_of(slot)) add({"EXISTS", name_in_slot(groups_[i].slots.front())}, &replies[i]);
  }
  judged_ = commands::need_of(command_flags);
  co_await flush();
  const auto refused = std::ranges::find_if(replies, [](const std::string& reply) { return reply.starts_with('-'); });
  refused != replies.end() ? void(refusal = resp::text_of(*refused)) : void(judged_ = commands::need_of(command_flags));
}

// It is out of order, so only the time limit ends a cycle.
Steps Span::lock_again(Group& group, Millis longest) {
  const Instant end = job.upstreams.now() + longest;
  for (;;) {
    if (const cluster::NodeView* owner = Route(group.slots.front()).next_node(job.view())) {
      group.node = owner->id;
      unlock(group);
      Call call = call_about_lock(group, Part::Step::kFirstLock, group.slots);
      const auto left = std::chrono::ceil<Millis>(end - job.upstreams.now());
      co_await job.at_node(call, std::min(left, kLongestExtension));
      if (call.ok()) co_return;
      unlock(group);
    }
    if (job.upstreams.now() >= end) co_return;
    co_await job.sleep();
  }
}

Steps Span::extend_final(Slot slot) {
  Group group{.slots = {slot}, .need = std::min(groups_.front().need, Part::Need::kKeep)};
  need(slot, commands::flags_of(group.need));
  co_await lock_again(group, written_ || conflicts_ >= kShortExtensions ? kLongestExtension : kShortExtension);
  if (group.lock == 0 && !written_) {
    ++conflicts_;
    repeat(Cause::kConflict, commands::kLockBusy);
  }
  if (group.lock == 0) co_return;
  group_of_[slot] = groups_.size();
  groups_.push_back(std::move(group));
}

}  // namespace guccho::runtime
