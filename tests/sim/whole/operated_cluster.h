// The real reconciler over the fake world. It runs when the engine would run it: after a change, or when it has asked
// to.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <string>

#include "operator/engine/reconciler.h"
#include "tests/sim/whole/world_clock.h"

namespace guccho::ops {

class OperatedCluster {
 public:
  OperatedCluster(uint64_t seed, bool prints_trace);

  sim::KeyedCluster& nodes() { return world.nodes().cluster; }
  const RedisClusterSpec& spec() { return world.resource().spec; }
  void edit(const std::function<void(RedisClusterSpec&)>& change);
  void ask_for_rebalance();
  // The operator acts no more, and a new one starts after the pause.
  void kill_operator(Millis pause);

  // Both return false when an invariant broke.
  bool run_for(Millis time);
  // Also returns false if the cluster is not as its spec says within the time.
  bool settle(Millis time);
  bool is_settled() const;

  // Whether this condition has been True at any time.
  bool has_shown(const std::string& condition) const { return shown_.contains(condition); }
  const std::optional<Plan>& last_plan() const { return plan_; }
  std::string describe();

  FakeWorld world;
  // Called after each act of the operator.
  std::function<void(const std::string& act)> on_act;

 private:
  void step();
  void reconcile();
  void review_set_aside();
  void review_foreign_claims();
  void review_kept_files();

  WorldClock clock_{world};
  std::unique_ptr<Reconciler> reconciler_;
  std::optional<Plan> plan_;
  std::string error_;
  Instant due_{};
  Instant away_until_{};
  uint64_t changes_seen_ = 0;
  std::set<std::string> shown_;
};

}  // namespace guccho::ops
