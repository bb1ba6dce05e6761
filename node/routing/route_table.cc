// From a view to its route table.
#include "node/routing/route_table.h"

#include <algorithm>

namespace guccho::routing {

namespace {

std::vector<Slot> first_slots(const cluster::View& view) {
  std::vector<Slot> slots;
  std::vector<bool> seen(view.nodes.size());
  cluster::NodeIndex previous = cluster::kNoNode;
  for (Slot slot; slot.value < kSlotCount; ++slot.value) {
    const cluster::NodeIndex owner = view.slots->owner[slot.value];
    if (owner == previous || owner == cluster::kNoNode) continue;
    if (!seen[owner]) slots.push_back(slot);
    seen[previous = owner] = true;
  }
  return slots;
}

void note_members(RouteTable& routes, const cluster::View& view) {
  routes.is_alone = true;
  routes.needs_one_slot.resize(view.nodes.size());
  for (size_t i = 1; i < view.nodes.size(); ++i) {
    const cluster::NodeView& node = view.nodes[i];
    if (!node.has(bus::kFlagHandshake)) routes.is_alone = false;
    if (!node.is_other_server()) continue;
    routes.has_other_server = true;
    routes.needs_one_slot[i] = true;
    if (node.primary != cluster::kNoNode) routes.needs_one_slot[node.primary] = true;
  }
}

}  // namespace

RouteTable make_routes(std::shared_ptr<const cluster::View> view, const RouteTable* old) {
  if (view->lone) view = std::make_shared<const cluster::View>(cluster::as_owner_of_all(*view));
  RouteTable routes;
  routes.is_primary = view->self().is_primary();
  const auto& owner = view->slots->owner;
  const bool same_owners = old != nullptr && old->view->slots->owner == owner;
  routes.owned = same_owners ? old->owned : SlotSet::where([&](Slot s) { return owner[s.value] == 0; });
  routes.shard_slots = same_owners ? old->shard_slots : first_slots(*view);
  if (routes.is_primary && view->cluster_ok) {
    routes.served = routes.owned;
    for (const auto& moving : view->slots->migrating) routes.served.erase(moving.slot);
    for (const auto& moving : view->slots->importing) routes.served.erase(moving.slot);
  }
  for (const auto& moving : view->slots->importing) {
    if (moving.whole) routes.arriving.insert(moving.slot);
  }
  routes.serves_all = routes.served.size() == kSlotCount;
  routes.has_one_primary = routes.shard_slots.size() == 1 && view->slots->assigned == kSlotCount;
  note_members(routes, *view);
  if (routes.owned.empty() && !routes.shard_slots.empty()) {
    const auto own =
        std::ranges::find(routes.shard_slots, view->self().primary, [&](Slot s) { return owner[s.value]; });
    routes.home_slot = own != routes.shard_slots.end() ? *own : routes.shard_slots.front();
  }
  routes.view = std::move(view);
  return routes;
}

bool takes_away(const RouteTable& before, const RouteTable& after) {
  if (!before.is_primary) return false;
  if (!after.is_primary || (before.view->cluster_ok && !after.view->cluster_ok)) return true;
  SlotSet lost = before.owned;
  lost -= after.owned;
  return !lost.empty();
}

}  // namespace guccho::routing
