// Ends the election of a candidate that got votes and then failed. Nobody knows whether it won. Until that is settled,
// its primary can drop no member and move no slot, and does not count as a voter.
//
// The primary stands for its own slots in a later epoch. A voter stores that vote as it stores any other, so it
// confirms no roster and no claim of the silent candidate afterwards. A voter that has confirmed one knows the winner,
// and refuses.
//
// The new epoch also ends a move of slots from or to this primary. So the primary must prove that the move's claim was
// never decided: half of the voters have voted for it without holding that claim.
#include <fmt/core.h>

#include <algorithm>

#include "node/cluster/electorate.h"
#include "node/cluster/rules.h"

namespace guccho::cluster {
namespace {

constexpr Millis kAskForReelectionAgain{200};

bool is_for_failed_rival(Core& c, const bus::OpenVote& vote, const Node& primary) {
  const Node* candidate = c.find(vote.candidate);
  return candidate != nullptr && candidate->failed() && is_against(c, vote, primary);
}

// A rival that answers tells its outcome itself.
bool has_live_rival(Core& c, const Node& primary) {
  if (awaits_votes(c) && c.self->shard_id == primary.shard_id) return true;
  return std::ranges::any_of(c.own.votes, [&](const bus::OpenVote& vote) {
    const Node* candidate = c.find(vote.candidate);
    return candidate != nullptr && reachable(c, *candidate) && is_against(c, vote, primary);
  });
}

bool needs_reelection(Core& c) {
  if (!slot_primary(*c.self) || !c.loaded || c.awaiting.active || !c.can_save()) return false;
  const auto has_failed = [&c](const bus::OpenVote& vote) { return is_for_failed_rival(c, vote, *c.self); };
  const bool has_failed_rival =
      std::ranges::any_of(c.own.votes, has_failed) || (c.rival_during_move && has_failed(*c.rival_during_move));
  return has_failed_rival && !has_live_rival(c, *c.self) && !no_automatic_failover(c);
}

// This node counts although it may have a successor, since a successor would accept no claim about it either.
bool rules_out_claim(Core& c, const ClaimRound& round) {
  std::vector<NodeId> others = round.accepted;
  std::erase_if(others, [&c](const NodeId& id) { return std::ranges::count(c.reelection.claim_holders, id) != 0; });
  Tally voters = count_voters(c, round, others, false);
  if (claim_about(c, c.self->id) == nullptr && !c.voters.unsure()) voters.add(*c.self);
  return voters.prevents_majority();
}

// Each round costs every voter a write. On slow disks the elections of other shards need time in between.
void end_round(Core& c, Millis least_pause) {
  c.reelection = {.not_before = c.now + least_pause + jitter(c, c.config.node_timeout + 16 * c.disk_delay.get())};
}

void begin_reelection(Core& c) {
  const CurrentEpoch epoch = c.epochs.advance();
  c.epochs.vote_for(c.self->id);
  c.save_now();
  c.notice(fmt::format("A candidate for this shard has failed. This primary stands again, in epoch {}.", epoch.value));
  c.reelection.began = c.now;
  c.reelection.claim_holders.clear();
  c.reelection.round = ClaimRound{.claim = {.from = c.self->id,
                                            .to = c.self->id,
                                            .epoch = ConfigEpoch(epoch.value),
                                            .kept_epoch = c.self->config_epoch,
                                            .kept = c.slots.of(*c.self)->ranges()},
                                  .ask_at = c.now};
}

void win_reelection(Core& c) {
  c.mark(is_moving(c) ? Mark::kReelectedBesideMove : Mark::kReelected);
  inherit_promises(c, c.reelection.round->told);
  c.self->config_epoch = c.reelection.round->claim.epoch;
  c.reelection = {};
  // As any winner, it acknowledges nothing before a majority has a roster of its new epoch.
  c.members.proposed = c.members.opened = false;
  c.must_save();
  c.notice(fmt::format("This primary was elected again, in epoch {}.", c.self->config_epoch.value));
  end_manual_failover(c);
  broadcast_pong(c);
}

bus::ClaimBody::Step judge_reelection(Core& c, Node& primary, const bus::Claim& claim) {
  using enum bus::ClaimBody::Step;
  const CurrentEpoch epoch(claim.epoch.value);
  if (!c.can_save() || !is_voter(c, *c.self) || c.voters.unsure() || accepted_small_list(c)) return kNews;
  if (claim.to != primary.id || is_replaced(c, primary, claim) || has_live_rival(c, primary)) return kNews;
  if (c.epochs.has_voted_for(primary.id, epoch)) return kReelected;
  if (epoch != c.epochs.current() || epoch <= c.epochs.last_vote()) return kEpochTaken;
  c.epochs.vote_for(primary.id);
  remember_vote(c, {primary.id, primary.id, epoch});
  c.save_now();
  return kReelected;
}

}  // namespace

void tell_of_failed_candidates(Core& c) {
  for (const bus::OpenVote& vote : c.own.votes) {
    for (Node* n : c.nodes) {
      if (slot_primary(*n) && n->version.knows_healing() && is_for_failed_rival(c, vote, *n)) {
        send_claim_message(c, *n, bus::ClaimBody::Step::kNews);
      }
    }
  }
}

void learn_of_failed_candidates(Core& c, const bus::Ledger& ledger) {
  for (const bus::OpenVote& vote : ledger.votes) {
    if (!slot_primary(*c.self) || !is_for_failed_rival(c, vote, *c.self)) continue;
    // A stored vote would keep this node from accepting the claim, which the other voters may still decide.
    is_moving(c) ? void(c.rival_during_move = vote) : remember_vote(c, vote);
  }
}

void run_reelection(Core& c) {
  std::optional<ClaimRound>& round = c.reelection.round;
  if (!needs_reelection(c) || (round && round->claim.kept_epoch != c.self->config_epoch)) return round.reset();
  if (c.now < c.reelection.not_before) return;
  if (!round) begin_reelection(c);
  if (is_majority(c, *round, round->accepted, true) && (!is_moving(c) || rules_out_claim(c, *round))) {
    return win_reelection(c);
  }
  // The votes of this round block the claim, so the two take turns.
  if (is_moving(c) && c.now - c.reelection.began > election_deadline(c)) return end_round(c, 2 * c.config.node_timeout);
  if (c.now < round->ask_at) return;
  round->ask_at = c.now + repeat_period(c, kAskForReelectionAgain);
  for (Node* n : c.nodes) {
    if (is_voter(c, *n) && n->version.knows_healing()) {
      send_claim_message(c, *n, bus::ClaimBody::Step::kAskReelection, round->claim);
    }
  }
}

void on_reelection_request(Core& c, Node& sender, const bus::Claim& claim) {
  send_claim_message(c, sender, judge_reelection(c, sender, claim), claim);
}

void on_reelection_answer(Core& c, const Node& sender, const bus::Message& m) {
  const auto& body = std::get<bus::ClaimBody>(m.body);
  std::optional<ClaimRound>& round = c.reelection.round;
  if (!round || round->claim != body.claim) return;
  if (body.step == bus::ClaimBody::Step::kReelected) {
    const auto is_about_self = [&c](const bus::Claim& claim) { return claim.from == c.self->id || claim.to == c.self->id; };
    std::erase(c.reelection.claim_holders, sender.id);
    if (std::ranges::any_of(body.ledger.claims, is_about_self)) c.reelection.claim_holders.push_back(sender.id);
    if (!is_moving(c)) inherit_promises(c, body.ledger);
    return note_answer(c, *round, sender, m);
  }
  const bool has_voted = std::ranges::count(round->accepted, sender.id) != 0;
  if (has_voted && round->electorate_tag == electorate_tag(c.voters.list())) return;
  end_round(c, Millis(0));
}

}  // namespace guccho::cluster
