// Alternates between the operator and the world.
#include "tests/sim/whole/operated_cluster.h"

#include <fmt/core.h>

#include <algorithm>
#include <utility>

namespace guccho::ops {
namespace {

constexpr Millis kBackOff{500};

}  // namespace

OperatedCluster::OperatedCluster(uint64_t seed, bool prints_trace) : world(seed, prints_trace) {
  world.after_act = [this] {
    nodes().trace_event("operator", -1, -1, 0, 0, world.journal().back());
    if (on_act) on_act(world.journal().back());
  };
}

void OperatedCluster::edit(const std::function<void(RedisClusterSpec&)>& change) {
  RedisCluster cluster = world.resource();
  change(cluster.spec);
  ++cluster.generation;
  world.put_resource(cluster);
  due_ = {};
}

void OperatedCluster::ask_for_rebalance() {
  world.resource().rebalance += "1";
  edit([](RedisClusterSpec& /*unchanged*/) {});
}

void OperatedCluster::kill_operator(Millis pause) {
  world.faults.dies_after = world.acts();
  away_until_ = clock_.now() + pause;
}

void OperatedCluster::reconcile() {
  Outcome outcome = reconciler_->reconcile(world.resource().key, {});
  const Millis again = outcome.again.value_or(kBackOff);
  due_ = clock_.now() + (outcome.failed ? std::min(again, kBackOff) : again);
  if (outcome.error != error_ && !outcome.error.empty())
    nodes().trace_event("operator fails", -1, -1, 0, 0, outcome.error);
  error_ = std::move(outcome.error);
  plan_ = std::move(outcome.plan);
  for (const Condition& condition : world.resource().status.conditions) {
    if (condition.status == ConditionStatus::kTrue) shown_.insert(condition.type);
  }
  review_set_aside();
  review_foreign_claims();
  review_kept_files();
}

// The operator keeps the files of a node that does not run, since a fault may have left keys only there. A person gives
// them up, and the ledger counts that as part of the fault.
void OperatedCluster::review_kept_files() {
  constexpr Millis kTimeToDecide{3000};
  const RedisClusterStatus& status = world.resource().status;
  for (const char* type : {"ScaleInBlocked", "ReplacementBlocked"}) {
    const Condition* kept = status.condition(type);
    if (kept == nullptr || !kept->message.contains("To give its files up") || kept->reason == "OnlyCopyInPod" ||
        world.now() - kept->last_transition < kTimeToDecide)
      continue;
    // Without a fault, only a primary that has ended while the operator was away may be in doubt.
    if (!nodes().last_fault() && !kept->message.contains("was the primary")) continue;
    const std::string_view pod = std::string_view(kept->message).substr(0, kept->message.find(' '));
    for (const NodeSummary& node : status.nodes) {
      if (pod.ends_with(node.instance.str())) nodes().as_fault([&] { world.give_storage_up(node.instance); });
    }
  }
}

// A person deletes the claims that the status has named for a while.
void OperatedCluster::review_foreign_claims() {
  constexpr Millis kTimeToDelete{2000};
  const Condition* named = world.resource().status.condition("ForeignVolume");
  if (named != nullptr && world.now() - named->last_transition >= kTimeToDelete) world.foreign_claims.clear();
}

// A person recovers the keys for which a scale-in waits, and discards their files. The operator must not remove a node
// whose file it had time to see.
void OperatedCluster::review_set_aside() {
  constexpr Millis kTimeToNotice{3000};
  const bool waits = plan_ && std::ranges::count(plan_->holds, "KeysSetAside", &Hold::name) != 0;
  for (SimNode* node : world.nodes().all()) {
    const auto is_noticed = [&](const sim::SetAsideData& file) {
      return !file.is_tail && nodes().now() - file.at > kTimeToNotice;
    };
    if (waits) std::erase_if(node->process.volume.set_aside, is_noticed);
    const auto removes_node = [&](const Step& step) {
      const auto* shard = std::get_if<RemoveShard>(&step);
      return shard != nullptr && shard->shard == node->place.shard;
    };
    if (plan_ && std::ranges::any_of(plan_->steps, removes_node) &&
        std::ranges::any_of(node->process.volume.set_aside, is_noticed))
      nodes().broken("key_kept", fmt::format("{} is removed with keys that it has set aside", node->place.str()));
  }
}

void OperatedCluster::step() {
  const bool is_dead = reconciler_ == nullptr || world.faults.dies_after >= 0;
  if (is_dead && clock_.now() >= away_until_) {
    world.faults.dies_after = -1;
    reconciler_ = std::make_unique<Reconciler>(Parts{world, world, world, world, clock_}, EngineOptions());
    due_ = {};
  }
  const RedisClusterStatus& status = world.resource().status;
  if (spec().hibernate && status.phase == Phase::kHibernated &&
      status.observed_generation == world.resource().generation) {
    if (!world.nodes().all().empty()) nodes().broken("settles", "a node runs in a hibernated cluster");
    edit([](RedisClusterSpec& woken) { woken.hibernate = false; });
  }
  const bool has_news = std::exchange(changes_seen_, world.changes()) != world.changes();
  if (world.faults.dies_after < 0 && (has_news || clock_.now() >= due_)) reconcile();
  world.step();
}

bool OperatedCluster::run_for(Millis time) {
  for (const Instant end = clock_.now() + time; clock_.now() < end && nodes().ok();) step();
  return nodes().ok();
}

bool OperatedCluster::is_settled() const {
  return plan_ && error_.empty() && plan_->steps.empty() && plan_->status.phase == Phase::kReady &&
         world.resource().status.phase == Phase::kReady &&
         world.resource().status.observed_generation == world.resource().generation;
}

bool OperatedCluster::settle(Millis time) {
  plan_.reset();
  due_ = {};
  for (const Instant end = clock_.now() + time; clock_.now() < end && nodes().ok() && !is_settled();) step();
  return nodes().ok() && is_settled();
}

std::string OperatedCluster::describe() {
  std::string text = nodes().describe();
  for (const SimNode* node : world.nodes().all())
    text += fmt::format("{}=n{} ", node->place.str(), node->process.index());
  text += "\n" + error_ + "\n";
  if (!plan_) return text;
  for (const Hold& hold : plan_->holds) text += fmt::format("{}: {}\n", hold.name, hold.message);
  for (const Condition& condition : plan_->status.conditions) {
    if (condition.status == ConditionStatus::kTrue) text += fmt::format("{}: {}\n", condition.type, condition.message);
  }
  return text;
}

}  // namespace guccho::ops
