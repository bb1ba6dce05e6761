// How two nodes meet. Another node can take over an address, so a handshake checks the ID of the node that answers.
#include <fmt/core.h>

#include "node/cluster/failures/failure_detector.h"
#include "node/cluster/files/state_files.h"
#include "node/cluster/gossip/gossip.h"
#include "node/cluster/incarnations/incarnations.h"
#include "node/cluster/invariant.h"
#include "node/cluster/links/links.h"
#include "node/cluster/membership/ip_address.h"
#include "node/cluster/membership/membership.h"

namespace guccho::cluster {

bool Membership::disputes_slots_of(const Node& node) const {
  const auto* handshake = std::get_if<Handshake>(&peers_[node].state);
  return handshake != nullptr && handshake->is_disputed;
}

// True if a handshake with `address` is under way, and that handshake accepts either any ID or the ID `expected`. A
// handshake that demands a different ID does not count: it fails if the node `expected` answers at the address.
bool Membership::has_handshake_with(const Address& address, const NodeId& expected) const {
  return std::ranges::any_of(*nodes_, [&](const Node* n) {
    const auto* handshake = std::get_if<Handshake>(&peers_[*n].state);
    return handshake != nullptr && n->address.ip == address.ip && n->address.bus_port == address.bus_port &&
           (handshake->expected.is_null() || handshake->expected == expected);
  });
}

void Membership::begin_handshake(const Address& address, uint16_t flags, const NodeId& expected) {
  using enum Handshake::Opening;
  take_slots_for_keys();
  Node& node = nodes_->add(step_->rng.node_id(), flags);
  node.address = address;
  peers_[node].state = Handshake{!expected.is_null() || may_refuse() ? kAskWhoAnswers : kMeetAtOnce, expected, now()};
  links_->open(node);
}

Answer Membership::handle(const request::Meet& r) {
  const int bus_port = r.bus_port != 0 ? r.bus_port : r.port + 10000;
  if (!is_ip_address(r.ip) || r.port == 0 || bus_port > UINT16_MAX) {
    return refuse(Refusal::Kind::kInvalidAddress,
                  fmt::format("ERR Invalid node address specified: {}:{}", r.ip, r.port));
  }
  const Address address{.ip = r.ip, .port = r.port, .bus_port = static_cast<uint16_t>(bus_port)};
  if (has_handshake_with(address, r.expected)) return "OK";
  begin_handshake(address, bus::kFlagHandshake | bus::kFlagMeet, r.expected);
  step_->changed(Urgency::kNow);
  return "OK";
}

// Sends the first message on a new link. If a MEET was lost with the previous link, the MEET is sent again, because the
// node keeps its Meet flag until the handshake completes.
void Membership::greet(const Node& node) {
  auto* handshake = std::get_if<Handshake>(&peers_[node].state);
  if (handshake != nullptr && handshake->opening != Handshake::Opening::kMeetAtOnce) {
    handshake->opening = Handshake::Opening::kAskWhoAnswers;
    return gossip_->send_greeting(links_->link_of(node), bus::MessageType::kPing, &node);
  }
  gossip_->send_heartbeat(node, node.has(bus::kFlagMeet) ? bus::MessageType::kMeet : bus::MessageType::kPing);
}

bool Membership::admits_heartbeat(const MessageReceived& e) {
  const bus::Header& h = e.message->header;
  const bool is_meet = h.type == bus::MessageType::kMeet;
  // A refused MEET gets no answer, so the sender's handshake times out.
  if (is_meet && (refuses_meets() || !admits(h, false) || is_from_rival_cluster(*e.message))) return false;
  if (h.type != bus::MessageType::kPong) learn_own_address(e);
  if (is_meet && !nodes_->contains(h.sender) && h.bus_port != 0 &&
      !has_handshake_with(address_of_sender(e), h.sender)) {
    begin_handshake(address_of_sender(e), bus::kFlagHandshake, h.sender);
  }
  const Node* callee = links_->node_at(e.link);
  if (callee == nullptr) return true;
  if (callee->in_handshake()) return on_handshake_answer(*callee, e);
  if (callee->id == h.sender) return true;
  on_stranger_at_address(*callee, h.sender);
  return false;
}

// Handles an answer during a handshake. Returns true if the handshake is now complete. Returns false if the handshake
// continues, or if it was abandoned and `node` was removed.
bool Membership::on_handshake_answer(const Node& node, const MessageReceived& e) {
  const bus::Header& h = e.message->header;
  auto& handshake = std::get<Handshake>(peers_[node].state);
  const auto give_up = [&] {
    remove(node);
    return false;
  };
  if (!handshake.expected.is_null() && handshake.expected != h.sender) {
    step_->notice(fmt::format("Handshake with {}:{} ended: node {} answers there, {} was expected.", node.address.ip,
                              node.address.port, h.sender.view(), handshake.expected.view()));
    return give_up();
  }
  const Node* known = nodes_->find(h.sender);
  if (known == self_ || !admits(h, !node.has(bus::kFlagMeet))) return give_up();
  take_slots_for_keys();  // Repeat the call from begin_handshake(): the data may still have been loading then.
  if (handshake.opening == Handshake::Opening::kAskWhoAnswers && node.has(bus::kFlagMeet)) {
    handshake.opening = Handshake::Opening::kIdentified;
    // A Guccho peer checks for a rival cluster (see admission.cc) when it gets this node's MEET. Another server would
    // accept the MEET. So this node makes the check for such a peer, before it sends the MEET.
    if (sender_version(h).is_other_server() && is_from_rival_cluster(*e.message)) return give_up();
    handshake.is_disputed = known == nullptr && disputes_slots(h) && !has_node_in_common(*e.message);
    gossip_->send_heartbeat(node, bus::MessageType::kMeet);
    return false;
  }
  if (known != nullptr) {
    step_->log(LogLevel::kVerbose,
               fmt::format("A handshake reached the known node {}, whose address may be new.", h.sender.view()));
    update_address(*known, e);
    return give_up();
  }
  complete_handshake(node, h);
  return true;
}

void Membership::complete_handshake(const Node& node, const bus::Header& h) {
  // Save the first peer at once. If this node restarted with no saved peer, it would treat all members as strangers.
  // The same goes for a peer that an administrator has introduced, since no other member may know it yet.
  if (!nodes_->has_peers() || node.has(bus::kFlagMeet)) files_->save_now();
  nodes_->rename(node, h.sender);
  const auto role = static_cast<uint16_t>(h.flags & (bus::kFlagPrimary | bus::kFlagReplica));
  nodes_->change_flags(node, bus::kFlagHandshake | bus::kFlagMeet, role != 0 ? role : uint16_t{bus::kFlagPrimary});
  peers_[node] = {.state = Met{now()}, .met_at = now()};
  incarnations_->on_handshake(node, h);
  bans_.erase(h.sender);
  files_->save_later();
  step_->changed(Urgency::kTick);
  step_->log(LogLevel::kDebug, fmt::format("Handshake with node {} completed.", h.sender.view()));
}

// Called when a message shows that `peer` lists this node. Moves `peer` from Met to Mutual, which ends repeat_meet().
//
// Suppose that this node has completed its side of the handshake, but `peer` has not. Then `peer` lists this node only
// for the time being, and removes the entry if its handshake expires. So a message counts as proof only when a whole
// handshake timeout has passed since this node completed its side.
void Membership::note_mutual(const Node& peer) {
  if (may_not_know_us(peer) && now() - *peers_[peer].met_at >= handshake_timeout()) peers_[peer].state = Mutual{};
}

void Membership::on_ping(const Node& sender, const MessageReceived& e) {
  const bus::Header& h = e.message->header;
  if (!h.own || h.own->meant) note_mutual(sender);
  if (std::exchange(peers_[sender].forgot_us_until, Instant()) > now()) step_->changed(Urgency::kNow);
  update_address(sender, e);
}

void Membership::on_digests(const Node& sender) {
  note_mutual(sender);
}

// Repeats the MEET until the peer shows that it lists this node. The peer might have abandoned its side of the
// handshake. Without another MEET, the peer would then treat this node as a stranger for ever.
void Membership::repeat_meet(const Node& node) {
  auto* met = std::get_if<Met>(&peers_[node].state);
  if (met == nullptr || !links_->is_open(node) || failures_->awaited_since(node)) return;
  if (peers_[node].forgot_us_until > now()) return;  // The peer has forgotten us, and a MEET would undo that.
  if (now() - met->last_meet_at < handshake_timeout()) return;
  met->last_meet_at = now();
  gossip_->send_heartbeat(node, bus::MessageType::kMeet);
}

bool Membership::has_handshake_expired(const Node& node) const {
  return node.in_handshake() && now() - std::get<Handshake>(peers_[node].state).since > handshake_timeout();
}

void Membership::give_up_handshake(const Node& node) {
  if (disputes_slots_of(node)) report_rival_cluster(fmt::format("{}:{}", node.address.ip, node.address.port));
  remove(node);
}

Instant Membership::next_visit(const Node& node) const {
  if (const auto* handshake = std::get_if<Handshake>(&peers_[node].state))
    return just_after(handshake->since + handshake_timeout());
  const auto* met = std::get_if<Met>(&peers_[node].state);
  const bool repeats =
      met != nullptr && links_->is_open(node) && !failures_->awaited_since(node) && gossip_->is_watched(node);
  return repeats ? met->last_meet_at + handshake_timeout() : Instant::max();
}

void Membership::audit() const {
  for (const Node* n : *nodes_) {
    require(n->in_handshake() == std::holds_alternative<Handshake>(peers_[*n].state),
            "the flag Handshake shows the state");
    require(!n->in_handshake() || !n->owns_slots(), "a node in a handshake owns no slots");
  }
}

}  // namespace guccho::cluster
