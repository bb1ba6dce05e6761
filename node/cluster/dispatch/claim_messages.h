// Passes each message of the type kClaim to its rule.
#pragma once

#include "node/cluster/context.h"

namespace guccho::cluster {

class ClaimMessages : Context {
 public:
  using Context::Context;

  void on_claim_message(const Node& sender, const bus::Message& m);
};

}  // namespace guccho::cluster
