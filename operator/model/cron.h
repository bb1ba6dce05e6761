// The times of a schedule: minute, hour, day of the month, month and day of the week, in UTC.
#pragma once

#include <array>
#include <bitset>
#include <optional>
#include <string_view>

#include "node/base/result.h"
#include "node/base/time.h"

namespace guccho::ops {

class Cron {
 public:
  // Each field is a list of `*`, numbers, names or ranges, each with an optional `/STEP`. An error names the field.
  static Result<Cron> parse(std::string_view text);

  std::optional<UnixMillis> first_after(UnixMillis time) const { return nearest(time, 1); }
  std::optional<UnixMillis> last_until(UnixMillis time) const { return nearest(time + std::chrono::minutes(1), -1); }

 private:
  // Beyond the minute of `time`, forwards or backwards.
  std::optional<UnixMillis> nearest(UnixMillis time, int direction) const;
  bool has_day(std::chrono::days day) const;

  std::array<std::bitset<64>, 5> fields_;
  bool needs_both_days_ = true;  // as in crontab: when both fields of days are restricted, either one counts
};

}  // namespace guccho::ops
