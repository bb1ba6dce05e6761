// A copy of a state directory has the node IDs and the addresses of the original, so only one of the two may run.
#pragma once

#include <sys/types.h>

#include <vector>

#include "node/base/result.h"
#include "operator/backend/local/state_dir.h"

namespace guccho::ops::local {

// Fails if the records of this directory name supervisors that run for another path. The directory was then copied or
// moved while its nodes ran.
Status check_records_are_own(const StateDir& state);

// Fails in that case too, and if nodes of the same cluster run from another directory in this network namespace.
Status check_no_twin_runs(const StateDir& state);

// The process IDs of all supervisors that were started for this directory, also those whose folder has been deleted.
std::vector<pid_t> supervisors_of(const StateDir& state);

}  // namespace guccho::ops::local
