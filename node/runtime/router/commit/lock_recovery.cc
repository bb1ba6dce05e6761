// Asks coordinators, deciders and prepared owners, and carries the answers out.
#include "node/runtime/router/commit/lock_recovery.h"

#include <algorithm>
#include <map>

#include "node/base/clock.h"
#include "node/base/log.h"
#include "node/locks/recovery.h"
#include "node/resp/reply_reader.h"
#include "node/runtime/router/commit/step_calls.h"

namespace guccho::runtime {

namespace {

using commands::Part;
using locks::LockId;

constexpr Millis kRecoveryPeriod{100};
constexpr Millis kCoordinatorPatience{500};

std::optional<locks::Lock> copy_of_lock(const Job& job, LockId id) {
  return job.worker.node().locks.with([id](locks::LockTable& table) {
    return table.find(id) != nullptr ? std::optional(*table.find(id)) : std::nullopt;
  });
}

void set_doubt(const Job& job, LockId id, locks::Prepared::Doubt doubt) {
  job.worker.node().locks.with([&](locks::LockTable& table) {
    const locks::Lock* lock = table.find(id);
    if (lock == nullptr || lock->prepared->doubt >= doubt) return;
    table.set_doubt(id, doubt, monotonic_now());
    if (doubt == locks::Prepared::Doubt::kAsking) return;
    log::warning("Transaction {} is in doubt: shard {} decides it, and {}. See CLUSTER TRANSACTIONS",
                 lock->prepared->decider.lock, lock->prepared->decider.shard.view(),
                 doubt == locks::Prepared::Doubt::kUnknown ? "has lost its data" : "does not answer");
  });
}

Steps end_own_lock(Job& job, LockId id, Part::Step step) {
  Call call = step_at_node(job, job.view().self().id, step, id);
  co_await job.at_node(call, job.worker.config().router_max_wait);
  if (call.ok()) job.worker.stats().locks_ended.add();
}

Steps settle_prepared(Job& job, LockId id, const locks::Lock& lock) {
  using enum locks::Decision;
  using Doubt = locks::Prepared::Doubt;
  set_doubt(job, id, Doubt::kAsking);
  Call question = question_to(job, lock.prepared->decider);
  co_await job.at_node(question, job.worker.config().router_max_wait);
  const std::optional<locks::Decision> answer = decision_in(question);
  locks::Decision decision = answer.value_or(kUnknown);
  // A cache must not wait for a person.
  const bool may_guess = answer && !job.view().acknowledges_replica;
  if (decision == kUnknown && (lock.prepared->order || may_guess)) {
    decision = lock.prepared->order.value_or(kAborted);
    log::warning("Transaction {} is {} here, since {}", lock.prepared->decider.lock,
                 decision == kCommitted ? "committed" : "aborted",
                 lock.prepared->order ? "an administrator said so" : "the shard that decides it has lost its data");
  }
  if (decision != kUnknown)
    co_return co_await end_own_lock(job, id, decision == kCommitted ? Part::Step::kFinish : Part::Step::kUnlock);
  if (answer || monotonic_now() - lock.since >= job.worker.config().router_max_wait)
    set_doubt(job, id, answer ? Doubt::kUnknown : Doubt::kOverdue);
}

Steps remedy_lock(Job& job, LockId id) {
  std::optional<locks::Lock> lock = copy_of_lock(job, id);
  if (!lock) co_return;
  Call call{.message = {.request = encode({"CLUSTER", "ROUTER", "USES", std::to_string(id)})},
            .purpose = Purpose::kQuestions,
            .node = lock->coordinator};
  co_await job.at_node(call, kCoordinatorPatience);
  NodeState& node = job.worker.node();
  const cluster::NodeView* known = job.view().find(call.node);
  locks::Use use = known == nullptr || known->has(bus::kFlagFail) ? locks::Use::kFailed : locks::Use::kSilent;
  if (call.ok()) use = resp::integer_of(call.reply) != 0 ? locks::Use::kUsed : locks::Use::kUnused;
  node.locks.with([&](locks::LockTable& table) {
    if (use == locks::Use::kUsed && table.find(id) != nullptr) table.find(id)->confirmed = monotonic_now();
  });
  lock = copy_of_lock(job, id);
  const locks::Remedy remedy = lock ? locks::remedy_for(*lock, use, monotonic_now()) : locks::Remedy::kWait;
  if (remedy == locks::Remedy::kWait || !job.worker.routes().is_primary) co_return;
  if (remedy == locks::Remedy::kAskDecider) co_return co_await settle_prepared(job, id, *lock);
  co_await end_own_lock(job, id, Part::Step::kGiveUp);
}

// The IDs that some nodes have named. A node that did not answer has no entry.
using Named = std::map<NodeId, std::set<LockId>>;

Steps collect_ids(Job& job, std::vector<Call>& calls, Named& named) {
  co_await job.at_nodes(calls, job.worker.config().router_max_wait);
  for (const Call& call : calls) {
    // Another server does not know the question, and has no such ID.
    const cluster::NodeView* node = job.view().find(call.node);
    const bool is_other_server = call.state == Call::State::kDone && node != nullptr && node->is_other_server();
    if (!call.ok() && !is_other_server) continue;
    std::set<LockId>& ids = named[call.node];
    for (resp::Elements each(call.reply); each.left() != 0;)
      ids.insert(static_cast<LockId>(resp::integer_of(each.next())));
  }
}

NodeId owner_in(const cluster::View& view, Slot slot) {
  return view.owner_of(slot) != nullptr ? view.owner_of(slot)->id : NodeId();
}

std::vector<Call> questions_about_prepares(const Job& job, const std::set<Slot>& slots) {
  const uint64_t lineage =
      job.worker.node().locks.with_state([](const auto& state) { return state.participant.lineage(); });
  std::map<NodeId, std::vector<Slot>> by_owner;
  for (const Slot slot : slots) by_owner[owner_in(job.view(), slot)].push_back(slot);
  std::vector<Call> calls;
  for (const auto& [owner, own] : by_owner)
    calls.push_back(step_at_node(job, owner, Part::Step::kListPrepared, lineage, locks::print_slots(own)));
  return calls;
}

}  // namespace

bool LockRecovery::is_urgent() const {
  return worker_.index() == 0 && worker_.node().locks.wants_survey.load(std::memory_order_relaxed);
}

void LockRecovery::step(Instant now) {
  if (is_urgent() && !std::exchange(surveys_, true))
    uses_.jobs.start([this](Job& job) { return survey_all(job); }, nullptr, 0);
  if (now < next_step_ || !worker_.routes().is_primary || worker_.node().loading()) return;
  next_step_ = now + kRecoveryPeriod;
  worker_.node().locks.with_state([&](const SharedLocks::State& state) {
    for (const auto& [id, lock] : state.table.locks()) {
      if (now - lock.since >= locks::kLockCheckAge && checked_.insert(id).second)
        uses_.jobs.start([this, due = id](Job& job) { return check_lock(job, due); }, nullptr, 0);
    }
    if (!state.participant.decisions().empty() && !std::exchange(forgets_, true))
      uses_.jobs.start([this](Job& job) { return forget_decisions(job); }, nullptr, 0);
  });
}

Steps LockRecovery::check_lock(Job& job, LockId id) {
  co_await remedy_lock(job, id);
  checked_.erase(id);
}

Steps LockRecovery::forget_decisions(Job& job) {
  const auto decisions =
      job.worker.node().locks.with_state([](const auto& state) { return state.participant.decisions(); });
  const std::shared_ptr<const cluster::View> view = job.worker.routes().view;
  std::set<Slot> slots;
  std::vector<Call> to_coordinators;
  for (const auto& [id, decision] : decisions) {
    slots.insert(decision.owners.begin(), decision.owners.end());
    if (std::ranges::count(to_coordinators, decision.coordinator, &Call::node) != 0) continue;
    to_coordinators.push_back({.message = {.request = encode({"CLUSTER", "ROUTER", "USED"})},
                               .purpose = Purpose::kQuestions,
                               .node = decision.coordinator});
  }
  std::vector<Call> to_owners = questions_about_prepares(job, slots);
  Named prepared;
  Named used;
  co_await collect_ids(job, to_owners, prepared);
  co_await collect_ids(job, to_coordinators, used);
  std::vector<LockId> forgotten;
  for (const auto& [id, decision] : decisions) {
    const auto lacks = [wanted = id](const Named& named, const NodeId& node) {
      return named.contains(node) && !named.at(node).contains(wanted);
    };
    const bool all_finished =
        std::ranges::all_of(decision.owners, [&](Slot slot) { return lacks(prepared, owner_in(*view, slot)); });
    const locks::Use use = lacks(used, decision.coordinator) ? locks::Use::kUnused : locks::Use::kSilent;
    if (locks::may_forget(decision, all_finished, use, job.upstreams.now())) forgotten.push_back(id);
  }
  if (!forgotten.empty()) uses_.owner_steps.forget(std::move(forgotten));
  forgets_ = false;
}

Steps LockRecovery::survey_all(Job& job) {
  SharedLocks& locks = job.worker.node().locks;
  // A lock that is held now could become a decider after the answers.
  const uint64_t grants =
      locks.with_state([](const auto& state) { return state.tentative.empty() ? state.grants : 0; });
  std::set<Slot> slots;
  for (const Slot slot : job.worker.routes().shard_slots) {
    if (!job.view().owns(slot) && !job.view().owner_of(slot)->is_other_server()) slots.insert(slot);
  }
  std::vector<Call> calls = questions_about_prepares(job, slots);
  co_await job.at_nodes(calls, job.worker.config().router_max_wait);
  if (std::ranges::all_of(calls,
                          [](const Call& call) { return call.ok() && resp::Elements(call.reply).left() == 0; })) {
    locks.with_state([grants](SharedLocks::State& state) { state.unnamed_at = grants; });
  } else {
    co_await job.sleep();
  }
  locks.wants_survey.store(false);
  surveys_ = false;
}

}  // namespace guccho::runtime
