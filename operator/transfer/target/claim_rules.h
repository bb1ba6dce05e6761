// Decides whether a restore or an import may take a cluster, and so delete its keys. Everything here is pure.
#pragma once

#include <set>

#include "operator/transfer/shard.h"

namespace guccho::transfer {

struct Claimant {
  uint64_t source = 0;
  bool replaces = false;
  std::set<uint64_t> runs = {};  // this program's own, and those that it replaced; empty before its first claim

  bool is_ours(const IntakeMark& mark) const { return mark.is_set() && mark.source == source; }
};

// Fails where keys would be lost, or the cluster is no longer this program's.
Status check_claim(const std::vector<Shard>& shards, const Claimant& claimant);

}  // namespace guccho::transfer
