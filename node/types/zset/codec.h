// Sorted sets in RDB.
#pragma once

#include "node/rdb/codec.h"

namespace guccho::rdb {

const Codec& zset_codec();

}  // namespace guccho::rdb
