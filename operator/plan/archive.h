// Derives the state of spec.backup.archive from the nodes' reports. Pure.
#pragma once

#include "operator/plan/plan.h"

namespace guccho::ops {

// Returns nullopt without the field, and until the cluster's first restore has ended.
std::optional<ArchiveStatus> archive_of(const RedisCluster& cluster, const Observed& observed, UnixMillis now);

// The age of the last stored checkpoint. If no node knows one, it counts from `archive.since`.
Millis checkpoint_age(const RedisCluster& cluster, const ArchiveStatus& archive, const Observed& observed,
                      UnixMillis now);

// Empty: no gap has ended since `before`.
std::string describe_new_gap(const std::optional<ArchiveStatus>& before, const ArchiveStatus& now);

}  // namespace guccho::ops
