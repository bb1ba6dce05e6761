// Decides slot claims. A *claim* proposes a move's target as the new owner of the slots, and takes effect once a
// majority of the voters has stored it. This file asks the voters, and answers such requests.
//
// Suppose that a replica of the source or of the target runs for election during the move. If that replica won without
// knowing of the claim, it could undo the move. So each voter follows two rules. While the voter stores the claim, it
// refuses to vote for such a replica. After it has voted for such a replica, it accepts the claim only once it has
// heard the election's outcome.
//
// The claim and the election each need a majority, and any two majorities share a voter. So either the claim is decided
// first and the replica learns of the move, or the replica is elected first and the claim fails.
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

// Applies a claim that a majority has accepted, and announces the result to all peers that support claims.
void SlotMoves::announce(const Round& round) {
  const bus::Claim& claim = round.subject();
  SlotSet slots = SlotSet::of(claim.moved);
  step_->notice(fmt::format("A majority has confirmed that slots {} pass from {} to {} in epoch {}", slots.str(),
                            claim.from.view(), claim.to.view(), claim.epoch.value));
  slots |= SlotSet::of(claim.kept);
  slots_->learn_owners({.owners = {{claim.epoch, claim.to, std::make_shared<const SlotSet>(slots)}}});
  // The new slots may turn the target into a voter. The target must then keep the promises of the voters before it,
  // which are the votes that they have cast and the claims that they have stored. So the announcement carries a ledger
  // with this node's promises, and with the promises that the voters reported in their answers.
  bus::Ledger ledger = acceptor_->ledger();
  ledger.claims.insert(ledger.claims.end(), round.told().claims.begin(), round.told().claims.end());
  ledger.votes.insert(ledger.votes.end(), round.told().votes.begin(), round.told().votes.end());
  if (claim.to == self_->id) acceptor_->inherit_promises(ledger);
  for (const Node* n : *nodes_) {
    if (n != self_ && n->is_guccho())
      links_->send_message(*n, bus::MessageType::kClaim, bus::ClaimBody{.claim = claim, .ledger = ledger});
  }
}

// Asks the voters to accept the claim. The replicas of the source and of the target get the request too, because a
// replica's election can block the claim. A replica that has waited too long for votes then withdraws.
void SlotMoves::ask_voters(Round& round) {
  const bus::Claim& claim = round.subject();
  // Each node that stores the claim asks all voters. Suppose that the cluster is large (is_flat()) and the source is
  // slow. Then every voter would ask every voter, and that flood would delay the move further. So in a large cluster,
  // this node leaves the asking to a reachable source for an extra failure timeout.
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
  // A claim is void if this node will never accept it. Unless this node is the source, it can drop a void claim at
  // once. The source must wait, because dropping the claim makes it serve the slots again, and a majority might still
  // give those slots to the target. So the source keeps asking until half of the voters have refused.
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
