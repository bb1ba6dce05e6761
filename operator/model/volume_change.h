// How far the nodes' volumes are from the size and the class of the spec.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

namespace guccho::ops {

struct VolumeChange {
  enum class State : uint8_t {
    kCurrent,
    kUnconfirmed,  // the volumes differ, and this operator has seen no edit that asked for that
    kTooSmall,     // the data does not fit
    kReplacing,
    kForeign,  // a claim of another cluster is in the way
  };
  State state = State::kCurrent;
  // The spec's values that the state is about.
  std::string size;
  std::string storage_class;
  friend bool operator==(const VolumeChange&, const VolumeChange&) = default;
};

std::string_view to_string(VolumeChange::State state);

}  // namespace guccho::ops
