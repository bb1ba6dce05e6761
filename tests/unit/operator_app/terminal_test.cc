// Text fits into the terminal and cannot control it, and the live table shows the newest events.
#include "operator/app/terminal.h"

#include <gmock/gmock.h>

#include "operator/app/live_table.h"

namespace guccho::ops::app {
namespace {

using testing::Contains;
using testing::Each;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::Le;
using testing::Not;
using testing::SizeIs;

TEST(Printable, EscapesControlsAndKeepsOtherCharacters) {
  EXPECT_EQ(printable("a\x1b[2J\r\n\x7f"), R"(a\x1b[2J\x0d\x0a\x7f)");
  EXPECT_EQ(printable(std::string("\xc2\x9b|\x9b|\xc2|\0", 8)), R"(\xc2\x9b|\x9b|\xc2|\x00)");
  EXPECT_EQ(printable("গুচ্ছ £ é \\x1b"), "গুচ্ছ £ é \\x1b");
}

TEST(Folded, BreaksBetweenWordsAndNeverInACharacter) {
  EXPECT_THAT(folded("", 20), ElementsAre(""));
  EXPECT_THAT(folded("  exactly twenty here and  the rest of the line", 21),
              ElementsAre("  exactly twenty here", "    and  the rest of", "    the line"));
  EXPECT_THAT(folded("  0123456789012345678é", 20), ElementsAre("  012345678901234567", "    8é"));
  EXPECT_THAT(folded("日本語日本語日本語日本語", 21), ElementsAre("日本語日本語日本語日", "    本語"));
  EXPECT_EQ(shortened("ééé", 3), "ééé");
  EXPECT_EQ(shortened("éééé", 3), "éé>");
}

TEST(Shortened, CountsTheColumnsThatATerminalShows) {
  EXPECT_EQ(shortened("€→€", 3), "€→€");
  EXPECT_EQ(shortened("e\u0301e\u0301e\u0301e\u0301", 3), "e\u0301e\u0301>");
  EXPECT_EQ(shortened("🙂🙂", 3), "🙂>");
  EXPECT_EQ(shortened("\x80\xff\x80\xe2", 3), "\x80\xff>");
}

std::vector<Row> many_rows(int count) {
  std::vector<Row> rows;
  for (int shard = 0; shard < count; ++shard) rows.push_back({.place = {shard, 0}, .state = "serving"});
  return rows;
}

TEST(LiveTable, ShowsTheNewestEventWholeHoweverManyNodesThereAre) {
  std::deque<Event> events(20, {.reason = "Older", .message = "an older event"});
  events.push_back({Event::Severity::kWarning, "Failover", std::string(55, 'x') + " took over from demo-0-0", {}});
  for (int nodes = 0; nodes < 40; ++nodes) {
    const auto lines = live_table({}, many_rows(nodes), events, {.columns = 80, .rows = 24});
    EXPECT_THAT(lines, SizeIs(Le(23))) << nodes;
    EXPECT_THAT(lines, Each(SizeIs(Le(80)))) << nodes;
    EXPECT_THAT(lines, Contains("00:00:00 ! Failover: " + std::string(55, 'x'))) << nodes;
    EXPECT_THAT(lines, Contains("    took over from demo-0-0")) << nodes;
    if (nodes <= 11) {
      EXPECT_THAT(lines, Not(Contains(HasSubstr("shows all nodes")))) << nodes;
    }
  }
}

TEST(LiveTable, FitsAnyTerminalAndHasNoControlCharacter) {
  RedisCluster cluster;
  cluster.status.conditions = {{"Degraded", ConditionStatus::kTrue, "Odd", "\n\x1b[2J", {}}};
  const std::deque<Event> events = {{.reason = "Odd", .message = "\n\x1b[2J" + std::string(5000, 'x')}};
  for (const size_t size : {1, 6, 9, 24, 100}) {
    const auto lines = live_table(cluster, many_rows(6), events, {.columns = size, .rows = size});
    EXPECT_THAT(lines, SizeIs(Le(std::max<size_t>(size, 6) - 1)));
    EXPECT_THAT(lines, Each(SizeIs(Le(size))));
    EXPECT_THAT(lines, Each(Not(testing::AnyOf(HasSubstr("\n"), HasSubstr("\x1b")))));
  }
}

TEST(LiveTable, WarnsOfLostKeysOnlyWithoutPersistence) {
  RedisCluster cluster;
  EXPECT_THAT(live_table(cluster, {}, {}, {}).back(), HasSubstr("their keys"));
  cluster.spec.persistence.mode = PersistenceMode::kLog;
  EXPECT_THAT(live_table(cluster, {}, {}, {}).back(), Not(HasSubstr("their keys")));
}

}  // namespace
}  // namespace guccho::ops::app
