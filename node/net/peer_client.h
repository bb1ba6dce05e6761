// One request to another node as a client, blocking with a timeout: for the rare moments when a node must ask a peer
// something that every Redis understands.
#pragma once

#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "node/base/result.h"
#include "node/base/time.h"
#include "node/base/types.h"
#include "node/net/peer_login.h"
#include "node/net/tls.h"

namespace guccho::net {

struct Peer {
  std::string ip;
  NodeId id;                               // who must answer there
  PeerLogin login;
  std::shared_ptr<const TlsContexts> tls;  // may be null for a plain link
  Millis timeout{1000};                    // for the whole exchange
};

// The first line of the reply, with its type character and without the line's end. An error when another node answers
// at the address, which may have been given away: that one is asked for nothing.
Result<std::string> ask_peer(const Peer& peer, const std::vector<std::string_view>& request);

}  // namespace guccho::net
