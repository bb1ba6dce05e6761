// Which node a command of a slot is sent to next: the owner, or where the last node that was asked sent it. Pure.
#pragma once

#include <string>

#include "node/cluster/view.h"
#include "node/runtime/router/links/router_reply.h"

namespace guccho::runtime {

class Route {
 public:
  // Redirections that are followed at once; then one each tick.
  static constexpr uint8_t kMaxHops = 5;

  Route() = default;
  explicit Route(Slot slot) : slot_(slot) {}

  Slot slot() const { return slot_; }
  // Null: nobody serves the slot now.
  const cluster::NodeView* next_node(const cluster::View& view);
  // Whether ASKING must come first there.
  bool asks() const { return asks_; }

  // Takes note of a refusal. True: the next attempt need not wait.
  bool follow(const cluster::View& view, Fault fault, std::string_view refusal, const NodeId& from);
  // Takes note of the error with which a node refused the router's connection.
  void note_refused_connection(const cluster::View& view, const NodeId& node, std::string_view error);
  // After a wait the view counts again.
  void forget_redirections();

  // The error for a command that waited in vain.
  std::string failure(const cluster::View& view) const;

 private:
  Slot slot_;
  bool redirected_ = false;
  bool asks_ = false;
  uint8_t hops_ = 0;
  NodeId hint_;
  std::string refusal_;
};

// For errors: ID and address.
std::string name_of(const cluster::View& view, const NodeId& node);

// A node that only lost its own data, or does not serve yet, still knows where the others are.
inline bool is_cluster_down(const cluster::View& view) {
  return !view.cluster_ok &&
         (view.down_reason == cluster::DownReason::kMinority || view.down_reason == cluster::DownReason::kUncovered);
}

// Whether it is a member that nobody here suspects.
inline bool is_reachable(const cluster::NodeView& node) {
  return node.link_up && !node.has(bus::kFlagFail | bus::kFlagPfail | bus::kFlagHandshake | bus::kFlagNoAddr);
}

}  // namespace guccho::runtime
