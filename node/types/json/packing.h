// Appends packed values to a buffer. No source may lie in that buffer, since it moves when it grows.
#pragma once

#include "node/resp/buffer.h"
#include "node/types/json/value.h"

namespace guccho::json {

using resp::Buffer;

// Replaces elements of the array or object at a location. Every change of a document is a splice or a new root.
struct Splice {
  Location container;
  uint32_t position = 0;
  uint32_t removed = 0;
  Run added = {};
};

inline void pack_tag(Buffer& out, size_t tag) {
  out.push_back(static_cast<char>(tag));
}
template <class T>
void pack_field(Buffer& out, T field) {
  std::memcpy(out.reserve(sizeof(T)), static_cast<const void*>(&field), sizeof(T));
  out.commit(sizeof(T));
}

inline void pack_boolean(Buffer& out, bool value) {
  pack_tag(out, value ? kTrue : kFalse);
}
void pack_integer(Buffer& out, int64_t value);
void pack_unsigned(Buffer& out, uint64_t value);
// The value is finite.
void pack_real(Buffer& out, double value);
// The string is `text` followed by `more`.
inline void pack_string(Buffer& out, std::string_view text, std::string_view more = {}) {
  const size_t size = text.size() + more.size();
  pack_tag(out, size < kSmallInteger ? size : size_t{kLongString});
  if (size >= kSmallInteger) pack_field(out, static_cast<uint32_t>(size));
  out.append(text);
  out.append(more);
}

// The elements follow. The result is the `start` for one of the next two functions.
inline size_t open_container(Buffer& out) {
  out.reserve(kLongHeaderBytes);
  out.commit(kLongHeaderBytes);
  return out.size() - kLongHeaderBytes;
}
void close_container(Buffer& out, size_t start, Kind kind, uint32_t count);
// For members that come from outside. A repeated name keeps its first position and its last value.
void close_unchecked_object(Buffer& out, size_t start);

// The copies have no chunked containers.
void pack_copy(Buffer& out, Value value);
void pack_elements(Buffer& out, Value container, uint32_t from, uint32_t count);
// Packs `root` as it is after the splice. It must not be chunked.
void pack_spliced(Buffer& out, Value root, Splice splice);

}  // namespace guccho::json
