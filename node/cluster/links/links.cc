// Opens a link when it is missing, and replaces one that is stuck.
#include "node/cluster/links/links.h"

#include "node/cluster/availability/availability.h"
#include "node/cluster/failover/manual_failover.h"
#include "node/cluster/failures/failure_detector.h"
#include "node/cluster/gossip/gossip.h"
#include "node/cluster/incarnations/incarnations.h"
#include "node/cluster/invariant.h"
#include "node/cluster/leases/leases.h"
#include "node/cluster/membership/membership.h"

namespace guccho::cluster {
namespace {

constexpr Millis kMinReconnectPause{100};  // as in Redis
constexpr Millis kMaxReconnectPause{1000};
// Every member keeps trying to connect to a FAIL node. With a fixed pause, the total rate of attempts would grow with
// the cluster. So the limit of the pause is this value times the number of nodes, if that exceeds kMaxReconnectPause.
// For a near node (see Gossip::is_near()), the limit is always kMaxReconnectPause.
constexpr Millis kPausePerMember{10};
constexpr Millis kMinHostnamePeriod{1000};

bool has_address(const Node& n) {
  return n.address.bus_port != 0 && !n.address.ip.empty() && !n.has(bus::kFlagNoAddr);
}

}  // namespace

const Node* Links::node_at(LinkId link) const {
  const auto found = by_id_.find(link.value);
  return found == by_id_.end() ? nullptr : found->second;
}

void Links::begin_connecting(const Node& node, OpenLink where) {
  Peer& peer = peers_[node];
  peer.state = State::kConnecting;
  peer.id = where.link = reserve();
  peer.since = now();
  peer.is_by_hostname = !where.hostname.empty();
  by_id_[peer.id.value] = &node;
  nodes_->touch(node);
  step_->act(std::move(where));
}

void Links::detach(const Node& node) {
  Peer& peer = peers_[node];
  by_id_.erase(std::exchange(peer.id, LinkId()).value);
  peer.state = State::kClosed;
  peer.has_light_frames = false;
  nodes_->touch(node);
  step_->changed(Urgency::kRefresh);
}

void Links::open(const Node& node) {
  if (!has_link(node) && has_address(node))
    begin_connecting(node, {.ip = node.address.ip, .bus_port = node.address.bus_port});
}

void Links::close(const Node& node) {
  if (!has_link(node)) return;
  step_->act(CloseLink{link_of(node)});
  detach(node);
}

void Links::close_after_sending(const Node& node) {
  step_->emit(CloseLink{link_of(node)});
  detach(node);
}

void Links::reconnect(const Node& node) {
  close(node);
  peers_[node].connect_after = now();
  open(node);
}

void Links::end_pause(const Node& node) {
  if (has_link(node) || peers_[node].connect_after <= now() + kMinReconnectPause) return;
  peers_[node].connect_after = now();
  nodes_->touch(node);
}

void Links::renew(const Node& node) {
  if (is_open(node)) peers_[node].since = now();
}

void Links::on_event(const LinkEstablished& e) {
  const Node* node = node_at(e.link);
  if (node == nullptr) return step_->act(CloseLink{e.link});
  Peer& peer = peers_[*node];
  failures_->on_link_open(*node, peer.since);
  peer.state = State::kOpen;
  peer.since = now();
  incarnations_->on_link_open(*node);
  availability_->on_link_open(*node);
  leases_->on_link_open(*node);
  manual_failover_->on_link_open(*node);
  nodes_->touch(*node);
  step_->changed(Urgency::kRefresh);
  membership_->greet(*node);
  failures_->await_answer(*node);
}

// Returns the pause before the next attempt to connect. On the flat bus, the pause grows while the node is marked FAIL.
// A long pause does not delay the node's return: the node connects to us, and its first heartbeat ends the pause.
Micros Links::reconnect_pause(const Node& node) const {
  if (!gossip_->is_flat() || !node.failed()) return kMinReconnectPause;
  const Micros longest =
      std::max<Micros>(kMaxReconnectPause, kPausePerMember * (gossip_->is_near(node) ? 0 : std::ssize(*nodes_)));
  return std::clamp<Micros>(failures_->failed_for(node) / 4, kMinReconnectPause, longest);
}

void Links::on_event(const LinkFailed& e) {
  const Node* node = node_at(e.link);
  if (node == nullptr) return;
  detach(*node);
  peers_[*node].connect_after = now() + reconnect_pause(*node);
  failures_->await_answer(*node);
  if (e.refused) failures_->on_evidence_of_death(*node, "its port refuses connections");
}

void Links::on_event(const LinkLost& e) {
  const Node* node = node_at(e.link);
  if (node == nullptr) return;
  detach(*node);
  failures_->await_answer(*node);
  // Reconnect at once after a TCP reset. If the peer's process has died, the new connection is refused, and we learn of
  // the death without waiting for a timeout.
  if (e.reset) open(*node);
}

// Returns the time at which to connect by the node's host name instead of its IP. A node that has not answered for the
// node timeout might have a new IP.
Instant Links::hostname_due_at(const Node& node) const {
  if (node.hostname.empty() || node.in_handshake() || !failures_->awaited_since(node)) return Instant::max();
  const Micros period = std::max(config_.node_timeout, kMinHostnamePeriod);
  return std::max(*failures_->awaited_since(node) + config_.node_timeout, peers_[node].hostname_tried_at + period);
}

// Returns the time at which the link counts as stuck and is replaced.
Instant Links::stuck_at(const Node& node) const {
  if (!has_link(node) || (is_open(node) && !failures_->awaited_since(node))) return Instant::max();
  const Millis timeout = failures_->timeout();
  // Each attempt to connect gets a full timeout, and so does each newly opened link.
  const Instant old_enough = peers_[node].since + timeout;
  if (!is_open(node)) return just_after(old_enough);
  // The peer may be healthy, and only the link broken. So replace the link after half a timeout of silence, which
  // leaves the peer time to answer before this node suspects it. If the peer sends messages but does not answer the
  // PING, replace the link after a full timeout.
  const Instant overdue =
      std::min(*failures_->awaited_since(node) + timeout, failures_->silent_since(node) + timeout / 2);
  return just_after(std::max(old_enough, overdue));
}

void Links::maintain(const Node& node) {
  if (now() >= stuck_at(node)) close(node);
  if (!has_link(node) && now() >= peers_[node].connect_after) {
    if (now() >= hostname_due_at(node)) {
      peers_[node].hostname_tried_at = now();
      // If the node's bus port is unknown, try our own: members usually share one port number.
      const uint16_t bus_port = node.address.bus_port != 0 ? node.address.bus_port : self_->address.bus_port;
      begin_connecting(node, {.bus_port = bus_port, .hostname = node.hostname});
    }
    open(node);
  }
  // Time without an open link counts as waiting for an answer, so a node that we cannot connect to is suspected too.
  if (!is_open(node)) failures_->await_answer(node);
}

Instant Links::next_visit(const Node& node) const {
  if (has_link(node)) return stuck_at(node);
  return std::max(peers_[node].connect_after, has_address(node) ? Instant::min() : hostname_due_at(node));
}

void Links::audit() const {
  size_t links = 0;
  for (const Node* n : *nodes_) {
    require(node_at(link_of(*n)) == (has_link(*n) ? n : nullptr), "a link leads to one node");
    links += has_link(*n) ? 1 : 0;
  }
  require(links == by_id_.size() && !has_link(*self_), "only the other known nodes have links");
}

}  // namespace guccho::cluster
