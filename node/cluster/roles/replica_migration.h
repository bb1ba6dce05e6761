// Moves this replica to a primary that has none left.
#pragma once

#include <optional>

#include "node/cluster/context.h"

namespace guccho::cluster {

class ReplicaMigration : Context {
 public:
  using Context::Context;

  void look_for_orphans();

 private:
  void track_orphans();
  void migrate_to_orphan();

  std::optional<Instant> looked_at_;
};

}  // namespace guccho::cluster
