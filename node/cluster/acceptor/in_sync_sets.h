// The newest known in-sync set of each primary.
//
// With its vote request, a candidate sends a *provisional* set, numbered 0. That set names only the primary that the
// candidate wants to replace (the *predecessor*). If the candidate wins, it acknowledges no write until it has a real
// set. Until then, the predecessor and the predecessor's in-sync replicas have every acknowledged write, so they can
// still be elected.
#pragma once

#include <cstdint>
#include <utility>
#include <vector>

#include "node/cluster/common/node_table.h"

namespace guccho::cluster {

// `Roster` is the name of an in-sync set on the bus and in the state file.
using InSyncSet = bus::Roster;

class InSyncSets {
 public:
  // A provisional set lists the predecessor with this boot ID if the predecessor has lost its data. Real boot IDs are
  // odd, so the entry matches no node, and the predecessor cannot be elected.
  static constexpr uint64_t kNoBoot = 2;

  explicit InSyncSets(std::vector<InSyncSet> sets = {}) : sets_(std::move(sets)) {}

  const std::vector<InSyncSet>& all() const { return sets_; }
  // Returns null if no in-sync set of that primary is known.
  const InSyncSet* of(const NodeId& primary) const;
  // Returns the primary's in-sync set if it limits who may be elected, or null if any replica may be elected.
  const InSyncSet* binding(const NodeId& primary) const;
  // Returns the nodes that the in-sync set of `primary` allows to replace `primary`. If that set is still provisional,
  // these are the predecessor and the predecessor's in-sync replicas.
  std::vector<InSyncSet::Entry> members_of(const NodeId& primary) const;

  // Returns false, and stores nothing, unless the in-sync set is newer than the known one.
  bool store(const InSyncSet& set);
  // Drops the sets of primaries that are no longer in `nodes`. Returns true if it dropped any.
  bool drop_forgotten(const NodeTable& nodes);

 private:
  std::vector<InSyncSet> sets_;
};

}  // namespace guccho::cluster
