// Runs the followers of one attempt of an import.
#pragma once

#include "operator/transfer/import/copy.h"

namespace guccho::transfer {

// Returns at a cutover, after a scan, at an error, or once the followers have ended their batches after `stop`.
// Keeps `as_of` current: the whole copy has all that the source had then.
Result<Imported> run_followers(Cluster& source, Cluster& target, Copy& copy, Attempt& attempt, Instant& as_of,
                               const std::stop_token& stop);

}  // namespace guccho::transfer
