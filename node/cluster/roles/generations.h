// Names the data that this node holds.
#pragma once

#include "node/cluster/persisted.h"
#include "node/cluster/roles/roots.h"
#include "node/cluster/state/local_data.h"
#include "node/cluster/state/membership.h"
#include "node/cluster/state/node.h"
#include "node/cluster/state/save_requests.h"
#include "node/cluster/state/step_context.h"

namespace guccho::cluster {

struct GenerationsUses {
  StepContext& step_;
  SaveRequests& saves_;
  const Membership& nodes_;
  Node* const self_;
  OwnRecords& own_;
  LocalData& data_;
  Roots& roots_;
};

class Generations : private GenerationsUses {
 public:
  explicit Generations(const GenerationsUses& uses) : GenerationsUses(uses) {}

  DataGeneration next_generation() const;
  void on_event(const FilesEnded&);
  void on_event(const SyncedFrom& e);
  void begin_generation_as_primary();
};

}  // namespace guccho::cluster
