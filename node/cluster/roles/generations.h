// Names the data that this node holds.
#pragma once

#include "node/cluster/context.h"

namespace guccho::cluster {

class Generations : Context {
 public:
  using Context::Context;

  DataGeneration next_generation() const;
  void on_event(const FilesEnded&);
  void on_event(const SyncedFrom& e);
  void begin_generation_as_primary();
};

}  // namespace guccho::cluster
