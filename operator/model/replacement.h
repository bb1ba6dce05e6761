// A shard in which the operator replaces a member. docs/internals/replacement.md has the design.
#pragma once

#include <cstdint>
#include <string_view>

#include "operator/model/instance.h"

namespace guccho::ops {

struct Replacement {
  // If a shard has several members to replace, the reasons count in this order.
  enum class Why : uint8_t {
    kStranded,   // its pod has been unable to run for spec.placement.replaceAfterSeconds
    kAsked,      // by a person
    kDrain,      // it is the only copy of its shard, and its machine is cordoned
    kVolume,     // the spec asks for another volume
    kPlacement,  // its machine has too many nodes
  };
  InstanceId place;  // of the member
  Why why = Why::kAsked;
  friend bool operator==(const Replacement&, const Replacement&) = default;
};

std::string_view to_string(Replacement::Why why);

}  // namespace guccho::ops
