// Chooses the nodes that a heartbeat gossips about.
#include "node/cluster/failures/failure_detector.h"
#include "node/cluster/gossip/gossip.h"
#include "node/cluster/links/links.h"
#include "node/cluster/voters/voters.h"

namespace guccho::cluster {
namespace {

// As in Redis, a heartbeat names a tenth of the nodes, and at least three.
constexpr size_t kMinEntries = 3;
constexpr size_t kEntryShare = 10;
// A *question* is a gossip entry about an unreachable node. The receiver answers in its PONG with its own entry for
// that node. add_suspects() and add_questions() each add at most this many questions to a heartbeat.
constexpr size_t kMaxQuestions = 16;

}  // namespace

bool Gossip::is_worth_an_entry(const Node& node) const {
  if (!node.is_peer()) return false;
  // A node is flagged NOADDR when a process with a different ID answers at its address. Such a node is worth an entry
  // only if it owns slots and is marked FAIL. A receiver that has missed the FAIL message needs the entry as a failure
  // report, so that it can mark the slot owner FAIL too.
  if (node.has(bus::kFlagNoAddr)) return node.failed() && node.owns_slots();
  return links_->has_link(node) || node.owns_slots();
}

void Gossip::add_entry(const Node& node, Entries& entries) {
  if (!node.is_peer() || std::exchange(peers_[node].named_in, heartbeat_number_) == heartbeat_number_) return;
  const auto seconds = [this](std::optional<Instant> time) {
    return time ? static_cast<uint32_t>(step_->to_wall(*time).time_since_epoch().count() / 1000) : 0;
  };
  const uint16_t hidden = failures_->is_openly_suspected(node) ? 0 : bus::kFlagPfail;
  entries.push_back({.id = node.id,
                     .ping_sent_s = seconds(failures_->awaited_since(node)),
                     .pong_received_s = seconds(failures_->answered_at(node)),
                     .ip = node.address.ip,
                     .port = node.address.port,
                     .bus_port = node.address.bus_port,
                     .flags = static_cast<uint16_t>(node.flags & ~hidden),
                     .plain_port = node.address.other_port});
}

// Adds the nodes that this node suspects. On the mesh, every receiver gets all of them. On the flat bus, the choice
// depends on who is a judge (a node whose suspicion counts):
// - To a non-judge: only the suspects in the receiver's shard.
// - From a judge to a judge: all suspects.
// - From a non-judge to a judge: the suspects in the shards of both nodes, and up to kMaxQuestions others.
void Gossip::add_suspects(const Node* to, Entries& entries) {
  if (failures_->suspects() == 0) return;
  size_t questions = 0;
  for (const Node* n : *nodes_) {
    if (!n->pfail()) continue;
    const bool is_told = !is_flat_ || to == nullptr || are_of_one_shard(*n, *to) ||
                         (voters_->is_judge(*to) &&
                          (voters_->is_judge(*self_) || are_of_one_shard(*n, *self_) || ++questions <= kMaxQuestions));
    if (is_told) add_entry(*n, entries);
  }
}

Gossip::Entries Gossip::choose_entries(const Node* to) {
  ++heartbeat_number_;
  const bool knows_all =
      is_flat_ && to != nullptr && peers_[*to].digests && peers_[*to].digests->members == digests_.members;
  const size_t known = nodes_->size();
  const size_t wanted = knows_all || known <= 2 ? 0 : std::min(known - 2, std::max(kMinEntries, known / kEntryShare));
  Entries entries;
  for (size_t tries = 0; tries < wanted * 3 && entries.size() < wanted; ++tries) {
    const Node* n = (*nodes_)[step_->rng.below(known)];
    if (n != to && !n->pfail() && is_worth_an_entry(*n)) add_entry(*n, entries);
  }
  add_suspects(to, entries);
  return entries;
}

// Adds a few slot owners to a MEET. A receiver refuses the MEET of an unknown node if both sides know an owner of the
// same slots but have no node in common, since that indicates two separate clusters. The added entries let a receiver
// in this node's own cluster find a node in common.
void Gossip::add_slot_owners(Entries& entries) {
  const size_t limit = entries.size() + kMinEntries;
  for (const Node* n : *nodes_) {
    if (entries.size() < limit && n->owns_slots() && is_worth_an_entry(*n)) add_entry(*n, entries);
  }
}

// Adds our own entry for each node that the PING calls unreachable. If we cannot reach that node either, our entry is a
// failure report. If we can, our entry tells the PING's sender an address that works.
void Gossip::add_answers(const bus::PingBody& ping, Entries& entries) {
  for (const bus::Gossip& entry : ping.gossip) {
    if (const Node* n = (entry.flags & kUnreachable) != 0 ? nodes_->find(entry.id) : nullptr) add_entry(*n, entries);
  }
}

// Adds some FAIL nodes to a PING, so that the receiver replies with the addresses that it has for those nodes. Suppose
// that a FAIL node runs again at a new address. Normally it would connect to this node. But if this node's address has
// changed too, each has only the outdated address of its counterpart. So this node must learn the new address from a
// third node.
void Gossip::add_questions(Entries& entries) {
  if (!is_flat_) return;
  const size_t limit = entries.size() + kMaxQuestions;
  const size_t first = step_->rng.below(nodes_->size());
  for (size_t i = 0; i < nodes_->size() && entries.size() < limit; ++i) {
    const Node& node = *(*nodes_)[(first + i) % nodes_->size()];
    if (node.failed()) add_entry(node, entries);
  }
}

}  // namespace guccho::cluster
