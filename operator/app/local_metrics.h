// The HTTP pages of `guccho up --metrics-port`.
#pragma once

#include <cstdint>
#include <memory>

#include "node/metrics/http_pages.h"
#include "operator/app/operator_metrics.h"
#include "operator/backend/local/state_dir.h"

namespace guccho::ops::app {

// Listens on the nodes' host. /metrics has the operator's metrics, and /targets lists the nodes for Prometheus' HTTP
// service discovery. `state` and `figures` must outlive the result.
Result<std::unique_ptr<metrics::HttpPages>> serve_local_metrics(const local::StateDir& state, const std::string& host,
                                                                uint16_t port, const OperatorMetrics& figures);

}  // namespace guccho::ops::app
