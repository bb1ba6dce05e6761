// A majority of the voters decides that slots change their owner. docs/internals/slot-moves.md has the whole protocol.
//
// The target offers a claim once its shard has the keys. The source stores it, serves the slots no more, and asks the
// voters to store it too. The claim is decided when a majority has. Only then does it enter a table of slots, so no
// node serves or deletes by a claim that could still fail.
//
// A voter that holds a claim elects no replica of its two nodes. A voter that has voted for such a replica accepts no
// claim until it hears the outcome. So either the move comes first and the winner knows of it, or the election comes
// first and the claim is never decided. Each holder of a claim asks the voters until it knows which.
#include "node/cluster/decisions/claims.h"

#include <fmt/core.h>

#include "node/cluster/election/election.h"
#include "node/cluster/failover/manual_failover.h"
#include "node/cluster/failures/failure_detector.h"
#include "node/cluster/files/state_files.h"
#include "node/cluster/gossip/gossip.h"
#include "node/cluster/links/links.h"
#include "node/cluster/queries/move_checks.h"
#include "node/cluster/recovery/recovery.h"
#include "node/cluster/roles/ownership.h"
#include "node/cluster/roles/shard_moves.h"
#include "node/cluster/state/move_state.h"
#include "node/cluster/state/service_state.h"
#include "node/cluster/state/slot_owners.h"
#include "node/cluster/voters/voters.h"

