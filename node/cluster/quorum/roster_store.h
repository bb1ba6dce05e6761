// The newest known roster of each primary. The rules are in roster.cc.
//
// A candidate sends a provisional roster, with the number 0, whose only member is its predecessor. A winner
// acknowledges nothing under that roster. So the predecessor and its members stay electable until the winner's first
// real roster.
#pragma once

#include <cstdint>
#include <utility>
#include <vector>

#include "node/cluster/common/node_table.h"

namespace guccho::cluster {

class RosterStore {
 public:
  // Stands for a predecessor that has lost its data. Real boot IDs are odd.
  static constexpr uint64_t kNoBoot = 2;

  explicit RosterStore(std::vector<bus::Roster> rosters = {}) : rosters_(std::move(rosters)) {}

  const std::vector<bus::Roster>& all() const { return rosters_; }
  // Returns null if no roster of that primary is known.
  const bus::Roster* of(const NodeId& primary) const;
  // Returns null if any replica of that primary may be elected.
  const bus::Roster* binding(const NodeId& primary) const;
  // The nodes that may be elected by the binding roster of that primary.
  std::vector<bus::Roster::Entry> members_of(const NodeId& primary) const;

  // Returns false, and stores nothing, unless the roster is newer than the known one.
  bool store(const bus::Roster& roster);
  // Returns false if all primaries are still known.
  bool drop_forgotten(const NodeTable& nodes);

 private:
  std::vector<bus::Roster> rosters_;
};

}  // namespace guccho::cluster
