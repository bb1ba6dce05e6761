// An owner's steps from the prepare on: their records, and the end of the tentative writes.
#include <algorithm>

#include "node/base/clock.h"
#include "node/base/log.h"
#include "node/locks/writes.h"
#include "node/runtime/worker/execution/owner_steps.h"

namespace guccho::runtime {

using commands::Part;
using locks::Participant;
using locks::Ruling;

namespace {

constexpr std::string_view kMalformedStep = "ERR The step is malformed";
constexpr std::string_view kNotItsSlots = "TRYAGAIN This node does not own the slots";

// A blocked client is served at the commit. The later transactions of the lock would have run before that.
bool would_overtake_waiters(const Part& part, const Tentative& tentative) {
  return tentative.wakes_clients && part.detail.ends_with(Part::kShared);
}

}  // namespace

const cluster::NodeView* primary_for(const cluster::View& view, const locks::Decider& decider) {
  const cluster::NodeView* found = view.owner_of(decider.slot);
  if (found != nullptr && found->shard_id == decider.shard) return found;
  for (const cluster::NodeView& node : view.nodes) {
    if (!node.is_primary() || node.shard_id != decider.shard) continue;
    if (node.slot_count != 0) return &node;
    if (!node.has(bus::kFlagFail)) found = &node;  // the shard has given all its slots away
  }
  return found;
}

void OwnerSteps::log(Database db, std::span<const std::string_view> request) {
  if (!node_.log.active()) return;
  node_.log_dialect.note(request);
  worker_.log_batch().add(db, request);
}

// The reply then waits for receipts, which prove that no member has replaced this primary.
void OwnerSteps::log_probe() {
  if (node_.member_gate.is_active()) log(Database(), std::array<std::string_view, 1>{"PING"});
}

// An answer vouches for the log. The output gate would not hold it back while the files fail or members are missing.
std::string_view OwnerSteps::obstacle_to_answer() const {
  const bool lacks_members = node_.member_gate.is_active() && node_.lacks_replicas(worker_.config());
  return lacks_members || !worker_.view().cluster_ok || !uses_.node_checks.disk_refusal().empty()
             ? "TRYAGAIN This node does not serve writes now"
             : obstacle_to_log();
}

std::string_view OwnerSteps::obstacle_to_log() const {
  if (node_.pauses.holds(worker_.now(), true)) return commands::kLockPaused;
  const bool serves = worker_.view().cluster_ok || worker_.view().down_reason == cluster::DownReason::kUncovered;
  return serves && !node_.loading() ? "" : "CLUSTERDOWN The cluster is down";
}

// As a replica would run them. Each logs itself.
void OwnerSteps::redo(std::string_view writes) {
  std::vector<commands::KeyPosition> keys;
  locks::for_each_write(writes, [&](Database db, std::span<const std::string_view> args) {
    const commands::CommandSpec* spec = commands::resolve(args);
    const auto is_owned = [&](const commands::KeyPosition& key) {
      return worker_.routes().owned.contains(key_slot(args[key.index]));
    };
    std::string_view error = "this node does not have its keys";
    if (spec != nullptr && commands::arity_fits(*spec, args.size()) && db.value < worker_.config().database_count() &&
        commands::find_keys(*spec, args, keys) && !keys.empty() && std::ranges::all_of(keys, is_owned)) {
      error =
          uses_.executor.apply(dataset::Source::kPrimary, *spec, args,
                               {.db = db, .slot = key_slot(args[keys.front().index]), .reach = commands::Reach::kKeys});
    }
    if (!error.empty()) log::warning("A write of a committed transaction cannot be applied: {}", error);
  });
}

std::string_view OwnerSteps::carry_out(locks::LockId id, const std::function<Ruling(Participant&)>& rule) {
  Ruling ruling;
  std::unique_ptr<Tentative> tentative;
  std::shared_ptr<const std::string> prepared;
  const std::string_view error = node_.locks.with_state([&](SharedLocks::State& state) -> std::string_view {
    const locks::Lock* lock = state.table.find(id);
    ruling = rule(state.participant);
    if (ruling.record && ruling.is_logged && !obstacle_to_log().empty()) return obstacle_to_log();
    if (lock == nullptr || ruling.writes == Ruling::Writes::kStay) return {};
    const auto is_held = [this](Slot slot) {
      return worker_.held().has(PartitionSet::of(worker_.partition_index(slot)));
    };
    if (!std::ranges::all_of(lock->slots, is_held)) return "TRYAGAIN The lock has further slots now";
    if (ruling.writes == Ruling::Writes::kCommit) node_.locks.commit_times.note_commit(lock->slots, monotonic_now());
    if (lock->prepared) prepared = lock->prepared->writes;
    if (auto found = state.tentative.extract(id)) tentative = std::move(found.mapped());
    return {};
  });
  if (!error.empty() || !ruling.record) return error;
  worker_.log_batch().begin_unit(LogBatch::Wrap::kIfSeveral);
  const bool commits = ruling.writes == Ruling::Writes::kCommit;
  if (commits && tentative && !tentative->has_deferred_writes) {
    locks::for_each_write(prepared ? *prepared : tentative->writes,
                          [this](Database db, auto request) { log(db, request); });
    uses_.executor.commit(*tentative);
  } else {
    if (tentative) node_.undo(*tentative);
    if (commits) redo(prepared ? *prepared : tentative->writes);
  }
  if (ruling.is_logged)
    log(Database(), std::array<std::string_view, 2>{"PING", locks::print_commit_record(*ruling.record)});
  worker_.log_batch().end_unit();
  // Another worker's reply that tells of the new state must wait for this record.
  if (node_.workers.size() > 1) worker_.append_finished_units();
  node_.locks.with_state([&](SharedLocks::State& state) {
    // A lock that was granted since the ruling has tentative writes of its own, which a later step ends.
    if (ruling.writes == Ruling::Writes::kStay || !state.tentative.contains(id))
      state.participant.apply(*ruling.record, monotonic_now());
  });
  return {};
}

std::string_view OwnerSteps::confirm(const Part& part) {
  if (!node_.pauses.holds(worker_.now(), true)) {
    log_probe();
  } else if (part.need != Part::Need::kRead || node_.pauses.is_for_failover()) {
    return commands::kLockPaused;
  }
  return carry_out(part.lock, [&](const Participant& participant) { return participant.give_up(part.lock); });
}

std::string_view OwnerSteps::prepare(const Part& part, Tentative& tentative) {
  std::string_view detail = part.detail;
  const std::optional<locks::Decider> decider = locks::take_decider(detail);
  if (!decider) return kMalformedStep;
  if (would_overtake_waiters(part, tentative)) return commands::kWouldWake;
  if (const std::string_view refusal = write_refusal(); !refusal.empty()) return refusal;
  // The transaction has all its locks, and a doubt about it must block only the slots that it has used.
  node_.locks.with([&](locks::LockTable& table) { table.narrow(part.lock, monotonic_now()); });
  return carry_out(part.lock, [&](const Participant& participant) {
    return participant.prepare(part.lock, *decider, std::move(tentative.writes));
  });
}

std::string_view OwnerSteps::decide(const Part& part, const Tentative& tentative, std::string_view replies) {
  std::string_view detail = part.detail;
  const std::optional<std::vector<Slot>> owners = locks::take_slots(detail);
  if (!owners) return kMalformedStep;
  if (would_overtake_waiters(part, tentative)) return commands::kWouldWake;
  if (replies.size() > kMostLoggedReplyBytes) return commands::kNotAtOnce;
  // A transaction that only publishes needs no disk.
  const bool writes = !owners->empty() || !tentative.writes.empty();
  if (const std::string_view refusal = writes ? write_refusal() : ""; !refusal.empty()) return refusal;
  return carry_out(part.lock, [&](const Participant& participant) {
    return participant.decide(part.lock, *owners, std::string(replies));
  });
}

std::string_view OwnerSteps::finish(const Part& part) {
  return carry_out(part.lock, [&](const Participant& participant) {
    if (part.step == Part::Step::kGiveUp) return participant.give_up(part.lock);
    return participant.finish(
        part.lock, part.step == Part::Step::kFinish ? locks::Decision::kCommitted : locks::Decision::kAborted);
  });
}

std::string_view OwnerSteps::answer_question(const Part& part, resp::ReplyWriter& reply) {
  std::string_view detail = part.detail;
  const std::optional<locks::Decider> decider = locks::take_decider(detail);
  if (!decider || decider->lock != part.lock) return kMalformedStep;
  if (const std::string_view obstacle = obstacle_to_answer(); !obstacle.empty()) return obstacle;
  if (primary_for(worker_.view(), *decider) != &worker_.view().self()) return kNotItsSlots;
  log_probe();
  return carry_out(part.lock, [&](Participant& participant) {
    const locks::Decision decision = participant.decision_of(*decider);
    const bool tells_replies = decision == locks::Decision::kCommitted && detail == Part::kWithReplies;
    const std::string_view replies =
        tells_replies ? std::string_view(participant.decisions().at(part.lock).replies) : "";
    replies.empty() ? reply.integer(std::to_underlying(decision)) : reply.buffer().append(replies);
    return decision == locks::Decision::kAborted ? participant.abort(*decider) : Ruling();
  });
}

std::string_view OwnerSteps::list_prepared(const Part& part, resp::ReplyWriter& reply) {
  std::string_view detail = part.detail;
  const std::optional<std::vector<Slot>> slots = locks::take_slots(detail);
  if (!slots) return kMalformedStep;
  if (const std::string_view obstacle = obstacle_to_answer(); !obstacle.empty()) return obstacle;
  if (!std::ranges::all_of(*slots, [this](Slot slot) { return worker_.routes().owned.contains(slot); }))
    return kNotItsSlots;
  log_probe();
  const auto prepared =
      node_.locks.with_state([&](const auto& state) { return state.participant.prepared_for(part.lock); });
  reply.array(prepared.size());
  for (const locks::LockId id : prepared) reply.integer(static_cast<int64_t>(id));
  return {};
}

void OwnerSteps::forget(std::vector<locks::LockId> decisions) {
  if (!worker_.routes().is_primary) return;
  carry_out(0, [&](const Participant&) {
    return Ruling{
        .record = locks::CommitRecord{.kind = locks::CommitRecord::Kind::kForget, .forgotten = std::move(decisions)}};
  });
}

}  // namespace guccho::runtime
