// An attempt's course, and the steps that carry its commands.
#include "node/runtime/router/commit/attempt.h"

#include <fmt/core.h>

#include <algorithm>

#include "node/resp/reply_reader.h"
#include "node/runtime/worker/core/proxy_exec.h"

namespace guccho::runtime {

Steps Attempt::run(const Span::Body& body) {
  if (way_ == Way::kLocked) co_await locks.acquire();
  if (way_ == Way::kAtOnce && !locks.name_locks()) require_locks();
  if (is_good()) co_await body(*this);
  if (way_ == Way::kUnlocked) co_return co_await send_unlocked();
  if (is_good()) co_await commit();
  // At once, the commit has ended each lock that was asked for.
  for (HeldLocks::Owner& owner : locks.owners) way_ == Way::kLocked ? locks.unlock(owner) : locks.forget(owner);
  span_.note_writes();
  locks.copies.reset();
  count();
  if (is_good() && drops_indexes) co_await job.jobs.drop_indexes(job);
}

void Attempt::count() const {
  metrics::WorkerStats& s = job.worker.stats();
  const std::array by_cause = {&s.aborts_conflict, &s.aborts_lock_lost, &s.aborts_misprediction, &s.aborts_refused,
                               &s.aborts_limit,    &s.aborts_killed,    &s.aborts_limit,         &s.aborts_refused};
  if (is_good()) return s.transaction_commits.add(std::max<size_t>(members_, 1));
  if (span_.ending.cause < Cause::kUncertain) by_cause[std::to_underlying(span_.ending.cause)]->add();
}

void Attempt::give_up(Cause cause, std::string_view error) {
  if (!has_final_write_ || fault_of_error(error) == Fault::kUncertain) return span_.ending.fail(cause, error);
  span_.ending.fail(Cause::kUncertain,
                    "UNCERTAIN only a part of the transaction over several primaries was done: " + std::string(error));
}

bool Attempt::require_locks() {
  if (way_ == Way::kAtOnce) span_.ending.repeat(Cause::kNeedsLocks, commands::kNotAtOnce);
  return is_good();
}

// Invalidations and keyspace events come with the finish, and must not follow those of the client's next command.
void Attempt::begin_member(const Span& member) {
  use_later(caller.db, caller.resp);
  ++members_;
  const Connection* client = member.job.client;
  if (client != nullptr && !client->tracking && job.worker.config().notify_keyspace_events == 0)
    early_clients_.push_back(client->id);
}

// ---- commands ----

bool Attempt::may_copy(size_t bytes) {
  constexpr size_t kUncheckedBytes = size_t{256} << 10;
  constexpr size_t kCopies = 3;
  if (way_ == Way::kUnlocked || bytes < kUncheckedBytes || has_room_for(kCopies * bytes)) return true;
  give_up(Cause::kLimit, kNoRoomAtCoordinator);
  return false;
}

void Attempt::Awaited::take(std::string_view reply) const {
  if (place == nullptr || (is_sum && place->starts_with('-'))) return;
  if (!is_sum || !reply.starts_with(':')) return void(*place = reply);
  *place = ":" + std::to_string(resp::integer_of(*place) + resp::integer_of(reply)) + "\r\n";
}

bool Attempt::Outbox::is_full() const {
  constexpr size_t kMostCommands = 1000;
  constexpr size_t kMostBytes = size_t{1} << 20;
  return replies.size() >= kMostCommands || message.request.size() >= kMostBytes;
}

Attempt::Outbox& Attempt::outbox_of(size_t owner) {
  outboxes_.resize(locks.owners.size());
  return outboxes_[owner];
}

void Attempt::add_command(Slot slot, Words words, Awaited awaited) {
  constexpr size_t kLongRequest = size_t{64} << 10;
  const size_t bytes = resp::request_bytes(words);
  if ((bytes > kLongRequest && !require_locks()) || !may_copy(bytes)) return;
  const size_t at = group_of(slot);
  HeldLocks::Owner& owner = locks.owners[at];
  Outbox& outbox = outbox_of(at);
  const commands::CommandSpec& spec = *commands::resolve(words);
  append_encoded(outbox.message.request, words);
  ++outbox.message.commands;
  outbox.message.describe(job.uses.script_inspector, spec, words);
  if (has_effect(spec.flags)) owner.written_bytes += bytes;
  const bool is_short = spec.has(commands::kFast) || spec.scope == commands::Scope::kEachKey ||
                        (spec.plain && (spec.categories & commands::kCatString) != 0);
  outbox.may_take_long |= !is_short || outbox.message.request.size() > kLongRequest;
  if (spec.has(commands::kPubsub) && has_effect(spec.flags)) publishers_.push_back(at);
  std::optional<Copies>& copies = locks.copies;
  if (std::optional<std::string> predicted = copies ? copies->run(spec, words, db(), version()) : std::nullopt) {
    outbox.replies.push_back({.predicted = has_effect(spec.flags) ? *predicted : ""});
    return awaited.take(*predicted);
  }
  outbox.is_awaited |= awaited.place != nullptr;
  outbox.replies.push_back(std::move(awaited));
  if (!copies || db() != caller.db) return;
  for (const commands::KeyPosition& key : copies->keys()) owner.to_copy.emplace_back(words[key.index]);
}

std::optional<std::string> Attempt::read_copy(std::initializer_list<std::string_view> words) {
  const Words all(words.begin(), words.size());
  return locks.copies ? locks.copies->run(*commands::resolve(all), all, db(), version()) : std::nullopt;
}

void Attempt::note_listed(std::string_view keys) {
  if (locks.copies && locks.holds_all() && db() == caller.db) locks.copies->note_existing(keys);
}

uint64_t Attempt::written_bytes() const {
  return std::ranges::fold_left(locks.owners | std::views::transform(&HeldLocks::Owner::written_bytes), uint64_t{0},
                                std::plus());
}

Steps Attempt::use(Database db, resp::Version version) {
  use_later(db, version);
  if (wanted_ != pending_kind_) co_await flush_all();
  pending_kind_ = wanted_;
}

const std::string& Attempt::refusal_at(Slot slot, uint32_t command_flags) {
  const HeldLocks::Owner& owner = locks.owners[group_of(slot)];
  const bool is_writable = owner.write_refusal.empty();
  return is_writable && (command_flags & commands::kDenyOom) != 0 ? owner.memory_refusal : owner.write_refusal;
}

// ---- steps ----

Message Attempt::take_message(size_t owner) {
  Message message = std::move(outbox_of(owner).message);
  if (message.checks_rights && caller.user) message.proxy_exec = proxy_exec_request(*caller.user);
  return message;
}

Call Attempt::call_of_step(size_t at, Part::Step step, std::string detail) {
  HeldLocks::Owner& owner = locks.owners[at];
  Call call{
      .message = take_message(at), .route = Route(owner.slots.front()), .kind = pending_kind_, .node = owner.node};
  ++owner.steps;
  Part part = locks.part_for(owner, step, std::min(owner.need, Part::Need::kKeep));
  part.bytes = std::exchange(call.message.writes, false) ? call.message.request.size() : 0;
  part.detail = std::move(detail);
  HeldLocks::ask_for_copies(owner, part, call.message);
  call.message.open_with(part);
  return call;
}

Job::Patience Attempt::step_patience() const {
  return locks.step_patience(std::ranges::any_of(outboxes_, &Outbox::may_take_long));
}

bool Attempt::take_replies(size_t at, const Call& call) {
  HeldLocks::Owner& owner = locks.owners[at];
  bool holds = call.ok() && may_copy(call.reply.size());
  resp::Elements parts(holds ? std::string_view(call.reply) : "");
  resp::Elements replies(parts.next());
  for (const Awaited& awaited : std::exchange(outbox_of(at), {}).replies) {
    const std::string_view reply = replies.next();
    awaited.take(reply);
    holds = holds && (awaited.predicted.empty() || awaited.predicted == reply);
  }
  if (holds) locks.take_copies(owner, parts.next());
  owner.to_copy.clear();
  if (call.ok()) span_.shared.owners[owner.node].answered_at = job.upstreams.now();
  if (call.ok() && !holds) {
    span_.needs.predicts = false;
    span_.ending.repeat(Cause::kMisprediction, "A command had another result than on its copy");
  }
  // At once, the owner's refusal need not be the transaction's.
  if (way_ == Way::kAtOnce && call.state != Call::State::kUnknown && !call.ok() && call.fault != Fault::kLockBusy &&
      call.fault != Fault::kWouldWake) {
    require_locks();
  } else if (!call.ok()) {
    locks.note_failure(call);
  }
  return holds;
}

Steps Attempt::send(bool all, std::string detail) {
  if (way_ == Way::kUnlocked) co_return co_await send_unlocked();
  if (!require_locks()) co_return outboxes_.clear();
  std::vector<size_t> due;
  std::vector<Call> calls;
  const Job::Patience patience = step_patience();
  all = all || is_full();  // the owners then work side by side
  for (size_t at = 0; at < outboxes_.size(); ++at) {
    if (outboxes_[at].replies.empty() || !(all || outboxes_[at].is_awaited)) continue;
    due.push_back(at);
    calls.push_back(call_of_step(at, Part::Step::kPart, detail));
  }
  if (calls.empty()) co_return;
  job.renew_deadline();
  co_await job.at_nodes(calls, patience);
  for (size_t i = 0; i < calls.size(); ++i) take_replies(due[i], calls[i]);
}

Steps Attempt::flush_as_event(uint32_t event_class, std::string_view event) {
  return send(true, fmt::format("{}{} {}", Part::kAsEvent, event_class, event));
}

Steps Attempt::send_unlocked() {
  if (!is_good()) co_return outboxes_.clear();
  std::vector<size_t> due;
  std::vector<Call> calls;
  const UpstreamKind kind{span_.end_turn ? Purpose::kTurns : Purpose::kCommands, pending_kind_.version,
                          pending_kind_.db};
  for (size_t at = 0; at < outboxes_.size(); ++at) {
    if (outboxes_[at].replies.empty()) continue;
    due.push_back(at);
    calls.push_back({.message = take_message(at), .route = Route(locks.owners[at].slots.front()), .kind = kind});
  }
  if (calls.empty()) co_return;
  job.renew_deadline();
  co_await job.at_owners(calls);
  for (size_t i = 0; i < calls.size(); ++i) {
    const Call& call = calls[i];
    has_final_write_ |= call.message.writes && (call.ok() || call.state == Call::State::kUnknown);
    const std::string error = call.ok() ? "" : "-" + std::string(without_abort(job.failure(call))) + "\r\n";
    resp::Elements replies(call.ok() ? std::string_view(call.reply) : "");
    for (const Awaited& awaited : std::exchange(outboxes_[due[i]], {}).replies)
      awaited.take(call.ok() ? replies.next() : error);
  }
}

}  // namespace guccho::runtime