namespace guccho::cluster {
namespace {

using Kind = Refusal::Kind;
using Step = bus::ClaimBody::Step;

constexpr Millis kAskForClaimAgain{100};
// A holder leaves the asking to the source for so long.
constexpr Millis kHolderWaits{300};

bool is_of_shards(const Node& node, const bus::Claim& claim) {
  return node.primary != nullptr && (node.primary->id == claim.from || node.primary->id == claim.to);
}

}  // namespace

Round& Claims::round_of(const bus::Claim& claim) {
  const auto found = std::ranges::find(open_rounds_, claim, &Round::subject);
  return found != open_rounds_.end()
             ? *found
             : open_rounds_.emplace_back(static_cast<const Context&>(*this), claim, now() + kHolderWaits);
}

// The claim is taken by value, since it may be an element of the lists that it is removed from.
void Claims::drop_claim(bus::Claim claim) {  // NOLINT(performance-unnecessary-value-param)
  acceptor_->drop_claim(claim);
  std::erase_if(open_rounds_, [&](const Round& round) { return round.subject() == claim; });
  if (claim.from != self_->id) return;
  const Node* owner = slots_.owner(claim.moved.front().first);
  if (owner != self_) move_news_.tell_moves();
  const std::optional<RequestId> request = std::exchange(hand_over_, std::nullopt);
  if (!request) return;
  Answer outcome = "OK";
  if (owner == self_ && self_->config_epoch >= claim.epoch) {
    outcome = refuse(Kind::kWrongRole, "ERR A replica failed during its election, so the slots stay. Try again");
  } else if (owner == self_) {
    outcome = refuse(Kind::kWrongRole, fmt::format("ERR {} was replaced or forgotten", claim.to.view()));
  } else if (owner == nullptr || owner->id != claim.to) {
    outcome = refuse(Kind::kWrongOwner, "ERR Another node than the target has taken the slots");
  }
  step_->emit(Reply{.request = *request, .result = std::move(outcome)});
}

void Claims::announce(const Round& round) {
  const bus::Claim& claim = round.subject();
  SlotSet slots = SlotSet::of(claim.moved);
  step_->notice(fmt::format("A majority has confirmed that slots {} pass from {} to {} in epoch {}", slots.str(),
                            claim.from.view(), claim.to.view(), claim.epoch.value));
  slots |= SlotSet::of(claim.kept);
  ownership_.learn_owners(
      {.owners = {{claim.epoch, claim.to, std::make_shared<const SlotSet>(slots)}}, .claims = {}, .votes = {}});
  bus::Ledger ledger = acceptor_->ledger();
  ledger.claims.insert(ledger.claims.end(), round.told().claims.begin(), round.told().claims.end());
  ledger.votes.insert(ledger.votes.end(), round.told().votes.begin(), round.told().votes.end());
  if (claim.to == self_->id) acceptor_->inherit_promises(ledger);
  for (const Node* n : *nodes_) {
    if (n == self_ || !n->version.knows_claims()) continue;
    links_->send(*n, {.header = links_->make_header(bus::MessageType::kClaim, n),
                      .body = bus::ClaimBody{.claim = claim, .ledger = ledger}});
  }
}

// If all voters asked each other whenever the source is slow, their messages would make it slower still.
Millis Claims::patience_with_source(const bus::Claim& claim) {
  const Node* source = nodes_->find(claim.from);
  return gossip_->is_flat() && source != nullptr && source != self_ && links_->is_reachable(*source)
             ? failures_->timeout()
             : Millis(0);
}

// Replicas of the two nodes are asked too, so that a candidate among them gives way.
void Claims::ask_voters(Round& round) {
  const bus::Claim& claim = round.subject();
  const Millis patience = patience_with_source(claim);
  if (now() >= round.ask_at() + patience) {
    round.ask_again_at(now() + failures_->repeat_period(kAskForClaimAgain));
    for (const Node* n : *nodes_) {
      if (n != self_ && (voters_->is_voter(*n) || is_of_shards(*n, claim))) links_->send_claim(*n, Step::kAsk, claim);
    }
  }
  step_->wake_at(round.ask_at() + patience);
}

bool Claims::has_ended(const bus::Claim& claim) const {
  return !acceptor_->is_open(claim) && !acceptor_->is_partly_lost(claim);
}

void Claims::pursue(const bus::Claim& claim) {
  if (has_ended(claim)) return drop_claim(claim);
  if (!files_->can_save()) return;
  const std::optional<Objection> objection = acceptor_->judge(Proposal::of_claim(claim));
  const bool is_void = objection && objection->is_final();
  if (is_void) acceptor_->refuse_for_good(claim);
  // The source must be sure, since it serves the slots again.
  if (is_void && claim.from != self_->id) return drop_claim(claim);
  Round& round = round_of(claim);
  if (round.is_lost(is_void)) return drop_claim(claim);
  if (is_void || !round.is_won(!objection)) return ask_voters(round);
  announce(Round(round));
  drop_claim(claim);
}

Step Claims::judge_claim(const bus::Claim& claim) {
  if (has_ended(claim) || !files_->can_save()) return Step::kNews;
  const Proposal proposal = Proposal::of_claim(claim);
  if (const std::optional<Objection> objection = acceptor_->judge(proposal); objection && objection->is_final()) {
    step_->mark(Mark::kClaimRefused);
    acceptor_->refuse_for_good(claim);
    return Step::kRefused;
  }
  if (is_of_shards(*self_, claim)) election_->give_way_to_claim();
  return voters_->is_voter(*self_) && !acceptor_->agree(proposal) ? Step::kAccepted : Step::kNews;
}

std::string Claims::why_not_hand_over(const bus::Claim& claim) {
  if (claim.from != self_->id || moves_.leaving.peer != claim.to || moves_.leaving.slots != SlotSet::of(claim.moved)) {
    return "The claim is not about the slots that leave";
  }
  if (!acceptor_->is_open(claim) || acceptor_->has_newer_owner(claim))
    return "The slots or the target have changed since the move began";
  if (acceptor_->claim_about(self_->id) != nullptr) return "An earlier move of slots is not decided yet";
  if (manual_failover_->is_running()) return "This node hands its slots to a replica";
  if (service_.absence.active || recovery_->is_awaiting_takeover()) return "This node may have been replaced";
  return move_checks_.obstacle_to_claim(claim);
}

std::optional<Answer> Claims::begin_hand_over(RequestId request, const bus::Claim& claim) {
  if (const std::string why = why_not_hand_over(claim); !why.empty()) return refuse(Kind::kUndecided, "ERR " + why);
  acceptor_->store_claim(claim);
  files_->must_save_state_file();
  step_->changes.note_topology();
  step_->changed(Urgency::kNow);
  hand_over_ = request;
  round_of(claim).ask_again_at(now());
  return std::nullopt;
}

void Claims::review() {
  for (const bus::Claim& claim : std::vector(acceptor_->claims())) pursue(claim);
  // CLUSTER RESET forgets the claims.
  if (hand_over_ && acceptor_->claim_about(self_->id) == nullptr) {
    step_->emit(Reply{.request = *std::exchange(hand_over_, std::nullopt),
                      .result = refuse(Kind::kWrongRole, "ERR This node has left the cluster")});
  }
}

void Claims::on_claim_request(const Node& sender, const bus::Claim& claim) {
  move_news_.note_claim(claim);
  links_->send_claim(sender, judge_claim(claim), claim);
}

void Claims::on_claim_answer(const Node& sender, const bus::Message& m) {
  const bus::Claim& claim = std::get<bus::ClaimBody>(m.body).claim;
  if (acceptor_->holds(claim)) round_of(claim).note_answer(sender, m);
}

void Claims::close_votes(const NodeId& candidate, CurrentEpoch epoch) {
  for (Round& round : open_rounds_) round.close_votes(candidate, epoch);
}

}  // namespace guccho::cluster
