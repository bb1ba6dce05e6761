// Copying bytes. Unlike memmove, it takes an empty view whose pointer is null.
#pragma once

#include <cstring>
#include <string_view>

namespace guccho {

// The two may overlap.
inline void copy_bytes(std::string_view from, void* to) {
  if (!from.empty()) std::memmove(to, from.data(), from.size());
}

}  // namespace guccho
