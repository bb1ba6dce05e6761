// The value of --at.
#pragma once

#include <string_view>

#include "node/base/result.h"
#include "node/base/time.h"

namespace guccho::ops::app {

// Reads RFC 3339, "10m ago", "now-10m", seconds or milliseconds since 1970, and the forms that `date` and Grafana
// print. Grafana prints no zone, so its form is in this machine's. "latest" gives UnixMillis::max().
Result<UnixMillis> parse_time_argument(std::string_view text, UnixMillis now);

}  // namespace guccho::ops::app
