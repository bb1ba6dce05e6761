// In a re-election, a primary is elected again after a candidate for its role has gone down.
//
// Suppose that the candidate had won, unknown to the primary. Before the candidate can move a slot, or acknowledge a
// write under `acknowledge replica`, a majority of the voters must accept a proposal from it: the slot move, or its
// in-sync set (the list of replicas that have every acknowledged write). The re-election needs a majority too, so some
// voter is in both majorities. If that voter re-elected the primary first, it rejects the candidate's proposal. If it
// accepted the proposal first, it knows that the candidate won, and refuses the re-election. So a re-election never
// undoes such a move or write.
#include "node/cluster/reelection/reelection.h"

#include <fmt/core.h>

#include "node/cluster/copy/local_copy.h"
#include "node/cluster/election/election.h"
#include "node/cluster/failures/failure_detector.h"
#include "node/cluster/files/state_files.h"
#include "node/cluster/gossip/gossip.h"
#include "node/cluster/in_sync/in_sync_replicas.h"
#include "node/cluster/links/links.h"
#include "node/cluster/moves/slot_moves.h"
#include "node/cluster/ownership/slot_ownership.h"
#include "node/cluster/recovery/recovery.h"
#include "node/cluster/voters/voters.h"

namespace guccho::cluster {
namespace {

constexpr Millis kAskForReelectionAgain{200};

}

bool Reelection::is_for_failed_rival(const bus::OpenVote& vote, const Node& primary) const {
  const Node* candidate = nodes_->find(vote.candidate);
  return candidate != nullptr && candidate->failed() && acceptor_->is_against(vote, primary);
}

// True if a reachable replica may have won an election to replace `primary`. No re-election is needed then, because
// that replica will report the outcome itself.
bool Reelection::has_live_rival(const Node& primary) const {
  if (election_->awaits_votes() && self_->shard_id == primary.shard_id) return true;
  return std::ranges::any_of(acceptor_->votes(), [&](const bus::OpenVote& vote) {
    const Node* candidate = nodes_->find(vote.candidate);
    return candidate != nullptr && links_->is_reachable(*candidate) && acceptor_->is_against(vote, primary);
  });
}

bool Reelection::is_needed() const {
  if (!is_slot_owner(*self_) || !copy_->is_loaded() || recovery_->is_awaiting_takeover() || !files_->can_save())
    return false;
  const auto has_failed = [&](const bus::OpenVote& vote) { return is_for_failed_rival(vote, *self_); };
  const bool has_failed_rival =
      std::ranges::any_of(acceptor_->votes(), has_failed) || (rival_during_move_ && has_failed(*rival_during_move_));
  return has_failed_rival && !has_live_rival(*self_) && !voters_->no_automatic_failover();
}

// True if the votes prove that this node's running slot move was never decided. A re-election cancels the move, so this
// node needs that proof to win.
//
// A move is decided once a majority of the voters has stored its *claim*, the proposal to hand the slots over. So the
// proof is that at least half of the voters lacked the claim when they voted for this node.
bool Reelection::rules_out_claim(const Collecting& attempt) const {
  std::vector<NodeId> others(attempt.votes.accepted().begin(), attempt.votes.accepted().end());
  std::erase_if(others, [&](const NodeId& id) { return attempt.claim_holders.contains(id); });
  Tally without_claim = attempt.votes.count(others, false);
  // Round::count() does not count a primary as a slot owner if an election may have replaced that primary, and the
  // failed candidate may have replaced this node. So add this node directly. Suppose that the candidate did win, and
  // took this node's place as a voter. A replica that has stored a claim about its primary does not stand for election,
  // so the candidate lacked the claim too.
  if (acceptor_->claim_about(self_->id) == nullptr && !voters_->is_unsure()) without_claim.add(*self_);
  return without_claim.prevents_majority();
}

void Reelection::stand() {
  const CurrentEpoch epoch = acceptor_->begin_epoch();
  acceptor_->vote_for_self();
  files_->save_now();
  step_->notice(
      fmt::format("A candidate for this shard has failed. This primary stands again, in epoch {}.", epoch.value));
  state_ = Collecting{Round(*this, slots_->claim_for_epoch(ConfigEpoch(epoch.value)), now()), now()};
}

// Ends this attempt, and schedules the next one after a random pause that grows with the disk delay. Each attempt costs
// every voter a disk write, and the elections of other shards need time in between.
void Reelection::try_later(Millis least_pause) {
  state_ = Idle{now() + least_pause + step_->jitter(config_.node_timeout + 16 * files_->disk_delay())};
}

void Reelection::win(const Round& votes) {
  step_->mark(moves_->has_open_claim() ? Mark::kReelectedBesideMove : Mark::kReelected);
  acceptor_->inherit_promises(votes.told());
  slots_->take_won_epoch(votes.subject().epoch);
  state_ = Idle{};
  in_sync_->on_reelection();
  files_->must_save();
  step_->notice(fmt::format("This primary was elected again, in epoch {}.", self_->config_epoch.value));
  gossip_->broadcast_pong();
}

void Reelection::review() {
  if (!is_needed() ||
      (is_standing() && std::get<Collecting>(state_).votes.subject().kept_epoch != self_->config_epoch)) {
    if (is_standing()) state_ = Idle{};
    return;
  }
  if (!is_standing() && now() >= std::get<Idle>(state_).not_before) stand();
  if (!is_standing()) return;
  auto& attempt = std::get<Collecting>(state_);
  if (attempt.votes.is_won(true) && (!moves_->has_open_claim() || rules_out_claim(attempt))) return win(attempt.votes);
  if (moves_->has_open_claim() && now() - attempt.since > election_->deadline())
    return try_later(2 * config_.node_timeout);
  if (now() < attempt.votes.ask_at()) return;
  attempt.votes.ask_again_at(now() + failures_->repeat_period(kAskForReelectionAgain));
  for (const Node* n : *nodes_) {
    if (voters_->is_voter(*n) && n->is_guccho())
      links_->send_claim(*n, bus::ClaimBody::Step::kAskReelection, attempt.votes.subject());
  }
}

void Reelection::learn_of_failed_candidates(const bus::Ledger& ledger) {
  for (const bus::OpenVote& vote : ledger.votes) {
    if (!is_slot_owner(*self_) || !is_for_failed_rival(vote, *self_)) continue;
    // A peer reports a vote for a candidate that is marked FAIL, so this node may need a re-election. Normally the
    // acceptor stores the vote. But this node's acceptor would then refuse the claim of this node's own slot move,
    // although that claim can still get a majority. So while such a move is undecided, this node keeps the vote in
    // `rival_during_move_`, where only is_needed() reads it.
    moves_->has_open_claim() ? void(rival_during_move_ = vote) : acceptor_->remember_vote(vote);
  }
}

void Reelection::on_answer(const Node& voter, const bus::Message& m) {
  const auto& body = std::get<bus::ClaimBody>(m.body);
  auto* attempt = std::get_if<Collecting>(&state_);
  if (attempt == nullptr || attempt->votes.subject() != body.claim) return;
  if (body.step != bus::ClaimBody::Step::kReelected) {
    if (!attempt->votes.has_accepted(voter.id)) try_later(Millis(0));
    return;
  }
  const auto is_about_self = [&](const bus::Claim& claim) { return claim.from == self_->id || claim.to == self_->id; };
  attempt->claim_holders.erase(voter.id);
  if (std::ranges::any_of(body.ledger.claims, is_about_self)) attempt->claim_holders.insert(voter.id);
  if (!moves_->has_open_claim()) acceptor_->inherit_promises(body.ledger);
  attempt->votes.note_answer(voter, m);
}

void Reelection::close_votes(const NodeId& candidate, CurrentEpoch epoch) {
  if (is_standing()) std::get<Collecting>(state_).votes.close_votes(candidate, epoch);
}

void Reelection::tell_of_failed_candidates() {
  for (const bus::OpenVote& vote : acceptor_->votes()) {
    for (const Node* n : *nodes_) {
      if (is_slot_owner(*n) && n->is_guccho() && is_for_failed_rival(vote, *n))
        links_->send_claim(*n, bus::ClaimBody::Step::kNews);
    }
  }
}

bus::ClaimBody::Step Reelection::judge(const Node& primary, const bus::Claim& claim) {
  using enum bus::ClaimBody::Step;
  if (!files_->can_save() || !voters_->is_voter(*self_) || voters_->is_unsure() || voters_->accepted_small_list())
    return kNews;
  if (claim.to != primary.id || has_live_rival(primary)) return kNews;
  const std::optional<Objection> objection = acceptor_->agree(Proposal::of_reelection(primary, claim));
  if (!objection) return kReelected;
  return objection->obstacle == Obstacle::kSpentEpoch ? kEpochTaken : kNews;
}

void Reelection::on_request(const Node& primary, const bus::Claim& claim) {
  links_->send_claim(primary, judge(primary, claim), claim);
}

}  // namespace guccho::cluster
