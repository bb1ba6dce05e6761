// Shortens the long random tests in the quick tier, and under ASan, where each round takes ten times as long or more.
#pragma once

#include <cstdlib>
#include <string_view>

namespace guccho {

// A test plays one of this many rounds. The tier "sim" plays all of them, and so does `./dev test all` under ASan.
inline int sampling_step() {
  const auto is_set = [](const char* variable) {
    const char* value = std::getenv(variable);
    return value != nullptr && std::string_view(value) == "1";
  };
#ifdef __SANITIZE_ADDRESS__
  return is_set("GUCCHO_TEST_FULL") ? 1 : 5;
#else
  return is_set("GUCCHO_TEST_SAMPLED") ? 5 : 1;
#endif
}

}  // namespace guccho
