// From the nodes' replies to the screen of `guccho top`.
#include <gmock/gmock.h>

#include "operator/app/top_screen.h"
#include "operator/top/readings.h"

namespace guccho::ops::app {
namespace {

top::Readings healthy_shards(int count) {
  top::Readings readings;
  for (int shard = 0; shard < count; ++shard) {
    const std::string name = "demo-" + std::to_string(shard) + "-0";
    readings[name] = {.node = {.id = name, .is_primary = true, .slots = transfer::all_slots()},
                      .name = name,
                      .info = "# Memory\r\nused_memory:1\r\n"};
  }
  return readings;
}

TEST(TopScreen, TheWorstOfManyShardsComeFirstInAnyTerminal) {
  top::Readings readings = healthy_shards(100);
  readings["demo-71-0"].problem = "BUSY Redis is busy running a script";
  readings["replaced"] = {.node = {.id = "replaced", .is_primary = true}, .name = "demo-7-1", .problem = "no answer"};
  for (const TerminalSize size : {TerminalSize{80, 24}, TerminalSize{40, 6}}) {
    const std::vector<std::string> lines = top_lines(top::overview_of({}, readings), size);
    ASSERT_EQ(lines.size(), size.rows - 1);
    EXPECT_THAT(lines[0], testing::StartsWith("98 of 100 shards ok"));
    EXPECT_THAT(lines[3], testing::StartsWith("demo-71-0 busy"));
    EXPECT_THAT(lines[4], testing::ContainsRegex("^demo-7-0 +degraded +16384 +1/2"));
    EXPECT_THAT(lines, testing::Each(testing::SizeIs(testing::Le(size.columns))));
  }
}

}  // namespace
}  // namespace guccho::ops::app
