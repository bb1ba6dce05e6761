// The CLUSTER subcommands about nodes, roles and epochs.
#pragma once

#include "node/cluster/context.h"

namespace guccho::cluster {

class NodeRequests : Context {
 public:
  using Context::Context;

  Answer handle(const request::Meet& r);
  Answer handle(const request::Forget& r);
  Answer handle(const request::Replicate& r);
  Answer handle(const request::Detach&);
  Answer handle(const request::Reset& r);
  Answer handle(const request::SaveConfig&);
  Answer handle(const request::CountFailureReports& r);
  Answer handle(const request::AcceptLoss&);
};

}  // namespace guccho::cluster
