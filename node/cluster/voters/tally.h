// Counts the voters that agree on something. While the list is joint, they must be a majority twice: of the list, and
// of the primaries that own slots.
#pragma once

#include "node/cluster/common/node.h"
#include "node/cluster/voters/voter_list.h"

namespace guccho::cluster {

class Tally {
 public:
  struct Group {
    bool votes = false;
    size_t size = 0;
    size_t counted = 0;
    bool is_majority() const { return !votes || 2 * counted > size; }
    bool prevents_majority() const { return votes && counted > 0 && 2 * counted >= size; }
  };

  // Voters::tally() makes one for the voters of the moment.
  Tally(const bus::VoterList& list, Group listed, Group primaries)
      : list_(list), listed_(listed), primaries_(primaries) {}

  // Ignores a node that is no voter. A primary that may have a successor still counts on a list.
  void add(const Node& node, bool may_have_successor = false) {
    if (is_on_list(list_, node.id)) ++listed_.counted;
    if (is_slot_owner(node) && !may_have_successor) ++primaries_.counted;
  }
  // Adds a node that this node has forgotten, if it is on the list.
  void add_forgotten(const NodeId& id) { listed_.counted += is_on_list(list_, id) ? 1 : 0; }
  bool is_majority() const { return listed_.is_majority() && primaries_.is_majority(); }
  // The other voters are no majority. Half of an even number is enough for that.
  bool prevents_majority() const { return listed_.prevents_majority() || primaries_.prevents_majority(); }

 private:
  const bus::VoterList& list_;
  Group listed_;
  Group primaries_;
};

}  // namespace guccho::cluster
