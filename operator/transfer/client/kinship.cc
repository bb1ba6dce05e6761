// Counting the nodes that two views share.
#include "operator/transfer/client/kinship.h"

#include <algorithm>

namespace guccho::transfer {

size_t count_shared(const std::set<std::string>& one, const std::set<std::string>& other) {
  return static_cast<size_t>(std::ranges::count_if(one, [&](const std::string& name) { return other.contains(name); }));
}

Kinship kinship_of(const ClusterIdentity& known, const ClusterView& view) {
  // A node that was removed and reset keeps its ID.
  if (view.is_bare && known.nodes.size() > 1) return Kinship::kStranger;
  const size_t shared = count_shared(known.nodes, view.nodes);
  if (2 * shared > known.nodes.size()) return Kinship::kMajority;
  const bool has_known_root = known.roots.contains(view.root);
  if (shared != 0 && (has_known_root || view.root.empty() || known.roots.empty())) return Kinship::kMinority;
  return has_known_root ? Kinship::kSameData : Kinship::kStranger;
}

}  // namespace guccho::transfer
