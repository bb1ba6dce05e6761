// What workers send each other: the replies to blocked commands, published messages, and invalidations.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "node/base/memory_reservation.h"
#include "node/pubsub/gap.h"
#include "node/resp/buffer.h"

namespace guccho::runtime {

struct ReplyBatch {
  enum class Kind : uint8_t {
    kReply,
    kLastReply,  // the connection is closed after it
    kRequest,    // no reply but the command itself: it cannot run or wait here, the router port sends it elsewhere
  };
  struct Header {
    uint64_t client_id;
    uint64_t sequence;
    size_t bytes;
    Kind kind = Kind::kReply;
  };
  std::vector<Header> headers;
  resp::Buffer bytes;
  MemoryReservation copy;  // the room for these bytes in their clients' output
};

// A message of PUBLISH or SPUBLISH on its way to a worker's subscribers; shared by all workers that get it.
struct PublishedMessage {
  // Subscribers on router ports get events and shard messages from the node where they arise, so each comes once.
  enum class Origin : uint8_t {
    kBroadcast,  // the bus brings it to every node that wants it: not for other nodes' relays
    kHere,       // SPUBLISH at this node, or an event of a primary: for all
    kCopy,       // an event of a replica, or a shard message that a relay brings too: for the cluster port only
    kFarEvent,   // an event from the bus: for the router port only
  };
  Origin origin = Origin::kBroadcast;
  bool sharded = false;
  std::string channel = {};
  std::string message = {};
  // In place of a message, so that no later one overtakes it.
  std::unique_ptr<const pubsub::Gap> gap = nullptr;
};
using PublishedMessages = std::vector<std::shared_ptr<const PublishedMessage>>;

// Client-side caching: a key changed that a client of the other worker has read. `origin` is the client that changed
// it, 0 when it was none.
struct Invalidation {
  uint64_t client = 0;
  uint64_t origin = 0;
  std::string key;
};
// Likewise for all clients that asked for keys with a prefix: the keys of one turn, each with the client that changed
// it, or 0 if several did.
struct BroadcastKeys {
  std::string prefix;
  std::map<std::string, uint64_t, std::less<>> keys;
  std::vector<Invalidation> for_routers = {};  // their clients have read these keys here
};

struct WorkerMessage {
  std::unique_ptr<ReplyBatch> replies;
  std::vector<Invalidation> invalidations;
  std::vector<std::shared_ptr<const BroadcastKeys>> broadcasts;
  PublishedMessages published;

  bool has_news() const { return !published.empty() || !invalidations.empty() || !broadcasts.empty(); }
  bool empty() const { return !replies && !has_news(); }
};

}  // namespace guccho::runtime
