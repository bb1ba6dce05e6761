// How far a cluster is on its way into or out of spec.hibernate.
#pragma once

#include <cstdint>
#include <string_view>

#include "node/base/time.h"

namespace guccho::ops {

struct Hibernation {
  enum class State : uint8_t { kStopping, kStopped, kWaking };
  State state = State::kStopping;
  UnixMillis since;
  friend bool operator==(const Hibernation&, const Hibernation&) = default;
};

std::string_view to_string(Hibernation::State state);

}  // namespace guccho::ops
