// The limits of FT.AGGREGATE. A request that exceeds one gets an error.
#pragma once

#include <cstddef>

namespace guccho::search::aggregate {

inline constexpr size_t kMostSteps = 256;  // each REDUCE counts as one
inline constexpr size_t kMostLoads = 1024;
inline constexpr size_t kMostGroupKeys = 64;
inline constexpr size_t kMostSortKeys = 8;
inline constexpr size_t kMostSampleSize = 1000;
inline constexpr size_t kMostExpressionBytes = size_t{64} << 10;  // of all expressions of a request
inline constexpr size_t kMostExpressionDepth = 64;
inline constexpr size_t kMostFormattedBytes = size_t{1} << 20;
inline constexpr size_t kMostTimeFormatBytes = 128;
inline constexpr size_t kMostSplitParts = 1024;
inline constexpr size_t kMostLoadedBytes = size_t{64} << 20;  // of one document
inline constexpr size_t kMostRowWork = size_t{1} << 20;       // about 10 ms

}  // namespace guccho::search::aggregate
