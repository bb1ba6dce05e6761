// The times of a schedule in the syntax of a CronJob, in UTC.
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
  // A macro such as `@daily` or `@every 1h30m` stands for all five fields.
  static Result<Cron> parse(std::string_view text);

  std::optional<UnixMillis> first_after(UnixMillis time) const { return nearest(time, 1); }
  std::optional<UnixMillis> last_until(UnixMillis time) const { return nearest(time + std::chrono::minutes(1), -1); }

 private:
  // Beyond the minute of `time`, forwards or backwards.
  std::optional<UnixMillis> nearest(UnixMillis time, int direction) const;
  bool has_day(std::chrono::days day) const;

  std::array<std::bitset<64>, 5> fields_;
  std::chrono::minutes period_{0};  // of `@every`, counted from 1970; 0: the fields apply
  bool needs_both_days_ = true;     // when both fields of days are restricted, either one counts
};

}  // namespace guccho::ops
