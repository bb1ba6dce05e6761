// Places, nodes and steps in the words of the user: a pod's name, and a command that can be typed.
#pragma once

#include <string>
#include <string_view>

#include "operator/plan/plan.h"

namespace guccho::ops {

// Both arguments must outlive it.
class Wording {
 public:
  Wording(const Observed& observed, const RedisCluster& cluster) : observed_(observed), cluster_(cluster) {}

  // "shop-0-1" on Kubernetes, "0-1" elsewhere.
  std::string place(InstanceId id) const;
  // By its place. A node that has none is named by its whole ID, which commands need.
  std::string node(const NodeId& id) const;
  // Why the node of this instance may be silent: "its Node n2 is not ready".
  std::string life(const Instance& instance) const;
  // "restart shop-0-1 with the current spec".
  std::string step(const Step& step) const;
  // The shell line that sends this command to the node in this place.
  std::string command(InstanceId at, std::string_view words) const;
  // The same for every node that it knows.
  std::string command_for_all(InstanceId at, std::string_view words) const;

 private:
  const Observed& observed_;
  const RedisCluster& cluster_;
};

}  // namespace guccho::ops
