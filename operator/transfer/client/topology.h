// The nodes behind one address: the members of a cluster, or a single server as one primary of all slots.
#pragma once

#include <map>
#include <mutex>
#include <string>
#include <string_view>
#include <vector>

#include "node/slots/slots.h"
#include "operator/transfer/client/connection.h"

namespace guccho::transfer {

struct Member {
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
  std::vector<Member> members;

  const Member& myself() const;
  // The primaries that have slots, in the order of their first slots.
  std::vector<Member> owners() const;
};

SlotSet all_slots();
// As SlotSet::str() writes them.
Result<SlotSet> parse_slots(std::string_view text);
// The reply of CLUSTER NODES. `asked` stands for an address that the node does not know of itself.
Result<Topology> parse_topology(std::string_view text, const Address& asked);
// As this node sees it.
Result<Topology> ask_topology(Connection& node, const Address& asked);

// Any thread.
class Cluster {
 public:
  explicit Cluster(Server seed) : seed_(std::move(seed)) {}

  const Address& address() const { return seed_.address; }
  // Asks the node that the user named. If that is gone, it asks the members of the last answer.
  Result<Topology> topology(const std::stop_token& stop);
  // Tries the member's address, its host name, and the address that the user named. The node's ID must match there.
  Result<Connection> connect(const Member& member, const std::stop_token& stop, Millis patience = kUsualPatience) const;

 private:
  std::vector<Address> addresses_of(const Member& member) const;

  const Server seed_;
  mutable std::mutex mutex_;  // guards the rest
  std::vector<Member> known_;
  std::string at_seed_;                             // the ID of the node that last answered at the user's address
  mutable std::map<std::string, Address> reached_;  // by node ID: the address that worked last
};

}  // namespace guccho::transfer
