// The parts of Nodes and pods that the operator keeps in memory. Pure.
#pragma once

#include <nlohmann/json.hpp>

namespace guccho::ops::kubernetes {

// Keeps the name, the labels for host and zone, spec.unschedulable, the taints, the status and the time of transition
// of the Ready condition, and the boot ID. A heartbeat changes none of these.
nlohmann::json trimmed_node(const nlohmann::json& node);

// Keeps metadata and status. Of the spec it keeps the machine, the grace period, the tolerations, the security context,
// the volumes that are claims, and the name, image and resources of each container.
nlohmann::json trimmed_pod(nlohmann::json pod);
// For a Service or a PodDisruptionBudget.
nlohmann::json trimmed_to_selector(const nlohmann::json& object);

bool is_ready_node(const nlohmann::json& node);
// Whether pods may now get a place on this Node that could not before. `before` is null for a new Node.
bool admits_more_pods(const nlohmann::json* before, const nlohmann::json& after);

}  // namespace guccho::ops::kubernetes
