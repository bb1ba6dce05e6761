// From any state, a right spec is enough. Each seed gives pods wrong specs, deletes and scales their StatefulSets, and
// ends pods and operators. Then the spec is right, and the cluster must become Ready with all its keys.
#include <gtest/gtest.h>

#include <algorithm>
#include <cstdlib>

#include "tests/unit/operator_engine/driver.h"
#include "tests/unit/sampling.h"

namespace guccho::ops::convergence_test {
namespace {

constexpr uint64_t kKeys = 60;
constexpr uint64_t kParts = 4;

uint64_t seed_count() {
  const char* given = std::getenv("GUCCHO_CHAOS_SEEDS");  // NOLINT(concurrency-mt-unsafe): no other thread runs
  return given != nullptr ? std::strtoull(given, nullptr, 10) : 200 / sampling_step();
}

class Mishaps {
 public:
  explicit Mishaps(uint64_t seed) : rng_(seed), claims_(rng_.below(2) == 0), d_(first_spec(), seed) {
    d_.world.pods = FakeWorld::Pods();
    d_.world.pods->claims = claims_;
    d_.world.pods->machines = {"a", "b", "c"};
  }

  void run() {
    if (rng_.below(4) == 0) {
      wrong_spec();
      play(10);
      right_spec();
    }
    ASSERT_TRUE(settle()) << story();
    d_.world.nodes().write(kKeys);
    play(2);
    const uint64_t keys = kKeys * static_cast<uint64_t>(spec().primaries);
    for (uint64_t left = 2 + rng_.below(5); left > 0; --left) {
      strike();
      play(1 + rng_.below(10));
    }
    right_spec();
    d_.world.faults = {};
    d_.new_operator();
    ASSERT_TRUE(settle()) << story();
    EXPECT_EQ(served_keys(), keys) << story();
    expect_spec_in_force();
  }

 private:
  RedisCluster first_spec() {
    // One draw a statement: the order in which arguments are evaluated differs between architectures.
    const auto primaries = static_cast<int>(1 + rng_.below(3));
    const auto replicas = static_cast<int>(rng_.below(3));
    RedisCluster cluster = cluster_of(primaries, replicas, claims_ ? PersistenceMode::kLog : PersistenceMode::kNone);
    cluster.spec.allow_pause = rng_.below(2) == 0;
    cluster.spec.placement.spread = true;
    return cluster;
  }

  RedisClusterSpec& spec() { return d_.world.resource().spec; }
  void note(const std::string& text) { history_ += text + "; "; }
  std::string story() const { return (claims_ ? "claims; " : "no claims; ") + history_ + "\n" + d_.story(); }

  void play(uint64_t rounds) {
    for (; rounds > 0; --rounds) d_.last = d_.round();
  }

  // Twice in a row: only a cluster that stands has its primaries spread.
  bool settle() {
    for (int round = 0, calm = 0; round < 1500; ++round) {
      play(1);
      calm = d_.settled() ? calm + 1 : 0;
      if (calm == 2) return true;
    }
    return false;
  }

  uint64_t served_keys() {
    uint64_t keys = 0;
    for (const SimNode* node : d_.world.nodes().all()) keys += node->slots().empty() ? 0 : node->keys();
    return keys;
  }

  void expect_spec_in_force() {
    const std::vector<SimNode*> nodes = d_.world.nodes().all();
    EXPECT_EQ(nodes.size(), static_cast<size_t>(spec().total())) << story();
    for (const SimNode* node : nodes) {
      EXPECT_EQ(d_.world.instance(node->place).revision, revision_of(d_.world.resource())) << story();
      EXPECT_FALSE(d_.world.instance(node->place).restart_asked) << story();
    }
    EXPECT_EQ(d_.condition("Reconciling"), ConditionStatus::kFalse) << story();
    EXPECT_EQ(d_.condition("Stalled"), ConditionStatus::kFalse) << story();
  }

  void change(const std::string& value) {
    spec().config["tcp-backlog"] = value;
    ++d_.world.resource().generation;
  }

