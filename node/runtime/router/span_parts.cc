// A span's parts: sending them, and what each answer means for the transaction.
#include <algorithm>

#include "node/resp/reply_reader.h"
#include "node/runtime/router/client.h"
#include "node/runtime/router/router.h"
#include "node/runtime/router/router_reply.h"
#include "node/runtime/router/span.h"

namespace guccho::runtime {

using commands::Part;

namespace {

constexpr std::string_view kReplyLost =
    "UNCERTAIN a primary failed, and a reply of the transaction was lost; the other primaries have run their parts";

bool is_error(const Call& call, std::string_view error) {
  return call.state == Call::State::kDone && call.reply.starts_with('-') &&
         without_abort(resp::text_of(call.reply)) == error;
}

}  // namespace

size_t Span::group_of(Slot slot) {
  const auto [found, is_new] = group_of_.emplace(slot, groups_.size());
  if (is_new) groups_.push_back({.slots = {slot}});
  return found->second;
}

void Span::add(Slot slot, Words words, std::string* reply) {
  Group& group = groups_[group_of(slot)];
  group.pending.request += encode(words);
  ++group.pending.commands;
  group.pending.describe(job.worker, *commands::resolve(words), words);
  group.replies.push_back(reply);
}

Steps Span::use(Database db, resp::Version version) {
  if (db != db_ || version != version_) co_await flush();
  db_ = db;
  version_ = version;
}

// A lock knows whether a part has run, so a part may always be sent again. The last one's reply is kept as any other.
Call Span::call_of_part(Group& group, bool last) {
  Call call{.message = group.pending, .route = Route(group.slots.front())};
  call.kind = {.purpose = locked_ ? Purpose::kParts : Purpose::kCommands, .version = version_, .db = db_};
  if (call.message.checks_rights) call.message.proxy_exec = rights_;
  if (!locked_) return call;
  call.message.opening = opening(group, last ? Part::Step::kLastPart : Part::Step::kPart, judged_);
  call.message.repeatable = !last;
  // Its lock is gone afterwards, so its reads must not be done again either.
  call.message.writes |= last && group.need != Part::Need::kRead;
  return call;
}

void Span::answer_all(Group& group, std::string_view reply) {
  for (std::string* place : group.replies) {
    if (place != nullptr) *place = reply;
  }
}

void Span::give_up(std::string_view error) {
  state_ = State::kFailed;
  failure_ = written_ && !error.starts_with("UNCERTAIN")
                 ? "UNCERTAIN only a part of the transaction over several primaries was done: " + std::string(error)
                 : std::string(error);
}

bool Span::take_result(Group& group, const Call& call, bool last) {
  const bool lacks_lock = is_error(call, commands::kLockUnknown);
  // Only the last part itself takes the lock out of the log.
  const bool has_run = is_error(call, commands::kPartRan) || (lacks_lock && last && group.sent_twice);
  const bool is_judged = call.state == Call::State::kDone && judged_ != Part::Need::kRead;
  // The owner has waited for room already. A single command can fail as it would for a wrong type.
  const bool is_too_big = call.state == Call::State::kDone && call.reply.starts_with('-') &&
                          without_abort(resp::text_of(call.reply)).starts_with("OOM");
  const bool fails_alone = is_too_big && group.replies.size() == 1 && group.replies.front() != nullptr;
  if (call.ok()) {
    resp::Elements replies(call.reply);
    for (std::string* place : group.replies) {
      const std::string_view reply = replies.next();
      if (place != nullptr) *place = reply;
    }
  } else if (has_run) {
    reply_lost_ = true;
    answer_all(group, "-" + std::string(kReplyLost) + "\r\n");
  } else if (locked_ && (lacks_lock || is_error(call, commands::kLockEnded))) {
    if (lacks_lock && written_ && !group.sent_twice) return false;
    written_ ? give_up(without_abort(resp::text_of(call.reply))) : void(state_ = State::kRepeat);
  } else if (!locked_ || is_judged || fails_alone) {
    answer_all(group, "-" + std::string(without_abort(job.failure(call))) + "\r\n");
  } else if (written_ && !is_too_big && job.router.upstreams().now() - locked_at_ < locks::kLongestLock) {
    return false;
  } else {
    give_up(without_abort(job.failure(call)));
  }
  if (last && (call.ok() || has_run)) job.worker.node().locks.set_used(std::exchange(group.lock, 0), false);
  return true;
}

Steps Span::send(bool last) {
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
      give_up(commands::kLockUnknown);
    }
    open = std::move(again);
    if (!open.empty()) co_await job.sleep();
  }
  judged_ = Part::Need::kRead;
  for (Group* group : all) {
    group->pending = {.commands = 0, .transaction = true};
    group->replies.clear();
  }
}

Steps Span::judge_at_others(Slot slot, uint32_t command_flags, std::string& refusal) {
  co_await flush();
  std::vector<std::string> replies(groups_.size());
  for (size_t i = 0; i < groups_.size(); ++i) {
    if (i != group_of(slot)) add({"EXISTS", name_in_slot(groups_[i].slots.front())}, &replies[i]);
  }
  judge_next(command_flags);
  co_await flush();
  const auto refused = std::ranges::find_if(replies, [](const std::string& reply) { return reply.starts_with('-'); });
  if (refused != replies.end()) refusal = *refused;
}

Steps Span::finish() {
  if (is_good()) co_await send(true);
  if (is_good() && reply_lost_) give_up(kReplyLost);
  for (Group& group : groups_) unlock(group);
  job.outlives_client = false;
  if (state_ == State::kRepeat && (job.client == nullptr || ++repeats_ > kMostRepeats)) {
    give_up("TRYAGAIN The transaction over several primaries lost its locks again and again; it was not executed");
  }
}

}  // namespace guccho::runtime
