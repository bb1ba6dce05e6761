// What a Valkey primary tells its replicas about the cluster, in its stream and in its snapshot.
#pragma once

#include <optional>
#include <span>
#include <string_view>
#include <vector>

#include "node/cluster/events.h"
#include "node/commands/dialects.h"
#include "node/rdb/writer.h"

namespace guccho::replication {

// Of a request for which commands::is_cluster_order() holds. Nothing: it means nothing to a replica.
// In kTakeOver, `node` is the replica that is meant.
std::optional<cluster::PrimaryOrder> parse_order(std::span<const std::string_view> request);

std::vector<cluster::PrimaryOrder> orders_in_snapshot(const rdb::AuxFields& fields);

}  // namespace guccho::replication
