// Counts the voters that agree on something. If both the listed nodes and the slot owners vote (a joint list), each of
// the two groups needs its own majority.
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

  // Use Voters::tally() to get an empty tally for the present voters.
  Tally(const bus::VoterList& list, Group listed, Group primaries)
      : list_(list), listed_(listed), primaries_(primaries) {}

  // Counts the node if it is a voter. Set `may_have_successor` for a primary that an election might have replaced. Such
  // a primary still counts among the listed voters, but not among the slot owners.
  void add(const Node& node, bool may_have_successor = false) {
    if (is_on_list(list_, node.id)) ++listed_.counted;
    if (is_slot_owner(node) && !may_have_successor) ++primaries_.counted;
  }
  // Counts a voter that is still on the list, but no longer in the node table.
  void add_forgotten(const NodeId& id) { listed_.counted += is_on_list(list_, id) ? 1 : 0; }
  bool is_majority() const { return listed_.is_majority() && primaries_.is_majority(); }
  // True if the voters not counted here cannot form a majority. Counting exactly half of the voters is enough.
  bool prevents_majority() const { return listed_.prevents_majority() || primaries_.prevents_majority(); }

 private:
  const bus::VoterList& list_;
  Group listed_;
  Group primaries_;
};

}  // namespace guccho::cluster
