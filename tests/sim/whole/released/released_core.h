// The cluster cores of releases, behind the interface of the present one.
#pragma once

#include <string_view>

#include "tests/sim/core.h"

namespace guccho::sim {

struct ReleasedCore {
  std::string_view version;
  CoreFactory make = nullptr;
  bool keeps_histories = true;
};

// tests/compat/last_release.py names both releases. The older one has no timeline histories.
ReleasedCore last_release();
ReleasedCore older_release();

}  // namespace guccho::sim
