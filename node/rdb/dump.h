// DUMP's payload: a value as in an RDB stream (type byte, value), the RDB version as u16 little-endian, and
// CRC-64/Jones of everything before as u64 little-endian.
#pragma once

#include <functional>
#include <string>
#include <string_view>

#include "node/base/result.h"
#include "node/rdb/reader.h"
#include "node/store/entry.h"

namespace guccho::rdb {

std::string dump(const store::Entry& entry, bool compress = true);
// Makes a payload of a type byte and a value.
void append_footer(std::string& payload, int version);

// Whether the checksum is right. Any version will do, since a later one only adds types.
bool is_dump(std::string_view payload);
// For a payload that restore() has refused: names its type if this version lacks that type. Otherwise it is empty.
std::string name_unknown_type(std::string_view payload);

// Whether the payload, also one of FUNCTION DUMP, has a version that Redis 7.0 refuses.
bool is_newer(std::string_view payload);

// The value in a payload for which is_dump() holds, checked as untrusted input is, without a key and an expiry. What it
// returns, load() takes. With kLeftToLoad, load() refuses a field or a member that comes twice, after it has erased the key.
enum class Duplicates : bool { kRefused, kLeftToLoad };
// With `load_part`, a big hash or set comes in parts, whose memory stays in the cache. The function gets all but the last.
using LoadPart = std::function<Status(Record&&)>;
Result<Record> restore(std::string_view payload, Duplicates duplicates = Duplicates::kRefused, const LoadPart& load_part = {});

}  // namespace guccho::rdb
