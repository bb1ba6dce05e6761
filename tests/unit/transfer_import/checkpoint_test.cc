// Which checkpoints an import trusts.
#include "operator/transfer/import/checkpoint.h"

#include <gtest/gtest.h>

namespace guccho::transfer {
namespace {

SlotsAt exact_at(std::string_view slots, const char* history, int64_t offset) {
  return {*parse_slots(slots), {.source = 7, .run = 1, .is_exact = true, .position = {history, offset}}};
}

TEST(SlotNotes, AnUpdateIsWholeOrAbsent) {
  commands::SlotNotes notes;
  ASSERT_TRUE(notes.update("0-9 20=a b;5-6=c;9=;"));
  for (const auto* bad : {"1=x", "1=x;2;", "9-1=x;", "16384=x;", "1=\n;"}) EXPECT_FALSE(notes.update(bad)) << bad;
  EXPECT_EQ(notes.str(), "0-4 7-8 20=a b;5-6=c;");
}

TEST(Checkpoint, KeepsItsStoredForm) {
  const std::string text = R"(18446744073709551615 2 1 "abc" 900 5 800 700 "" "def" 1001 1000)";
  EXPECT_EQ(Checkpoint::parse(text + " later")->str(), text);
  EXPECT_EQ(Checkpoint::parse(text)->last_write, 800);
  EXPECT_FALSE(Checkpoint::parse(text.substr(0, text.rfind(' '))));
}

TEST(Checkpoint, ResumesOnlyIfEverySlotIsInTheSourcesStream) {
  const SourceState source{.position = {"new", 500}, .fork = {"old", 200}};
  const auto resumes = [&](const SlotsAt& second) {
    return can_resume({exact_at("0-4", "old", 100), second}, *parse_slots("0-9"), source);
  };
  EXPECT_TRUE(resumes(exact_at("5-9", "old", 200)));
  EXPECT_TRUE(resumes(exact_at("5-9", "new", 300)));
  EXPECT_FALSE(resumes(exact_at("5-9", "old", 201)));
  EXPECT_FALSE(resumes(exact_at("5-9", "other", 100)));
  EXPECT_FALSE(resumes(exact_at("5-8", "old", 100)));
  EXPECT_FALSE(resumes({*parse_slots("5-9"), {.position = {"old", 100}}}));
}

TEST(Checkpoint, StaysExactOnlyAtItsOwnerAndFromThePreviousRun) {
  commands::SlotNotes stored;
  const SlotSet slots = *parse_slots("0-9");
  stored.assign(slots, exact_at("", "h", 100).checkpoint.str());
  const auto adopt = [&](std::string_view owned, uint64_t previous_run, uint64_t source, bool stores) {
    const Shard shard{.slots = *parse_slots(owned)};
    const auto inherited =
        inherit_checkpoints(stored, shard.slots, {.run = previous_run}, {.run = 9, .source = source});
    return checkpoints_in(merge_checkpoints({}, {shard}, {inherited}, stores), slots);
  };
  const SourceState source{.position = {"h", 100}};
  EXPECT_TRUE(can_resume(adopt("0-9", 1, 7, true), slots, source));
  for (const auto& doubted : {adopt("10", 1, 7, true), adopt("0-9", 3, 7, true), adopt("0-9", 1, 7, false)}) {
    EXPECT_FALSE(can_resume(doubted, slots, source));
    EXPECT_EQ(doubted.at(0).checkpoint.position.offset, 100);  // it still shows a rewind
  }
  EXPECT_TRUE(adopt("0-9", 1, 8, true).empty());
  EXPECT_FALSE(can_resume(checkpoints_in(merge_checkpoints(stored, {}, {}, true), slots), slots, source));
}

}  // namespace
}  // namespace guccho::transfer
