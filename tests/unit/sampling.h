// Shortens the long random tests under ASan, where each round takes ten times as long or more.
#pragma once

#include <cstdlib>
#include <string_view>

namespace guccho {

// A test plays one of this many rounds. The release build plays all of them, and so does `./dev test all` under ASan.
inline int sampling_step() {
#ifdef __SANITIZE_ADDRESS__
  const char* full_length = std::getenv("GUCCHO_TEST_FULL");
  return full_length != nullptr && std::string_view(full_length) == "1" ? 1 : 5;
#else
  return 1;
#endif
}

}  // namespace guccho
