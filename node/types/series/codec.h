// Time series in RDB, as the module type TSDB-TYPE of Redis. A number in brackets is the first version with a field.
//
//   the key, retention, chunk size, options [1]
//   last time [2], last value [2], samples [2], duplicate policy [3], whether it has a source [2], the source
//   the two limits of IGNORE [8]
//   the number of labels, then each name and value
//   the number of rules, then for each: destination, duration, alignment [6], aggregation, the open bucket,
//     whether that has a sample [9], and the aggregation's state
//   the number of chunks, then each chunk (rdb_chunks.h); before version 2 single samples instead
#pragma once

#include "node/rdb/codec.h"
#include "node/types/series/head.h"

namespace guccho::series {

inline constexpr std::string_view kModuleType = "TSDB-TYPE";
inline constexpr uint64_t kWrittenVersion = 9;
inline constexpr uint64_t kUncompressedOption = 1;

const rdb::Codec& codec();
std::unique_ptr<rdb::ValueReader> make_reader(rdb::ValueType type);

// The payload with which RESTORE makes such a series at `key`.
std::string make_payload(std::string_view key, const Head& head, Run samples);

}  // namespace guccho::series
