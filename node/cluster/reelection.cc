// Ends the election of a candidate that got votes and then failed. Nobody knows whether it won. Until that is settled,
// its primary can drop no member and move no slot, and does not count as a voter.
//
// The primary stands for its own slots in a later epoch. A voter stores that vote as it stores any other, so it
// confirms no roster and no claim of the silent candidate afterwards. A voter that has confirmed one knows the winner,
// and refuses.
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
  if (!slot_primary(*c.self) || !c.loaded || c.awaiting.active || !c.can_save() || is_moving(c)) return false;
  const auto has_failed = [&c](const bus::OpenVote& vote) { return is_for_failed_rival(c, vote, *c.self); };
  return std::ranges::any_of(c.own.votes, has_failed) && !has_live_rival(c, *c.self) && !no_automatic_failover(c);
}

void begin_reelection(Core& c) {
  const CurrentEpoch epoch = c.epochs.advance();
  c.epochs.vote_for(c.self->id);
  c.save_now();
  c.notice(fmt::format("A candidate for this shard has failed. This primary stands again, in epoch {}.", epoch.value));
  c.reelection.round = ClaimRound{.claim = {.from = c.self->id,
                                            .to = c.self->id,
                                            .epoch = ConfigEpoch(epoch.value),
                                            .kept_epoch = c.self->config_epoch,
                                            .kept = c.slots.of(*c.self)->ranges()},
                                  .ask_at = c.now};
}

void win_reelection(Core& c) {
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
    if (slot_primary(*c.self) && is_for_failed_rival(c, vote, *c.self)) remember_vote(c, vote);
  }
}

void run_reelection(Core& c) {
  std::optional<ClaimRound>& round = c.reelection.round;
  if (!needs_reelection(c) || (round && round->claim.kept_epoch != c.self->config_epoch)) return round.reset();
  if (c.now < c.reelection.not_before) return;
  if (!round) begin_reelection(c);
  if (is_majority(c, *round, round->accepted, true)) return win_reelection(c);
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
    inherit_promises(c, body.ledger);
    return note_answer(c, *round, sender, m);
  }
  const bool has_voted = std::ranges::count(round->accepted, sender.id) != 0;
  if (has_voted && round->electorate_tag == electorate_tag(c.voters.list())) return;
  // Each round costs every voter a write. On slow disks the elections of other shards need time in between.
  c.reelection = {.not_before = c.now + jitter(c, c.config.node_timeout + 16 * c.disk_delay.get())};
}

}  // namespace guccho::cluster
