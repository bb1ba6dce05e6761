// Judges a peer by its answers, beside the silence that failure.cc measures. See docs/internals/health.md.
//
// A peer that sends PINGs but answers none is suspected. And the first node that misses a primary's answer makes all
// judges ask at once, so their timeouts end together.
#include <algorithm>
#include <utility>

#include "node/cluster/electorate.h"
#include "node/cluster/rules.h"

namespace guccho::cluster {
namespace {

// Shares of the node timeout: an answer is late after the first, and a judge believes a peer for at most the second.
constexpr int kLateShare = 20;
constexpr int kBelievedShare = 8;
constexpr int kLateRoundTrips = 4;

// The timeout still runs from the node's last message to this node, if that is later.
void ask_now(Core& c, Node& node, Micros delay) {
  if (&node == c.self || node.in_handshake() || !node.link_open) return;
  if (!node.ping_sent) send_ping(c, node);
  const Instant since = c.now - std::min<Micros>(delay, c.config.node_timeout / kBelievedShare);
  node.ping_sent = std::min(node.ping_sent.value_or(since), since);
  node.is_known_late = true;
  c.nodes.touch(node);
}

}  // namespace

std::optional<Instant> answer_late_at(const Core& c, const Node& n) {
  const bool is_exempt = n.is_known_late || n.has(bus::kFlagPfail | bus::kFlagFail | bus::kFlagHandshake);
  if (!n.ping_sent || !n.answered_here || is_exempt || peer_timeout(c) != c.config.node_timeout) return std::nullopt;
  const Micros patience = std::max<Micros>(c.config.node_timeout / kLateShare, kLateRoundTrips * c.round_trip);
  return std::max(*n.ping_sent, n.heard) + patience;
}

void spread_late_answer(Core& c, Node& n) {
  const std::optional<Instant> late_at = answer_late_at(c, n);
  if (!late_at || c.now < *late_at) return;
  n.is_known_late = true;
  const auto delay = std::chrono::floor<Millis>(c.now - std::max(*n.ping_sent, n.heard));
  const bool is_of_shard = are_of_one_shard(*c.self, n);
  const bool tells = slot_primary(n) && (!c.flat.is_on || is_judge(c, *c.self) || is_of_shard);
  // This primary may be the node that is cut off. It must notice that as soon as the voters do.
  const bool asks = slot_primary(*c.self) && (!c.flat.is_on || is_voter(c, n) || is_of_shard);
  for (Node* other : c.nodes) {
    if (other == &n || !is_judge(c, *other)) continue;
    if (tells) send_note(c, *other, {.kind = HealthNote::Kind::kLateAnswer, .about = n.id, .delay = delay});
    if (asks) ask_now(c, *other, delay);
  }
}

void on_late_answer(Core& c, const HealthNote& note) {
  if (Node* n = c.find(note.about)) ask_now(c, *n, note.delay);
}

// The sender is warned one timeout before it is suspected, so that it stops serving before it can be replaced.
void on_ping_of_member(Core& c, Node& sender, LinkId link) {
  if (std::exchange(sender.lacks_our_answer, false)) c.changed(Urgency::kTick);
  const Millis timeout = peer_timeout(c);
  const bool has_paused = c.now - std::exchange(sender.pinged_at, c.now) > timeout;
  if (!sender.ping_sent || !sender.is_guccho()) return;
  if (!sender.only_sends_since || has_paused) sender.only_sends_since = c.now;
  const Micros unanswered = c.now - *sender.only_sends_since;
  if (unanswered > timeout) send_note(c, link, sender, {.kind = HealthNote::Kind::kNoAnswer, .about = sender.id});
  if (unanswered <= 2 * timeout) return;
  c.mark(Mark::kOnlySends);
  suspect(c, sender, "it sends, but does not answer");
}

void on_no_answer(Core& c, Node& sender) {
  if (!std::exchange(sender.lacks_our_answer, true)) c.changed(Urgency::kNow);
}

}  // namespace guccho::cluster
