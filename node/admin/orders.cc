// Each decision reads the view of the moment, and the core checks the requests again.
#include "node/admin/orders.h"

#include <fmt/core.h>

#include <utility>

namespace guccho::admin {
namespace {

namespace request = cluster::request;

Decision submit(cluster::Request request) {
  return {.requests = {std::move(request)}};
}
Decision refuse(std::string reason) {
  return {Decision::Verdict::kRefused, std::move(reason)};
}
Decision report_conflict(std::string reason) {
  return {Decision::Verdict::kConflict, std::move(reason)};
}

}  // namespace

Decision decide_assignment(const cluster::View& view, const SlotSet& wanted, ConfigEpoch epoch) {
  SlotSet missing;
  for (Slot slot; slot.value < kSlotCount; ++slot.value) {
    if (!wanted.contains(slot) || view.owns(slot)) continue;
    if (const cluster::NodeView* owner = view.owner_of(slot)) {
      return report_conflict(fmt::format("slot {} belongs to {}", slot.value, owner->id.view()));
    }
    missing.insert(slot);
  }
  Decision decision;
  // Only a node that knows no other one may choose its epoch. Later the rule for collisions makes epochs differ.
  const bool may_choose = view.nodes.size() == 1 && view.self().config_epoch == ConfigEpoch();
  if (epoch != ConfigEpoch() && may_choose) decision.requests.emplace_back(request::SetConfigEpoch{epoch});
  if (!missing.empty()) decision.requests.emplace_back(request::AddSlots{missing});
  return decision;
}

Decision decide_replication(const cluster::View& view, const NodeId& primary) {
  if (view.self().is_replica() && view.self().primary_id == primary) return {};
  return submit(request::Replicate{primary});
}

Decision decide_failover(const cluster::View& view, FailoverOrder order) {
  using Mode = request::Failover::Mode;
  const cluster::NodeView& self = view.self();
  if (!self.is_replica() && !order.ended_voters.empty())
    return submit(request::DropVoters{std::move(order.ended_voters)});
  if (!self.is_replica()) return report_conflict("this node is a primary");
  if (order.mode != Mode::kTakeover && order.dead.is_null()) return submit(request::Failover{order.mode});
  if (order.dead != self.primary_id) {
    return report_conflict(
        fmt::format("the proof is about {}, the primary is {}", order.dead.view(), self.primary_id.view()));
  }
  if (order.mode == Mode::kForce) return submit(request::ElectOnProof{order.dead});
  return submit(request::TakeoverOnProof{order.dead, order.is_data_gone, std::move(order.ended_voters)});
}

Decision decide_forgetting(const cluster::View& view, const NodeId& id, bool is_data_gone) {
  const cluster::NodeView* node = view.find(id);
  if (node == nullptr) return {};
  if (id == view.self().id) return refuse("a node does not forget itself");
  if (view.self().primary_id == id) return refuse("a replica does not forget its primary");
  if (node->slot_count != 0 && !is_data_gone)
    return refuse(fmt::format("{} owns {} slots", id.view(), node->slot_count));
  for (const cluster::NodeView& other : view.nodes) {
    if (other.primary_id == id) return refuse(fmt::format("{} is followed by {}", id.view(), other.id.view()));
  }
  if (node->slot_count != 0) return submit(request::ForgetOnProof{id});
  // The view is a moment old, and a peer may have told this node to forget the other one meanwhile.
  return {.requests = {request::Forget{id}}, .already_done = cluster::Refusal::Kind::kUnknownNode};
}

Decision decide_move(const cluster::View& view, const SlotSet& slots, const NodeId& target) {
  const cluster::NodeView* node = view.find(target);
  if (!view.self().is_primary()) return report_conflict("this node is a replica");
  if (target == view.self().id) return report_conflict("the target is this node");
  if (node == nullptr || node->has(bus::kFlagHandshake))
    return report_conflict(fmt::format("{} is unknown", target.view()));
  if (!node->is_primary()) return report_conflict(fmt::format("{} is a replica", target.view()));
  for (Slot slot; slot.value < kSlotCount; ++slot.value) {
    const cluster::NodeView* owner = view.owner_of(slot);
    if (!slots.contains(slot) || owner == &view.self() || owner == node) continue;
    return report_conflict(owner == nullptr ? fmt::format("slot {} has no owner", slot.value)
                                            : fmt::format("slot {} belongs to {}", slot.value, owner->id.view()));
  }
  return {};
}

}  // namespace guccho::admin
