// Changes this node's role once that is decided, and tells each protocol that the change concerns.
//
// States:    a node is a primary, or a replica of a known or an unknown primary. NodeTable holds that for all nodes.
// Messages:  each header has the sender's role. A change is announced to all peers at once.
// Saved:     nodes.conf has the new role before the runtime or a peer hears of it.
// Waits:     a spare replica moves to a primary that has had no working replica for 5 s.
#pragma once

#include <optional>
#include <string>

#include "node/cluster/common/per_node.h"
#include "node/cluster/context.h"

namespace guccho::cluster {

class Roles : Context {
 public:
  using Context::Context;

  // --- changes (roles.cc) ---
  // This replica becomes the primary, with its primary's slots.
  void take_over(const std::string& reason);
  void follow(const Node& primary, const std::string& reason);
  // Does nothing unless this replica's primary has become a replica itself.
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
    uint32_t replicas_gained = 0;  // Any new replica restarts the wait.
  };

  void end_failovers();
  void demote_peer(const Node& peer);
  void track_orphans();
  void migrate_to_orphan();

  PerNode<std::optional<Orphan>> orphans_;
  std::optional<Instant> looked_at_;
};

}  // namespace guccho::cluster
