// The cluster core of the last release, behind the interface of the present one.
#pragma once

#include <string_view>

#include "tests/sim/core.h"

namespace guccho::sim {

struct ReleasedCore {
  std::string_view version;
  CoreFactory make = nullptr;
};

// tests/compat/last_release.py names that release.
ReleasedCore last_release();

}  // namespace guccho::sim
