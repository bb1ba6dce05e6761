// The orders of an operator that has proof of a node's end.
#pragma once

#include "node/cluster/context.h"

namespace guccho::cluster {

class ProofRequests : Context {
 public:
  using Context::Context;

  Answer handle(const request::ElectOnProof& r);
  Answer handle(const request::DropVoters& r);
  Answer handle(const request::TakeoverOnProof& r);
  Answer handle(const request::ForgetOnProof& r);

 private:
  bool is_replica_of(const NodeId& primary) const;
};

}  // namespace guccho::cluster
