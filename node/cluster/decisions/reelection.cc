// Ends the election of a candidate that got votes and then failed. Nobody knows whether it won. Until that is settled,
// its primary can drop no member and move no slot, and does not count as a voter.
//
// The primary stands for its own slots in a later epoch. A voter stores that vote as it stores any other, so it
// confirms no roster and no claim of the silent candidate afterwards. A voter that has confirmed one knows the winner,
// and refuses.
//
// The new epoch also ends a move of slots from or to this primary. So the primary must prove that the move's claim was
// never decided: half of the voters have voted for it without holding that claim.
#include "node/cluster/decisions/reelection.h"

#include <fmt/core.h>

#include "node/cluster/copy/local_copy.h"
#include "node/cluster/failover/manual_failover.h"
#include "node/cluster/failures/failure_detector.h"
#include "node/cluster/files/state_files.h"
#include "node/cluster/gossip/gossip.h"
#include "node/cluster/in_sync/in_sync_replicas.h"
#include "node/cluster/links/links.h"
#include "node/cluster/queries/move_checks.h"
#include "node/cluster/recovery/recovery.h"
#include "node/cluster/state/candidacy.h"
#include "node/cluster/state/slot_owners.h"
#include "node/cluster/voters/voters.h"

namespace guccho::cluster {
namespace {

using Step = bus::ClaimBody::Step;

constexpr Millis kAskForReelectionAgain{200};

}  // namespace

bool Reelection::is_for_failed_rival(const bus::OpenVote& vote, const Node& primary) {
  const Node* candidate = nodes_->find(vote.candidate);
  return candidate != nullptr && candidate->failed() && acceptor_->is_against(vote, primary);
}

// A rival that answers tells its outcome itself.
bool Reelection::has_live_rival(const Node& primary) {
  if (election_.awaits_votes() && self_->shard_id == primary.shard_id) return true;
  return std::ranges::any_of(acceptor_->votes(), [&](const bus::OpenVote& vote) {
    const Node* candidate = nodes_->find(vote.candidate);
    return candidate != nullptr && links_->is_reachable(*candidate) && acceptor_->is_against(vote, primary);
  });
}

bool Reelection::needs_reelection() {
  if (!is_slot_owner(*self_) || !copy_->is_loaded() || recovery_->is_awaiting_takeover() || !files_->can_save())
    return false;
  const auto has_failed = [&](const bus::OpenVote& vote) { return is_for_failed_rival(vote, *self_); };
  const bool has_failed_rival =
      std::ranges::any_of(acceptor_->votes(), has_failed) || (rival_during_move_ && has_failed(*rival_during_move_));
  return has_failed_rival && !has_live_rival(*self_) && !voters_->no_automatic_failover();
}

// This node counts although it may have a successor, since a successor would accept no claim about it either.
bool Reelection::rules_out_claim() const {
  std::vector<NodeId> others(round_->accepted().begin(), round_->accepted().end());
  std::erase_if(others, [&](const NodeId& id) { return claim_holders_.contains(id); });
  Tally voters = round_->count(others, false);
  if (acceptor_->claim_about(self_->id) == nullptr && !voters_->is_unsure()) voters.add(*self_);
  return voters.prevents_majority();
}

void Reelection::begin_round() {
  const CurrentEpoch epoch = acceptor_->begin_epoch();
  acceptor_->vote_for_self();
  files_->save_now();
  step_->notice(
      fmt::format("A candidate for this shard has failed. This primary stands again, in epoch {}.", epoch.value));
  const bus::Claim claim{.from = self_->id,
                         .to = self_->id,
                         .epoch = ConfigEpoch(epoch.value),
                         .kept_epoch = self_->config_epoch,
                         .kept = slots_.of(*self_)->ranges()};
  round_.emplace(static_cast<const Context&>(*this), claim, now());
  began_ = now();
  claim_holders_.clear();
  election_.set_stands_again(true);
}

void Reelection::end_round() {
  round_.reset();
  election_.set_stands_again(false);
}

// Each round costs every voter a write. On slow disks the elections of other shards need time in between.
void Reelection::try_later(Millis least_pause) {
  end_round();
  not_before_ = now() + least_pause + step_->jitter(config_.node_timeout + 16 * files_->disk_delay());
}

void Reelection::win() {
  step_->mark(move_checks_.is_moving() ? Mark::kReelectedBesideMove : Mark::kReelected);
  acceptor_->inherit_promises(round_->told());
  nodes_->set_config_epoch(*self_, round_->subject().epoch);
  end_round();
  // As any winner, it acknowledges nothing before a majority has a roster of its new epoch.
  in_sync_->on_reelection();
  files_->must_save();
  step_->notice(fmt::format("This primary was elected again, in epoch {}.", self_->config_epoch.value));
  manual_failover_->end();
  gossip_->broadcast_pong();
}

Step Reelection::judge_reelection(const Node& primary, const bus::Claim& claim) {
  if (!files_->can_save() || !voters_->is_voter(*self_) || voters_->is_unsure() || voters_->accepted_small_list())
    return Step::kNews;
  if (claim.to != primary.id || has_live_rival(primary)) return Step::kNews;
  const std::optional<Objection> objection = acceptor_->agree(Proposal::of_reelection(primary, claim));
  if (!objection) return Step::kReelected;
  return objection->obstacle == Obstacle::kSpentEpoch ? Step::kEpochTaken : Step::kNews;
}

void Reelection::tell_of_failed_candidates() {
  for (const bus::OpenVote& vote : acceptor_->votes()) {
    for (const Node* n : *nodes_) {
      if (is_slot_owner(*n) && n->version.knows_healing() && is_for_failed_rival(vote, *n)) {
        links_->send_claim(*n, Step::kNews);
      }
    }
  }
}

void Reelection::learn_of_failed_candidates(const bus::Ledger& ledger) {
  for (const bus::OpenVote& vote : ledger.votes) {
    if (!is_slot_owner(*self_) || !is_for_failed_rival(vote, *self_)) continue;
    // A stored vote would keep this node from accepting the claim, which the other voters may still decide.
    move_checks_.is_moving() ? void(rival_during_move_ = vote) : acceptor_->remember_vote(vote);
  }
}

void Reelection::run() {
  if (!needs_reelection() || (round_ && round_->subject().kept_epoch != self_->config_epoch)) return end_round();
  if (now() < not_before_) return;
  if (!round_) begin_round();
  if (round_->is_won(true) && (!move_checks_.is_moving() || rules_out_claim())) return win();
  // The votes of this round block the claim, so the two take turns.
  if (move_checks_.is_moving() && now() - began_ > election_.deadline()) return try_later(2 * config_.node_timeout);
  if (now() < round_->ask_at()) return;
  round_->ask_again_at(now() + failures_->repeat_period(kAskForReelectionAgain));
  for (const Node* n : *nodes_) {
    if (voters_->is_voter(*n) && n->version.knows_healing())
      links_->send_claim(*n, Step::kAskReelection, round_->subject());
  }
}

void Reelection::on_reelection_request(const Node& sender, const bus::Claim& claim) {
  links_->send_claim(sender, judge_reelection(sender, claim), claim);
}

void Reelection::on_reelection_answer(const Node& sender, const bus::Message& m) {
  const auto& body = std::get<bus::ClaimBody>(m.body);
  if (!round_ || round_->subject() != body.claim) return;
  if (body.step != Step::kReelected) return round_->has_accepted(sender.id) ? void() : try_later(Millis(0));
  const auto is_about_self = [&](const bus::Claim& claim) { return claim.from == self_->id || claim.to == self_->id; };
  claim_holders_.erase(sender.id);
  if (std::ranges::any_of(body.ledger.claims, is_about_self)) claim_holders_.insert(sender.id);
  if (!move_checks_.is_moving()) acceptor_->inherit_promises(body.ledger);
  round_->note_answer(sender, m);
}

void Reelection::close_votes(const NodeId& candidate, CurrentEpoch epoch) {
  if (round_) round_->close_votes(candidate, epoch);
}

}  // namespace guccho::cluster
