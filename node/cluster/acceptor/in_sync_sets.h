// The newest known in-sync set of each primary.
//
// A candidate sends a provisional set, which has the number 0. Its only member is the candidate's *predecessor*: the
// primary that it wants to replace. A winner acknowledges no write until it has a real set. Until then, the predecessor
// and the predecessor's in-sync replicas can therefore still be elected.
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
  // The boot ID in a provisional set whose predecessor has lost its data. It matches no node, as real boot IDs are odd.
  static constexpr uint64_t kNoBoot = 2;

  explicit InSyncSets(std::vector<InSyncSet> sets = {}) : sets_(std::move(sets)) {}

  const std::vector<InSyncSet>& all() const { return sets_; }
  // Returns null if no in-sync set of that primary is known.
  const InSyncSet* of(const NodeId& primary) const;
  // Returns the primary's in-sync set if it limits who may be elected, or null if any replica may be elected.
  const InSyncSet* binding(const NodeId& primary) const;
  // Returns the nodes that the primary's binding set allows to be elected. For a provisional set, these include the
  // predecessor's in-sync replicas.
  std::vector<InSyncSet::Entry> members_of(const NodeId& primary) const;

  // Returns false, and stores nothing, unless the in-sync set is newer than the known one.
  bool store(const InSyncSet& set);
  // Drops the sets of primaries that are no longer in `nodes`. Returns true if it dropped any.
  bool drop_forgotten(const NodeTable& nodes);

 private:
  std::vector<InSyncSet> sets_;
};

}  // namespace guccho::cluster
