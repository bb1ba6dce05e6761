// Connections to peers: one outbound link to each, opened when missing, replaced when stuck.
#include <algorithm>
#include <utility>

#include "node/cluster/rules.h"

namespace guccho::cluster {

namespace {

// A node that is not to be found at its address for T may have moved: every so often, but not sooner than after T, the
// address of its host name is tried instead.
constexpr Millis kLeastNamePeriod{1000};

// A peer whose link is up but silent for T/2 after a PING may be behind a broken connection: try a new one before the
// time is up. An attempt that nobody answers is given up after T.
bool stuck(const Core& c, const Node& n) {
  if (n.link.value == 0 || c.now - n.link_since <= peer_timeout(c)) return false;
  if (!n.link_open) return true;
  if (!n.ping_sent) return false;
  const Millis half = peer_timeout(c) / 2;
  const Micros unanswered = c.now - *n.ping_sent;
  // It may talk to us on its own link all the while.
  return unanswered > peer_timeout(c) || (unanswered > half && c.now - n.heard > half);
}

bool has_address(const Node& n) {
  return n.bus_port != 0 && !n.ip.empty() && !n.has(bus::kFlagNoAddr);
}

void open_link(Core& c, Node& node, OpenLink where) {
  where.link = c.nodes.attach_link(node);
  node.link_by_name = !where.hostname.empty();
  c.act(std::move(where));
}

}  // namespace

void open_link(Core& c, Node& node) {
  if (node.link.value != 0 || !has_address(node)) return;
  open_link(c, node, {.link = {}, .ip = node.ip, .bus_port = node.bus_port, .hostname = {}});
}

std::optional<Instant> name_due(const Core& c, const Node& n) {
  if (n.hostname.empty() || n.in_handshake() || !n.ping_sent) return std::nullopt;
  const Micros period = std::max(c.config.node_timeout, kLeastNamePeriod);
  return std::max(*n.ping_sent + c.config.node_timeout, n.name_tried + period);
}

void on_event(Core& c, const LinkEstablished& e) {
  Node* n = c.nodes.at_link(e.link);
  if (n == nullptr) {
    note_probe_result(c, e.link, true);
    c.act(CloseLink{.link = e.link});
    return;
  }
  // The clock of failure detection runs from the first unanswered attempt, not from this one.
  const auto pending = n->ping_sent && *n->ping_sent < n->link_since ? n->ping_sent : std::nullopt;
  n->ping_sent = pending;
  n->link_open = true;
  n->link_since = c.now;
  n->answered_on_link.reset();
  on_new_link(*n);
  c.nodes.touch(*n);
  c.changed(Urgency::kRefresh);
  greet(c, *n);
  n->ping_sent = pending ? pending : c.now;
}

void on_event(Core& c, const LinkFailed& e) {
  Node* n = c.nodes.at_link(e.link);
  if (n == nullptr) return note_probe_result(c, e.link, false);
  c.nodes.detach_link(*n);
  n->connect_after = c.now + reconnect_pause(c, *n);
  if (!n->ping_sent) n->ping_sent = c.now;
  if (e.refused) on_evidence_of_death(c, *n, "its port refuses connections");
}

void on_event(Core& c, const LinkLost& e) {
  Node* n = c.nodes.at_link(e.link);
  if (n == nullptr) return;
  c.nodes.detach_link(*n);
  if (!n->ping_sent) n->ping_sent = c.now;
  // Ask at once whether the process still listens; a refusal is evidence of its death.
  if (e.reset) open_link(c, *n);
}

void maintain_link(Core& c, Node& n) {
  if (stuck(c, n)) c.close_link(n);
  if (n.link.value == 0 && c.now >= n.connect_after) {
    if (const auto due = name_due(c, n); due && c.now >= *due) {
      n.name_tried = c.now;
      // The members of a cluster mostly have one bus port; that of a node without an address is not known.
      const uint16_t bus_port = n.bus_port != 0 ? n.bus_port : c.self->bus_port;
      open_link(c, n, {.link = {}, .ip = {}, .bus_port = bus_port, .hostname = n.hostname});
    } else {
      open_link(c, n);
    }
  }
  // Silence counts from here on, also where nobody answers the attempt, and where there is no address to try.
  if (!n.link_open && !n.ping_sent) n.ping_sent = c.now;
}

}  // namespace guccho::cluster
