// A request to the member core, for threads that may wait for its answer.
#pragma once

#include "node/base/wakeup.h"
#include "node/cluster/events.h"
#include "node/cluster/refusal.h"

namespace guccho::migration {

class Host;

// Fails, too, when `stop` is notified before the answer comes.
cluster::Answer ask_core(Host& node, cluster::Request request, const Wakeup& stop);

}  // namespace guccho::migration
