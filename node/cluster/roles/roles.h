// Changes this node's role once the change is decided, and informs each affected protocol.
//
// States:    a node is a primary, or a replica of a known or an unknown primary. The `NodeTable` class stores the role
//            of every node.
// Messages:  each header has the sender's role. A node announces its new role to all peers immediately.
// Saved:     nodes.conf has the new role before the runtime or a peer hears of it.
// Waits:     a spare replica moves to a primary that has had no working replica for 5 s.
#pragma once

#include <optional>
#include <string>

#include "node/cluster/common/per_node.h"
#include "node/cluster/context.h"
#include "node/cluster/copy/local_copy.h"

namespace guccho::cluster {

class Roles : Context {
 public:
  using Context::Context;

  // --- changes (roles.cc) ---
  // Makes this replica a primary, with the slots of its old primary.
  void take_over(const std::string& reason, Mandate mandate);
  void follow(const Node& primary, const std::string& reason);
  // If this node follows a peer that has itself become a replica, follows the peer's primary instead.
  void follow_primary_of_primary();
  void on_heartbeat(const Node& sender, const bus::Header& h);
  Answer handle(const request::Replicate& r);
  Answer handle(const request::Detach&);
  Answer handle(const request::Reset& r);

  // --- replica migration (migration.cc) ---
  void tick();

 private:
  struct Orphan {
    Instant since{};
    // The primary's `replicas_gained` counter at the time `since`. If the counter grows, the wait starts again.
    uint32_t replicas_gained = 0;
  };

  void end_failovers();
  void demote_peer(const Node& peer);
  void track_orphans();
  void migrate_to_orphan();

  PerNode<std::optional<Orphan>> orphans_;
  std::optional<Instant> looked_at_;
};

}  // namespace guccho::cluster
