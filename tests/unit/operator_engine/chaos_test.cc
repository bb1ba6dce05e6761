// Seeded misfortune: operators, processes and calls fail at random while the numbers of primaries and replicas change.
// Whatever happened, the cluster is as asked for soon after it ends; and where no process was killed, no key is
// missing.
#include <gtest/gtest.h>

#include <algorithm>
#include <cstdlib>

#include "tests/unit/operator_engine/driver.h"
#include "tests/unit/sampling.h"

namespace guccho::ops {
namespace {

constexpr uint64_t kKeys = 100;

// How many seeds; more with GUCCHO_CHAOS_SEEDS.
uint64_t seeds() {
  const char* given = std::getenv("GUCCHO_CHAOS_SEEDS");
  return given ? std::strtoull(given, nullptr, 10) : 40 / sampling_step();
}

struct Mode {
  bool deadly = false;    // processes are killed
  bool freezes = true;    // and stopped for a while
  bool reshapes = false;  // other numbers of primaries are asked for
};

class Chaos {
 public:
  Chaos(uint64_t seed, Mode mode)
      : rng_(seed), mode_(mode), primaries_(static_cast<int>(1 + rng_.below(4))), d_(start(), seed) {}

  void run() {
    ASSERT_TRUE(d_.settle()) << d_.story();
    d_.world.nodes().write(kKeys);
    d_.last = d_.round();
    const uint64_t blows = 5 + rng_.below(15);
    for (uint64_t i = 0; i < blows; ++i) {
      strike();
      const uint64_t rounds = 1 + rng_.below(12);
      for (uint64_t r = 0; r < rounds; ++r) d_.last = d_.round();
    }
    calm();
    ASSERT_TRUE(d_.settle(1500)) << history_ << d_.story();
    // Gossip that was under way may tell a node of a forgotten one again.
    d_.rounds(10);
    ASSERT_TRUE(d_.settle(1500)) << history_ << d_.story();
    uint64_t keys = 0;
    size_t slots = 0;
    for (SimNode* node : d_.world.nodes().all()) {
      for (const auto& [id, peer] : node->peers()) {
        EXPECT_TRUE(d_.world.nodes().find_running(id) || reported(id)) << id.view() << "\n" << history_ << d_.story();
      }
      EXPECT_TRUE(mode_.deadly || mode_.reshapes || node->keys() == kKeys) << node->place.str() << "\n"
                                                                               << history_ << d_.story();
      if (!node->slots().empty()) keys += node->keys();
      for (const SlotRange& range : node->slots()) slots += range.last.value - range.first.value + 1u;
    }
    EXPECT_EQ(slots, size_t{kSlotCount}) << history_ << d_.story();
    EXPECT_TRUE(mode_.deadly || keys == kKeys * static_cast<uint64_t>(primaries_)) << keys << "\n"
                                                                                   << history_ << d_.story();
    EXPECT_EQ(d_.world.nodes().all().size(), static_cast<size_t>(d_.world.resource().spec.total()))
        << history_ << d_.story();
  }

 private:
  RedisCluster start() { return cluster_of(primaries_, static_cast<int>(rng_.below(3))); }

  InstanceId somewhere() {
    const std::vector<SimNode*> nodes = d_.world.nodes().all();
    if (nodes.empty()) return {0, 0};
    return nodes[rng_.below(nodes.size())]->place;
  }

  void strike() {
    const InstanceId place = somewhere();
    const bool there = d_.world.nodes().find(place) != nullptr;
    switch (rng_.below(mode_.deadly ? 10 : 7)) {
      case 0:
        note("replicas");
        d_.world.resource().spec.replicas_per_primary = static_cast<int>(rng_.below(3));
        if (!mode_.reshapes) break;
        d_.world.resource().spec.primaries = static_cast<int>(1 + rng_.below(5));
        note(std::to_string(d_.world.resource().spec.primaries) + " primaries");
        break;
      case 1:
        if (!mode_.freezes) break;
        note("freeze " + place.str());
        d_.world.freeze(place, true);
        break;
      case 2:
        note("thaw");
        for (SimNode* node : d_.world.nodes().all()) node->process.thaw();
        break;
      case 3:
        note("new operator");
        d_.world.faults.dies_after = -1;
        d_.new_operator();
        break;
      case 4:
        note("operator will die");
        d_.world.faults.dies_after = d_.world.acts() + static_cast<int>(rng_.below(6));
        break;
      case 5:
        note("calls are lost");
        d_.world.faults.lose_every = static_cast<int>(rng_.below(4));
        d_.world.faults.drop_every = static_cast<int>(rng_.below(4));
        break;
      case 6:
        note("bad sight");
        d_.world.faults.incomplete = rng_.below(2) == 0;
        d_.world.faults.unseen = {place};
        d_.world.faults.unknown = {somewhere()};
        d_.world.faults.stale = rng_.below(3) == 0;
        break;
      case 7:
        note("kill " + place.str());
        if (there) d_.world.kill(place);
        break;
      case 8:
        note("kill and move " + place.str());
        if (!there) break;
        d_.world.kill(place);
        d_.world.move_ports(place);
        break;
      case 9:
        note("lose the storage of " + place.str());
        if (there) d_.world.lose_storage(place);
        break;
    }
  }

  // A node that came and went while no operator looked, and that nobody may forget without evidence.
  bool reported(const NodeId& id) const {
    return std::ranges::any_of(d_.last.plan->holds, [&](const Hold& hold) {
      return hold.name == "UnknownMember" && hold.message.starts_with(id.view());
    });
  }

  void calm() {
    note("calm");
    d_.world.faults = {};
    d_.new_operator();
    for (SimNode* node : d_.world.nodes().all()) node->process.thaw();
  }

  void note(const std::string& what) { history_ += what + "; "; }

  Rng rng_;
  Mode mode_;
  int primaries_;
  std::string history_;
  Driver d_;
};

TEST(Chaos, WithoutDeathsNoKeyIsLost) {
  for (uint64_t seed = 1; seed <= seeds() && !testing::Test::HasFailure(); ++seed) {
    SCOPED_TRACE("seed " + std::to_string(seed));
    Chaos(seed, {}).run();
  }
}

TEST(Chaos, WithDeathsItBecomesWholeAgain) {
  for (uint64_t seed = 1; seed <= seeds() && !testing::Test::HasFailure(); ++seed) {
    SCOPED_TRACE("seed " + std::to_string(seed));
    Chaos(seed, {.deadly = true}).run();
  }
}

// A process that stands still for long loses its slots to a replica that lacks the last keys: not here, where each
// counts.
TEST(Chaos, WhilePrimariesComeAndGoNoKeyIsLost) {
  for (uint64_t seed = 1; seed <= seeds() && !testing::Test::HasFailure(); ++seed) {
    SCOPED_TRACE("seed " + std::to_string(seed));
    Chaos(seed, {.freezes = false, .reshapes = true}).run();
  }
}

TEST(Chaos, WhilePrimariesComeAndGoWithDeathsItBecomesWholeAgain) {
  for (uint64_t seed = 1; seed <= seeds() && !testing::Test::HasFailure(); ++seed) {
    SCOPED_TRACE("seed " + std::to_string(seed));
    Chaos(seed, {.deadly = true, .reshapes = true}).run();
  }
}

}  // namespace
}  // namespace guccho::ops
