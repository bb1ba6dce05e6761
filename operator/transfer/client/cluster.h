// The nodes behind the address that the user has named, and how to reach each of them.
#pragma once

#include <map>
#include <mutex>
#include <optional>

#include "operator/transfer/client/topology.h"

namespace guccho::transfer {

// Any thread.
class Cluster {
 public:
  enum class Follow : bool {
    kAddress,  // whichever server answers there
    kCluster,  // the one that has answered first, also when another one gets the address
  };
  struct Stranger {
    std::string text;                                   // for the user; empty: there is none
    std::optional<Instant> alone_since = std::nullopt;  // no node of the cluster has answered since then
  };

  explicit Cluster(Server seed, Follow follow = Follow::kAddress) : seed_(std::move(seed)), follow_(follow) {}

  const Address& address() const { return seed_.address; }
  // Asks the node that the user named. If that is gone, it asks the members of the last answer.
  Result<Topology> topology(const std::stop_token& stop);
  // Learns from a member's view. False: the view lacks half of the known nodes, so topology() must decide.
  bool adopt(const Topology& view, const TimelineNames& roots);
  // At the user's address, as of the last topology().
  Stranger stranger() const;
  // Tries the member's address, its host name, and the address that the user named. The node's ID must match there.
  Result<Connection> connect(const ListedNode& member, const std::stop_token& stop,
                             Millis patience = kUsualPatience) const;

 private:
  struct Answer {
    Topology topology;
    std::string root = {};
    Kinship kinship = Kinship::kMajority;
    size_t shared = 0;  // nodes
  };

  Result<Answer> ask(Result<Connection> node, const Address& address, const ClusterIdentity& known) const;
  Result<Answer> ask_members(Result<Answer> best, const ClusterIdentity& known, const std::stop_token& stop) const;
  void remember(const Topology& topology);
  std::vector<Address> addresses_of(const ListedNode& member) const;

  const Server seed_;
  const Follow follow_;
  mutable std::mutex mutex_;  // guards the rest
  Topology known_;
  TimelineNames roots_;
  Stranger stranger_;
  std::string at_seed_;                             // the ID of the node that last answered at the user's address
  mutable std::map<std::string, Address> reached_;  // by node ID: the address that worked last
};

}  // namespace guccho::transfer
