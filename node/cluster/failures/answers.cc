// Keeps track of each peer's messages and answers.
//
// An answer is *late* if a PING has gone unanswered for a small part of the node timeout. The first node to notice that
// a primary's answer is late tells the judges (the nodes whose suspicions count). The judges all ping the primary at
// once, so their timeouts expire together. A peer that sends messages but answers no PING is suspected too.
#include "node/cluster/failures/failure_detector.h"
#include "node/cluster/gossip/gossip.h"
#include "node/cluster/links/links.h"
#include "node/cluster/voters/voters.h"

namespace guccho::cluster {
namespace {

// An answer is late after 1/20 of the node timeout or four round trips, whichever is longer.
constexpr int kLateShare = 20;
constexpr int kLateRoundTrips = 4;
// A node that is told of a late answer backdates its own wait by the reported delay, up to 1/8 of the node timeout.
constexpr int kBelievedShare = 8;
// An answer time from gossip is ignored if it is more than this far ahead of this node's wall clock, as in Redis.
constexpr Millis kClockSlack{500};
constexpr Millis kStaleBurst{100};
constexpr Millis kTickPeriod{100};

}  // namespace

void FailureDetector::await_answer(const Node& peer) {
  if (!awaited_since(peer)) peers_[peer].awaited_since = now();
}

void FailureDetector::note_ping(const Node& peer) {
  peers_[peer].last_ping_at = now();
  if (!awaited_since(peer)) nodes_->touch(peer);
  await_answer(peer);
}

// Called when a link to the peer opens. The time that it takes to connect counts as waiting for the peer's answer.
void FailureDetector::on_link_open(const Node& peer, Instant attempt_began) {
  // If this node was not yet waiting when it began to connect, it cancels the wait, so that the first PING gets a full
  // timeout. A wait from before `attempt_began` goes on, since an open link is not yet an answer.
  if (awaited_since(peer) >= attempt_began) peers_[peer].awaited_since.reset();
}

// Called when this node begins to *watch* the peer, that is, to ping it regularly.
void FailureDetector::note_watched(const Node& peer) {
  // Suppose that this node once heard the peer serve as a primary, and then stopped watching it. The peer may have
  // served ever since, unheard. With the old `served_at`, this node could take a replica's old data for fresh, and vote
  // for that replica (see has_served_within()). So this node assumes that the peer has served until now.
  if (served_at(peer)) peers_[peer].served_at = now();
}

void FailureDetector::note_serving(const Node& primary) {
  Peer& peer = peers_[primary];
  // Suppose that a partition cuts the primary off, and the primary then dies. When the partition heals, the network
  // still delivers the old messages in which the primary says that it serves. So after a long silence, this node does
  // not believe the first burst of messages. A live primary soon sends more.
  if (peer.heard_at != Instant{} && now() - peer.heard_at > 2 * config_.node_timeout) {
    peer.stale_until = now() + kStaleBurst;
    // `served_at` may have no date yet, for example because the primary was still a replica when the silence began. The
    // burst shows that the primary has served, but not when. With no date, has_served_within() could let a replica with
    // data of any age pass. With the present time, it would age the data of a dead primary's replicas by the whole
    // silence. So this node takes the start of the silence, when it last knew that the primary was running.
    if (!peer.served_at) peer.served_at = peer.heard_at;
  }
  if (now() < peer.stale_until) return;
  // If this process has just resumed, the message may have waited in the socket throughout the suspension. So date the
  // message to the start of the suspension.
  peer.served_at = has_just_resumed() ? suspended_at_ : now();
}

bool FailureDetector::has_served_within(const Node& primary, const Node& replica, Micros time) const {
  if (served_at(primary)) return now() - *served_at(primary) < time;
  // This node has not heard the primary serve since this process started, so it has only nodes.conf to go by. If that
  // file flagged the replica as FAIL, the primary may have been taking writes that the replica missed. In that case,
  // this node assumes that the primary served until this process started.
  return peers_[replica].failed_before_start && now() - *step_->started < time;
}

void FailureDetector::on_header(const Node& sender, const bus::Header& h) {
  if (h.cluster_ok && !h.primary) note_serving(sender);
  note_heard(sender);
}

void FailureDetector::on_pong(const Node& sender) {
  Peer& peer = peers_[sender];
  // Measure the round trip only if the PING was not repeated. Otherwise we cannot tell which PING this PONG answers.
  if (peer.awaited_since == peer.last_ping_at) {
    const Micros sample = now() - peer.last_ping_at;
    round_trip_ = round_trip_.count() == 0 ? sample : (round_trip_ * 7 + sample) / 8;
  }
  peer.answered_at = now();
  peer.awaited_since.reset();
  peer.has_answered = true;
  peer.is_known_late = false;
  peer.only_sends_since.reset();
  step_->changed(Urgency::kRefresh);
  trust_again(sender);
}

// Learns from a gossip entry when the peer last answered another node. A recent answer postpones our own next PING.
void FailureDetector::learn_answer_time(const Node& peer, const bus::Gossip& entry) {
  Peer& known = peers_[peer];
  const UnixMillis wall{std::chrono::seconds(entry.pong_received_s)};
  if (known.awaited_since || !known.reports.empty() || wall > step_->wall + kClockSlack) return;
  const Instant at = now() - std::min(step_->wall - wall, Millis{std::chrono::hours(24)});
  if (at > known.answered_at) known.answered_at = std::min(at, now());
}

void FailureDetector::on_sign_of_life(const Node& sender) {
  if (sender.is_guccho()) note_heard(sender);
  peers_[sender].only_sends_since.reset();
}

// Starts this node's timeout for the peer early, because some node has already waited `delay` for a late answer.
void FailureDetector::ask_now(const Node& peer, Micros delay) {
  if (!peer.is_peer() || !links_->is_open(peer)) return;
  if (!awaited_since(peer)) gossip_->send_ping(peer);
  // Count the wait as if it had begun up to `delay` ago. This cannot shorten the timeout of a peer that has sent a
  // message since then, because silent_since() is never earlier than the peer's last message.
  const Instant since = now() - std::min<Micros>(delay, config_.node_timeout / kBelievedShare);
  peers_[peer].awaited_since = std::min(awaited_since(peer).value_or(since), since);
  peers_[peer].is_known_late = true;
  nodes_->touch(peer);
}

Instant FailureDetector::answer_late_at(const Node& peer) const {
  const bool is_exempt = peers_[peer].is_known_late || peer.has(kUnreachable | bus::kFlagHandshake);
  if (!awaited_since(peer) || !has_answered(peer) || is_exempt || timeout() != config_.node_timeout)
    return Instant::max();
  return silent_since(peer) + std::max<Micros>(config_.node_timeout / kLateShare, kLateRoundTrips * round_trip_);
}

void FailureDetector::spread_late_answer(const Node& peer) {
  peers_[peer].is_known_late = true;
  const auto delay = std::chrono::floor<Millis>(now() - silent_since(peer));
  const bool is_of_shard = are_of_one_shard(*self_, peer);
  const bool tells = is_slot_owner(peer) && spreads_news_of(peer);
  // The answer may be late because this node itself is cut off. If this node owns slots, it must then stop serving by
  // the time that the voters can replace it. So it pings the judges now, which starts its timeouts for the judges. On
  // the flat bus, it does so only if the late peer is a voter or is in this node's shard.
  const bool asks = is_slot_owner(*self_) && (!gossip_->is_flat() || voters_->is_voter(peer) || is_of_shard);
  for (const Node* judge : *nodes_) {
    if (judge == &peer || !voters_->is_judge(*judge)) continue;
    if (tells) links_->send_note(*judge, {HealthNote::Kind::kLateAnswer, peer.id, delay});
    if (asks) ask_now(*judge, delay);
  }
}

void FailureDetector::on_late_answer(const HealthNote& note) {
  if (const Node* peer = nodes_->find(note.about)) ask_now(*peer, note.delay);
}

void FailureDetector::on_ping(const Node& sender, LinkId link) {
  if (std::exchange(peers_[sender].lacks_our_answer, false)) step_->changed(Urgency::kTick);
  check_only_sends(sender, link);
}

// Called for a message other than a heartbeat. Checks whether the peer keeps sending without answering our PINGs.
// on_ping() checks this too, but the peer's next PING may be seconds away.
void FailureDetector::on_other_message(const Node& sender, LinkId link) {
  const Peer& peer = peers_[sender];
  if (peer.awaited_since && now() - std::max(*peer.awaited_since, peer.asked_us_at) > timeout() / 4)
    check_only_sends(sender, link);
}

// Handles a peer that sends messages but does not answer this node's PINGs.
void FailureDetector::check_only_sends(const Node& sender, LinkId link) {
  Peer& peer = peers_[sender];
  const bool has_paused = now() - std::exchange(peer.asked_us_at, now()) > timeout();
  if (!peer.awaited_since || !sender.is_guccho()) return;
  if (!peer.only_sends_since || has_paused) peer.only_sends_since = now();
  const Micros unanswered = now() - *peer.only_sends_since;
  // After one timeout, tell the peer that its answers do not arrive. The peer then stops counting this node among the
  // voters that it reaches. A primary that no longer reaches a majority stops serving.
  if (unanswered > timeout()) links_->send_note(link, sender, {HealthNote::Kind::kNoAnswer, sender.id});
  // Suspect the peer only after a second timeout, so that a primary has time to stop serving before it is replaced.
  if (unanswered <= 2 * timeout()) return;
  step_->mark(Mark::kOnlySends);
  suspect(sender, "it sends, but does not answer");
}

void FailureDetector::on_no_answer(const Node& sender) {
  if (!std::exchange(peers_[sender].lacks_our_answer, true)) step_->changed(Urgency::kNow);
}

void FailureDetector::visit(const Node& peer) {
  if (now() >= answer_late_at(peer)) spread_late_answer(peer);
  detect_silence(peer);
}

Instant FailureDetector::plan_next_visit(const Node& peer) {
  Instant at = answer_late_at(peer);
  if (timeout() != config_.node_timeout)
    at = std::min<Instant>(at, now() + config_.node_timeout / 2);  // The extended timeout may shrink, so visit soon.
  if (!awaited_since(peer) || is_openly_suspected(peer) || peer.has(bus::kFlagFail | bus::kFlagHandshake)) return at;
  const Instant timeout_at = just_after(silent_since(peer) + timeout_for(peer));
  if (now() < timeout_at - kTickPeriod) return std::min<Instant>(at, timeout_at - kTickPeriod);
  step_->wake_at(timeout_at);
  return std::min(at, timeout_at);
}

}  // namespace guccho::cluster
