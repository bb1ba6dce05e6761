// A node that serves alone, and who may join whom.
//
// Without `cluster-enabled yes`, a node that was never in a cluster is *lone*: it serves all slots and owns none. So an
// empty one yields to whoever gives it slots. One with keys takes all slots before its first handshake, and refuses a
// node that has data too: the greater epoch would make the other one drop its keys.
//
// For the same reason, two clusters refuse each other if both know an owner of one slot and no node in common.
#include <fmt/core.h>

#include <algorithm>

#include "node/cluster/rules.h"

namespace guccho::cluster {

namespace {

bool has_keys_alone(const Core& c) {
  const bool none_or_all = c.slots.assigned() == 0 || c.slots.assigned() == kSlotCount;
  return c.config.may_be_lone && none_or_all && (!c.loaded || !c.non_empty.empty()) && !knows_members(c);
}

bool uses_databases(const Core& c) {
  return c.other_databases || std::ranges::any_of(c.nodes, [](const Node* n) { return n->own.has_databases; });
}

std::string_view admission_refusal(const Core& c, const bus::Header& h) {
  const bool has_data = h.cluster_ok || h.primary || (h.slots && !h.slots->empty()) || (h.own && h.own->has_data);
  if (has_keys_alone(c) && !c.loaded) return "StillLoading: this node does not know yet whether it holds keys";
  if (has_keys_alone(c) && has_data) {
    return "BothHoldData: this node holds keys, and the other one holds keys or knows owners of slots. Empty one of "
           "them";
  }
  if (sender_version(h).is_older() && uses_databases(c)) {
    return "DatabasesUnknown: other databases than 0 hold keys, and it is not Guccho or is an earlier version";
  }
  if (c.config.acknowledge_replica && sender_version(h).lacks_claims()) {
    return "AcknowledgeUnknown: 'acknowledge replica' is set, and it is not Guccho or is an earlier version. Upgrade "
           "it, or set 'acknowledge primary'";
  }
  return {};
}

}  // namespace

bool knows_members(const Core& c) {
  return std::ranges::any_of(c.nodes, [&](const Node* n) { return n != c.self && !n->in_handshake(); });
}

// An epoch above 0 is the sign on disk that this node had to do with a cluster.
bool is_lone(const Core& c) {
  return c.config.may_be_lone && !c.was_member && c.nodes.size() == 1 && c.slots.assigned() == 0 &&
         c.epochs.current().value == 0;
}

void review_loneness(Core& c) {
  if (c.view->lone != is_lone(c)) c.changed(Urgency::kNow);
  if (!c.config.may_be_lone || c.was_member || !knows_members(c)) return;
  c.was_member = true;
  c.changed(Urgency::kNow);
  c.log(
      LogLevel::kWarning,
      "This node is a member of a cluster: set 'cluster-enabled yes' (CONFIG REWRITE does). Without it the node starts "
      "as an empty server of its own if it ever loses its files.");
}

void on_strangers_ping(Core& c, const bus::Header& h) {
  if (!is_lone(c) || (h.own && h.own->in_handshake) || h.sender == c.last_refused) return;
  c.epochs.observe(CurrentEpoch(1));
  c.must_save();
  c.log(LogLevel::kWarning,
        fmt::format("CalledByCluster: node {} lists this address as a member's, so this node stops serving alone. Send "
                    "CLUSTER MEET to join, or CLUSTER ADDSLOTSRANGE 0 16383 to serve alone all the same.",
                    h.sender.view()));
}

void before_handshake(Core& c) {
  if (!has_keys_alone(c) || !c.loaded || c.slots.assigned() != 0) return;
  for (Slot slot; slot.value < kSlotCount; ++slot.value) c.slots.assign(slot, *c.self);
  c.must_save();
  c.notice("This node holds keys, and takes all slots before it meets another one.");
}

bool may_refuse(const Core& c) {
  return has_keys_alone(c) || uses_databases(c) || c.config.acknowledge_replica || c.slots.assigned() != 0;
}

bool disputes_slots(const Core& c, const bus::Header& h) {
  if (h.own && (h.own->disputes_slots || (h.own->knows_all_owners && c.slots.assigned() != 0))) return true;
  bool has_owner = false;
  if (h.slots != nullptr) h.slots->for_each([&](Slot s) { has_owner |= c.slots.owner(s) != nullptr; });
  return has_owner;
}

bool has_node_in_common(const Core& c, const bus::Message& m) {
  const bus::Header& h = m.header;
  const auto is_known = [&c](const NodeId& id) { return c.find(id) != nullptr; };
  const bool lists_this_node = h.own && h.own->meant && !h.own->in_handshake;
  return lists_this_node || (h.primary && is_known(*h.primary)) ||
         std::ranges::any_of(std::get<bus::PingBody>(m.body).gossip, is_known, &bus::Gossip::id);
}

bool is_from_rival_cluster(Core& c, const bus::Message& m) {
  if (c.find(m.header.sender) != nullptr || !disputes_slots(c, m.header) || has_node_in_common(c, m)) return false;
  if (std::exchange(c.last_refused, m.header.sender) != m.header.sender)
    report_rival_cluster(c, m.header.sender.view());
  return true;
}

void report_rival_cluster(Core& c, std::string_view node) {
  c.log(
      LogLevel::kWarning,
      fmt::format("Handshake with node {} refused. AnotherCluster: both nodes know an owner of the same slots, and no "
                  "node in common. To merge two clusters, import the keys of one, and reset its nodes.",
                  node));
}

bool admits(Core& c, const bus::Header& h) {
  if (c.find(h.sender) != nullptr) return true;
  const std::string_view why = admission_refusal(c, h);
  if (!why.empty() && std::exchange(c.last_refused, h.sender) != h.sender) {
    c.log(LogLevel::kWarning, fmt::format("Handshake with node {} refused. {}.", h.sender.view(), why));
  }
  return why.empty();
}

}  // namespace guccho::cluster
