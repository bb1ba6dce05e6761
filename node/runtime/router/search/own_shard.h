// A query of a node that has all slots goes to its workers directly, and is parsed only once.
#pragma once

#include "node/runtime/router/forwarding/job.h"
#include "node/runtime/state/shard_query.h"

namespace guccho::runtime {

// False if another shard has keys, or if the admission of CLUSTER SEARCH would have something to decide.
bool can_ask_own_shard(const Job& job, const search::Question& question);
// Leaves `partials` empty after any failure. The caller then asks by the usual way, which waits and repeats.
Steps ask_own_shard(Job& job, const search::Question& question, search::ParsedQuestion parsed, Instant deadline,
                    std::vector<std::string>& partials, ShardQuery::Times& times);

}  // namespace guccho::runtime
