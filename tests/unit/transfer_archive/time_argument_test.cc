// The forms of --at.
#include "operator/app/time_argument.h"

#include <gtest/gtest.h>

#include <cstdlib>

#include "operator/transfer/backups/manifest.h"

namespace guccho::ops::app {
namespace {

// NOLINTBEGIN(concurrency-mt-unsafe): the test has one thread
class TimeArgument : public testing::Test {
 protected:
  void SetUp() override {
    ::setenv("TZ", "CET-1CEST,M3.5.0,M10.5.0/3", 1);
    ::tzset();
  }
  void TearDown() override { ::unsetenv("TZ"); }

  static std::string read(std::string_view text) {
    const Result<UnixMillis> time = parse_time_argument(text, UnixMillis(std::chrono::seconds(1'777'636'230)));
    return time ? transfer::time_text(*time) : time.error().text;
  }
};
// NOLINTEND(concurrency-mt-unsafe)

TEST_F(TimeArgument, TakesWhatPeopleAndToolsPrint) {
  for (const char* text :
       {"2026-05-01T10:20:30Z", "2026-04-30 23:50:30 -1030", "2026-05-01 10:20:30 UTC", "90m ago", "1h30m ago",
        "90 minutes ago", "now-90m", "1777630830", "@1777630830", "1777630830000", "Fri May  1 10:20:30 UTC 2026",
        "Fri May  1 12:20:30 PM CEST 2026", "Fri 01 May 2026 10:20:30 AM UTC", "Fri  1 May 13:20:30 +03 2026",
        "Fri, 01 May 2026 12:20:30 +0200", " 2026-05-01 12:20:30\r\n"}) {
    EXPECT_EQ(read(text), "2026-05-01T10:20:30.000Z") << text;
  }
  for (const char* text :
       {"2026-05-01t10:20:30,500999z", "2026-05-01 12:20:30.5+02:00", "1777630830.5", "1777630830500"})
    EXPECT_EQ(read(text), "2026-05-01T10:20:30.500Z") << text;
}

TEST_F(TimeArgument, TakesDaysAndBothHalvesOfTheDay) {
  EXPECT_EQ(read("now-1w2d"), "2026-04-22T11:50:30.000Z");
  EXPECT_EQ(read("Fri May  1 12:20:30 AM UTC 2026"), "2026-05-01T00:20:30.000Z");
  EXPECT_EQ(read("Thu Jan  1 01:20:30 PM CET 2026"), "2026-01-01T12:20:30.000Z");
}

TEST_F(TimeArgument, GuessesNothing) {
  for (const char* text :
       {"2026-05-01T10:20:30", "2026-05-01", "2026-02-30T10:20:30Z", "2026-05-01T25:20:30Z", "2026-05-01T10:20:30 CET",
        "Fri May  1 10:20:30 IST 2026", "2026-05-01T10:20:30Zx", "26-05-01T10:20:30Z", "20260501", "10m", "1 month ago",
        "10ms ago", "999999w ago", "2026-10-25 02:30:00", "2026-03-29 02:30:00", "", "infinite-future",
        "99999999999-05-01T10:20:30Z"}) {
    EXPECT_TRUE(read(text).starts_with("--at: ")) << text << " gives " << read(text);
  }
}

}  // namespace
}  // namespace guccho::ops::app
