// Remembers that another node of this shard has a better copy, so that this one does not serve meanwhile.
#pragma once

#include "node/cluster/context.h"

namespace guccho::cluster {

class OutdatedCopy : Context {
 public:
  using Context::Context;

  // The shard has reached this epoch, and has writes that this copy lacks.
  void note(ConfigEpoch epoch);
  // This node's primary has got slots from another shard in this epoch.
  void note_gained_slots(ConfigEpoch epoch);
  // This copy is the shard's from now on.
  void end();
  // After each event.
  void review();
};

}  // namespace guccho::cluster
