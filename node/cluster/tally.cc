// The groups that vote under the list that this node holds.
#include "node/cluster/tally.h"

#include "node/cluster/electorate.h"
#include "node/cluster/rules.h"

namespace guccho::cluster {

Tally::Tally(Core& c)
    : core_(c),
      listed_{.votes = votes_by_list(c), .size = c.voters.list().voters.size()},
      primaries_{.votes = votes_by_primaries(c), .size = slot_primaries(c)} {}

void Tally::add(const Node& node, bool may_have_successor) {
  if (is_on_list(core_.voters.list(), node.id)) ++listed_.counted;
  if (slot_primary(node) && !may_have_successor) ++primaries_.counted;
}

void Tally::add_forgotten(const NodeId& id) {
  if (is_on_list(core_.voters.list(), id) && !core_.nodes.contains(id)) ++listed_.counted;
}

}  // namespace guccho::cluster
