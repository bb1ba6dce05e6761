// When a source's data may replace the copy.
#include <gtest/gtest.h>

#include "operator/transfer/import/admission.h"

namespace guccho::transfer {
namespace {

constexpr UnixMillis kLongAgo{Millis(1000)};
constexpr UnixMillis kLastSeen{Millis(50'000)};

HeldCopy copy_of_1000() {
  const Checkpoint at{
      .position = {"h", 900}, .last_write = 800, .settled_write = 500, .node = "a", .process = "p", .seen = kLastSeen};
  return {.keys = 1000, .checkpoints = {{all_slots(), at}}};
}

bool replaces_copy(const SourceState& source, uint64_t keys = 1000) {
  return !find_rewind(copy_of_1000(), source, OfferedKeys{keys, keys});
}

TEST(Rewind, ASourceWithEveryWriteMayHaveDeletedAllKeys) {
  EXPECT_TRUE(replaces_copy({.node = "a", .position = {"h", 5000}}, 0));
  EXPECT_TRUE(replaces_copy({.node = "a", .position = {"i", 5000}, .fork = {"h", 800}}, 0));
}

TEST(Rewind, ARestartMustShowEveryWriteHoweverManyKeysItHas) {
  EXPECT_FALSE(replaces_copy({.node = "a", .position = {"h", 799}}));
  EXPECT_FALSE(replaces_copy({.node = "a", .position = {"i", 5000}, .fork = {"h", 799}}, 2000));
  EXPECT_FALSE(replaces_copy({.node = "a", .position = {"i", 5000}}, 2000));
  EXPECT_FALSE(replaces_copy({.node = "b", .position = {"i", 5000}, .owners = {"b"}}));
}

TEST(Rewind, AFailoverMayLoseOnlyRecentWrites) {
  SourceState promoted{.node = "b", .started_by = kLongAgo, .position = {"i", 600}, .fork = {"h", 500}};
  EXPECT_TRUE(replaces_copy(promoted));
  EXPECT_FALSE(replaces_copy(promoted, 400));
  promoted.fork.offset = 499;
  EXPECT_FALSE(replaces_copy(promoted));
}

TEST(Rewind, AReshardOrAFreedBacklogIsJudgedByItsKeys) {
  for (const SourceState& source : {SourceState{.node = "b", .position = {"i", 1}, .owners = {"a", "b"}},
                                    SourceState{.node = "a", .process = "p", .position = {"i", 900}}}) {
    EXPECT_TRUE(replaces_copy(source, 600));
    EXPECT_FALSE(replaces_copy(source, 400));
  }
  EXPECT_FALSE(replaces_copy({.node = "a", .process = "p", .is_replica = true, .position = {"i", 900}}));
}

TEST(Rewind, WithoutCheckpointsTheKeysDecide) {
  EXPECT_FALSE(find_rewind({.keys = 0}, {}, OfferedKeys{0, 0}));
  EXPECT_FALSE(find_rewind({.keys = 50}, {}, OfferedKeys{1, 1}));
  EXPECT_TRUE(find_rewind({.keys = 1}, {}, OfferedKeys{0, 0}));
  EXPECT_TRUE(find_rewind({.keys = 50, .is_halted = true}, {}, OfferedKeys{49, 49}));
}

TEST(Rewind, ANameCoversOneEvent) {
  SourceState source{.node = "a", .process = "q", .position = {"i", 0}};
  const std::string name = find_rewind(copy_of_1000(), source, std::nullopt)->name;
  source.position = {"j", 70};
  EXPECT_TRUE(is_accepted(*find_rewind(copy_of_1000(), source, OfferedKeys{5, 5}), name));
  HeldCopy later = copy_of_1000();
  later.checkpoints[0].checkpoint.seen += Millis(1);
  EXPECT_FALSE(is_accepted(*find_rewind(later, source, std::nullopt), name));
  source.process = "r";
  EXPECT_FALSE(is_accepted(*find_rewind(copy_of_1000(), source, std::nullopt), name));
}

TEST(Admission, OneRefusalHoldsAllFollowersBack) {
  Admission admission(false, Millis(10));
  admission.note_accepted({"", "r1"});
  admission.offer(*parse_slots("0-9"), std::make_shared<Census>(all_slots()));
  ASSERT_TRUE(admission.miss(*parse_slots("10-19"), "silent", Instant()));
  EXPECT_FALSE(admission.verdict({}));
  admission.refuse(*parse_slots("20-16383"), "b", {"went back", "r2"});
  EXPECT_TRUE(admission.verdict({})->error().text.ends_with("--accept-rewind r1r2"));
}

TEST(Admission, ReplaceNeedsEveryPrimary) {
  Admission admission(true, Millis(10));
  EXPECT_TRUE(admission.miss(all_slots(), "silent", Instant()));
  EXPECT_FALSE(admission.miss(all_slots(), "silent", Instant() + Millis(10)));
  EXPECT_FALSE(admission.verdict({}));
}

}  // namespace
}  // namespace guccho::transfer
