// Stores what each node says about itself, and learns nodes and addresses from gossip.
#include <fmt/core.h>

#include "node/cluster/copy/local_copy.h"
#include "node/cluster/failures/failure_detector.h"
#include "node/cluster/files/state_files.h"
#include "node/cluster/gossip/gossip.h"
#include "node/cluster/links/links.h"
#include "node/cluster/membership/membership.h"

namespace guccho::cluster {
namespace {

Address address_in(const bus::Gossip& entry) {
  return {entry.ip, entry.port, entry.plain_port, entry.bus_port};
}

}  // namespace

Address Membership::address_of_sender(const MessageReceived& e) {
  const bus::Header& h = e.message->header;
  return {h.ip.empty() ? e.remote_ip : h.ip, h.port, h.plain_port, h.bus_port};
}

void Membership::announce_self() {
  const Announce& a = config_.announce;
  Node& self = nodes_->edit(*self_);
  if (!a.ip.empty()) self.address.ip = a.ip;
  self.address.port = config_.tls_cluster ? a.tls_port : a.tcp_port;
  self.address.other_port = config_.tls_cluster ? a.tcp_port : a.tls_port;
  self.address.bus_port = a.bus_port;
  self.ports_confirmed = true;
  self.hostname = a.hostname;
  self.zone = a.zone;
  self.placement = {.machine = a.machine, .wants_classic = config_.classic_voters};
  self.client = {.ipv4 = a.client_ipv4, .ipv6 = a.client_ipv6, .port = a.client_port, .tls_port = a.client_tls_port};
  self.version = own_version();
  nodes_->change_flags(self, bus::kFlagNoFailover, config_.replica_no_failover ? bus::kFlagNoFailover : 0);
  files_->save_later();
  step_->changed(Urgency::kNow);
}

// Without cluster-announce-ip, takes this node's IP from the local end of the connection, as Redis does. A MEET always
// sets the IP. A PING sets the IP only if this node has none yet.
void Membership::learn_own_address(const MessageReceived& e) {
  if (!config_.announce.ip.empty() || e.local_ip.empty() || e.local_ip == self_->address.ip) return;
  if (e.message->header.type != bus::MessageType::kMeet && !self_->address.ip.empty()) return;
  nodes_->edit(*self_).address.ip = e.local_ip;
  files_->save_later();
  step_->changed(Urgency::kTick);
  step_->notice("This node's own IP address is now " + e.local_ip);
}

void Membership::on_header(const Node& sender, const bus::Header& h) {
  Node& node = nodes_->edit(sender);
  node.takes_extensions |= (h.message_flags & bus::kMessageExtensions) != 0;
  const PeerVersion version = sender_version(h);
  if (std::exchange(node.version, version) != version) step_->changed(Urgency::kTick);
  // `h.own` is the part of the header that only Guccho nodes send. The sender fills in the fields about voters, and
  // sets `meant`, only if it knows that this node runs Guccho too. A sender that has just restarted does not know that
  // yet, so this node keeps the values that it stored earlier. A header without `h.own` clears the stored values.
  bus::OwnHeader own = h.own.value_or(bus::OwnHeader());
  own.lease_time = 0;  // It differs in each heartbeat, and is no news.
  if ((own.meant || !h.own) && std::exchange(node.own, own) != own) step_->changed(Urgency::kTick);
  if (std::exchange(node.offset, h.offset) != h.offset) step_->changed(Urgency::kRefresh);
  if (((node.flags ^ h.flags) & bus::kFlagNoFailover) != 0) {
    node.flags ^= bus::kFlagNoFailover;
    step_->changed(Urgency::kTick);
  }
}

void Membership::on_names(const Node& sender, const bus::Extensions& x) {
  Node& node = nodes_->edit(sender);
  if (std::string hostname = x.hostname.value_or(""); hostname != node.hostname) {
    node.hostname = std::move(hostname);
    files_->save_later();
    step_->changed(Urgency::kTick);
  }
  if (x.shard_id) {
    // Suppose that a replica of this node's shard takes over its primary's slots. A Valkey peer compares the shard IDs
    // of the two nodes to tell such a failover from a slot move. So the first time that a Valkey peer sends its shard
    // ID, this node pings back at once to deliver its own.
    if (!std::exchange(node.takes_shard_id, true) && node.version.server == PeerVersion::Server::kValkey)
      gossip_->send_ping(node);
    if (std::exchange(node.shard_id, *x.shard_id) != *x.shard_id) {
      step_->changed(Urgency::kTick);
      if (!primary_or_self(node).owns_slots()) files_->save_later();
    }
    copy_->on_shard_id(sender);
  }
  const auto client = (x.client_address ? x.client_address : x.valkey_client_address).value_or(bus::ClientAddress());
  if (const std::string zone = x.zone.value_or(""); client != node.client || zone != node.zone) {
    node.client = client;
    node.zone = zone;
    step_->changed(Urgency::kTick);
  }
}

void Membership::on_history(const Node& sender, const bus::HistoryInfo& info) {
  nodes_->edit(sender).told = info;
  nodes_->edit(sender).told_at = now();
}

void Membership::on_generation(const Node& sender, const bus::Extensions& x) {
  Node& node = nodes_->edit(sender);
  node.placement = x.placement.value_or(bus::Placement());
  node.generation_heard = true;
  if (std::exchange(node.generation, *x.generation) != *x.generation) step_->changed(Urgency::kTick);
}

// Adds a node that a gossip entry names. No handshake is needed, since the entry has the node's ID. If a different node
// runs at the entry's address, we notice that from the ID in its first answer.
void Membership::learn_node(const bus::Gossip& entry) {
  if ((entry.flags & (bus::kFlagNoAddr | bus::kFlagHandshake)) != 0 || entry.ip.empty() || entry.bus_port == 0) return;
  if (is_banned(entry.id)) return;
  const auto role = static_cast<uint16_t>(entry.flags & (bus::kFlagPrimary | bus::kFlagReplica));
  Node& node = nodes_->add(entry.id, role != 0 ? role : uint16_t{bus::kFlagPrimary});
  node.address = address_in(entry);
  files_->save_later();
  links_->open(node);
}

void Membership::move_node(const Node& node, const Address& address) {
  nodes_->edit(node).address = address;
  nodes_->change_flags(node, bus::kFlagNoAddr, 0);
  links_->reconnect(node);
  files_->save_later();
}

// Takes the node's address from a gossip entry, but only if we cannot reach the node and the entry's sender can.
void Membership::learn_address(const Node& node, const bus::Gossip& entry) {
  constexpr uint16_t kLost = kUnreachable | bus::kFlagNoAddr;
  if (!node.has(kLost) || (entry.flags & kLost) != 0 || entry.ip.empty() || entry.bus_port == 0) return;
  if (node.address.ip == entry.ip && node.address.port == entry.port && node.address.bus_port == entry.bus_port) return;
  nodes_->edit(node).ports_confirmed = false;
  move_node(node, address_in(entry));
  step_->changed(Urgency::kTick);
}

// Updates the sender's address from its message. Ignores a message that arrives on our outbound link, since we opened
// that link to an address that we already know.
void Membership::update_address(const Node& sender, const MessageReceived& e) {
  const Address address = address_of_sender(e);
  if (e.link == links_->link_of(sender) || address.bus_port == 0 || address.ip.empty()) return;
  if (!std::exchange(nodes_->edit(sender).ports_confirmed, true)) step_->changed(Urgency::kTick);
  if (address == sender.address) return;
  move_node(sender, address);
  step_->changed(Urgency::kNow);
  step_->notice(fmt::format("Address updated for node {}, now {}:{}", sender.id.view(), address.ip, address.port));
  if (self_->is_replica() && self_->primary == &sender) {
    step_->emit(SetReplicaOf{.primary = sender.id, .reason = "the primary's address changed"});
  }
}

// Called when `stranger` answers on the link that this node opened to `node`. Closes the link.
void Membership::on_stranger_at_address(const Node& node, const NodeId& stranger) {
  step_->log(LogLevel::kDebug,
             fmt::format("At the address of node {}, a PONG came from node {}", node.id.view(), stranger.view()));
  const bool was_by_hostname = links_->is_by_hostname(node);
  links_->close(node);
  // A link that was opened by host name says nothing about the stored IP address, so that address stays.
  if (was_by_hostname) return;
  // The stored address now belongs to `stranger`. Gossip or a PING from `node` can supply a new address later.
  nodes_->change_flags(node, 0, bus::kFlagNoAddr);
  nodes_->edit(node).address = {};
  nodes_->edit(node).ports_confirmed = false;
  files_->save_later();
  step_->changed(Urgency::kTick);
  // Also suspect `node`, so that the cluster can mark it FAIL. Otherwise the peers would go on gossiping its old
  // address as valid.
  failures_->on_evidence_of_death(node, "another node answers at its address");
}

}  // namespace guccho::cluster