  void wrong_spec() {
    change("wrong" + std::to_string(++changes_));
    FakeWorld::Pods& pods = *d_.world.pods;
    const std::array ways = {&d_.world.bad_revisions, &pods.unschedulable, &pods.refused, &pods.short_lived};
    // Without claims or replicas, a node that takes over and is then killed takes the keys along.
    const uint64_t way = rng_.below(claims_ ? 4 : 3);
    ways.at(way)->insert(revision_of(d_.world.resource()));
    note("wrong spec " + std::to_string(way));
  }

  void right_spec() {
    const bool as_at_first = rng_.below(2) == 0;
    change(std::to_string(++changes_));
    if (as_at_first) spec().config.clear();
    note(as_at_first ? "first spec" : "new spec");
  }

  // A replica whose primary runs has no key of its own.
  bool costs_no_keys(const SimNode& node) {
    const SimNode* primary = d_.world.nodes().find_running(node.primary());
    const bool is_spare = node.role() == Role::kReplica && primary != nullptr && !primary->slots().empty() &&
                          !primary->awaiting_data() && !primary->process.is_paused();
    if (claims_ || is_spare) return true;
    const std::vector<SimNode*> nodes = d_.world.nodes().all();
    return d_.settled() && std::ranges::any_of(nodes, [&](const SimNode* other) {
             return other->primary() == node.id() && other->in_sync();
           });
  }

  void end_a_pod(bool deleted) {
    const std::vector<SimNode*> nodes = d_.world.nodes().all();
    if (nodes.empty()) return;
    const SimNode& node = *nodes[rng_.below(nodes.size())];
    if (!costs_no_keys(node)) return;
    const InstanceId place = node.place;
    note((deleted ? "delete " : "kill ") + place.str());
    deleted ? d_.world.delete_pod(place) : d_.world.kill(place);
  }

  void edit_a_stateful_set() {
    const auto shard = static_cast<int>(rng_.below(static_cast<uint64_t>(spec().primaries)));
    // Without claims, fewer pods may mean fewer keys, whatever the operator does.
    const int size = claims_ ? static_cast<int>(rng_.below(5)) : 4;
    note("scale shard " + std::to_string(shard) + " to " + std::to_string(size));
    d_.world.scale_by_hand(shard, size);
  }

  void strike() {
    switch (rng_.below(10)) {
      case 0:
      case 1:
        return wrong_spec();
      case 2:
        return right_spec();
      case 3:
        return end_a_pod(/*deleted=*/true);
      case 4:
        return end_a_pod(/*deleted=*/false);
      case 5:
        return edit_a_stateful_set();
      case 6:
        spec().replicas_per_primary = static_cast<int>(rng_.below(3));
        return note(std::to_string(spec().replicas_per_primary) + " replicas");
      case 7:
        spec().primaries = static_cast<int>(1 + rng_.below(3));
        return note(std::to_string(spec().primaries) + " primaries");
      case 8:
        d_.world.resource().restart = std::to_string(++changes_);
        d_.world.restart_by_hand(0);
        return note("restart");
      default:
        d_.new_operator();
        d_.world.faults.lose_every = static_cast<int>(rng_.below(4));
        return note("new operator");
    }
  }

  Rng rng_;
  bool claims_;
  Driver d_;
  int changes_ = 0;
  std::string history_;
};

// In parts, so that they run side by side.
class Convergence : public testing::TestWithParam<uint64_t> {};

TEST_P(Convergence, ARightSpecIsEnough) {
  for (uint64_t seed = 1 + GetParam(); seed <= seed_count() && !HasFailure(); seed += kParts) {
    SCOPED_TRACE("seed " + std::to_string(seed));
    Mishaps(seed).run();
  }
}

TEST(ConvergenceOfOneSeed, ARolloutGoesOnAfterTheTargetOfAMoveHasDied) {
  Mishaps(4297).run();
}

INSTANTIATE_TEST_SUITE_P(Seeds, Convergence, testing::Range<uint64_t>(0, kParts));

}  // namespace
}  // namespace guccho::ops::convergence_test
