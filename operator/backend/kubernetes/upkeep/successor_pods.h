// Does for successors (../successors.h) what the StatefulSet's controller does for its own pods.
#pragma once

#include "operator/backend/kubernetes/upkeep/upkeep.h"

namespace guccho::ops::kubernetes {

// Makes the claim, and then the pod. False: the pod was not made, and a trouble may say why.
bool make_successor(Upkeep& upkeep, const json& set, InstanceId place, InstanceId replaced);

// Keeps their owner and labels, and deletes those that have ended. Hands one over to its StatefulSet once that has its
// ordinal.
void keep_successors(Upkeep& upkeep);

}  // namespace guccho::ops::kubernetes
