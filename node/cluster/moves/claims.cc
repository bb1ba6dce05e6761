// Asks the voters to decide a slot claim (the proposal of a new owner), and answers such requests. A majority decides.
//
// A move must not race with a failover of its source or its target. So a voter that has stored a claim votes for no
// replica of those two nodes. A voter that has voted for such a replica does not accept the claim before it hears the
// election's outcome. Either the move comes first and the replica learns of it, or the election comes first and the
// claim fails.
#include <fmt/core.h>

#include "node/cluster/election/election.h"
#include "node/cluster/failures/failure_detector.h"
#include "node/cluster/files/state_files.h"
#include "node/cluster/gossip/gossip.h"
#include "node/cluster/links/links.h"
#include "node/cluster/moves/slot_moves.h"
#include "node/cluster/ownership/slot_ownership.h"
#include "node/cluster/voters/voters.h"

namespace guccho::cluster {
namespace {

constexpr Millis kAskForClaimAgain{100};
// The source of a move should be the first to ask the voters. Other nodes that store its claim wait this long.
constexpr Millis kHolderWaits{300};

bool is_replica_in(const bus::Claim& claim, const Node& node) {
  return node.primary != nullptr && (node.primary->id == claim.from || node.primary->id == claim.to);
}

}  // namespace

Round& SlotMoves::round_of(const bus::Claim& claim) {
  const auto found = std::ranges::find(rounds_, claim, &Round::subject);
  return found != rounds_.end() ? *found : rounds_.emplace_back(Round(*this, claim, now() + kHolderWaits));
}

bool SlotMoves::has_ended(const bus::Claim& claim) const {
  return !acceptor_->is_open(claim) && !acceptor_->is_partly_lost(claim);
}

void SlotMoves::drop_claim(const bus::Claim& claim) {
  acceptor_->drop_claim(claim);
  std::erase_if(rounds_, [&](const Round& round) { return round.subject() == claim; });
  if (claim.from == self_->id) answer_hand_over(claim);
}

// Applies a claim that a majority has accepted, and sends it to all peers that support claims. The message also carries
// the votes and claims that the accepting voters have stored. The target needs those if its new slots make it a voter,
// because it must then honour what the earlier voters have promised.
void SlotMoves::announce(const Round& round) {
  const bus::Claim& claim = round.subject();
  SlotSet slots = SlotSet::of(claim.moved);
  step_->notice(fmt::format("A majority has confirmed that slots {} pass from {} to {} in epoch {}", slots.str(),
                            claim.from.view(), claim.to.view(), claim.epoch.value));
  slots |= SlotSet::of(claim.kept);
  slots_->learn_owners({.owners = {{claim.epoch, claim.to, std::make_shared<const SlotSet>(slots)}}});
  bus::Ledger ledger = acceptor_->ledger();
  ledger.claims.insert(ledger.claims.end(), round.told().claims.begin(), round.told().claims.end());
  ledger.votes.insert(ledger.votes.end(), round.told().votes.begin(), round.told().votes.end());
  if (claim.to == self_->id) acceptor_->inherit_promises(ledger);
  for (const Node* n : *nodes_) {
    if (n != self_ && n->version.knows_claims())
      links_->send_message(*n, bus::MessageType::kClaim, bus::ClaimBody{.claim = claim, .ledger = ledger});
  }
}

// Asks the voters to accept the claim. The request also goes to the replicas of the source and of the target. If one of
// those replicas is running for election, the request makes it give up.
void SlotMoves::ask_voters(Round& round) {
  const bus::Claim& claim = round.subject();
  // In a large cluster, give a reachable source one more timeout to collect the votes itself. Otherwise a slow source
  // would cause all voters to ask each other, and those messages would delay the move further.
  const Node* source = nodes_->find(claim.from);
  const bool leaves_it_to_source =
      gossip_->is_flat() && source != nullptr && source != self_ && links_->is_reachable(*source);
  const Millis patience = leaves_it_to_source ? failures_->timeout() : Millis(0);
  if (now() >= round.ask_at() + patience) {
    round.ask_again_at(now() + failures_->repeat_period(kAskForClaimAgain));
    for (const Node* n : *nodes_) {
      if (n != self_ && (voters_->is_voter(*n) || is_replica_in(claim, *n)))
        links_->send_claim(*n, bus::ClaimBody::Step::kAsk, claim);
    }
  }
  step_->wake_at(round.ask_at() + patience);
}

void SlotMoves::pursue(const bus::Claim& claim) {
  if (has_ended(claim)) return drop_claim(claim);
  if (!files_->can_save()) return;
  const std::optional<Objection> objection = acceptor_->judge(Proposal::of_claim(claim));
  const bool is_void = objection && objection->is_final();
  if (is_void) acceptor_->refuse_for_good(claim);
  // A claim is void if this node will never accept it. Any node but the source drops a void claim at once. The source
  // serves the slots again as soon as it drops the claim. So it waits until half of the voters have refused, which
  // rules out a majority for the claim.
  if (is_void && claim.from != self_->id) return drop_claim(claim);
  Round& round = round_of(claim);
  if (round.is_lost(is_void)) return drop_claim(claim);
  if (is_void || !round.is_won(!objection)) return ask_voters(round);
  announce(round);
  drop_claim(claim);
}

void SlotMoves::review() {
  for (const bus::Claim& claim : std::vector(acceptor_->claims())) pursue(claim);
  // If CLUSTER RESET has erased the claim, fail the request that waits for its outcome.
  if (hand_over_ && acceptor_->claim_about(self_->id) == nullptr) {
    step_->emit(Reply{*std::exchange(hand_over_, std::nullopt),
                      refuse(Refusal::Kind::kWrongRole, "ERR This node has left the cluster")});
  }
  if (is_arriving()) review_arrival();
}

bus::ClaimBody::Step SlotMoves::judge(const bus::Claim& claim) {
  using enum bus::ClaimBody::Step;
  if (has_ended(claim) || !files_->can_save()) return kNews;
  const Proposal proposal = Proposal::of_claim(claim);
  if (const std::optional<Objection> objection = acceptor_->judge(proposal); objection && objection->is_final()) {
    step_->mark(Mark::kClaimRefused);
    acceptor_->refuse_for_good(claim);
    return kRefused;
  }
  if (is_replica_in(claim, *self_)) election_->give_way_to_claim();
  return voters_->is_voter(*self_) && !acceptor_->agree(proposal) ? kAccepted : kNews;
}

void SlotMoves::on_claim_request(const Node& sender, const bus::Claim& claim) {
  note_claim_of_primary(claim);
  links_->send_claim(sender, judge(claim), claim);
}

void SlotMoves::on_claim_answer(const Node& sender, const bus::Message& m) {
  const bus::Claim& claim = std::get<bus::ClaimBody>(m.body).claim;
  if (acceptor_->holds(claim)) round_of(claim).note_answer(sender, m);
}

void SlotMoves::close_votes(const NodeId& candidate, CurrentEpoch epoch) {
  for (Round& round : rounds_) round.close_votes(candidate, epoch);
}

}  // namespace guccho::cluster
