// The limits of documents, paths and queries. docs/json.md states them.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string_view>

namespace guccho::json {

inline constexpr size_t kMostDepth = 128;
inline constexpr std::string_view kTooDeep = "recursion limit exceeded: a document has at most 128 levels";

// The length of a document's compact text.
inline constexpr size_t kMostTextBytes = size_t{256} << 20;
inline constexpr std::string_view kTooLong = "a document has at most 256 MiB of JSON text";

// Quoted names do not count, since a slot move must be able to name any member.
inline constexpr size_t kMostPathBytes = size_t{64} << 10;
inline constexpr size_t kMostFilterDepth = 16;

// A step is about the work of visiting one value.
inline constexpr uint64_t kMostSteps = 50'000'000;
inline constexpr size_t kMostMatches = 4'000'000;
inline constexpr size_t kMostReplyBytes = size_t{512} << 20;

}  // namespace guccho::json
