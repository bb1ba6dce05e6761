// Keys of slots that belong to another node, left behind by a move: removed by and by, so that no client waits for it.
#pragma once

#include "node/base/wakeup.h"
#include "node/slots/slots.h"

namespace guccho::migration {

class Host;

// On a thread that may wait. Leaves alone what this node owns, slots that SETSLOT opened for keys from elsewhere,
// copies that a claim may still make its own, and slots for which the core has no proof of an ended move.
// Ends early when `stop` is notified, or when this node is no primary any more.
void purge_foreign_keys(Host& node, const SlotSet& slots, const Wakeup& stop);

}  // namespace guccho::migration
