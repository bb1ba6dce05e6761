// The decisions about the archiver: when it may start, and when the archive counts as failing. Pure.
#pragma once

#include "operator/backend/kubernetes/transfers/jobs.h"
#include "operator/model/instance.h"

namespace guccho::ops::kubernetes {

// It does not wait for Ready: a successor must start while the nodes' logs still reach back.
bool may_start_archiver(const RedisCluster& cluster);

bool is_stale(const ArchiveStatus& archive, UnixMillis now);

// Whether the archiver holds writes that its end would lose. The log is newer than the status.
bool is_buffering(const ArchiveStatus& archive, const JobNews& news);

std::optional<Trouble> archive_trouble(const ArchiveStatus& archive, const JobOutcome& outcome, const JobNews& news,
                                       UnixMillis now);

}  // namespace guccho::ops::kubernetes
