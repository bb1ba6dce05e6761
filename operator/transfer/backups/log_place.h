// Orders the states of a cluster by its shards' logs, and so without a clock. Pure.
#pragma once

#include <compare>
#include <map>

#include "operator/transfer/backups/segment.h"

namespace guccho::transfer {

struct LogPlace {
  std::map<std::string, int64_t> offsets = {};  // by the name of each shard's timeline
  TimelineNames earlier = {};                   // timelines that the shards are known to have had
};

LogPlace log_place_of(const Manifest& backup);
// Of a checkpoint in the chain of that base.
LogPlace log_place_of(const Manifest& base, const Moment& moment, const Coverage& coverage);

// Unordered: the places have no timeline in common, or the shards contradict each other.
std::partial_ordering order_in_log(const LogPlace& one, const LogPlace& other);

}  // namespace guccho::transfer
