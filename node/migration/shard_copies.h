// Whether each node of the target's shard has the keys that arrived, in memory and in its files. The target asks each
// node itself: an acknowledgement on a replication link names no node, and says nothing of a snapshot file.
#pragma once

#include <cstdint>
#include <future>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "node/base/result.h"
#include "node/commands/host.h"
#include "node/migration/peer_link.h"

namespace guccho::migration {

class Host;

// A wait that has not ended, or the failure that ends it.
struct NotYet {
  std::string reason;
  bool for_good = false;
};
using Confirmed = std::expected<void, NotYet>;

// This node's own copy.
class OwnCopy {
 public:
  OwnCopy(Host& node, const Wakeup& stop) : node_(node), stop_(stop) {}

  // Of a replica: it has applied the stream `id` up to `offset`.
  Confirmed has_applied(const NodeId& primary, const std::string& id, int64_t offset, Instant until) const;
  // The AOF has all that was applied.
  Confirmed is_logged() const;
  // The snapshot file is no older than the first call with this name. Holds at once where the node has no use for one.
  Confirmed is_saved(const std::string& name, Instant until);

 private:
  Host& node_;
  const Wakeup& stop_;
  std::string save_name_;
  std::shared_future<Status> save_;
};

class ShardCopies {
 public:
  ShardCopies(Host& node, OwnCopy& own, const Wakeup& stop) : node_(node), own_(own), stop_(stop) {}

  // All nodes have this node's log up to `offset`; with the name of a save, in their snapshot files too. Returns the
  // other nodes.
  std::expected<std::vector<NodeId>, NotYet> confirm(int64_t offset, const std::string& save, Instant until);
  // Earlier answers count no more: a replica may have lost its copy since.
  void doubt();

 private:
  struct Question {
    int64_t offset = -1;
    bool saved = false;
    bool covers(const Question& other) const { return offset >= other.offset && (saved || !other.saved); }
  };
  struct Peer {
    std::unique_ptr<PeerLink> link;
    Instant connect_at;
    std::optional<Question> asked;
    Question confirmed;
    std::string trouble;
  };

  void ask(const NodeId& id, Peer& peer, const Question& question, Instant until);
  static void listen(Peer& peer, Instant until);

  Host& node_;
  OwnCopy& own_;
  const Wakeup& stop_;
  std::map<NodeId, Peer> peers_;
};

}  // namespace guccho::migration
