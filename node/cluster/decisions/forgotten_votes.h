// Decides when a voter that has lost its promises may vote again.
#pragma once

#include "node/cluster/context.h"

namespace guccho::cluster {

class ForgottenVotes : Context {
 public:
  using Context::Context;

  void remember_if_harmless();

 private:
  bool counts_as_we_do(const Node& n) const;
  bool all_others_count_as_we_do() const;
  bool no_majority_without_them() const;
  bool primaries_vote();
};

}  // namespace guccho::cluster
