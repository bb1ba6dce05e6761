// Which nodes a heartbeat tells of.
#include <algorithm>

#include "node/cluster/rules.h"

namespace guccho::cluster {
namespace {

// Redis' numbers: about N/10 but at least 3 entries a message.
constexpr size_t kMinGossip = 3;
constexpr size_t kGossipShare = 10;
// In one heartbeat on the flat bus.
constexpr size_t kMostQuestions = 16;

uint32_t to_seconds(const Core& c, const std::optional<Instant>& t) {
  if (!t) return 0;
  return static_cast<uint32_t>(c.to_wall(*t).time_since_epoch().count() / 1000);
}

bus::Gossip gossip_about(const Core& c, const Node& n) {
  const uint16_t hidden = n.pfail_now() ? 0 : bus::kFlagPfail;
  return {.id = n.id,
          .ping_sent_s = to_seconds(c, n.ping_sent),
          .pong_received_s = to_seconds(c, n.pong_received),
          .ip = n.ip,
          .port = n.port,
          .bus_port = n.bus_port,
          .flags = static_cast<uint16_t>(n.flags & ~hidden),
          .plain_port = n.other_port};
}

bool worth_gossip(const Core& c, const Node& n) {
  if (&n == c.self || n.in_handshake()) return false;
  // Another node has taken this one's address. A peer that has missed the FAIL message still needs the reports.
  if (n.has(bus::kFlagNoAddr)) return n.failed() && n.owns_slots();
  return n.link.value != 0 || n.owns_slots();
}

// Unless the present heartbeat has it already.
void add_entry(Core& c, Node& n, std::vector<bus::Gossip>& gossip) {
  if (&n == c.self || n.in_handshake() || n.gossip_round == c.gossip_round) return;
  n.gossip_round = c.gossip_round;
  gossip.push_back(gossip_about(c, n));
}

void add_random_nodes(Core& c, const Node* to, std::vector<bus::Gossip>& gossip) {
  const size_t known = c.nodes.size();
  const size_t others = known > 2 ? known - 2 : 0;
  const size_t wanted = std::min(others, std::max(kMinGossip, known / kGossipShare));
  for (size_t tries = 0; tries < wanted * 3 && gossip.size() < wanted; ++tries) {
    Node* n = c.nodes[c.rng.below(known)];
    if (n != to && !n->pfail() && worth_gossip(c, *n)) add_entry(c, *n, gossip);
  }
}

// Judges add each other's suspicions up. Another node needs them for its own shard. The suspicions of such a node are
// only questions.
void add_suspects(Core& c, const Node* to, std::vector<bus::Gossip>& gossip) {
  const bool is_flat = c.flat.is_on && to != nullptr;
  size_t questions = 0;
  for (size_t i = 0; c.failures.suspects() > 0 && i < c.nodes.size(); ++i) {
    Node& n = *c.nodes[i];
    if (!n.pfail()) continue;
    const bool is_told =
        !is_flat || are_of_one_shard(n, *to) ||
        (is_judge(c, *to) && (is_judge(c, *c.self) || are_of_one_shard(n, *c.self) || ++questions <= kMostQuestions));
    if (is_told) add_entry(c, n, gossip);
  }
}

}  // namespace

std::vector<bus::Gossip> choose_gossip(Core& c, const Node* to) {
  std::vector<bus::Gossip> gossip;
  ++c.gossip_round;
  const bool knows_all = c.flat.is_on && to != nullptr && to->digests && to->digests->members == c.flat.digests.members;
  if (!knows_all) add_random_nodes(c, to, gossip);
  add_suspects(c, to, gossip);
  return gossip;
}

void add_slot_owners(Core& c, std::vector<bus::Gossip>& gossip) {
  const size_t most = gossip.size() + kMinGossip;
  for (Node* n : c.nodes) {
    if (gossip.size() < most && n->owns_slots() && worth_gossip(c, *n)) add_entry(c, *n, gossip);
  }
}

// The answer is a judge's report of the failure, or the address at which this node reaches the other one.
void add_answers(Core& c, const bus::PingBody& ping, std::vector<bus::Gossip>& gossip) {
  for (const bus::Gossip& entry : ping.gossip) {
    Node* n = (entry.flags & (bus::kFlagPfail | bus::kFlagFail)) != 0 ? c.find(entry.id) : nullptr;
    if (n != nullptr) add_entry(c, *n, gossip);
  }
}

// A failed node may run at another address, and may not know this node's address either.
void add_questions(Core& c, std::vector<bus::Gossip>& gossip) {
  if (!c.flat.is_on) return;
  const size_t most = gossip.size() + kMostQuestions;
  const size_t first = c.rng.below(c.nodes.size());
  for (size_t i = 0; i < c.nodes.size() && gossip.size() < most; ++i) {
    Node& n = *c.nodes[(first + i) % c.nodes.size()];
    if (n.failed()) add_entry(c, n, gossip);
  }
}

}  // namespace guccho::cluster
