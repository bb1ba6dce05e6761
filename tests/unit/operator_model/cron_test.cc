// The times of schedules.
#include "operator/model/cron.h"

#include <gtest/gtest.h>

#include "operator/model/print.h"

namespace guccho::ops {
namespace {

TEST(Cron, FindsTheTimesAroundAMoment) {
  const UnixMillis sunday = *parse_time("2026-12-27T03:00:30Z");
  const struct {
    const char* cron;
    const char* last;
    const char* next;
  } cases[] = {{"* * * * *", "2026-12-27T03:00", "2026-12-27T03:01"},
               {"0 3 * * *", "2026-12-27T03:00", "2026-12-28T03:00"},
               {"10-50/20  4,22 * * *", "2026-12-26T22:50", "2026-12-27T04:10"},
               {"59 23 * * MON-fri", "2026-12-25T23:59", "2026-12-28T23:59"},
               {"0 0 * * 7", "2026-12-27T00:00", "2027-01-03T00:00"},
               {"0 0 1 * 3", "2026-12-23T00:00", "2026-12-30T00:00"},
               {"0 */24 * * *", "2026-12-27T00:00", "2026-12-28T00:00"},
               {"1/2147483647 0 ? * ?", "2026-12-27T00:01", "2026-12-28T00:01"},
               {"0 0 */10 * 1", "2026-12-21T00:00", "2026-12-28T00:00"},
               {"0 0 * * 1/2", "2026-12-25T00:00", "2026-12-28T00:00"},
               {"@daily", "2026-12-27T00:00", "2026-12-28T00:00"},
               {"@monthly", "2026-12-01T00:00", "2027-01-01T00:00"},
               {"@every 1h30m", "2026-12-27T03:00", "2026-12-27T04:30"},
               {"0 0 29 feb *", "2024-02-29T00:00", "2028-02-29T00:00"}};
  for (const auto& each : cases) {
    const Result<Cron> cron = Cron::parse(each.cron);
    ASSERT_TRUE(cron) << each.cron;
    EXPECT_EQ(time_text(cron->last_until(sunday).value_or(UnixMillis())).substr(0, 16), each.last) << each.cron;
    EXPECT_EQ(time_text(cron->first_after(sunday).value_or(UnixMillis())).substr(0, 16), each.next) << each.cron;
  }
}

TEST(Cron, NamesTheWrongField) {
  for (const auto& [text, error] : {std::pair("0 0 3 * * *", "it has 6 fields instead of five"),
                                    {"60 * * * *", "'60' is no minute from 0 to 59"},
                                    {"* */0 * * *", "'*/0' is no hour from 0 to 23"},
                                    {"* * 1, * *", "'' is no day of the month from 1 to 31"},
                                    {"* * * anf *", "'anf' is no month from 1 to 12"},
                                    {"* * * * 5-1", "'5-1' is no day of the week from 0 to 7"},
                                    {"@every 90s", "@every needs whole minutes, such as 1h30m"},
                                    {"0 0 30 2 *", "there is no such day"}}) {
    const Result<Cron> cron = Cron::parse(text);
    EXPECT_EQ(cron ? "" : cron.error().text, error);
  }
}

}  // namespace
}  // namespace guccho::ops
