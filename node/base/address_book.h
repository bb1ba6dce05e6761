// The addresses under which clients outside the nodes' network reach each node.
#pragma once

#include <cstdint>
#include <map>
#include <string>

namespace guccho {

struct OutsideAddress {
  std::string host;
  uint16_t port = 0;
  friend bool operator==(const OutsideAddress&, const OutsideAddress&) = default;
};

// By the port of a listener, then by the node's cluster-announce-hostname.
using AddressBook = std::map<uint16_t, std::map<std::string, OutsideAddress, std::less<>>>;

}  // namespace guccho
