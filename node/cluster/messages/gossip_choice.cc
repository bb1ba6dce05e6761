// Which nodes a heartbeat tells of.
#include "node/cluster/messages/gossip_choice.h"

#include "node/cluster/failures/failure_detector.h"
#include "node/cluster/links/links.h"
#include "node/cluster/quorum/voters.h"
#include "node/cluster/state/bus_state.h"

namespace guccho::cluster {
namespace {

// Redis' numbers: about N/10 but at least 3 entries a message.
constexpr size_t kMinGossip = 3;
constexpr size_t kGossipShare = 10;
// In one heartbeat on the flat bus.
constexpr size_t kMostQuestions = 16;

}  // namespace

uint32_t GossipChoice::to_seconds(const std::optional<Instant>& t) const {
  if (!t) return 0;
  return static_cast<uint32_t>(step_->to_wall(*t).time_since_epoch().count() / 1000);
}

bus::Gossip GossipChoice::gossip_about(const Node& n) const {
  const uint16_t hidden = failures_->is_openly_suspected(n) ? 0 : bus::kFlagPfail;
  return {.id = n.id,
          .ping_sent_s = to_seconds(failures_->awaited_since(n)),
          .pong_received_s = to_seconds(failures_->answered_at(n)),
          .ip = n.address.ip,
          .port = n.address.port,
          .bus_port = n.address.bus_port,
          .flags = static_cast<uint16_t>(n.flags & ~hidden),
          .plain_port = n.address.other_port};
}

bool GossipChoice::worth_gossip(const Node& n) const {
  if (&n == self_ || n.in_handshake()) return false;
  // Another node has taken this one's address. A peer that has missed the FAIL message still needs the reports.
  if (n.has(bus::kFlagNoAddr)) return n.failed() && n.owns_slots();
  return links_->has_link(n) || n.owns_slots();
}

// Unless the present heartbeat has it already.
void GossipChoice::add_entry(const Node& n, std::vector<bus::Gossip>& gossip) {
  if (&n == self_ || n.in_handshake() || n.gossip_round == gossip_round_) return;
  n.gossip_round = gossip_round_;
  gossip.push_back(gossip_about(n));
}

void GossipChoice::add_random_nodes(const Node* to, std::vector<bus::Gossip>& gossip) {
  const size_t known = nodes_->size();
  const size_t others = known > 2 ? known - 2 : 0;
  const size_t wanted = std::min(others, std::max(kMinGossip, known / kGossipShare));
  for (size_t tries = 0; tries < wanted * 3 && gossip.size() < wanted; ++tries) {
    const Node* n = (*nodes_)[step_->rng.below(known)];
    if (n != to && !n->pfail() && worth_gossip(*n)) add_entry(*n, gossip);
  }
}

// Judges add each other's suspicions up. Another node needs them for its own shard. The suspicions of such a node are
// only questions.
void GossipChoice::add_suspects(const Node* to, std::vector<bus::Gossip>& gossip) {
  const bool is_flat = bus_.is_flat && to != nullptr;
  size_t questions = 0;
  for (size_t i = 0; failures_->suspects() > 0 && i < nodes_->size(); ++i) {
    const Node& n = *(*nodes_)[i];
    if (!n.pfail()) continue;
    const bool is_told = !is_flat || are_of_one_shard(n, *to) ||
                         (voters_.is_judge(*to) &&
                          (voters_.is_judge(*self_) || are_of_one_shard(n, *self_) || ++questions <= kMostQuestions));
    if (is_told) add_entry(n, gossip);
  }
}

std::vector<bus::Gossip> GossipChoice::choose(const Node* to) {
  std::vector<bus::Gossip> gossip;
  ++gossip_round_;
  const bool knows_all = bus_.is_flat && to != nullptr && to->digests && to->digests->members == bus_.digests.members;
  if (!knows_all) add_random_nodes(to, gossip);
  add_suspects(to, gossip);
  return gossip;
}

void GossipChoice::add_slot_owners(std::vector<bus::Gossip>& gossip) {
  const size_t most = gossip.size() + kMinGossip;
  for (const Node* n : *nodes_) {
    if (gossip.size() < most && n->owns_slots() && worth_gossip(*n)) add_entry(*n, gossip);
  }
}

// The answer is a judge's report of the failure, or the address at which this node reaches the other one.
void GossipChoice::add_answers(const bus::PingBody& ping, std::vector<bus::Gossip>& gossip) {
  for (const bus::Gossip& entry : ping.gossip) {
    const Node* n = (entry.flags & (bus::kFlagPfail | bus::kFlagFail)) != 0 ? nodes_->find(entry.id) : nullptr;
    if (n != nullptr) add_entry(*n, gossip);
  }
}

// A failed node may run at another address, and may not know this node's address either.
void GossipChoice::add_questions(std::vector<bus::Gossip>& gossip) {
  if (!bus_.is_flat) return;
  const size_t most = gossip.size() + kMostQuestions;
  const size_t first = step_->rng.below(nodes_->size());
  for (size_t i = 0; i < nodes_->size() && gossip.size() < most; ++i) {
    const Node& n = *(*nodes_)[(first + i) % nodes_->size()];
    if (n.failed()) add_entry(n, gossip);
  }
}

}  // namespace guccho::cluster
