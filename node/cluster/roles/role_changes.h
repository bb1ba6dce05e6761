// Makes this node a primary or a replica, once that is decided.
#pragma once

#include <string>

#include "node/cluster/context.h"

namespace guccho::cluster {

class RoleChanges : Context {
 public:
  using Context::Context;

  void take_over(const std::string& reason);
  // Raises our config epoch without asking. False when it was the greatest already.
  bool bump_epoch_without_consensus();
  void follow(const Node& primary, const std::string& reason);
};

}  // namespace guccho::cluster
