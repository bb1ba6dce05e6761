// Makes the next pod of a StatefulSet start on one machine. Running pods stay, since only their deletion replaces them.
#pragma once

#include <nlohmann/json.hpp>
#include <string>

namespace guccho::ops::kubernetes {

// Changes a pod template. An empty name takes an earlier call back, and leaves the user's own affinity as it was.
void steer_to(nlohmann::json& pod, const std::string& machine);

}  // namespace guccho::ops::kubernetes
