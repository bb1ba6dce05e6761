// The lines about clusters in the log of an operator that keeps many.
#pragma once

#include "operator/engine/reconciler.h"

namespace guccho::ops {

// "NAMESPACE/NAME: REASON: MESSAGE", in one line and without control characters.
void log_event(const ObjectKey& cluster, const Event& event);

// The error of a round, unless an event has told of it.
void log_outcome(const ObjectKey& cluster, const Outcome& outcome);

}  // namespace guccho::ops
