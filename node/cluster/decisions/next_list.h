// Which voter list should come next, and which node proposes it.
#pragma once

#include <vector>

#include "node/cluster/context.h"

namespace guccho::cluster {

class NextList : Context {
 public:
  using Context::Context;

  bus::VoterList choose();
  bool is_proposer();

 private:
  bool must_give_way() const;
  bus::VoterList give_way() const;
  bool must_wait_for_owners(const bus::VoterList& list) const;
  std::vector<NodeId> newcomers(const bus::VoterList& list, bool primaries) const;
  bool others_will_follow() const;
};

}  // namespace guccho::cluster
