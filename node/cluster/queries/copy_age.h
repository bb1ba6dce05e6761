// Whether a replica's copy is too old to be elected.
#pragma once

#include <optional>

#include "node/cluster/context.h"

namespace guccho::cluster {

class CopyAge : Context {
 public:
  using Context::Context;

  // This replica's copy is too old if its primary has served within this time. Zero for a fresh copy.
  std::chrono::seconds needed_silence() const;
  // Returns the reason for the log, or null if this replica may stand.
  const char* data_too_old() const;

 private:
  bool is_former_primary() const;
  Micros allowed_age() const;
  std::optional<Instant> last_in_sync() const;
};

}  // namespace guccho::cluster
