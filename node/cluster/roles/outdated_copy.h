// Remembers that another node of this shard has a better copy, so that this one does not serve meanwhile.
#pragma once

#include "node/cluster/persisted.h"
#include "node/cluster/state/local_data.h"
#include "node/cluster/state/node.h"
#include "node/cluster/state/save_requests.h"
#include "node/cluster/state/service_state.h"

namespace guccho::cluster {

struct OutdatedCopyUses {
  SaveRequests& saves_;
  Node* const self_;
  OwnRecords& own_;
  const LocalData& data_;
  const ServiceState& service_;
};

class OutdatedCopy : private OutdatedCopyUses {
 public:
  explicit OutdatedCopy(const OutdatedCopyUses& uses) : OutdatedCopyUses(uses) {}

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
