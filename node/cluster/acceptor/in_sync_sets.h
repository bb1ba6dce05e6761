// Stores the newest known *in-sync set* of each primary: the replicas that have every write that the primary has
// acknowledged, and so may be elected in its place.
//
// A primary numbers its sets from 1. But a candidate can win and then fail before it has made its first set. For that
// case, its vote request carries a *provisional* set, which has the number 0. The only member of a provisional set is
// the candidate's *predecessor*, the primary that the candidate wants to replace.
//
// The winner acknowledges no write while its set is provisional. So the predecessor and the predecessor's in-sync
// replicas still have every acknowledged write, and may be elected in the winner's place.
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
  // Each entry of a set has a node ID and a *boot ID*, a random number that changes when the node loses its data. A
  // provisional set must name the predecessor even if the predecessor's data is lost or its boot ID is unknown. The
  // entry then has this value, which keeps the predecessor from being elected. A real boot ID is always odd.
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
