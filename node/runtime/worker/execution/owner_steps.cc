// Granting a lock, and running commands under it.
#include "node/runtime/worker/execution/owner_steps.h"

#include <algorithm>

#include "node/base/clock.h"
#include "node/base/random.h"
#include "node/commands/numbers.h"
#include "node/locks/known_owners.h"
#include "node/locks/text.h"
#include "node/locks/writes.h"
#include "node/rdb/dump.h"
#include "node/resp/reply_reader.h"
#include "node/runtime/worker/execution/trial.h"

namespace guccho::runtime {

using commands::Part;

namespace {

void rename_events(std::span<Tentative::Effect> effects, const Part& part) {
  const std::string_view event = std::string_view(part.detail).substr(Part::kAsEvent.size());
  const size_t blank = event.find(' ');
  for (Tentative::Effect& effect : effects) {
    if (effect.kind != Tentative::Effect::Kind::kChange || effect.event_class != config::kNotifyGeneric) continue;
    effect.event_class = static_cast<uint32_t>(commands::parse_integer(event.substr(0, blank)).value_or(0));
    effect.text = event.substr(blank + 1);
  }
}

std::string defer_writes(const ExecJob& job, Database db, Tentative& tentative) {
  if (tentative.writes.size() + job.part.bytes > kMostTentativeBytes) return std::string(kNoRoomForJournal);
  for (const commands::QueuedCommand& q : job.queue) locks::append_write(tentative.writes, db, q.args);
  tentative.has_deferred_writes = true;
  return {};
}

bool has_valid_permit(const locks::Participant& participant, std::string_view detail) {
  if (!locks::take_slots(detail)) return false;
  const uint64_t permit = locks::take_decimal(detail).value_or(0);
  return participant.honours(permit, locks::take_decimal(detail).value_or(0));
}

bool is_new_lock(const Part& part) {
  return part.number == 0 || part.is_at_once();
}

}  // namespace

// The end of a prepared lock goes into the log.
uint32_t OwnerSteps::flags_of(const Part& part) {
  const auto is_prepared = [&](locks::LockTable& table) {
    return table.find(part.lock) != nullptr && table.find(part.lock)->prepared;
  };
  const bool logs = part.step == Part::Step::kUnlock && node_.locks.with(is_prepared);
  return commands::flags_of(part.need) | (logs ? commands::kMayReplicate : 0U);
}

PartitionSet OwnerSteps::partitions_of(const Part& part, bool has_keys) {
  if (part.takes_primary_lock() || node_.workers.size() == 1) return worker_.held().all();
  if (has_keys && !part.ends_lock()) return {};
  return node_.locks.with([&](locks::LockTable& table) {
    PartitionSet partitions;
    const locks::Lock* lock = table.find(part.lock);
    if (lock == nullptr) return partitions;
    for (const Slot slot : std::span(lock->slots).first(part.ends_lock() ? lock->slots.size() : 1))
      partitions |= PartitionSet::of(worker_.partition_index(slot));
    return partitions;
  });
}

void OwnerSteps::execute(const ExecJob& job, const commands::Caller& caller, resp::Buffer& out,
                         const std::function<void()>& run_queue) {
  const Part& part = job.part;
  const size_t mark = out.size();
  resp::ReplyWriter reply(out, caller.resp);
  std::string error;
  if (!worker_.routes().is_primary) {
    error = "TRYAGAIN This node is a replica";
  } else if (part.wants_copies && job.queue.empty()) {
    error = "ERR The step names no keys to copy";
  } else if (part.is_at_once()) {
    error = run_at_once(job, caller, reply, run_queue);
  } else if (part.takes_lock()) {
    error = take_lock(job, caller, reply);
  } else if (part.runs_commands() || part.step == Part::Step::kDecide) {
    error = run(job, caller, reply, run_queue);
  } else if (part.step == Part::Step::kAsk) {
    error = answer_question(part, reply);
  } else if (part.step == Part::Step::kListPrepared) {
    error = list_prepared(part, reply);
  } else if (part.step != Part::Step::kProbe) {
    error = finish(part);
  }
  if (!error.empty()) out.truncate(mark);
  if (out.size() == mark) error.empty() ? reply.ok() : reply.error(error);
}

std::string_view OwnerSteps::write_refusal() const {
  const std::string_view closed = node_.intake.refusal(commands::kWrite, worker_.config().await_data);
  return closed.empty() ? uses_.node_checks.node_refusal(commands::kWrite) : closed;
}

std::string_view OwnerSteps::grant(SharedLocks::State& state, const Part& part, const std::vector<Slot>& slots) const {
  const bool writes = part.need != Part::Need::kRead;
  if (state.is_closed) return "TRYAGAIN The node stops";
  if (is_new_lock(part) && monotonic_now() < state.drains_until) return commands::kLockPaused;
  if (const std::string_view obstacle = uses_.lock_gate.obstacle_to_lock(slots, writes); !obstacle.empty())
    return obstacle;
  if (part.takes_primary_lock() && node_.slot_hold.holds(worker_.now(), true)) return commands::kSlotMoving;
  const auto is_held = [&](Slot slot) { return state.table.holder_of(slot) != 0; };
  if (part.takes_primary_lock() ? state.table.has_other_locks(part.lock) : std::ranges::any_of(slots, is_held))
    return commands::kLockBusy;
  if (part.step == Part::Step::kDecideAtOnce && !has_valid_permit(state.participant, part.detail))
    return commands::kNotAtOnce;
  if (!is_new_lock(part)) {
    if (!state.tentative.contains(part.lock) || state.table.find(part.lock)->prepared) return commands::kLockEnded;
    state.table.extend(part.lock, slots);
    return {};
  }
  const Instant now = monotonic_now();
  if (!state.table.add(part.lock, {.coordinator = part.coordinator, .slots = slots, .since = now, .confirmed = now}))
    return commands::kLockEnded;
  state.tentative[part.lock] = std::make_unique<Tentative>(Tentative::Of::kLock);
  state.grants += writes ? 1 : 0;
  return {};
}

// It runs under the mutex, so that no other worker tells a new lineage before the log has it. The record is repeated
// for a replica that has had a full sync from another server meanwhile.
void OwnerSteps::log_lineage(SharedLocks::State& state) {
  const Instant now = monotonic_now();
  const uint64_t known = state.participant.lineage();
  if (known != 0 && now < state.lineage_due) return;
  state.lineage_due = now + Millis(200);
  const locks::CommitRecord record{.kind = locks::CommitRecord::Kind::kLineage,
                                   .id = known != 0 ? known : random_seed() >> 1 | 1};
  log(Database(), std::array<std::string_view, 2>{"PING", locks::print_commit_record(record)});
  worker_.append_finished_units();
  state.participant.apply(record, now);
}

std::string_view OwnerSteps::add_lock(const ExecJob& job, const commands::Caller& caller) {
  const bool writes = job.part.need != Part::Need::kRead;
  const std::vector<Slot> slots = uses_.lock_gate.request_of(caller, job.queue, {}, job.part).slots;
  if (slots.empty()) return "ERR A lock needs a key";
  if (worker_.routes().has_other_server) return commands::kOtherServer;
  if (writes && is_new_lock(job.part)) {
    if (uses_.node_checks.waits_for_eviction()) return "TRYAGAIN The node is evicting keys";
    if (uses_.node_checks.are_writes_throttled() || uses_.node_checks.waits_for_bus(commands::kMayReplicate))
      return commands::kLockPaused;
  }
  return node_.locks.with_state([&](SharedLocks::State& state) {
    const std::string_view refusal = grant(state, job.part, slots);
    if (refusal.empty() && job.part.takes_primary_lock()) state.table.widen(job.part.lock);
    if (refusal.empty() && writes) log_lineage(state);
    return refusal;
  });
}

// Such a step cannot wait, and its coordinator has no use for the reason of a refusal. An ordinary request for the lock
// follows, which waits or tells the reason.
std::string OwnerSteps::run_at_once(const ExecJob& job, const commands::Caller& caller, resp::ReplyWriter& reply,
                                    const std::function<void()>& run_queue) {
  if (job.part.need == Part::Need::kRead || !locks::is_timely(job.part.clock, wall_now()) ||
      !uses_.node_checks.node_refusal(commands::kWrite | commands::kDenyOom).empty() ||
      !uses_.node_checks.shard_refusal().empty() || memory_pressure() >= Pressure::kHold) {
    return std::string(commands::kNotAtOnce);
  }
  if (const std::string_view refusal = add_lock(job, caller); !refusal.empty()) return std::string(refusal);
  std::string error = run(job, caller, reply, run_queue);
  if (!error.empty())
    carry_out(job.part.lock, [&](const locks::Participant& participant) { return participant.give_up(job.part.lock); });
  return error;
}

// The reply has the lineage, the refusals that a write and a write of new data would get, the copies, the time, the
// number of slots that a primary lock covers, and the permit.
std::string OwnerSteps::take_lock(const ExecJob& job, const commands::Caller& caller, resp::ReplyWriter& reply) {
  const bool writes = job.part.need != Part::Need::kRead;
  // Eviction skips locked slots, so it must come first.
  const std::string_view no_memory = writes ? uses_.node_checks.node_refusal(commands::kDenyOom) : "";
  if (const std::string_view refusal = add_lock(job, caller); !refusal.empty()) return std::string(refusal);
  const auto [lineage, permit] = node_.locks.with_state([&](SharedLocks::State& state) {
    return std::pair(state.participant.lineage(), state.participant.give_permit(state.random.below(INT64_MAX) + 1));
  });
  reply.array(7);
  reply.integer(static_cast<int64_t>(lineage));
  reply.bulk(write_refusal());
  reply.bulk(no_memory);
  write_copies(job, caller.db, reply);
  reply.integer(wall_now().time_since_epoch().count());
  reply.integer(job.part.takes_primary_lock() ? worker_.view().self().slot_count : 0);
  reply.integer(static_cast<int64_t>(writes ? permit : 0));
  return {};
}

// For each key: a null if it is absent, its payload and expiry, or 0 if there is no copy.
void OwnerSteps::write_copies(const ExecJob& job, Database db, resp::ReplyWriter& reply) {
  const auto keys =
      job.part.wants_copies ? std::span(job.queue.back().args).subspan(1) : std::span<const std::string_view>();
  reply.array(keys.size());
  size_t room = is_memory_tight() ? kLargestCopy : kMostCopiedBytes;
  for (const std::string_view key : keys) {
    const Slot slot = key_slot(key);
    store::Keyspace& data = worker_.partition_of(slot).databases[db];
    const store::Entry* entry = data.find({slot, key});
    if (entry == nullptr || data.memory_usage(*entry) > std::min(room, kLargestCopy)) {
      entry == nullptr ? reply.null() : reply.integer(0);
      continue;
    }
    room -= data.memory_usage(*entry);
    reply.array(2);
    reply.bulk(rdb::dump(*entry, false));
    reply.integer(entry->has_expiry() ? std::max<int64_t>(entry->expiry_millis(), 1) : 0);
  }
}

std::string OwnerSteps::run_commands(const ExecJob& job, Tentative& tentative, const resp::Buffer& out,
                                     const std::function<void()>& run_queue) {
  constexpr size_t kUncheckedBytes = size_t{64} << 10;
  // The commit copies the requests into a record, the worker's batch and the log.
  const auto fits = [&tentative](size_t coming) {
    const size_t bytes = tentative.writes.size() + coming;
    if (bytes + tentative.effect_bytes < kUncheckedBytes) return true;
    return bytes + tentative.effect_bytes <= kMostTentativeBytes &&
           has_room_for(3 * bytes + 2 * coming + tentative.effect_bytes);
  };
  if (has_script(job.queue)) return "ERR A step runs no script";
  if (!fits(job.part.bytes)) return std::string(kNoRoomForJournal);
  const size_t mark = out.size();
  const RunningCommand outer = worker_.running();
  worker_.running().tentative = &tentative;
  worker_.clock().now = job.part.clock;
  bool is_full = false;
  try {
    const store::Journal::Scope journaled(&tentative.journal);
    run_queue();
  } catch (const store::Journal::Full&) {
    is_full = true;
  }
  worker_.running() = outer;
  worker_.clock().now = wall_now();
  tentative.memory.hold(tentative.journal.bytes() + tentative.writes.size() + tentative.effect_bytes);
  if (is_full || !fits(0)) return std::string(kNoRoomForJournal);
  // A lack of memory is no error of the command's own.
  for (resp::Elements replies(out.view().substr(mark)); replies.left() != 0;) {
    if (const std::string_view one = replies.next(); one.starts_with("-OOM")) return std::string(resp::text_of(one));
  }
  return {};
}

// The reply has those of the commands, and the copies.
std::string OwnerSteps::run(const ExecJob& job, const commands::Caller& caller, resp::ReplyWriter& reply,
                            const std::function<void()>& run_queue) {
  const Part& part = job.part;
  if (node_.locks.primary_lock() == part.lock) {
    const std::vector<Slot> used = uses_.lock_gate.request_of(caller, job.queue, {}, Part()).slots;
    node_.locks.with([&](locks::LockTable& table) {
      if (table.primary_lock() == part.lock) table.extend(part.lock, used);
    });
  }
  Tentative* tentative = node_.locks.with_state([&](SharedLocks::State& state) {
    const auto found = state.tentative.find(part.lock);
    return found != state.tentative.end() && state.participant.begin_step(part.lock, part.number, monotonic_now())
               ? found->second.get()
               : nullptr;
  });
  if (tentative == nullptr) return std::string(commands::kLockEnded);
  if (part.step == Part::Step::kDecide) return std::string(decide(part, *tentative, ""));
  if (part.detail == Part::kDeferred) return defer_writes(job, caller.db, *tentative);
  const size_t mark = reply.buffer().size();
  reply.array(2);
  const size_t earlier_effects = tentative->effects.size();
  if (std::string error = run_commands(job, *tentative, reply.buffer(), run_queue); !error.empty()) return error;
  if (part.detail.starts_with(Part::kAsEvent))
    rename_events(std::span(tentative->effects).subspan(earlier_effects), part);
  write_copies(job, caller.db, reply);
  if (part.step == Part::Step::kPart) return {};
  if (part.step == Part::Step::kDecideAtOnce)
    return std::string(decide(part, *tentative, reply.buffer().view().substr(mark)));
  return std::string(part.step == Part::Step::kConfirm ? confirm(part) : prepare(part, *tentative));
}

}  // namespace guccho::runtime
