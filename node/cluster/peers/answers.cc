// Judges a peer by its answers, beside the silence that failure.cc measures. See docs/internals/health.md.
//
// A peer that sends but answers no PING is suspected. And the first node that misses a primary's answer makes all
// judges ask at once, so their timeouts end together.
#include "node/cluster/peers/answers.h"

#include "node/cluster/links/links.h"
#include "node/cluster/messages/heartbeat.h"
#include "node/cluster/peers/failure.h"
#include "node/cluster/queries/bus_timing.h"
#include "node/cluster/quorum/voters.h"
#include "node/cluster/state/bus_state.h"

namespace guccho::cluster {
namespace {

// Shares of the node timeout: an answer is late after the first, and a judge believes a peer for at most the second.
constexpr int kLateShare = 20;
constexpr int kBelievedShare = 8;
constexpr int kLateRoundTrips = 4;

}  // namespace

// The timeout still runs from the node's last message to this node, if that is later.
void Answers::ask_now(const Node& node, Micros delay) {
  if (&node == self_ || node.in_handshake() || !links_->is_open(node)) return;
  if (!node.ping_sent) heartbeats_.send_ping(node);
  const Instant since = now() - std::min<Micros>(delay, config_.node_timeout / kBelievedShare);
  node.ping_sent = std::min(node.ping_sent.value_or(since), since);
  node.is_known_late = true;
  nodes_->touch(node);
}

std::optional<Instant> Answers::answer_late_at(const Node& n) const {
  const bool is_exempt = n.is_known_late || n.has(bus::kFlagPfail | bus::kFlagFail | bus::kFlagHandshake);
  if (!n.ping_sent || !n.answered_here || is_exempt || timing_.peer_timeout() != config_.node_timeout)
    return std::nullopt;
  const Micros patience = std::max<Micros>(config_.node_timeout / kLateShare, kLateRoundTrips * bus_.round_trip);
  return std::max(*n.ping_sent, n.heard) + patience;
}

void Answers::spread_late_answer(const Node& n) {
  const std::optional<Instant> late_at = answer_late_at(n);
  if (!late_at || now() < *late_at) return;
  n.is_known_late = true;
  const auto delay = std::chrono::floor<Millis>(now() - std::max(*n.ping_sent, n.heard));
  const bool is_of_shard = are_of_one_shard(*self_, n);
  const bool tells = is_slot_owner(n) && (!bus_.is_flat || voters_.is_judge(*self_) || is_of_shard);
  // This primary may be the node that is cut off. It must notice that as soon as the voters do.
  const bool asks = is_slot_owner(*self_) && (!bus_.is_flat || voters_.is_voter(n) || is_of_shard);
  for (const Node* other : *nodes_) {
    if (other == &n || !voters_.is_judge(*other)) continue;
    if (tells) links_->send_note(*other, {.kind = HealthNote::Kind::kLateAnswer, .about = n.id, .delay = delay});
    if (asks) ask_now(*other, delay);
  }
}

void Answers::on_late_answer(const HealthNote& note) {
  if (const Node* n = nodes_->find(note.about)) ask_now(*n, note.delay);
}

void Answers::on_ping_of_member(const Node& sender, LinkId link) {
  if (std::exchange(sender.lacks_our_answer, false)) step_->changed(Urgency::kTick);
  check_only_sends(sender, link);
}

// Gossip can postpone a node's PINGs for seconds, while its other messages keep it from being silent.
void Answers::on_inbound_message(const Node& sender, LinkId link) {
  if (sender.ping_sent && now() - std::max(*sender.ping_sent, sender.pinged_at) > timing_.peer_timeout() / 4)
    check_only_sends(sender, link);
}

// The sender is warned one timeout before it is suspected, so that it stops serving before it can be replaced.
void Answers::check_only_sends(const Node& sender, LinkId link) {
  const Millis timeout = timing_.peer_timeout();
  const bool has_paused = now() - std::exchange(sender.pinged_at, now()) > timeout;
  if (!sender.ping_sent || !sender.is_guccho()) return;
  if (!sender.only_sends_since || has_paused) sender.only_sends_since = now();
  const Micros unanswered = now() - *sender.only_sends_since;
  if (unanswered > timeout) links_->send_note(link, sender, {.kind = HealthNote::Kind::kNoAnswer, .about = sender.id});
  if (unanswered <= 2 * timeout) return;
  step_->mark(Mark::kOnlySends);
  suspicions_.suspect(sender, "it sends, but does not answer");
}

void Answers::on_no_answer(const Node& sender) {
  if (!std::exchange(sender.lacks_our_answer, true)) step_->changed(Urgency::kNow);
}

}  // namespace guccho::cluster
