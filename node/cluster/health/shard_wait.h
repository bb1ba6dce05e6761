// Names the reason why this node's shard does not answer.
#pragma once

#include <optional>
#include <string_view>

#include "node/cluster/context.h"

namespace guccho::cluster {

class ShardWaits : Context {
 public:
  using Context::Context;

  void review();

 private:
  std::string_view wait_of_primary();
  std::string_view wait_of_replica();

  std::optional<Instant> since_;
};

}  // namespace guccho::cluster
