// `guccho backup`: a cut of all shards, their files, and the manifest last.
#pragma once

#include "operator/transfer/backups/catalog.h"
#include "operator/transfer/client/topology.h"

namespace guccho::transfer {

// An empty `id` becomes the present time. A backup that has the ID already is returned as it is.
Result<Manifest> back_up(Cluster& cluster, Store& store, std::string id, const std::string& series, const Run& run);

}  // namespace guccho::transfer
