// Times as resources write them, by Abseil.
#include "operator/model/print.h"

#include <absl/time/time.h>
#include <fmt/format.h>

namespace guccho::ops {

std::string time_text(UnixMillis time) {
  return absl::FormatTime("%E4Y-%m-%dT%H:%M:%E3SZ", absl::FromUnixMillis(time.time_since_epoch().count()),
                          absl::UTCTimeZone());
}

Result<UnixMillis> parse_time(std::string_view text) {
  absl::Time time;
  // Whatever the format is, Abseil also accepts "infinite-future" and "infinite-past".
  if (!text.ends_with('Z') || !absl::ParseTime("%E4Y-%m-%dT%H:%M:%E*SZ", std::string(text), &time, nullptr)) {
    return fail(fmt::format("'{}' is not a UTC time such as 2024-05-01T10:20:30Z", text));
  }
  return UnixMillis(Millis(absl::ToUnixMillis(time)));
}

}  // namespace guccho::ops
