// The two forms of a chunk in RDB, as tagged fields.
//
//   plain:       first time, count, size, and a string of little-endian pairs of a time and a value
//   compressed:  size, count, used bits, first value, first time, last time, last step, last value, the leading and
//                the trailing zeros of the window, and a string with the stream
//
// The stream is that of Facebook's Gorilla, with the lowest bit first. Each sample after the first has the change of
// its step in time, and then the XOR of its value with the previous one.
#pragma once

#include <functional>
#include <string>

#include "node/rdb/input.h"
#include "node/types/series/sample.h"

namespace guccho::series {

void append_rdb_chunk(std::string& out, Run run, bool is_compressed);

// Gives no sample unless `in` has the whole chunk. `take` returns false for a sample that cannot be right.
Status read_rdb_chunk(rdb::Input& in, bool is_compressed, const std::function<bool(Sample)>& take);

}  // namespace guccho::series
