// The memory that keys take in a node.
#pragma once

#include "node/base/result.h"
#include "node/rdb/record.h"
#include "node/store/keyspace.h"

namespace guccho::transfer {

// Of one slot's table.
uint64_t table_footprint(uint64_t keys);
// The longest argument that KeyWriter makes of this record, or about that for packed values.
uint64_t longest_argument(const rdb::Record& record);

// Builds the value, or the part of a big one, with the node's own code. Fails for a value that no node would load.
Result<uint64_t> measure_footprint(rdb::Record&& record, const store::PackedLimits& packing);

}  // namespace guccho::transfer
