// When each outage began.
#include "node/runtime/router/links/outages.h"

#include "node/runtime/router/links/route.h"

namespace guccho::runtime {

void Outages::observe(const cluster::View& view, Instant now) {
  if (std::exchange(seen_view_, view.version) == view.version) return;
  const auto since = [now](bool holds, std::optional<Instant> known) {
    return holds ? std::optional(known.value_or(now)) : std::nullopt;
  };
  cluster_down_since_ = since(is_cluster_down(view), cluster_down_since_);
  uncovered_since_ = since(view.slots->assigned < kSlotCount, uncovered_since_);
  std::map<NodeId, Instant> absent;
  for (const cluster::NodeView& node : view.nodes) {
    if (node.slot_count == 0 || (&node == &view.self() ? view.cluster_ok : is_reachable(node))) continue;
    absent[node.id] = absent_since_.try_emplace(node.id, now).first->second;
  }
  absent_since_ = std::move(absent);
  std::erase_if(refusals_, [&](const auto& entry) { return now - entry.second.last > kLongestGap; });
  std::erase_if(stalled_, [&](const NodeId& node) { return view.find(node) == nullptr; });
}

void Outages::note_refusal(const NodeId& node, Fault fault, Instant now) {
  if (fault != Fault::kClusterDown && fault != Fault::kLoading) return;
  Refusals& known = refusals_.try_emplace(node, Refusals{now, now}).first->second;
  known = {.first = now - known.last > kLongestGap ? now : known.first, .last = now};
}

bool Outages::has_lasted(const cluster::View& view, Slot slot, Millis time, Instant now) const {
  const auto is_old = [&](std::optional<Instant> since) { return since && now - *since >= time; };
  if (view.version != seen_view_) return false;  // the outage may have ended in that view
  if (is_old(cluster_down_since_)) return true;
  const cluster::NodeView* owner = view.owner_of(slot);
  if (owner == nullptr) return is_old(uncovered_since_);
  if (const auto absent = absent_since_.find(owner->id); absent != absent_since_.end() && is_old(absent->second))
    return true;
  const auto refusals = refusals_.find(owner->id);
  return refusals != refusals_.end() && now - refusals->second.last <= kLongestGap && is_old(refusals->second.first);
}

void Outages::set_stalled(const NodeId& node, bool is_stalled) {
  is_stalled ? void(stalled_.insert(node)) : void(stalled_.erase(node));
}

}  // namespace guccho::runtime
