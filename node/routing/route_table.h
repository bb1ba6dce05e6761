// What workers need of the view for each command. Immutable; replaced as a whole.
#pragma once

#include <memory>
#include <optional>
#include <vector>

#include "node/cluster/view.h"

namespace guccho::routing {

struct RouteTable {
  std::shared_ptr<const cluster::View> view;  // in which a lone node owns all slots
  SlotSet owned;
  SlotSet served;    // served without a further look: ours, not moving, the cluster is up
  SlotSet arriving;  // as a whole: the keys here are copies
  bool is_primary = true;
  bool serves_all = false;
  bool has_one_primary = false;  // which owns all slots
  bool is_alone = false;         // it knows no other member
  // A member runs Redis or Valkey. It keeps no outcomes of forwarded writes, and takes no part in a transaction over
  // several primaries.
  bool has_other_server = false;
  // By node: it or one of its replicas runs such a server, and cannot apply a command with keys of several slots.
  std::vector<bool> needs_one_slot;
  // One slot of each primary that owns some, ascending.
  std::vector<Slot> shard_slots;
  // Where a script without keys goes: a slot of this node's shard, or else of any. Nothing: it runs here.
  std::optional<Slot> home_slot;
};

// `old` may be null. It saves work.
RouteTable make_routes(std::shared_ptr<const cluster::View> view, const RouteTable* old);

// Whether something was ours to serve and is not. A slot that begins to move is still ours.
bool takes_away(const RouteTable& before, const RouteTable& after);

}  // namespace guccho::routing
