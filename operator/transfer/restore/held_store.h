// A restore reads each file twice, and deletes in between. This store makes sure of the second reading.
#pragma once

#include "operator/transfer/store/store.h"

namespace guccho::transfer {

// For reading only. A local file stays open, so a save or a prune cannot take it away. A place that is a pipe, or "-"
// for standard input, is read to its end now and waits in a temporary file. `store` must outlive the result.
Result<std::unique_ptr<Store>> hold_files_of(Store& store, const std::stop_token& stop);

}  // namespace guccho::transfer
