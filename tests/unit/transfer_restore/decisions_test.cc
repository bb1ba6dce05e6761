// When a restore may empty a cluster.
#include "operator/transfer/restore/decisions.h"

#include <gtest/gtest.h>

namespace guccho::transfer {
namespace {

constexpr uint64_t kMiB = uint64_t{1} << 20;

Room room_of_64() {
  return {.name = "node", .databases = 16, .maxmemory = 64 * kMiB, .may_exceed_maxmemory = true};
}

TEST(RestoreSteps, AFinishedRestoreIsNotRepeated) {
  EXPECT_EQ(next_restore_step({.replaces = true}, {.keys = 5, .has_all_of_origin = true}), RestoreStep::kOpen);
}

TEST(RestoreSteps, OnePartialShardMeansThatAllAreFilledAgain) {
  const TargetFacts target{.keys = 5, .is_partly_restored = true, .has_all_of_origin = true};
  EXPECT_EQ(next_restore_step({.only_if_empty = true}, target), RestoreStep::kFill);
}

TEST(RestoreSteps, IfEmptyLeavesKeysAlone) {
  EXPECT_EQ(next_restore_step({.only_if_empty = true}, {.keys = 1}), RestoreStep::kLeave);
  EXPECT_EQ(next_restore_step({.only_if_empty = true}, {}), RestoreStep::kFill);
}

TEST(RoomCheck, TheDataOfAFullNodeFits) {
  EXPECT_TRUE(check_room(room_of_64(), {.bytes = 66 * kMiB}));
  EXPECT_TRUE(check_room(room_of_64(), {.bytes = 84 * kMiB, .largest_key = 20 * kMiB}));
  EXPECT_FALSE(check_room(room_of_64(), {.bytes = 72 * kMiB}));
}

TEST(RoomCheck, NothingPassesThatTheNodeWouldRefuse) {
  EXPECT_FALSE(check_room(room_of_64(), {.bytes = 120 * kMiB, .largest_key = 120 * kMiB}));
  Room without_info = room_of_64();
  without_info.may_exceed_maxmemory = false;
  EXPECT_TRUE(check_room(without_info, {.bytes = 60 * kMiB}));
  EXPECT_FALSE(check_room(without_info, {.bytes = 65 * kMiB}));
}

TEST(RoomCheck, AMemoryLimitMustHoldTheCopiesOfTheLongestElement) {
  const Room room{.within_memory_limit = 64 * kMiB};
  EXPECT_TRUE(check_room(room, {.bytes = 60 * kMiB, .largest_key = 30 * kMiB}));
  EXPECT_FALSE(check_room(room, {.bytes = 60 * kMiB, .longest_argument = 3 * kMiB}));
}

TEST(RoomCheck, DatabasesAndArgumentsHaveLimitsToo) {
  const Room room{.databases = 16, .longest_argument = kMiB};
  EXPECT_TRUE(check_room(room, {.bytes = kMiB * kMiB, .longest_argument = kMiB, .databases = 16}));
  EXPECT_FALSE(check_room(room, {.databases = 17}));
  EXPECT_FALSE(check_room(room, {.longest_argument = kMiB + 1}));
}

TEST(RoomCheck, AnAofThatMayNotFitCostsNoKey) {
  EXPECT_TRUE(check_room_to_replace(room_of_64(), {.bytes = kMiB}, kMiB, 1).value());
  EXPECT_FALSE(check_room_to_replace(room_of_64(), {.bytes = kMiB}, 99 * kMiB, 0).value());
  EXPECT_FALSE(check_room_to_replace(room_of_64(), {.bytes = kMiB}, 99 * kMiB, 1).has_value());
  EXPECT_FALSE(check_room_to_replace(room_of_64(), {.bytes = 99 * kMiB}, 0, 0).has_value());
}

TEST(RoomCheck, ACloseCallIsTriedOnlyWithoutKeysToLose) {
  const Room limited{.within_memory_limit = 64 * kMiB, .may_exceed_maxmemory = true};
  EXPECT_FALSE(check_room_to_replace(limited, {.bytes = 65 * kMiB}, 0, 0).value());
  EXPECT_FALSE(check_room_to_replace(limited, {.bytes = 65 * kMiB}, 0, 1).has_value());
  const Room without_info{.maxmemory = 64 * kMiB};
  EXPECT_FALSE(check_room_to_replace(without_info, {.bytes = 63 * kMiB}, 0, 0).value());
  EXPECT_FALSE(check_room_to_replace(without_info, {.bytes = 63 * kMiB}, 0, 1).has_value());
}

TEST(MissingSlots, OnlyAGapBeyondChanceCounts) {
  for (const int keys : {0, 1, 30, 300, 3000, 30'000}) {
    std::vector<bool> used(kSlotCount);
    for (int i = 0; i < keys; ++i) used[key_slot("key:" + std::to_string(i)).value] = true;
    EXPECT_FALSE(missing_slots(SlotSet::where([&](Slot slot) -> bool { return used[slot.value]; })));
    const SlotSet two_of_three = SlotSet::where([&](Slot slot) { return used[slot.value] && slot.value > 5460; });
    EXPECT_EQ(missing_slots(two_of_three).has_value(), keys >= 300);
  }
}

}  // namespace
}  // namespace guccho::transfer
