// The expiry times of the keys that a restore has written. The shards still have their marks, so nothing expires.
#pragma once

#include "operator/transfer/target/feed.h"

namespace guccho::transfer {

// The number of keys that will expire as soon as the cluster opens.
Result<uint64_t> count_expired(const Cluster& cluster, const std::vector<Shard>& shards, Attempt& attempt);
// Gives each key and each field of a hash the time that it had left at `checkpoint`. Returns as count_expired().
Result<uint64_t> shift_expiries(const Cluster& cluster, const std::vector<Shard>& shards, UnixMillis checkpoint,
                                Attempt& attempt);
// For a rehearsal of shift_expiries().
Status try_expiry_commands(Feed& feed);

}  // namespace guccho::transfer
