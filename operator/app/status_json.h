// `guccho status --json`.
#pragma once

#include <string>
#include <vector>

#include "operator/app/table.h"
#include "operator/model/redis_cluster.h"

namespace guccho::ops::app {

// {"name", "phase", "ready", "generation", "observedGeneration", "conditions": {type: {status, reason, message}},
//  "nodes": [{"node", "id", "role", "slots", "keys", "inSync", "state", "host", "port", "busPort", "routerPort",
//  "readerPort", "sentinelPort", "metricsPort", "incarnation", "pid"}]}; what is unknown is null, and a port that is off
//  is 0. After `guccho down`, the phase is "Down".
std::string status_json(const RedisCluster& cluster, const std::vector<Row>& rows, bool shut_down);

}  // namespace guccho::ops::app
