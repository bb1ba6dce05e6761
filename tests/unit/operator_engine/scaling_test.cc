// Other numbers of primaries over the fake world, where migrations take several steps: anything can happen between any
// two.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <random>

#include "tests/unit/operator_engine/driver.h"

namespace guccho::ops::scaling_test {
namespace {

using testing::HasSubstr;

constexpr uint64_t kKeys = 1000;  // of each primary at the start

// A driver that looks after each round whether something was lost.
class Scaler : public Driver {
 public:
  Scaler(int primaries, int replicas, bool drained_follow = true) : Driver(cluster_of(primaries, replicas)) {
    world.nodes().drained_primaries_follow = drained_follow;
    world.nodes().cluster.bytes_per_key = 1000;
    EXPECT_TRUE(settle()) << story();
    world.nodes().write(kKeys);
    for (int i = 0; i < 5; ++i) last = round();
    keys_ = kKeys * static_cast<uint64_t>(primaries);
  }

  void ask(int primaries) { world.resource().spec.primaries = primaries; }

  void watched_round() {
    last = reconciler->reconcile({"default", "c"}, {});
    look_at_removals();
    world.step();
    if (deaths) return;
    EXPECT_EQ(owned().size(), size_t{kSlotCount}) << "a slot without owner\n" << story();
    EXPECT_EQ(keys(), keys_) << story();
    if (last.plan) {
      EXPECT_EQ(condition("Ready"), ConditionStatus::kTrue) << story();
      EXPECT_EQ(condition("DataLost"), ConditionStatus::kFalse) << story();
    }
  }
  bool watched_settle(int limit = 600) {
    for (int i = 0; i < limit; ++i) {
      watched_round();
      if (testing::Test::HasFailure()) return false;
      if (settled()) return true;
    }
    return false;
  }

  // The source of a move hears of the decision a moment before the target does.
  SlotSet owned() {
    SlotSet all;
    for (SimNode* node : world.nodes().all()) {
      all |= SlotSet::of(node->slots());
      for (const auto& [id, peer] : node->peers()) {
        if (world.nodes().find_running(id) != nullptr) all |= SlotSet::of(peer.slots);
      }
    }
    return all;
  }
  uint64_t keys() {
    sim::KeySet all;
    for (SimNode* node : world.nodes().all()) {
      if (node->role() == Role::kPrimary) all |= node->process.data().keys();
    }
    return all.size();
  }
  // Everything is as asked for, and the slots are evenly divided.
  void expect_shape(int primaries, int replicas) {
    EXPECT_EQ(world.nodes().all().size(), static_cast<size_t>(primaries * (1 + replicas))) << story();
    size_t least = kSlotCount, most = 0, owners = 0;
    for (SimNode* node : world.nodes().all()) {
      SlotSet slots;
      for (const SlotRange& range : node->slots()) slots.insert(range);
      if (slots.empty()) continue;
      ++owners;
      least = std::min(least, slots.size());
      most = std::max(most, slots.size());
    }
    EXPECT_EQ(owners, static_cast<size_t>(primaries)) << story();
    EXPECT_LE(most - least, 1u) << story();
    EXPECT_EQ(status().shards, primaries);
    EXPECT_EQ(status().moves, std::nullopt);
    EXPECT_EQ(status().nodes.size(), world.nodes().all().size()) << "removed ones are forgotten";
    EXPECT_TRUE(world.observe(world.resource(), {})->left_storage.empty()) << story();
  }

  bool deaths = false;

 private:
  void look_at_removals() {
    const auto seen = world.observe(world.resource(), {});
    if (!seen) return;
    for (const Instance& instance : seen->instances) {
      if (!std::holds_alternative<Terminating>(instance.life)) continue;
      const SimNode* node = world.nodes().find(instance.id);
      if (!node) continue;
      EXPECT_TRUE(node->slots().empty()) << instance.id.str() << " goes with slots\n" << story();
      EXPECT_TRUE(node->role() == Role::kReplica || node->keys() == 0) << instance.id.str() << " goes with keys";
    }
  }

