// Makes this node a primary or a replica, once that is decided.
#pragma once

#include <string>

#include "node/cluster/context.h"

namespace guccho::cluster {

class RoleChanges : Context {
 public:
  using Context::Context;

  void on_heartbeat(const Node& sender, const bus::Header& h);
  void follow_primary_of_primary();
  void take_over(const std::string& reason);
  void follow(const Node& primary, const std::string& reason);
};

}  // namespace guccho::cluster
