// How a voter grants a lease, and how a primary keeps one.
#include "node/cluster/leases/leases.h"

#include <algorithm>
#include <functional>
#include <utility>
#include <vector>

#include "node/cluster/acceptor/acceptor.h"
#include "node/cluster/availability/availability.h"
#include "node/cluster/failures/failure_detector.h"
#include "node/cluster/gossip/gossip.h"
#include "node/cluster/in_sync/in_sync_replicas.h"
#include "node/cluster/links/links.h"
#include "node/cluster/voters/voters.h"

namespace guccho::cluster {
namespace {

constexpr Millis kAskAgain{100};

// A primary gives up a twentieth of each lease, since its clock may be slower than the voter's. The two milliseconds
// make up for the rounding of its time.
Millis without_drift(Millis lease) {
  return lease - lease / 20 - Millis(2);
}

}  // namespace

// A primary whose answers do not arrive gets no lease. Otherwise its own PINGs could keep it from being replaced.
uint32_t Leases::grant(const Node& primary) {
  Peer& peer = peers_[primary];
  peer.has_ended = false;
  const uint32_t asked_at = std::exchange(peer.asked_at, 0);
  if (asked_at == 0) return 0;
  if (!is_slot_owner(primary) || !primary.generation.keeps_roster || !voters_->is_voter(*self_)) return 0;
  const bool answers = now() - failures_->awaited_since(primary).value_or(now()) <= failures_->timeout();
  if (!answers || primary.has(kUnreachable) || acceptor_->may_be_deposed(primary.id, acceptor_->votes())) return 0;
  peer.granted_until = std::max<Instant>(peer.granted_until, now() + config_.node_timeout);
  return (asked_at + static_cast<uint32_t>(without_drift(config_.node_timeout).count())) | 1U;
}

Micros Leases::time_left_for(const Node& primary) const {
  const Peer& peer = peers_[primary];
  if (peer.has_ended) return {};
  Instant until = peer.granted_until;
  // The primary may hold a grant of this node's earlier process, or of the voter whose place this node has taken.
  if (primary.generation.keeps_roster || acceptor_->in_sync_sets().binding(primary.id) != nullptr)
    until = std::max<Instant>(until, voter_since_.value_or(now()) + config_.node_timeout);
  return std::max<Micros>(until - now(), {});
}

uint32_t Leases::clock() const {
  return static_cast<uint32_t>(std::chrono::floor<Millis>(now().time_since_epoch()).count()) | 1U;
}

void Leases::on_pong(const Node& sender, const bus::Header& h) {
  if (!is_renewing_ || !voters_->is_voter(sender)) return;
  // A voter that knows no leases still suspects no primary that it has heard within the node timeout.
  Instant until = failures_->last_ping_at(sender) + without_drift(config_.node_timeout);
  if (h.own && sender.version.is_safe_by_default()) {
    if (h.own->lease_time == 0) {
      if (lacks_ && !refused_since_) refused_since_ = now();
      renew_at_ = std::min<Instant>(renew_at_, now() + failures_->repeat_period(kAskAgain));
      return;
    }
    until = now() + Millis(static_cast<int32_t>(h.own->lease_time - clock()));
  }
  peers_[sender].holds_until = until;
  if (until > until_) count_grants();
}

// A lease outlasts a change of the voters, since a new voter waits for a whole lease before it votes.
void Leases::count_grants() {
  std::vector<std::pair<Instant, const Node*>> grants;
  for (const Node* n : *nodes_) {
    if (n != self_ && peers_[*n].holds_until > until_) grants.emplace_back(peers_[*n].holds_until, n);
  }
  std::ranges::stable_sort(grants, std::greater(), [](const auto& each) { return each.first; });
  Tally granted = voters_->tally();
  Tally steady = voters_->tally();
  // In a forced election the primary votes for its successor. It may then be the only voter that the winner's majority
  // shares with its own grants.
  if (!acceptor_->may_be_deposed(self_->id, acceptor_->votes())) {
    granted.add(*self_);
    steady.add(*self_);
  }
  for (const auto& [until, voter] : grants) {
    granted.add(*voter);
    if (voters_->is_steady_voter(*voter)) steady.add(*voter);
    if (!voters_->meets_every_majority(granted, steady)) continue;
    until_ = until;
    return;
  }
}

// These PINGs take the place of the usual heartbeats, which are due half a node timeout after an answer.
void Leases::renew() {
  renewed_at_ = now();
  renew_at_ = now() + config_.node_timeout / 2;
  for (const Node* n : *nodes_) {
    if (n == self_ || !voters_->is_voter(*n) || failures_->awaited_since(*n)) continue;
    const Instant due = failures_->last_ping_at(*n) + config_.node_timeout / 2;
    if (now() >= due || peers_[*n].holds_until <= due) {
      gossip_->send_ping(*n);
    } else {
      renew_at_ = std::min(renew_at_, due);
    }
  }
}

bool Leases::is_needed() const {
  return is_renewing_ && in_sync_->has_electable_replica();
}

bool Leases::has_lapsed() const {
  return lacks_ &&
         (!availability_->is_serving() || (refused_since_ && now() >= *refused_since_ + config_.node_timeout));
}

// A primary renews its lease before it needs one, so that a replica can join its in-sync set without a pause.
void Leases::review() {
  voter_since_ = voters_->is_voter(*self_) ? std::optional(voter_since_.value_or(now())) : std::nullopt;
  // Voters that are too few for an election can add more, and need no consent of a primary that is not among them.
  const bool may_be_replaced = !voters_->no_automatic_failover() || !voters_->is_voter(*self_);
  const bool renews = in_sync_->rule().active && is_slot_owner(*self_) && may_be_replaced;
  if (!std::exchange(is_renewing_, renews) && renews) renew_at_ = now();
  // Of two voters, only a forced election replaces the primary, and needs its vote. That vote then ends its service.
  const bool has_voted_for_successor = in_sync_->rule().active && is_slot_owner(*self_) && voters_->is_small_list() &&
                                       acceptor_->may_be_deposed(self_->id, acceptor_->votes());
  if (has_voted_for_successor && !refused_since_) refused_since_ = now();
  const bool lacks = has_voted_for_successor || (is_needed() && now() >= until_);
  if (!lacks && has_lapsed()) step_->changed(Urgency::kNow);
  lacks_ = lacks;
  if (!lacks) refused_since_.reset();
  if (!renews) return;
  // A PING that was still unanswered at the last renewal may have brought a lease that is about to end.
  if (until_ < now() + config_.node_timeout / 4 && is_needed())
    renew_at_ = std::min<Instant>(renew_at_, renewed_at_ + failures_->repeat_period(kAskAgain));
  if (now() >= renew_at_) renew();
  step_->wake_at(renew_at_);
}

// A node that does not serve needs no lease for its refusals.
void Leases::publish() {
  const Instant until = is_needed() && step_->view->cluster_ok ? until_ : Instant::max();
  if (std::exchange(published_, until) != until) step_->emit(ServeUntil{until});
}

}  // namespace guccho::cluster
