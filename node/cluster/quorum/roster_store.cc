// The rosters of one primary are ordered by epoch, then by number.
#include "node/cluster/quorum/roster_store.h"

#include <tuple>

#include "node/cluster/roles/roster.h"

namespace guccho::cluster {

const bus::Roster* RosterStore::of(const NodeId& primary) const {
  const auto found = std::ranges::find(rosters_, primary, &bus::Roster::primary);
  return found != rosters_.end() ? &*found : nullptr;
}

const bus::Roster* RosterStore::binding(const NodeId& primary) const {
  const bus::Roster* roster = of(primary);
  return roster != nullptr && roster->binds ? roster : nullptr;
}

std::vector<bus::Roster::Entry> RosterStore::members_of(const NodeId& primary) const {
  std::vector<bus::Roster::Entry> members;
  for (const bus::Roster* roster = binding(primary); roster != nullptr;) {
    for (const bus::Roster::Entry& member : roster->members) {
      const bool counts = member.boot != kNoBoot && member.node != primary;
      if (counts && std::ranges::count(members, member) == 0) members.push_back(member);
    }
    if (roster->number != 0 || roster->members.empty()) break;
    const bus::Roster* earlier = binding(roster->members.front().node);
    roster = earlier != nullptr && earlier->epoch < roster->epoch ? earlier : nullptr;
  }
  return members;
}

bool RosterStore::store(const bus::Roster& roster) {
  const auto known = std::ranges::find(rosters_, roster.primary, &bus::Roster::primary);
  const bool is_first = known == rosters_.end();
  if (!is_first && std::tie(known->epoch, known->number) >= std::tie(roster.epoch, roster.number)) return false;
  (is_first ? rosters_.emplace_back() : *known) = roster;
  return true;
}

bool RosterStore::drop_forgotten(const NodeTable& nodes) {
  return std::erase_if(rosters_, [&](const bus::Roster& roster) { return !nodes.contains(roster.primary); }) != 0;
}

}  // namespace guccho::cluster
