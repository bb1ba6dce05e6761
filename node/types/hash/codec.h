// Hashes in RDB.
#pragma once

#include "node/rdb/codec.h"

namespace guccho::rdb {

const Codec& hash_codec();

// The payload of a plain hash, which every server reads.
std::string dump_without_expiries(const TimedFieldList& fields);
// Converts our payload of a hash with fields that expire to the form of Valkey 9. Returns other payloads as they are.
std::string payload_for_valkey(const std::string& payload);

}  // namespace guccho::rdb
