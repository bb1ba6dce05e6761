// The text of a history and of an epoch record.
#include "node/timelines/history_text.h"

#include <gtest/gtest.h>

namespace guccho::timelines {
namespace {

TEST(HistoryText, TheLongestOneFitsAnAnnotationOfAnAof) {
  constexpr size_t kRestOfMark = 256;
  constexpr int64_t kFar = INT64_MAX / 2;
  TimelineHistory longest{.root = TimelineName(UINT64_MAX), .epoch = ConfigEpoch(UINT64_MAX)};
  for (uint64_t i = 0; i < 20; ++i)
    longest.branch(TimelineName(UINT64_MAX - i), ReplOffset(kFar + static_cast<int64_t>(i)));
  longest.last_write = longest.end;
  EXPECT_LT(print_history(longest).size() + kRestOfMark, 1024U);
  EXPECT_EQ(parse_history(print_history(longest)), longest);
}

TEST(HistoryText, DamageGivesAnUnknownHistory) {
  ASSERT_TRUE(parse_history("a:1:5:9:a@0,b@7").is_known());
  for (const char* text : {"", "-", "a:1:5:9", "a:1:5:9:", "a:1:5:9:a", "a:1:5:9:a@", "a:1:5:9:a@0,", "a:1:5:9:a@7,b@0",
                           "a:1:10:9:a@0", "a:1:-5:9:a@0", "a:1:5:9:0@0", "a:1:5:9:a@-1", "x:1:5:9:a@0", "a:1:5:9:a@0 ",
                           "a:1:5:99999999999999999999:a@0"}) {
    EXPECT_EQ(parse_history(text), TimelineHistory()) << text;
  }
}

TEST(EpochRecord, RaisesTheEpochAndGivesOnlyAMissingRoot) {
  const EpochRecord record{ConfigEpoch(7), TimelineName(0xb)};
  EXPECT_EQ(parse_epoch_record(print_epoch_record(record)), record);
  EXPECT_EQ(parse_epoch_record("guccho-epoch:7"), std::nullopt);
  EXPECT_EQ(parse_epoch_record("12345"), std::nullopt);

  TimelineHistory later = parse_history("a:9:5:9:a@0");
  EXPECT_FALSE(record.is_news_to(later));
  record.apply_to(later);
  EXPECT_EQ(print_history(later), "a:9:5:9:a@0");

  TimelineHistory old = parse_history("0:0:5:9:a@0");
  EXPECT_TRUE(record.is_news_to(old));
  record.apply_to(old);
  EXPECT_EQ(print_history(old), "b:7:5:9:a@0");
}

}  // namespace
}  // namespace guccho::timelines