  uint64_t keys_ = 0;
};

TEST(Primaries, MoreAndFewerWithoutAMoveTooMany) {
  for (const bool drained_follow : {true, false}) {
    Scaler d(3, 1, drained_follow);
    d.ask(5);
    ASSERT_TRUE(d.watched_settle()) << d.story();
    d.expect_shape(5, 1);
    EXPECT_EQ(d.world.nodes().slots_moved(), 3276u + 3277u) << "what the two new ones have";
    const uint64_t before = d.world.nodes().slots_moved();
    d.ask(3);
    ASSERT_TRUE(d.watched_settle()) << d.story();
    d.expect_shape(3, 1);
    EXPECT_EQ(d.world.nodes().slots_moved() - before, 3276u + 3277u);
  }
}

TEST(Primaries, FromOneToManyAndBack) {
  Scaler d(1, 1);
  d.ask(4);
  ASSERT_TRUE(d.watched_settle()) << d.story();
  d.expect_shape(4, 1);
  d.ask(1);
  ASSERT_TRUE(d.watched_settle()) << d.story();
  d.expect_shape(1, 1);
}

// Whenever the mind is changed, it ends as was asked for last.
TEST(Primaries, TakenBackAfterAnyNumberOfRounds) {
  for (const auto& [from, to] : std::vector<std::pair<int, int>>{{3, 5}, {5, 3}}) {
    for (int rounds = 1; rounds < 50 && !HasFailure(); rounds += 5) {
      SCOPED_TRACE(std::to_string(from) + " to " + std::to_string(to) + ", back after " + std::to_string(rounds));
      Scaler d(from, 1, /*drained_follow=*/rounds % 2 == 0);
      d.ask(to);
      for (int i = 0; i < rounds; ++i) d.watched_round();
      d.ask(from);
      ASSERT_TRUE(d.watched_settle()) << d.story();
      d.expect_shape(from, 1);
    }
  }
}

// An autoscaler waits for no move to end. It may turn round again and again, and to any size.
TEST(Primaries, TakenBackAgainAndAgainByAnAutoscaler) {
  for (const unsigned seed : {1U, 2U, 3U, 4U}) {
    SCOPED_TRACE(seed);
    std::mt19937 random(seed);
    Scaler d(2, 1, /*drained_follow=*/seed % 2 == 0);
    int asked = 2;
    int turns_during_moves = 0;
    for (int turn = 0; turn < 20 && !HasFailure(); ++turn) {
      turns_during_moves += d.status().moves ? 1 : 0;
      asked = 1 + (asked + static_cast<int>(random() % 4)) % 5;
      d.ask(asked);
      ++d.world.resource().generation;
      for (auto rounds = 1 + random() % 16; rounds > 0; --rounds) d.watched_round();
    }
    EXPECT_GE(turns_during_moves, 10);
    ASSERT_TRUE(d.watched_settle()) << d.story();
    d.expect_shape(asked, 1);
  }
}

// Nor does it matter that another operator finds it so, and knows only what was written.
TEST(Primaries, TakenBackWhileNobodyLeads) {
  for (const auto& [from, to] : std::vector<std::pair<int, int>>{{2, 3}, {3, 2}}) {
    for (int rounds = 1; rounds < 15 && !HasFailure(); ++rounds) {
      SCOPED_TRACE(std::to_string(from) + " to " + std::to_string(to) + ", back after " + std::to_string(rounds));
      Scaler d(from, 1);
      // A status was written just now, so that the next one waits.
      d.world.resource().spec.paused = true;
      d.last = d.round();
      d.world.resource().spec.paused = false;
      d.ask(to);
      for (int i = 0; i < rounds; ++i) d.watched_round();
      d.new_operator();
      d.ask(from);
      ASSERT_TRUE(d.watched_settle()) << d.story();
      d.expect_shape(from, 1);
    }
  }
}

// A node dies at some moment of a change: the order goes to the one that takes over.
TEST(Primaries, ADeathHalfWayDelaysOnly) {
  struct Victim {
    const char* name;
    InstanceId place;
  };
  for (const auto& [from, to] : std::vector<std::pair<int, int>>{{3, 4}, {4, 3}}) {
    for (const Victim& victim : {Victim{"a primary that stays", {0, 0}}, Victim{"the primary of the shard", {3, 0}},
                                 Victim{"its replica", {3, 1}}, Victim{"a replica that stays", {1, 1}}}) {
      for (int rounds = 4; rounds < 40 && !HasFailure(); rounds += 4) {
        SCOPED_TRACE(std::string(victim.name) + " after " + std::to_string(rounds) + " of " + std::to_string(from) +
                     " to " + std::to_string(to));
        Scaler d(from, 1);
        d.deaths = true;
        d.ask(to);
        for (int i = 0; i < rounds; ++i) d.watched_round();
        if (!d.world.nodes().find(victim.place)) continue;
        d.world.hold_down(victim.place, true);
        d.world.kill(victim.place);
        for (int i = 0; i < 12; ++i) d.watched_round();
        if (d.world.has_place(victim.place)) d.world.hold_down(victim.place, false);
        ASSERT_TRUE(d.watched_settle()) << d.story();
        EXPECT_EQ(d.owned().size(), size_t{kSlotCount});
        d.expect_shape(to, 1);
        EXPECT_EQ(d.keys(), kKeys * static_cast<uint64_t>(from)) << "its replica had them all\n" << d.story();
      }
    }
  }
}

TEST(Primaries, NothingIsRemovedWhileANodeIsSilent) {
  Scaler d(4, 1);
  d.ask(3);
  for (int i = 0; i < 10; ++i) d.watched_round();
  d.deaths = true;
  d.world.freeze({3, 1}, true);
  for (int i = 0; i < 150; ++i) d.watched_round();
  EXPECT_NE(d.world.nodes().find({3, 0}), nullptr) << d.story();
  EXPECT_EQ(d.condition("ScaleInBlocked"), ConditionStatus::kTrue) << d.story();
  d.world.freeze({3, 1}, false);
  ASSERT_TRUE(d.watched_settle()) << d.story();
  d.expect_shape(3, 1);
}

TEST(Primaries, FewerAreRefusedWithFiguresWhenTheyCannotHoldTheKeys) {
  Scaler d(4, 1);
  d.deaths = true;
  d.world.resource().spec.config["maxmemory"] = "1200000";  // 1,000 keys take 1,000,000
  ASSERT_TRUE(d.watched_settle()) << "restarted with it\n" << d.story();
  d.deaths = false;
  d.ask(2);
  for (int i = 0; i < 30; ++i) d.watched_round();
  EXPECT_EQ(d.world.nodes().slots_moved(), 0u);
  EXPECT_EQ(d.status().condition("ScaleInBlocked")->reason, "NotEnoughMemory");
  EXPECT_THAT(d.status().condition("ScaleInBlocked")->message, HasSubstr("would hold 1.9 MiB"));
  d.ask(4);
  ASSERT_TRUE(d.watched_settle()) << d.story();
  d.expect_shape(4, 1);
}

TEST(Rebalance, SpreadsOnceAndNotWithoutBeingAsked) {
  Scaler d(3, 1);
  SimNode& from = *d.world.nodes().find({0, 0});
  const NodeId to = d.world.nodes().find({1, 0})->id();
  ASSERT_TRUE(d.world.nodes().migrate(from, {"by hand", {{Slot(0), Slot(2999)}}, to}).ok());
  for (int i = 0; i < 40; ++i) d.last = d.round();
  EXPECT_EQ(d.world.nodes().slots_moved(), 3000u) << "what an administrator did stays";
  EXPECT_TRUE(d.settled()) << d.story();
  d.world.resource().rebalance = "1";
  ASSERT_TRUE(d.watched_settle()) << d.story();
  d.expect_shape(3, 1);
  EXPECT_EQ(d.status().rebalanced, "1");
  EXPECT_LE(d.world.nodes().slots_moved(), 6001u);
}

// A new operator finishes what another one began, whenever that one died.
TEST(Primaries, AnotherOperatorFinishesAfterEachAct) {
  for (const auto& [from, to] : std::vector<std::pair<int, int>>{{2, 3}, {3, 2}}) {
    Scaler whole(from, 1);
    const int before = whole.world.acts();
    whole.ask(to);
    ASSERT_TRUE(whole.watched_settle()) << whole.story();
    const int acts = whole.world.acts() - before;
    const uint64_t moved = whole.world.nodes().slots_moved();
    for (int after = 0; after <= acts && !HasFailure(); ++after) {
      SCOPED_TRACE(std::to_string(from) + " to " + std::to_string(to) + ", killed after act " + std::to_string(after));
      Scaler d(from, 1);
      d.ask(to);
      d.world.faults.dies_after = d.world.acts() + after;
      for (int without = 0, i = 0; without < 5 && i < 300; ++i) {
        d.watched_round();
        without += d.last.failed;
      }
      d.world.faults.dies_after = -1;
      d.new_operator();
      ASSERT_TRUE(d.watched_settle()) << d.story();
      d.expect_shape(to, 1);
      EXPECT_EQ(d.world.nodes().slots_moved(), moved) << "none moved twice\n" << d.story();
    }
  }
}

}  // namespace
}  // namespace guccho::ops::scaling_test
