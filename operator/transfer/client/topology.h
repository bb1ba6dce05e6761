// The nodes behind one address: the members of a cluster, or a single server as one primary of all slots.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "node/slots/slots.h"
#include "operator/transfer/client/connection.h"
#include "operator/transfer/client/kinship.h"

namespace guccho::transfer {

struct ListedNode {
  std::string id;  // empty for a single server
  Address address;
  std::string host_name;
  bool is_myself = false;  // the node that answered
  bool is_primary = false;
  bool has_failed = false;  // a majority has agreed on that
  std::string primary;      // of a replica
  SlotSet slots;
  SlotSet leaving = {};  // their keys move one by one; known only of the node that answered
};

struct Topology {
  std::vector<ListedNode> members;
  bool is_bare = false;  // see ClusterView

  NodeIds node_ids() const;
  const ListedNode& myself() const;
  // The primaries that have slots, in the order of their first slots.
  std::vector<ListedNode> owners() const;
};

SlotSet all_slots();
// As SlotSet::str() writes them.
Result<SlotSet> parse_slots(std::string_view text);
// The reply of CLUSTER NODES. `asked` stands for an address that the node does not know of itself.
Result<Topology> parse_topology(std::string_view text, const Address& asked);
// As this node sees it.
Result<Topology> ask_topology(Connection& node, const Address& asked);

}  // namespace guccho::transfer
