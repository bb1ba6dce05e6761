// How good this node's copy is, and what this node tells its peers about it.
#pragma once

#include <compare>
#include <optional>

#include "node/cluster/context.h"

namespace guccho::cluster {

class Copies : Context {
 public:
  using Context::Context;

  // Whether the slots of this shard have moved away, and `primary` is of another shard.
  bool leaves_emptied_shard(const Node& primary) const;
  bool holds_nothing_of(const Node& primary) const;
  // The data that this node tells its peers of.
  HeldData offered_copy() const;
  // Greater means that the first node has the better copy. Either node may be this one. Without histories that compare,
  // the offsets decide, as in Redis.
  std::partial_ordering rank_copies(const Node& first, const Node& second) const;
  // Whether `replica` has synced with `primary` and has a better copy than `other`.
  bool is_ahead(const Node& replica, const NodeId& primary, const Node& other) const;
  // The primary answers on the bus, and may hold writes that this replica lacks.
  bool primary_is_back_with_more() const;
  bus::GenerationInfo own_generation_info() const;
  // The history that this voter has last heard from the candidate's primary.
  std::optional<bus::Witness> witness_for(const Node& candidate) const;
  // This node is a primary, and knows that its copy is the one to serve.
  bool has_settled_data() const;
  bus::HistoryInfo history_info_for(const Node& receiver) const;

 private:
  bool receives_copy() const;
};

}  // namespace guccho::cluster
