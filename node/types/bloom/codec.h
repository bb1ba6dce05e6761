// Bloom filters in RDB, as the module type MBbloom-- of Redis.
//
// After the key come the module's ID and tagged fields:
//
//   items, layers, flags (from version 2), expansion (from version 4)
//   for each layer: capacity, error rate, hashes, bits per item, bits, exponent, the bitmap as a string, items
#pragma once

#include "node/rdb/codec.h"

namespace guccho::bloom {

inline constexpr std::string_view kModuleType = "MBbloom--";

const rdb::Codec& codec();
std::unique_ptr<rdb::ValueReader> make_reader(rdb::ValueType type);

}  // namespace guccho::bloom
