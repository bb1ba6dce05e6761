// Sets in RDB.
#pragma once

#include "node/rdb/codec.h"

namespace guccho::rdb {

const Codec& set_codec();

}  // namespace guccho::rdb
