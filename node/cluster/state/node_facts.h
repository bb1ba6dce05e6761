// Questions that need only the entries of one or two nodes.
#pragma once

#include <cstdint>

#include "node/cluster/state/node.h"

namespace guccho::cluster {

inline bool has_place(const Node& n) {
  return !n.zone.empty() || !n.placement.machine.empty();
}

inline bool are_of_one_shard(const Node& a, const Node& b) {
  const auto head_of = [](const Node& n) { return n.primary != nullptr ? n.primary : &n; };
  return head_of(a) == head_of(b) || a.primary == &b || b.primary == &a ||
         (!a.shard_id.is_null() && a.shard_id == b.shard_id);
}

// Whether the node answers this one, as far as this one knows.
inline bool is_reachable(const Node& n) {
  return n.has(bus::kFlagMyself) || (n.link_open && !n.has(kUnreachable | bus::kFlagHandshake));
}

// An older node would take a joint list for a plain one.
inline bool can_read(const Node& n, const bus::VoterList& list) {
  return !list.joint || n.version.knows_healing();
}

// Heartbeats name a node by the first 64 bits of its ID (bus::HistoryInfo).
inline uint64_t short_name(const NodeId& id) {
  return timelines::name_of(id.view()).value;
}

inline bool has_announced_move(const Node& source, const Node& target) {
  return source.told.move_target == short_name(target.id);
}

// Whether a copy has the root that the primary's shard should have (roots.cc).
enum class Origin : uint8_t { kShard, kForeign, kUnknown };

inline Origin origin_of(const TimelineHistory& copy, const Node& primary) {
  if (copy.root == TimelineName() || primary.root.name == TimelineName()) return Origin::kUnknown;
  return copy.root == primary.root.name ? Origin::kShard : Origin::kForeign;
}

}  // namespace guccho::cluster
