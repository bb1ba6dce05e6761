// Copying bytes. g++ 12 compiles std::ranges::copy from a const range into a loop over single bytes.
#pragma once

#include <cstring>
#include <string_view>

namespace guccho {

// The two may overlap.
inline void copy_bytes(std::string_view from, void* to) {
  if (!from.empty()) std::memmove(to, from.data(), from.size());
}

}  // namespace guccho
