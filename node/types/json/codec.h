// JSON documents in RDB: values of the module type ReJSON-RL, as Redis and Valkey have them.
#pragma once

#include "node/rdb/codec.h"

namespace guccho::rdb {

const Codec& json_codec();

}  // namespace guccho::rdb
