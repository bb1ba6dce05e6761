// Slots follow the number of primaries: who gives, who takes, what is waited for, when it is done.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <map>
#include <numeric>

#include "node/base/random.h"
#include "tests/unit/operator_plan/scene.h"

namespace guccho::ops {
namespace {

using testing::Contains;
using testing::Each;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::Not;
using testing::StartsWith;

SlotSet set_of(const std::vector<SlotRange>& ranges) {
  SlotSet set;
  for (const SlotRange& range : ranges) set.insert(range);
  return set;
}

std::vector<MoveSlots> moves_of(const Plan& plan) {
  std::vector<MoveSlots> out;
  for (const Step& step : plan.steps) {
    if (const auto* move = std::get_if<MoveSlots>(&step)) out.push_back(*move);
  }
  return out;
}

// `from` shards that were formed, `to` that are asked for; those that are new are there, with replicas in sync.
Scene growing(int from, int to, int replicas = 1) {
  Scene s(from, replicas);
  s.formed();
  s.desired.spec.primaries = to;
  for (int shard = from; shard < to; ++shard) {
    for (int ordinal = 0; ordinal <= replicas; ++ordinal) {
      s.add_place({shard, ordinal});
      NodeStatus& node = s.node({shard, ordinal});
      node.role = ordinal == 0 ? Role::kPrimary : Role::kReplica;
      node.primary = ordinal == 0 ? NodeId() : s.id({shard, 0});
      node.link = ordinal == 0 ? ReplicationLink::kNone : ReplicationLink::kUp;
      node.in_sync = true;
      node.cluster_ok = true;
    }
  }
  s.refresh_views();
  return s;
}

Scene shrinking(int from, int to, int replicas = 1) {
  Scene s(from, replicas);
  s.formed();
  s.desired.spec.primaries = to;
  return s;
}

// Carries all moves of a plan out at once, and tells everyone.
void carry_out(Scene& s, const Plan& plan) {
  for (const MoveSlots& move : moves_of(plan)) {
    NodeStatus& source = s.node(move.at.place);
    NodeStatus& target = s.node(move.target.place);
    SlotSet left = set_of(source.slots);
    SlotSet more = set_of(target.slots);
    left -= set_of(move.slots);
    more |= set_of(move.slots);
    source.slots = left.ranges();
    target.slots = more.ranges();
    target.config_epoch = ConfigEpoch(source.config_epoch.value + target.config_epoch.value + 100);
    source.migration = Migration{.id = move.id, .target = target.id, .state = Migration::State::kDone};
    if (left.empty()) source.keys = 0;
  }
  s.refresh_views();
}

std::vector<size_t> sizes_of(const Scene& s) {
  std::vector<size_t> sizes;
  for (const auto& [place, node] : s.observed.nodes) {
    if (!node.slots.empty()) sizes.push_back(set_of(node.slots).size());
  }
  return sizes;
}

// Rounds until the division is complete. Returns how many slots moved.
size_t divide(Scene& s) {
  size_t moved = 0;
  for (int round = 0; round < 200; ++round) {
    const Plan plan = s.run();
    s.desired.status = plan.status;
    s.now += Millis(100);
    for (const MoveSlots& move : moves_of(plan)) moved += set_of(move.slots).size();
    if (!plan.status.moves) return moved;
    carry_out(s, plan);
  }
  ADD_FAILURE() << "still not divided";
  return moved;
}

TEST(EvenSizes, DifferByOneAndMoveTheFewest) {
  Rng rng(1);
  for (int i = 0; i < 300; ++i) {
    std::vector<int> present(1 + rng.below(9));
    for (int& size : present) size = rng.below(3) == 0 ? 0 : static_cast<int>(rng.below(2000));
    const int sum = std::accumulate(present.begin(), present.end(), 0);
    const int total = sum + static_cast<int>(rng.below(500));
    const std::vector<int> goals = even_sizes(present, total);
    EXPECT_EQ(std::accumulate(goals.begin(), goals.end(), 0), total);
    EXPECT_LE(*std::ranges::max_element(goals) - *std::ranges::min_element(goals), 1);
    // No other choice of the greater ones moves fewer.
    int given = 0, most_kept = 0;
    const int low = total / static_cast<int>(present.size());
    int greater = total % static_cast<int>(present.size());
    for (size_t k = 0; k < present.size(); ++k) given += std::max(0, present[k] - goals[k]);
    for (const int size : present) most_kept += std::max(0, size - low);
    const int above = static_cast<int>(std::ranges::count_if(present, [&](int size) { return size > low; }));
    EXPECT_EQ(given, most_kept - std::min(greater, above));
  }
}

TEST(FreeSlots, AreDividedAsFormedOrToTheSmallest) {
  const auto all = [](int first, int last) {
    SlotSet set;
    set.insert(SlotRange{Slot(static_cast<uint16_t>(first)), Slot(static_cast<uint16_t>(last))});
    return set;
  };
  const SlotSet none;
  EXPECT_THAT(divide_free(all(0, 16383), std::vector{none, none}), ElementsAre(all(0, 8191), all(8192, 16383)));
  EXPECT_THAT(divide_free(all(100, 16383), std::vector{all(0, 99), none}),
              ElementsAre(all(100, 8191), all(8192, 16383)));
  // Shard 0 has slots that a formation would have given to shard 1.
  EXPECT_THAT(divide_free(all(10, 19), std::vector{all(9000, 9009), all(0, 3), none}),
              ElementsAre(none, all(10, 12), all(13, 19)));
}

TEST(ScaleOut, PlacesFirstThenAcquaintancesThenReplicasThenSlots) {
  Scene s(3, 1);
  s.formed();
  s.desired.spec.primaries = 4;
  const std::string revision = revision_of(s.desired);
  EXPECT_THAT(words(s.run()), ElementsAre("have 2 instances in shard 3 (revision " + revision + ")"));
  EXPECT_EQ(condition(s.run(), "Progressing").reason, "ScalingOut");
  EXPECT_EQ(s.run().status.phase, Phase::kReconciling) << "nothing that anybody needs is missing";

  s.add_place({3, 0});
  s.add_place({3, 1});
  EXPECT_THAT(words(s.run()), Each(StartsWith("introduce 3-")));
  EXPECT_EQ(s.run().steps.size(), 2u);

  s.refresh_views();
  const std::string replicate = "make 3-1 (" + s.id({3, 1}).str().substr(0, 8) + ") a replica of 3-0";
  EXPECT_THAT(words(s.run()), ElementsAre(StartsWith(replicate)));
  s.node({3, 1}).role = Role::kReplica;
  s.node({3, 1}).primary = s.id({3, 0});
  s.refresh_views();
  EXPECT_THAT(words(s.run()), IsEmpty()) << "it is not in sync yet";
  EXPECT_THAT(condition(s.run(), "Progressing").message, HasSubstr("0 of 1 replicas"));
  s.node({3, 1}).in_sync = true;
  const auto moves = moves_of(s.run());
  ASSERT_EQ(moves.size(), 1u) << "one target takes from one source at a time";
  EXPECT_EQ(moves[0].target, (NodeAt{{3, 0}, s.id({3, 0})}));
  EXPECT_EQ(condition(s.run(), "Ready").status, ConditionStatus::kTrue);
}

TEST(ScaleOut, NoSlotsMoveToAShardWithAPodThatIsGoing) {
  for (const int ordinal : {0, 1}) {
    Scene s = growing(1, 2);
    ASSERT_THAT(moves_of(s.run()), Not(IsEmpty()));
    s.instance({1, ordinal}).end_is_ordered = true;
    EXPECT_THAT(s.run().steps, IsEmpty()) << ordinal;
  }
}

// The lost node owns all slots in the views of the others. No member has a slot, so no member has one to give.
TEST(ScaleOut, DoesNotEndWhileAReplacedNodeOwnsTheSlots) {
  Scene s = growing(1, 2, 0);
  s.remember();
  ASSERT_EQ(s.desired.status.shards, 1);

  s.replace({0, 0}, 9);
  s.prove_end({0, 0}, Evidence::kProcessReaped);
  peers_of(s.node({0, 0})) = {s.view_of({1, 0}), s.view({1, 0}, {0, 0})};
  peers_of(s.node({1, 0})).push_back(s.view_of({0, 0}));
  s.seen_failed({0, 0});
  for (int round = 0; round < 3; ++round) {
    s.remember();
    EXPECT_EQ(s.desired.status.shards, 1) << "the new shard has no slots in round " << round;
  }

  s.forgotten({0, 0});
  s.node({0, 0}).slots = {shard_range(0, 1)};
  s.refresh_views();
  divide(s);
  EXPECT_THAT(sizes_of(s), ElementsAre(8192, 8192));
  EXPECT_EQ(s.desired.status.shards, 2);
}

TEST(ScaleOut, MovesTheFewestAndEndsEven) {
  for (const auto& [from, to] : std::vector<std::pair<int, int>>{{1, 2}, {3, 4}, {3, 5}, {2, 7}}) {
    Scene s = growing(from, to);
    const size_t moved = divide(s);
    const auto sizes = sizes_of(s);
    ASSERT_EQ(sizes.size(), static_cast<size_t>(to));
    EXPECT_LE(*std::ranges::max_element(sizes) - *std::ranges::min_element(sizes), 1u);
    size_t least = 0;
    for (int shard = from; shard < to; ++shard) least += set_of(s.node({shard, 0}).slots).size();
    EXPECT_EQ(moved, least) << from << " to " << to << ": no slot moved that did not have to";
    EXPECT_EQ(s.desired.status.shards, to);
    EXPECT_EQ(s.run().status.phase, Phase::kReady);
    EXPECT_THAT(s.run().steps, IsEmpty());
  }
}

TEST(ScaleOut, SmallOrdersLeaveFewRanges) {
  const auto ranges_after_dividing = [](Scene& s) {
    for (auto& [place, node] : s.observed.nodes) node.used_memory = uint64_t{2} << 30;
    divide(s);
    size_t ranges = 0;
    for (const auto& [place, node] : s.observed.nodes) ranges += node.slots.size();
    return ranges;
  };
  Scene three = growing(1, 3);
  EXPECT_EQ(ranges_after_dividing(three), 3u);
  Scene five = growing(3, 5);
  EXPECT_LE(ranges_after_dividing(five), 9u) << "one for each giver, and for each giver and taker";
}

TEST(ScaleOut, NobodyTakesPartInTwoMigrations) {
  Scene s = growing(4, 7);
  const auto moves = moves_of(s.run());
  EXPECT_EQ(moves.size(), 3u) << "as many as there are targets";
  std::map<NodeId, int> parts;
  for (const MoveSlots& move : moves) {
    ++parts[move.at.node];
    ++parts[move.target.node];
  }
  for (const auto& [node, count] : parts) EXPECT_EQ(count, 1);
  // The first one runs: its nodes get no other order, the rest does.
  s.node(moves[0].at.place).migration =
      Migration{.id = moves[0].id, .target = moves[0].target.node, .slots_total = 512};
  for (const MoveSlots& move : moves_of(s.run())) {
    EXPECT_NE(move.at.node, moves[0].at.node);
    EXPECT_NE(move.target.node, moves[0].target.node);
  }
  EXPECT_EQ(moves_of(s.run()).size(), 2u);
}

TEST(ScaleOut, AnOrderIsSmallAlsoWhereSlotsAreLarge) {
  Scene s = growing(1, 2);
  EXPECT_EQ(set_of(moves_of(s.run())[0].slots).size(), 8192u);
  s.node({0, 0}).used_memory = uint64_t{16384} << 20;  // 1 MiB for each slot
  EXPECT_EQ(set_of(moves_of(s.run())[0].slots).size(), 256u);
  s.node({0, 0}).used_memory = uint64_t{16384} << 30;
  EXPECT_EQ(set_of(moves_of(s.run())[0].slots).size(), 1u);
}

TEST(ScaleOut, AnOrderHasOneNameUntilItWasCarriedOut) {
  Scene s = growing(1, 2);
  const std::string id = moves_of(s.run())[0].id;
  EXPECT_EQ(id.size(), 16u);
  EXPECT_EQ(moves_of(s.run())[0].id, id);
  // It broke off before the first slot: the same slots again are another migration.
  s.node({0, 0}).migration = Migration{.id = id, .target = s.id({1, 0}), .state = Migration::State::kRolledBack};
  EXPECT_NE(moves_of(s.run())[0].id, id);
}

TEST(ScaleOut, WhatHoldsSlotsBack) {
  struct Case {
    const char* message;
    bool blocked;
    std::function<void(Scene&)> spoil;
  };
  const std::vector<Case> cases = {
      {"does not answer (gone", true, [](Scene& s) { s.kill({3, 1}); }},
      {"does not answer (running)", false, [](Scene& s) { s.silence({3, 1}); }},
      {"does not answer", true, [](Scene& s) { s.kill({3, 0}); }},
      {"is loading", false, [](Scene& s) { s.node({3, 0}).loading = true; }},
      {"do not know each other", false,
       [](Scene& s) {
         std::erase_if(peers_of(s.node({1, 0})), [&](const PeerView& p) { return p.id == s.id({3, 0}); });
       }},
  };
  for (const Case& c : cases) {
    Scene s = growing(3, 4);
    ASSERT_FALSE(moves_of(s.run()).empty());
    c.spoil(s);
    const Plan plan = s.run();
    EXPECT_THAT(moves_of(plan), IsEmpty()) << c.message;
    EXPECT_THAT(condition(plan, "Progressing").message, HasSubstr(c.message));
    EXPECT_EQ(condition(plan, "ScaleOutBlocked").status == ConditionStatus::kTrue, c.blocked) << c.message;
    EXPECT_EQ(condition(plan, "Ready").status, ConditionStatus::kTrue) << c.message;
  }
}

TEST(ScaleOut, WithoutReplicas) {
  Scene s = growing(2, 3, /*replicas=*/0);
  EXPECT_EQ(moves_of(s.run()).size(), 1u);
}

TEST(ScaleOut, TheFirstStatusOfThisReleaseMeansTheSame) {
  // Four primaries were asked for when that was refused; the status says that three hold the slots.
  Scene s = growing(3, 4);
  s.desired.status.moves.reset();
  EXPECT_EQ(s.desired.status.shards, 3);
  EXPECT_FALSE(moves_of(s.run()).empty());
  // And where nothing else is asked for, nothing happens.
  Scene same(3, 1);
  same.formed();
  EXPECT_THAT(words(same.run()), IsEmpty());
}

TEST(ScaleIn, SlotsGoToTheOthersEvenlyAndTheHighestShardIsEmptiedFirst) {
  Scene s = shrinking(5, 3);
  const auto first = moves_of(s.run());
  ASSERT_EQ(first.size(), 2u);
  EXPECT_EQ(first[0].at.place, (InstanceId{4, 0}));
  EXPECT_EQ(first[1].at.place, (InstanceId{3, 0}));
  EXPECT_EQ(condition(s.run(), "Progressing").reason, "ScalingIn");
  const size_t leaving = set_of(s.node({3, 0}).slots).size() + set_of(s.node({4, 0}).slots).size();
  EXPECT_EQ(divide(s), leaving);
  const auto sizes = sizes_of(s);
  ASSERT_EQ(sizes.size(), 3u);
  EXPECT_LE(*std::ranges::max_element(sizes) - *std::ranges::min_element(sizes), 1u);
}

TEST(ScaleIn, ReplicasAreForgottenBeforeWhomTheyFollowAndPlacesGoLast) {
  Scene s = shrinking(4, 3);
  divide(s);
  const auto forget = [&](InstanceId who) { return "forget " + s.id(who).str().substr(0, 8) + " at "; };
  EXPECT_THAT(words(s.run()), Each(StartsWith(forget({3, 1}))));
  EXPECT_EQ(s.run().steps.size(), 6u) << "not its primary, which goes too";
  for (auto& [place, node] : s.observed.nodes) {
    if (place.shard != 3) std::erase_if(peers_of(node), [&](const PeerView& p) { return p.id == s.id({3, 1}); });
  }
  EXPECT_THAT(words(s.run()), Each(StartsWith(forget({3, 0}))));
  EXPECT_EQ(s.run().steps.size(), 6u) << "not the replica that follows it";
  for (auto& [place, node] : s.observed.nodes) {
    if (place == InstanceId{3, 1}) continue;
    std::erase_if(peers_of(node), [&](const PeerView& p) { return p.id == s.id({3, 0}); });
  }
  EXPECT_THAT(words(s.run()), ElementsAre("remove shard 3"));
  s.remember();
  s.remove_place({3, 0});
  s.remove_place({3, 1});
  s.observed.world.left_storage = {{.id = "disk-3-0", .place = {3, 0}, .state = StorageState::kPresent},
                                   {.id = "disk-3-1", .place = {3, 1}, .state = StorageState::kPresent}};
  EXPECT_THAT(words(s.run()),
              ElementsAre(HasSubstr("release storage disk-3-0"), HasSubstr("release storage disk-3-1")));
  s.observed.world.left_storage.clear();
  s.remember();
  EXPECT_EQ(s.run().status.phase, Phase::kReady);
  EXPECT_EQ(s.run().status.nodes.size(), 6u);
}

TEST(ScaleIn, AForgottenNodeThatSetsKeysAsideBecomesAMemberAgain) {
  Scene s = shrinking(4, 3);
  divide(s);
  for (auto& [place, node] : s.observed.nodes) {
    if (place.shard != 3) std::erase_if(peers_of(node), [&](const PeerView& p) { return p.id == s.id({3, 1}); });
  }
  s.node({3, 1}).set_aside = {{.path = "copy-1.rdb"}};
  const Plan plan = s.run();
  EXPECT_EQ(condition(plan, "ScaleInBlocked").reason, "KeysSetAside");
  EXPECT_THAT(words(plan), ElementsAre(StartsWith("introduce 3-1 "), "hold KeysSetAside"));
}

TEST(ScaleIn, AForgottenNodeThatBecameThePrimaryOfAMemberIsIntroducedAgain) {
  Scene s = shrinking(4, 3);
  divide(s);
  for (auto& [place, node] : s.observed.nodes) {
    if (place.shard != 3) std::erase_if(peers_of(node), [&](const PeerView& p) { return p.id == s.id({3, 0}); });
  }
  EXPECT_THAT(words(s.run()), Contains(StartsWith("introduce 3-0 ")));
}

TEST(ScaleIn, ALeavingPrimaryWithoutSlotsTakesSomeSoThatItCanHandItsRoleOver) {
  Scene s = growing(3, 4, 2);
  s.desired.spec.replicas_per_primary = 1;
  for (int ordinal = 0; ordinal < 3; ++ordinal) {
    NodeStatus& node = s.node({3, ordinal});
    node.role = ordinal == 2 ? Role::kPrimary : Role::kReplica;
    node.primary = ordinal == 2 ? NodeId() : s.id({3, 2});
  }
  s.refresh_views();
  const std::vector<MoveSlots> moves = moves_of(s.run());
  ASSERT_FALSE(moves.empty());
  EXPECT_EQ(moves[0].target.place, (InstanceId{3, 2}));
}

TEST(ScaleIn, NoShardIsRemovedOnAGuess) {
  struct Case {
    const char* reason;
    std::function<void(Scene&)> spoil;
  };
  const std::vector<Case> cases = {
      {"NodeSilent", [](Scene& s) { s.silence({3, 0}); }},
      {"NodeSilent", [](Scene& s) { s.silence({0, 1}); }},
      {"HoldsKeys", [](Scene& s) { s.node({3, 0}).keys = 1; }},
      {"KeysSetAside", [](Scene& s) { s.node({3, 1}).set_aside = {{.path = "slots-1.rdb"}}; }},
      {"NoSyncedReplica",
       [](Scene& s) {
         s.node({3, 1}).primary = s.id({0, 0});
         s.node({0, 1}).in_sync = false;
       }},
      {"ViewsDiffer", [](Scene& s) { s.view({1, 1}, {3, 0}).slots = {{Slot(7), Slot(7)}}; }},
      {"SlotsMove", [](Scene& s) { s.node({3, 0}).importing = {{Slot(7), Slot(7)}}; }},
      {"SlotsMove",
       [](Scene& s) { s.node({1, 0}).migration = Migration{.id = "m", .target = s.id({3, 0}), .slots_total = 5}; }},
  };
  for (const Case& c : cases) {
    Scene s = shrinking(4, 3);
    divide(s);
    c.spoil(s);
    const Plan plan = s.run();
    for (const Step& step : plan.steps) EXPECT_FALSE(irreversible(step)) << c.reason << ": " << describe(step);
    EXPECT_EQ(condition(plan, "ScaleInBlocked").reason, c.reason);
  }
  Scene s = shrinking(4, 3);
  divide(s);
  s.observed.world.complete = false;
  EXPECT_THAT(words(s.run()), IsEmpty());
}

TEST(ScaleIn, IsRefusedWhenTheRestCannotHoldTheKeys) {
  Scene s = shrinking(4, 2);
  s.desired.spec.config["maxmemory"] = "100mb";
  const auto give_nodes = [&](const NodeMemory& memory) {
    for (auto& [place, node] : s.observed.nodes) node.memory = memory;
  };
  give_nodes({.maxmemory = uint64_t{100} << 20});
  for (auto& [place, node] : s.observed.nodes) node.used_memory = uint64_t{50} << 20;
  Plan plan = s.run();
  EXPECT_THAT(moves_of(plan), IsEmpty());
  EXPECT_EQ(condition(plan, "ScaleInBlocked").reason, "NotEnoughMemory");
  EXPECT_THAT(condition(plan, "ScaleInBlocked").message, HasSubstr("would hold 100.0 MiB: 50.0 MiB of its own"));
  EXPECT_THAT(condition(plan, "ScaleInBlocked").message, HasSubstr("may fill 90.0 MiB"));
  EXPECT_EQ(condition(plan, "Ready").status, ConditionStatus::kTrue);
  // Three of them could.
  s.desired.spec.primaries = 3;
  EXPECT_FALSE(moves_of(s.run()).empty());
  // A cache makes room by itself.
  s.desired.spec.primaries = 2;
  s.desired.spec.config["maxmemory-policy"] = "allkeys-lru";
  give_nodes({.maxmemory = uint64_t{100} << 20, .evicts_any_key = true});
  EXPECT_FALSE(moves_of(s.run()).empty());
  // A limit of the container counts three quarters.
  s.desired.spec.config.clear();
  s.desired.spec.resources.limits.memory = "100Mi";
  EXPECT_THAT(condition(s.run(), "ScaleInBlocked").message, HasSubstr("maxmemory 75.0 MiB"));
}

// The node says that it holds `mib`, all in the last of its slots, under a maxmemory of 100 MiB.
void hold_in_one_slot(Scene& s, InstanceId place, uint64_t mib) {
  NodeStatus& node = s.node(place);
  node.used_memory = mib << 20;
  node.memory = NodeMemory{.maxmemory = uint64_t{100} << 20};
  node.memory.slot_bytes.resize(set_of(node.slots).size());
  if (!node.slots.empty()) node.memory.slot_bytes.back() = node.used_memory;
}

TEST(ScaleIn, IsJudgedByEachNodesOwnDataAndLimit) {
  int refused = 0;
  for (const int full : {0, 1}) {
    Scene s = shrinking(3, 2);
    hold_in_one_slot(s, {full, 0}, 75);
    hold_in_one_slot(s, {1 - full, 0}, 0);
    hold_in_one_slot(s, {2, 0}, 50);
    const Plan plan = s.run();
    if (moves_of(plan).empty()) {
      ++refused;
      EXPECT_THAT(condition(plan, "ScaleInBlocked").message, HasSubstr("would hold 125.0 MiB"));
      continue;
    }
    // The slot goes to the empty shard. Its replica must hold it too.
    s.node({1 - full, 1}).memory = NodeMemory{.limit = uint64_t{80} << 20};
    EXPECT_THAT(moves_of(s.run()), IsEmpty());
    EXPECT_THAT(condition(s.run(), "ScaleInBlocked").message,
                HasSubstr("38.0 MiB (maxmemory 0, memory limit 80.0 MiB)"));
  }
  EXPECT_EQ(refused, 1);
}

TEST(ScaleIn, CountsNoRoomThatOnlyTheSpecHas) {
  Scene s = shrinking(2, 1);
  hold_in_one_slot(s, {0, 0}, 60);
  hold_in_one_slot(s, {1, 0}, 60);
  s.desired.spec.config = {{"maxmemory-policy", "allkeys-lru"}};
  s.desired.spec.resources.limits.memory = "2Gi";
  const Plan plan = s.run();
  EXPECT_THAT(moves_of(plan), IsEmpty());
  EXPECT_THAT(words(plan), Contains(StartsWith("restart"))) << "the rollout brings the room";
}

TEST(ScaleOut, OrdersNoMoveThatItsTargetCannotHold) {
  Scene s = growing(1, 2);
  hold_in_one_slot(s, {0, 0}, 95);
  hold_in_one_slot(s, {1, 0}, 0);
  EXPECT_FALSE(moves_of(s.run()).empty()) << "a full cluster must be able to grow";
  s.node({1, 0}).memory.maxmemory = uint64_t{50} << 20;
  EXPECT_THAT(moves_of(s.run()), IsEmpty());
  EXPECT_EQ(condition(s.run(), "ScaleOutBlocked").reason, "NotEnoughMemory");
}

// Each slot of this node holds `bytes`.
void hold_in_each_slot(Scene& s, InstanceId place, uint64_t bytes) {
  NodeStatus& node = s.node(place);
  node.memory = NodeMemory{.slot_bytes = std::vector<uint64_t>(set_of(node.slots).size(), bytes)};
  node.used_memory = bytes * node.memory.slot_bytes.size();
}

TEST(Orders, AreBoundedByBytesRateAndRoom) {
  Scene s = growing(1, 2);
  const auto ordered = [&] { return set_of(moves_of(s.run()).at(0).slots).size(); };
  hold_in_each_slot(s, {0, 0}, 0);
  hold_in_each_slot(s, {1, 0}, 0);
  EXPECT_EQ(ordered(), 8192U);
  hold_in_each_slot(s, {0, 0}, uint64_t{1} << 20);
  EXPECT_EQ(ordered(), 256U);
  s.desired.spec.slot_moves.bytes_per_second = "2Mi";
  EXPECT_EQ(ordered(), 20U);
  s.node({1, 0}).persistence = "snapshot";
  EXPECT_EQ(ordered(), 8192U) << "each switch costs a whole snapshot";
  s.node({1, 0}).memory.maxmemory = uint64_t{1000} << 20;
  EXPECT_EQ(ordered(), 1000U);
}

TEST(Orders, AreCancelledOnlyWhereTheyAreOurs) {
  Scene s = growing(1, 2);
  const Plan first = s.run();
  s.desired.status = first.status;
  NodeStatus& source = s.node({0, 0});
  source.migration = Migration{.id = moves_of(first)[0].id, .target = s.id({1, 0}), .slots_total = 512};
  s.desired.spec.primaries = 1;
  ++s.desired.generation;
  EXPECT_THAT(words(s.run()), Contains(StartsWith("cancel move " + source.migration->id)));
  source.migration->id = "by-hand";
  EXPECT_THAT(s.run().steps, IsEmpty());
}

TEST(Orders, AFailedRebalanceHasAConditionWithOneShortLine) {
  Scene s(2, 1);
  s.formed();
  s.node({0, 0}).slots = {{Slot(0), Slot(9999)}};
  s.node({1, 0}).slots = {{Slot(10000), Slot(16383)}};
  s.refresh_views();
  s.desired.rebalance = "1";
  const Plan first = s.run();
  s.desired.status = first.status;
  s.desired.status.moves->expected_end = s.now + Millis(1000);
  s.node({0, 0}).migration = Migration{.id = moves_of(first)[0].id,
                                       .target = s.id({1, 0}),
                                       .state = Migration::State::kRolledBack,
                                       .reason = "key \"\x1b[2J\n\xff{}" + std::string(50'000, 'k')};
  const Plan plan = s.run();
  EXPECT_THAT(plan.steps, IsEmpty());
  EXPECT_THAT(condition(plan, "RebalanceBlocked").message, HasSubstr("failed once: key \"\\x1b[2J\\x0a\\xff{}kk"));
  EXPECT_LT(condition(plan, "RebalanceBlocked").message.size(), 600U);
  EXPECT_EQ(plan.status.moves->expected_end, std::nullopt);
}

TEST(Orders, APrimaryInASurplusPlaceHandsOverAfterALongWait) {
  Scene s = growing(1, 2);
  s.fail_over({0, 1});
  s.node({0, 1}).slots = {shard_range(0, 1)};
  s.refresh_views();
  s.node({0, 1}).migration = Migration{.id = "m", .target = s.id({1, 0}), .slots_total = 5, .waits_for = "a replica"};
  s.desired.spec.replicas_per_primary = 0;
  s.remember();
  const auto hand_over = Contains(HasSubstr("take the primary's role"));
  EXPECT_THAT(words(s.run()), Not(hand_over));
  s.now += std::chrono::minutes(1);
  EXPECT_THAT(words(s.run()), hand_over);
}

TEST(ByMemory, MovesOnlyWhenAskedAndWritesNoStatusForChangingData) {
  Scene s(2, 1);
  s.formed();
  hold_in_each_slot(s, {0, 0}, 30'000);
  hold_in_each_slot(s, {1, 0}, 10'000);
  s.desired.spec.slot_moves.balance_by = BalanceBy::kMemory;
  EXPECT_THAT(words(s.run()), IsEmpty());
  s.desired.rebalance = "1";
  const Plan first = s.run();
  const MoveSlots move = moves_of(first).at(0);
  EXPECT_EQ(move.slots, (std::vector<SlotRange>{{Slot(5485), Slot(8191)}}));
  s.desired.status = first.status;
  s.node({0, 0}).migration = Migration{.id = move.id, .target = move.target.node, .slots_total = 2707};
  hold_in_each_slot(s, {0, 0}, 31'000);
  EXPECT_EQ(s.run().status, first.status);

  carry_out(s, first);
  hold_in_each_slot(s, {0, 0}, 1);
  hold_in_each_slot(s, {1, 0}, 10'000);
  EXPECT_THAT(words(s.run()), IsEmpty()) << "no slot goes back in one rebalance";
  EXPECT_EQ(s.run().status.rebalanced, "1");
}

TEST(ByMemory, WaitsForASilentPrimary) {
  Scene s = growing(2, 3);
  s.desired.spec.slot_moves.balance_by = BalanceBy::kMemory;
  s.silence({1, 0});
  const Plan plan = s.run();
  EXPECT_THAT(moves_of(plan), IsEmpty());
  EXPECT_EQ(condition(plan, "ScaleOutBlocked").reason, "NodeSilent");
  EXPECT_EQ(plan.status.shards, 2);
}

TEST(ChangeOfMind, PlansFromWhatIs) {
  Scene s = growing(3, 5);
  for (int i = 0; i < 4; ++i) {
    const Plan plan = s.run();
    s.desired.status = plan.status;
    carry_out(s, plan);
  }
  const size_t arrived = set_of(s.node({3, 0}).slots).size() + set_of(s.node({4, 0}).slots).size();
  ASSERT_GT(arrived, 0u);
  s.desired.spec.primaries = 3;
  EXPECT_EQ(divide(s), arrived) << "just what had moved goes back";
  EXPECT_EQ(sizes_of(s).size(), 3u);
  EXPECT_EQ(s.desired.status.shards, 3);
}

TEST(ChangeOfMind, AShardWhoseNodesWentElsewhereIsMadeAnew) {
  Scene s = shrinking(5, 3);
  divide(s);
  // Its drained nodes follow the primary that got their last slot.
  for (const InstanceId place : {InstanceId{3, 0}, InstanceId{3, 1}}) {
    s.node(place).role = Role::kReplica;
    s.node(place).primary = s.id({0, 0});
  }
  s.refresh_views();
  s.remember();
  s.desired.spec.primaries = 5;
  const auto forget = [&](InstanceId who) { return "forget " + s.id(who).str().substr(0, 8); };
  EXPECT_THAT(words(s.run()), Contains(StartsWith(forget({3, 1}))));
  EXPECT_THAT(words(s.run()), Contains(StartsWith(forget({3, 0}))));
  EXPECT_THAT(words(s.run()), Not(Contains(StartsWith(forget({4, 0}))))) << "that one is an empty primary still";
  s.forgotten({3, 0});
  s.forgotten({3, 1});
  EXPECT_THAT(words(s.run()), Contains("remove instance 3-1"));
  s.remember();
  s.remove_place({3, 1});
  s.observed.world.left_storage = {{.id = "disk-3-1", .place = {3, 1}, .state = StorageState::kPresent}};
  EXPECT_THAT(words(s.run()), Contains("remove instance 3-0"));
  EXPECT_THAT(words(s.run()), Not(Contains(HasSubstr("instances in shard 3")))) << "not with what is left of it";
  s.remember();
  s.remove_place({3, 0});
  EXPECT_THAT(words(s.run()), Contains(HasSubstr("release storage disk-3-1")));
  s.observed.world.left_storage.clear();
  EXPECT_THAT(words(s.run()), Contains(HasSubstr("have 2 instances in shard 3")));
}

TEST(Uneven, IsLeftAloneUntilABalanceIsAskedFor) {
  Scene s(3, 1);
  s.formed();
  s.node({0, 0}).slots = {{Slot(0), Slot(9999)}};
  s.node({1, 0}).slots = {{Slot(10000), Slot(10921)}};
  s.refresh_views();
  s.remember();
  EXPECT_THAT(words(s.run()), IsEmpty());
  EXPECT_EQ(s.run().status.phase, Phase::kReady);
  s.desired.rebalance = "monday";
  EXPECT_EQ(condition(s.run(), "Progressing").reason, "Rebalancing");
  EXPECT_EQ(divide(s), 10000u - 5461u);
  EXPECT_EQ(s.desired.status.rebalanced, "monday");
  // Once.
  s.node({0, 0}).slots = {{Slot(0), Slot(99)}};
  s.node({1, 0}).slots = {{Slot(100), Slot(10921)}};
  s.node({2, 0}).slots = {{Slot(10922), Slot(16383)}};
  s.refresh_views();
  EXPECT_THAT(words(s.run()), IsEmpty());
  s.desired.rebalance.clear();
  EXPECT_THAT(words(s.run()), IsEmpty());
}

TEST(OpenSlots, AreFinishedFirstWhereTheyWereGoing) {
  Scene s = growing(3, 5);
  s.node({4, 0}).importing = {{Slot(100), Slot(102)}};
  s.refresh_views();
  const auto moves = moves_of(s.run());
  ASSERT_FALSE(moves.empty());
  EXPECT_EQ(moves[0].at.place, (InstanceId{0, 0}));
  EXPECT_EQ(moves[0].target.place, (InstanceId{4, 0}));
  EXPECT_EQ(moves[0].slots, (std::vector<SlotRange>{{Slot(100), Slot(102)}}));
  // Its source died: the one that took over gives them.
  s.fail_over({0, 1});
  s.node({0, 1}).slots = {shard_range(0, 3)};
  s.refresh_views();
  const auto again = moves_of(s.run());
  ASSERT_FALSE(again.empty());
  EXPECT_EQ(again[0].at.place, (InstanceId{0, 1}));
  EXPECT_EQ(again[0].slots, moves[0].slots);
  // Nobody asked for another division: an administrator may be at it.
  Scene t(3, 1);
  t.formed();
  t.node({1, 0}).importing = {{Slot(1), Slot(1)}};
  EXPECT_THAT(words(t.run()), IsEmpty());
}

TEST(Moves, AreNotTakenForSlotsWithoutOwnerOrForDisagreement) {
  Scene s = growing(3, 4);
  s.remember();
  const Plan before = s.run();
  const MoveSlots move = moves_of(before)[0];
  // The target answered before the slots arrived, the source after they had left.
  NodeStatus& source = s.node(move.at.place);
  SlotSet left = set_of(source.slots);
  left -= set_of(move.slots);
  source.slots = left.ranges();
  source.migration = Migration{.id = move.id, .target = move.target.node, .state = Migration::State::kDone};
  s.view(move.at.place, move.target.place).slots = move.slots;
  const Plan plan = s.run();
  EXPECT_EQ(condition(plan, "SlotsAssigned").status, ConditionStatus::kTrue);
  EXPECT_EQ(condition(plan, "Ready").status, ConditionStatus::kTrue) << condition(plan, "Ready").message;
  for (const Step& step : plan.steps) EXPECT_FALSE(std::holds_alternative<AssignSlots>(step));
}

TEST(Moves, TheStatusTellsHowFarAndUntilWhen) {
  Scene s = growing(1, 2);
  Plan plan = s.run();
  ASSERT_TRUE(plan.status.moves);
  EXPECT_EQ(plan.status.moves->slots_left, 8192);
  EXPECT_EQ(plan.status.moves->slots_total, 8192);
  EXPECT_EQ(plan.status.moves->began, s.now);
  EXPECT_EQ(plan.status.moves->expected_end, std::nullopt);
  s.desired.status = plan.status;
  const UnixMillis began = s.now;
  s.now += Millis(1000);
  EXPECT_EQ(s.run().status.moves, plan.status.moves) << "nothing new is nothing to write";
  s.node({0, 0}).used_memory = uint64_t{2} << 30;  // an order takes an eighth of that
  carry_out(s, s.run());
  plan = s.run();
  EXPECT_EQ(plan.status.moves->slots_left, 8192 - 2048);
  EXPECT_EQ(plan.status.moves->began, began);
  EXPECT_EQ(plan.status.moves->expected_end, s.now + Millis(3000));
  s.desired.status = plan.status;
  s.now += Millis(3001);
  EXPECT_EQ(s.run().status.moves->expected_end, std::nullopt) << "it has passed";
  divide(s);
  EXPECT_EQ(s.run().status.moves, std::nullopt);
}

}  // namespace
}  // namespace guccho::ops
