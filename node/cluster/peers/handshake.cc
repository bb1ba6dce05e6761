// How nodes meet (MEET and the handshake after it), and how addresses are learnt and corrected.
#include "node/cluster/peers/handshake.h"

#include <fmt/core.h>

#include <charconv>

#include "node/cluster/files/state_files.h"
#include "node/cluster/messages/heartbeat.h"
#include "node/cluster/peers/admission.h"
#include "node/cluster/peers/links.h"
#include "node/cluster/queries/bus_timing.h"
#include "node/cluster/queries/shards.h"
#include "node/cluster/state/membership.h"

namespace guccho::cluster {
namespace {

bool all_hex(std::string_view text) {
  return text.find_first_not_of("0123456789abcdefABCDEF") == std::string_view::npos;
}

// Addresses as inet_pton() takes them, which is what redis-server asks: four numbers up to 255 without leading zeros
// ...
bool is_ipv4(std::string_view text) {
  for (int part = 0; part < 4; ++part) {
    const std::string_view number = text.substr(0, text.find('.'));
    uint8_t value = 0;
    const auto [end, ec] = std::from_chars(number.data(), number.data() + number.size(), value);
    if (number.empty() || ec != std::errc() || end != number.data() + number.size()) return false;
    if (number.size() > 1 && number.front() == '0') return false;
    text.remove_prefix(number.size());
    if (text.empty()) return part == 3;
    text.remove_prefix(1);
  }
  return false;
}

// ... or eight groups of up to four hexadecimal digits, "::" once for a run of zero groups, the last two perhaps as
// IPv4.
bool is_ipv6(std::string_view text) {
  size_t groups = 0;
  bool gap = text.starts_with("::");
  if (gap) text.remove_prefix(2);
  while (!text.empty()) {
    const std::string_view group = text.substr(0, text.find(':'));
    text.remove_prefix(group.size());
    if (group.find('.') != std::string_view::npos) {
      if (!text.empty() || !is_ipv4(group)) return false;
      groups += 2;
      break;
    }
    if (group.empty() || group.size() > 4 || !all_hex(group)) return false;
    ++groups;
    if (text.empty()) break;
    text.remove_prefix(1);
    if (text.empty()) return false;
    if (text.front() != ':') continue;
    if (gap) return false;
    gap = true;
    text.remove_prefix(1);
  }
  return gap ? groups < 8 : groups == 8;
}

const std::string& announced_ip(const MessageReceived& e) {
  return e.message->header.ip.empty() ? e.remote_ip : e.message->header.ip;
}

}  // namespace

// One that expects somebody else will not end as this one should.
bool Handshakes::handshake_in_progress(const std::string& ip, uint16_t bus_port, const NodeId& expected) const {
  return std::any_of(nodes_.begin(), nodes_.end(), [&](const Node* n) {
    const bool same = n->in_handshake() && n->ip == ip && n->bus_port == bus_port;
    return same && (n->expected.is_null() || n->expected == expected);
  });
}

Node* Handshakes::add_handshake_node(const std::string& ip, uint16_t port, uint16_t other, uint16_t bus_port, bool meet,
                                     const NodeId& expected) {
  admission_.before_handshake();
  // It goes by a random name until its PONG tells its own.
  Node* n = nodes_.add(step_->rng.node_id(), static_cast<uint16_t>(bus::kFlagHandshake | (meet ? bus::kFlagMeet : 0)));
  n->expected = expected;
  n->asks_first = !expected.is_null() || admission_.may_refuse();
  n->ip = ip;
  n->port = port;
  n->other_port = other;
  n->bus_port = bus_port;
  links_.open_link(*n);
  return n;
}

OrRefusal<void> Handshakes::start_handshake(const std::string& ip, uint16_t port, uint16_t bus_port,
                                            const NodeId& expected) {
  if ((!is_ipv4(ip) && !is_ipv6(ip)) || port == 0 || bus_port == 0) {
    return refuse(Refusal::Kind::kInvalidAddress, fmt::format("ERR Invalid node address specified: {}:{}", ip, port));
  }
  if (handshake_in_progress(ip, bus_port, expected)) return {};
  add_handshake_node(ip, port, 0, bus_port, true, expected);
  step_->changed(Urgency::kNow);
  return {};
}

void Handshakes::learn_own_address(const MessageReceived& e) {
  if (!config_.announce.ip.empty() || e.local_ip.empty() || e.local_ip == self_->ip) return;
  const bool meet = e.message->header.type == bus::MessageType::kMeet;
  if (!meet && !self_->ip.empty()) return;
  self_->ip = e.local_ip;
  files_->save_later();
  step_->changed(Urgency::kTick);
  step_->notice("This node's own IP address is now " + self_->ip);
}

void Handshakes::on_meet(const MessageReceived& e) {
  const bus::Header& h = e.message->header;
  if (nodes_.find(h.sender) != nullptr) return;
  const std::string& ip = announced_ip(e);
  if (h.bus_port == 0 || handshake_in_progress(ip, h.bus_port, h.sender)) return;
  // By the time that we connect, its address may be another's.
  add_handshake_node(ip, h.port, h.plain_port, h.bus_port, false, h.sender);
}

bool Handshakes::on_handshake_pong(Node& node, const MessageReceived& e) {
  const bus::Header& h = e.message->header;
  if (!node.expected.is_null() && node.expected != h.sender) {
    step_->notice(fmt::format("Handshake with {}:{} ended: node {} answers there, {} was expected.", node.ip, node.port,
                              h.sender.view(), node.expected.view()));
    links_.remove_node(node);
    return false;
  }
  Node* known = nodes_.find(h.sender);
  const bool after_its_meet = !node.has(bus::kFlagMeet);
  if (known == self_ || !admission_.admits(h, after_its_meet)) {  // the former: somebody asked us to meet ourselves
    links_.remove_node(node);
    return false;
  }
  admission_.before_handshake();  // its files may have been loading when it began
  if (node.asks_first && node.has(bus::kFlagMeet) && !std::exchange(node.recognised, true)) {
    // A peer that knows disputes judges the MEET itself, and has the MEET's gossip for that.
    if (!sender_version(h).knows_histories() && admission_.is_from_rival_cluster(*e.message)) {
      links_.remove_node(node);
      return false;
    }
    node.disputed = known == nullptr && admission_.disputes_slots(h) && !admission_.has_node_in_common(*e.message);
    heartbeats_.send_heartbeat(node.link, bus::MessageType::kMeet, &node);
    return false;
  }
  if (known != nullptr) {
    step_->log(LogLevel::kVerbose,
               fmt::format("A handshake reached the known node {}, whose address may be new.", h.sender.view()));
    update_address(*known, e);
    links_.remove_node(node);
    return false;
  }
  // A node that restarts without any peer on disk answers all members as a stranger, and nobody introduces it again.
  if (!shards_.knows_members()) files_->save_now();
  links_.rename_node(node, h.sender);
  node.clear(bus::kFlagHandshake | bus::kFlagMeet);
  node.set(static_cast<uint16_t>(h.flags & (bus::kFlagPrimary | bus::kFlagReplica)));
  if (!node.is_primary() && !node.is_replica()) node.set(bus::kFlagPrimary);
  node.met_at = now();
  node.incarnation = h.own ? h.own->incarnation : 0;
  node.answered_on_link = now();
  nodes_.touch(node);
  nodes_.lift_ban(h.sender);
  files_->save_later();
  step_->changed(Urgency::kTick);
  step_->log(LogLevel::kDebug, fmt::format("Handshake with node {} completed.", h.sender.view()));
  return true;
}

void Handshakes::update_address(Node& sender, const MessageReceived& e) {
  const bus::Header& h = e.message->header;
  // Our own link leads to the address that we know already.
  if (e.link == sender.link || h.bus_port == 0) return;
  const std::string& ip = announced_ip(e);
  if (ip.empty()) return;
  if (!std::exchange(sender.ports_confirmed, true)) step_->changed(Urgency::kTick);
  if (ip == sender.ip && h.port == sender.port && h.plain_port == sender.other_port && h.bus_port == sender.bus_port) {
    return;
  }
  sender.ip = ip;
  sender.port = h.port;
  sender.other_port = h.plain_port;
  sender.bus_port = h.bus_port;
  sender.clear(bus::kFlagNoAddr);
  links_.close_link(sender);
  sender.connect_after = now();
  links_.open_link(sender);
  files_->save_later();
  step_->changed(Urgency::kNow);
  step_->log(LogLevel::kNotice,
             fmt::format("Address updated for node {}, now {}:{}", sender.id.view(), sender.ip, sender.port));
  if (self_->is_replica() && self_->primary == &sender) {
    step_->emit(SetReplicaOf{.primary = sender.id, .reason = "the primary's address changed"});
  }
}

bool Handshakes::handshake_expired(const Node& n) const {
  return n.in_handshake() && now() - n.known_since > timing_.handshake_timeout();
}

void Handshakes::apply_announce() {
  const Announce& a = config_.announce;
  Node& self = *self_;
  if (!a.ip.empty()) self.ip = a.ip;
  self.port = config_.tls_cluster ? a.tls_port : a.tcp_port;
  self.other_port = config_.tls_cluster ? a.tcp_port : a.tls_port;
  self.bus_port = a.bus_port;
  self.hostname = a.hostname;
  self.zone = a.zone;
  self.placement = {.machine = a.machine, .wants_classic = config_.classic_voters};
  self.client = {.ipv4 = a.client_ipv4, .ipv6 = a.client_ipv6, .port = a.client_port, .tls_port = a.client_tls_port};
  if (config_.replica_no_failover) {
    self.set(bus::kFlagNoFailover);
  } else {
    self.clear(bus::kFlagNoFailover);
  }
  self.ports_confirmed = true;
  self.version = own_version();
  files_->save_later();
  step_->changed(Urgency::kNow);
}

}  // namespace guccho::cluster
