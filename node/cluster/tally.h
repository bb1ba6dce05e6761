// Counts the voters that agree on something. While the list is joint, they must be a majority twice: of the list, and
// of the primaries that own slots.
#pragma once

#include <cstddef>

#include "node/base/types.h"

namespace guccho::cluster {

struct Core;
struct Node;

class Tally {
 public:
  explicit Tally(Core& c);

  // Ignores a node that is no voter. A primary that may have a successor still counts on a list.
  void add(const Node& node, bool may_have_successor = false);
  // Adds a node that is on the list and has been forgotten here.
  void add_forgotten(const NodeId& id);
  bool is_majority() const { return listed_.is_majority() && primaries_.is_majority(); }
  // The other voters are no majority. Half of an even number is enough for that.
  bool prevents_majority() const { return listed_.prevents_majority() || primaries_.prevents_majority(); }

 private:
  struct Group {
    bool votes = false;
    size_t size = 0;
    size_t counted = 0;
    bool is_majority() const { return !votes || 2 * counted > size; }
    bool prevents_majority() const { return votes && counted > 0 && 2 * counted >= size; }
  };

  const Core& core_;
  Group listed_;
  Group primaries_;
};

}  // namespace guccho::cluster
