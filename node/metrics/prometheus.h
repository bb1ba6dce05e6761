// The Prometheus endpoint: GET /metrics on a port of its own, served by a thread of its own. A scrape takes one
// snapshot and prints the registry; it never touches a worker's hot path.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <span>
#include <string>

#include "node/base/result.h"
#include "node/metrics/http_pages.h"
#include "node/metrics/snapshot.h"

namespace guccho::metrics {

// `bind` as the directive. `take` is called from the endpoint's thread, one call at a time.
Result<std::unique_ptr<HttpPages>> serve_metrics(std::span<const std::string> bind, uint16_t port,
                                                 const std::function<Snapshot()>& take);

// The exposition text itself, as /metrics answers it.
std::string exposition(const Snapshot& snapshot);

}  // namespace guccho::metrics
