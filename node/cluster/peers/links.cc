// Connections to peers: one outbound link to each, opened when missing, replaced when stuck.
#include "node/cluster/peers/links.h"

#include "node/cluster/messages/heartbeat.h"
#include "node/cluster/peers/failure.h"
#include "node/cluster/queries/bus_timing.h"
#include "node/cluster/state/failure_detector.h"
#include "node/cluster/state/membership.h"
#include "node/cluster/state/move_state.h"
#include "node/cluster/state/slot_owners.h"

namespace guccho::cluster {
namespace {

// A node that is not to be found at its address for T may have moved: every so often, but not sooner than after T, the
// address of its host name is tried instead.
constexpr Millis kLeastNamePeriod{1000};

bool has_address(const Node& n) {
  return n.bus_port != 0 && !n.ip.empty() && !n.has(bus::kFlagNoAddr);
}

}  // namespace

// A peer whose link is up but silent for T/2 after a PING may be behind a broken connection: try a new one before the
// time is up. An attempt that nobody answers is given up after T.
bool Links::stuck(const Node& n) const {
  if (n.link.value == 0 || now() - n.link_since <= timing_.peer_timeout()) return false;
  if (!n.link_open) return true;
  if (!n.ping_sent) return false;
  const Millis half = timing_.peer_timeout() / 2;
  const Micros unanswered = now() - *n.ping_sent;
  // It may talk to us on its own link all the while.
  return unanswered > timing_.peer_timeout() || (unanswered > half && now() - n.heard > half);
}

void Links::open_link(Node& node, OpenLink where) {
  where.link = nodes_.attach_link(node);
  node.link_by_name = !where.hostname.empty();
  step_->act(std::move(where));
}

void Links::open_link(Node& node) {
  if (node.link.value != 0 || !has_address(node)) return;
  open_link(node, {.link = {}, .ip = node.ip, .bus_port = node.bus_port, .hostname = {}});
}

std::optional<Instant> Links::name_due(const Node& n) const {
  if (n.hostname.empty() || n.in_handshake() || !n.ping_sent) return std::nullopt;
  const Micros period = std::max(config_.node_timeout, kLeastNamePeriod);
  return std::max(*n.ping_sent + config_.node_timeout, n.name_tried + period);
}

void Links::on_event(const LinkEstablished& e) {
  Node* n = nodes_.at_link(e.link);
  if (n == nullptr) {
    step_->act(CloseLink{.link = e.link});
    return;
  }
  // The clock of failure detection runs from the first unanswered attempt, not from this one.
  const auto pending = n->ping_sent && *n->ping_sent < n->link_since ? n->ping_sent : std::nullopt;
  n->ping_sent = pending;
  n->link_open = true;
  n->link_since = now();
  n->answered_on_link.reset();
  on_new_link(*n);
  nodes_.touch(*n);
  step_->changed(Urgency::kRefresh);
  heartbeats_.greet(*n);
  n->ping_sent = pending ? pending : now();
}

void Links::on_event(const LinkFailed& e) {
  Node* n = nodes_.at_link(e.link);
  if (n == nullptr) return;
  nodes_.detach_link(*n);
  n->connect_after = now() + timing_.reconnect_pause(*n);
  if (!n->ping_sent) n->ping_sent = now();
  if (e.refused) suspicions_.on_evidence_of_death(*n, "its port refuses connections");
}

void Links::on_event(const LinkLost& e) {
  Node* n = nodes_.at_link(e.link);
  if (n == nullptr) return;
  nodes_.detach_link(*n);
  if (!n->ping_sent) n->ping_sent = now();
  // Ask at once whether the process still listens; a refusal is evidence of its death.
  if (e.reset) open_link(*n);
}

void Links::maintain_link(Node& n) {
  if (stuck(n)) close_link(n);
  if (n.link.value == 0 && now() >= n.connect_after) {
    if (const auto due = name_due(n); due && now() >= *due) {
      n.name_tried = now();
      // The members of a cluster mostly have one bus port; that of a node without an address is not known.
      const uint16_t bus_port = n.bus_port != 0 ? n.bus_port : self_->bus_port;
      open_link(n, {.link = {}, .ip = {}, .bus_port = bus_port, .hostname = n.hostname});
    } else {
      open_link(n);
    }
  }
  // Silence counts from here on, also where nobody answers the attempt, and where there is no address to try.
  if (!n.link_open && !n.ping_sent) n.ping_sent = now();
}

void Links::close_link(Node& node) {
  if (node.link.value == 0) return;
  step_->act(CloseLink{.link = node.link});
  nodes_.detach_link(node);
}

void Links::remove_node(Node& node) {
  close_link(node);
  slots_.unassign_all(node);
  for (auto* by_slot : {&moves_.migrating, &moves_.importing}) {
    std::erase_if(*by_slot, [&](const auto& m) { return m.second == node.id; });
  }
  failures_.forget(node);
  nodes_.remove(node);
}

void Links::rename_node(Node& node, const NodeId& id) {
  for (auto* by_slot : {&moves_.migrating, &moves_.importing}) {
    for (auto& [slot, peer] : *by_slot) {
      if (peer == node.id) peer = id;
    }
  }
  nodes_.rename(node, id);
}

}  // namespace guccho::cluster
