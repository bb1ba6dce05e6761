// The newest known in-sync set of each primary.
//
// A candidate sends a provisional set, with the number 0, whose only member is its predecessor. A winner acknowledges
// no write under that set. So the predecessor and its in-sync replicas stay electable until the winner's first real
// set.
#pragma once

#include <cstdint>
#include <utility>
#include <vector>

#include "node/cluster/common/node_table.h"

namespace guccho::cluster {

// The bus and the state file call it a roster.
using InSyncSet = bus::Roster;

class InSyncSets {
 public:
  // Stands for a predecessor that has lost its data. Real boot IDs are odd.
  static constexpr uint64_t kNoBoot = 2;

  explicit InSyncSets(std::vector<InSyncSet> sets = {}) : sets_(std::move(sets)) {}

  const std::vector<InSyncSet>& all() const { return sets_; }
  // Returns null if no in-sync set of that primary is known.
  const InSyncSet* of(const NodeId& primary) const;
  // Returns null if any replica of that primary may be elected.
  const InSyncSet* binding(const NodeId& primary) const;
  // The nodes that may be elected by the binding in-sync set of that primary.
  std::vector<InSyncSet::Entry> members_of(const NodeId& primary) const;

  // Returns false, and stores nothing, unless the in-sync set is newer than the known one.
  bool store(const InSyncSet& set);
  // Returns false if all primaries are still known.
  bool drop_forgotten(const NodeTable& nodes);

 private:
  std::vector<InSyncSet> sets_;
};

}  // namespace guccho::cluster
