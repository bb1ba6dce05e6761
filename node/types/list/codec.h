// Lists in RDB.
#pragma once

#include "node/rdb/codec.h"

namespace guccho::rdb {

const Codec& list_codec();

}  // namespace guccho::rdb
