// The limits of a definition, beside those on the number of its fields, and the limits of a document.
#pragma once

#include <cstddef>
#include <cstdint>

namespace guccho::search {

inline constexpr size_t kMostNameBytes = 1024;  // of an index, a field, a path, a prefix or a stop word
inline constexpr size_t kMostPrefixes = 1024;
inline constexpr size_t kMostStopWords = 1024;
inline constexpr uint32_t kMostDimensions = 32'768;
inline constexpr uint32_t kLeastM = 2;
inline constexpr uint32_t kMostM = 512;
inline constexpr uint32_t kMostEfConstruction = 4096;
inline constexpr uint32_t kMostEfRuntime = 100'000;
inline constexpr double kMostEpsilon = 1000;
inline constexpr double kMostWeight = 1e6;

// These count over all indexed fields of a document. Vectors do not count as text.
inline constexpr size_t kMostDocumentText = size_t{128} << 20;
inline constexpr size_t kMostDocumentWords = 12'000'000;  // with its tags
inline constexpr size_t kMostDocumentValues = 200'000;

}  // namespace guccho::search
