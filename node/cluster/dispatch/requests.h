// Passes each request of a client or of the admin service to its rule.
#pragma once

#include "node/cluster/context.h"

namespace guccho::cluster {

class Requests : Context {
 public:
  using Context::Context;

  void on_event(const ClientRequest& e);

 private:
  OrRefusal<void> check_fitness(const Request& r) const;
  // Whether the request is refused while nothing can be saved.
  bool needs_disk(const Request& r) const;
};

}  // namespace guccho::cluster
