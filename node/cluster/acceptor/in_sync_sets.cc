// The in-sync sets of one primary are ordered by epoch, then by number.
#include "node/cluster/acceptor/in_sync_sets.h"

#include <tuple>

namespace guccho::cluster {

const InSyncSet* InSyncSets::of(const NodeId& primary) const {
  const auto found = std::ranges::find(sets_, primary, &InSyncSet::primary);
  return found != sets_.end() ? &*found : nullptr;
}

const InSyncSet* InSyncSets::binding(const NodeId& primary) const {
  const InSyncSet* set = of(primary);
  return set != nullptr && set->binds ? set : nullptr;
}

std::vector<InSyncSet::Entry> InSyncSets::members_of(const NodeId& primary) const {
  std::vector<InSyncSet::Entry> members;
  for (const InSyncSet* set = binding(primary); set != nullptr;) {
    for (const InSyncSet::Entry& member : set->members) {
      const bool counts = member.boot != kNoBoot && member.node != primary;
      if (counts && std::ranges::count(members, member) == 0) members.push_back(member);
    }
    if (set->number != 0 || set->members.empty()) break;
    const InSyncSet* earlier = binding(set->members.front().node);
    set = earlier != nullptr && earlier->epoch < set->epoch ? earlier : nullptr;
  }
  return members;
}

bool InSyncSets::store(const InSyncSet& set) {
  const auto known = std::ranges::find(sets_, set.primary, &InSyncSet::primary);
  const bool is_first = known == sets_.end();
  if (!is_first && std::tie(known->epoch, known->number) >= std::tie(set.epoch, set.number)) return false;
  (is_first ? sets_.emplace_back() : *known) = set;
  return true;
}

bool InSyncSets::drop_forgotten(const NodeTable& nodes) {
  return std::erase_if(sets_, [&](const InSyncSet& set) { return !nodes.contains(set.primary); }) != 0;
}

}  // namespace guccho::cluster
