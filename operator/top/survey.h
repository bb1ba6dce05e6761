// Asks all nodes of a cluster for their figures, over connections that it keeps between the looks.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <utility>

#include "operator/top/readings.h"
#include "operator/transfer/client/cluster.h"

namespace guccho::top {

class Survey {
 public:
  explicit Survey(transfer::Server seed) : cluster_(std::move(seed)) {}

  // Fails only if no node has ever listed the members. `names` has names for people, by node ID.
  Result<Readings> look(const std::map<std::string, std::string>& names);

 private:
  struct Link {
    std::optional<transfer::Connection> connection;
    std::string clients;
    std::optional<Instant> clients_at;
  };

  Status renew_members();
  void read(Link& link, Reading& reading) const;

  transfer::Cluster cluster_;
  std::vector<transfer::ListedNode> members_;
  std::map<std::string, Link> links_;  // by node ID
};

}  // namespace guccho::top
