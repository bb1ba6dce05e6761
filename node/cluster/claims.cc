// A majority of the voters decides that slots change their owner. docs/internals/slot-moves.md has the whole protocol.
//
// The target offers a claim once its shard has the keys. The source stores it, serves the slots no more, and asks the
// voters to store it too. The claim is decided when a majority has. Only then does it enter a table of slots, so no
// node serves or deletes by a claim that could still fail.
//
// A voter that holds a claim elects no replica of its two nodes. A voter that has voted for such a replica accepts no
// claim until it hears the outcome. So either the move comes first and the winner knows of it, or the election comes
// first and the claim is never decided. Each holder of a claim asks the voters until it knows which.
#include <fmt/core.h>

#include <algorithm>
#include <utility>

#include "node/cluster/electorate.h"
#include "node/cluster/rules.h"

namespace guccho::cluster {
namespace {

using Kind = Refusal::Kind;
using Step = bus::ClaimBody::Step;

constexpr Millis kAskAgain{100};
// A holder leaves the asking to the source for so long.
constexpr Millis kHolderWaits{300};
// A candidate that has not won after the first time gives way to a claim for the second.
constexpr Millis kCandidateInsists{200};
constexpr Millis kCandidateGivesWay{500};

bool holds(const Core& c, const bus::Claim& claim) {
  return std::ranges::count(c.own.claims, claim) != 0;
}

ClaimRound& round_of(Core& c, const bus::Claim& claim) {
  const auto found = std::ranges::find(c.moves.rounds, claim, &ClaimRound::claim);
  if (found != c.moves.rounds.end()) return *found;
  return c.moves.rounds.emplace_back(ClaimRound{.claim = claim, .ask_at = c.now + kHolderWaits});
}

bool is_void_here(Core& c, const bus::Claim& claim) {
  return is_replaced(c, *c.find(claim.to), claim);
}

// All slots of a claim pass at once. So the others may have passed too, and have left the target's shard since.
bool is_partly_lost(Core& c, const bus::Claim& claim) {
  Node* from = c.find(claim.from);
  if (from == nullptr || c.find(claim.to) == nullptr || from->config_epoch >= claim.epoch) return false;
  const auto owned = c.slots.of(*from);
  return owned && owned->intersects(SlotSet::of(claim.moved)) && !is_open(c, claim);
}

void refuse_for_good(Core& c, const bus::Claim& claim) {
  if (c.own.refused_up_to >= claim.epoch) return;
  c.own.refused_up_to = claim.epoch;
  c.save_own = true;
}

// The claim is taken by value, since it may be an element of the lists that it is removed from.
void drop_claim(Core& c, bus::Claim claim) {  // NOLINT(performance-unnecessary-value-param)
  std::erase(c.own.claims, claim);
  std::erase_if(c.moves.rounds, [&](const ClaimRound& round) { return round.claim == claim; });
  c.note_ended();
  if (claim.from != c.self->id) return;
  const Node* owner = c.slots.owner(claim.moved.front().first);
  if (owner != c.self) {
    c.moves.remains |= SlotSet::of(claim.moved);
    tell_moves(c);
  }
  const std::optional<RequestId> request = std::exchange(c.moves.hand_over, std::nullopt);
  if (!request) return;
  Answer outcome = "OK";
  if (owner == c.self && c.self->config_epoch >= claim.epoch) {
    outcome = refuse(Kind::kWrongRole, "ERR A replica failed during its election, so the slots stay. Try again");
  } else if (owner == c.self) {
    outcome = refuse(Kind::kWrongRole, fmt::format("ERR {} was replaced or forgotten", claim.to.view()));
  } else if (owner == nullptr || owner->id != claim.to) {
    outcome = refuse(Kind::kWrongOwner, "ERR Another node than the target has taken the slots");
  }
  c.emit(Reply{.request = *request, .result = std::move(outcome)});
}

void announce(Core& c, const ClaimRound& round) {
  const bus::Claim& claim = round.claim;
  SlotSet slots = SlotSet::of(claim.moved);
  c.notice(fmt::format("A majority has confirmed that slots {} pass from {} to {} in epoch {}", slots.str(),
                       claim.from.view(), claim.to.view(), claim.epoch.value));
  slots |= SlotSet::of(claim.kept);
  learn_owners(
      c, {.owners = {{claim.epoch, claim.to, std::make_shared<const SlotSet>(slots)}}, .claims = {}, .votes = {}});
  bus::Ledger ledger = make_ledger(c);
  ledger.claims.insert(ledger.claims.end(), round.told.claims.begin(), round.told.claims.end());
  ledger.votes.insert(ledger.votes.end(), round.told.votes.begin(), round.told.votes.end());
  if (claim.to == c.self->id) inherit_promises(c, ledger);
  for (Node* n : c.nodes) {
    if (n == c.self || !n->version.knows_claims()) continue;
    send_to(c, *n,
            {.header = make_header(c, bus::MessageType::kClaim, n),
             .body = bus::ClaimBody{.claim = claim, .ledger = ledger}});
  }
}

bool is_of_shards(const Node& node, const bus::Claim& claim) {
  return node.primary != nullptr && (node.primary->id == claim.from || node.primary->id == claim.to);
}

// If all voters asked each other whenever the source is slow, their messages would make it slower still.
Millis patience_with_source(Core& c, const bus::Claim& claim) {
  const Node* source = c.find(claim.from);
  return c.flat.is_on && source != nullptr && source != c.self && reachable(c, *source) ? peer_timeout(c) : Millis(0);
}

// Replicas of the two nodes are asked too, so that a candidate among them gives way.
void ask_voters(Core& c, ClaimRound& round) {
  const Millis patience = patience_with_source(c, round.claim);
  if (c.now >= round.ask_at + patience) {
    round.ask_at = c.now + repeat_period(c, kAskAgain);
    for (Node* n : c.nodes) {
      if (n != c.self && (is_voter(c, *n) || is_of_shards(*n, round.claim))) {
        send_claim_message(c, *n, Step::kAsk, round.claim);
      }
    }
  }
  c.wake_at(round.ask_at + patience);
}

void pursue(Core& c, const bus::Claim& claim) {
  const bool partly_lost = is_partly_lost(c, claim);
  if (!partly_lost && !is_open(c, claim)) return drop_claim(c, claim);
  if (!c.can_save()) return;
  const bool is_void = partly_lost || is_void_here(c, claim);
  if (is_void) refuse_for_good(c, claim);
  // The source must be sure, since it serves the slots again.
  if (is_void && claim.from != c.self->id) return drop_claim(c, claim);
  ClaimRound& round = round_of(c, claim);
  if (count_voters(c, round, round.refused, is_void).prevents_majority()) return drop_claim(c, claim);
  if (is_void || !is_majority(c, round, round.accepted, possible_winner(c, claim) == nullptr)) {
    return ask_voters(c, round);
  }
  announce(c, ClaimRound(round));
  drop_claim(c, claim);
}

// Votes and claims may be split so that neither has a majority. Only the candidate can give its votes back.
void give_way(Core& c, const bus::Claim& claim) {
  if (!awaits_votes(c) || !is_of_shards(*c.self, claim) || c.now - c.election.start() < kCandidateInsists) return;
  c.notice("This replica leaves the election, so that a move of its primary's slots can be decided.");
  c.mark(Mark::kCandidateGivesWay);
  c.election.withdraw(c.now + kCandidateGivesWay);
  broadcast_pong(c);
}

Step judge_claim(Core& c, const bus::Claim& claim) {
  const bool partly_lost = is_partly_lost(c, claim);
  if ((!partly_lost && !is_open(c, claim)) || !c.can_save()) return Step::kNews;
  // Only the source makes a claim valid, by storing it.
  const bool unknown = !holds(c, claim) && (claim.from == c.self->id || claim.epoch <= c.own.refused_up_to);
  if (unknown || partly_lost || is_void_here(c, claim)) {
    c.mark(Mark::kClaimRefused);
    refuse_for_good(c, claim);
    return Step::kRefused;
  }
  give_way(c, claim);
  if (!is_voter(c, *c.self) || possible_winner(c, claim) != nullptr) return Step::kNews;
  store_claim(c, claim);
  return Step::kAccepted;
}

std::string why_not_hand_over(Core& c, const bus::Claim& claim) {
  if (claim.from != c.self->id || c.moves.leaving.peer != claim.to ||
      c.moves.leaving.slots != SlotSet::of(claim.moved)) {
    return "The claim is not about the slots that leave";
  }
  if (!is_open(c, claim) || is_void_here(c, claim)) return "The slots or the target have changed since the move began";
  if (claim_about(c, c.self->id) != nullptr) return "An earlier move of slots is not decided yet";
  if (c.manual.until) return "This node hands its slots to a replica";
  if (c.absence.active || c.awaiting.active) return "This node may have been replaced";
  return obstacle_to_claim(c, claim);
}

}  // namespace

std::vector<const Node*> shard_peers(const Core& c, const Node& primary) {
  std::vector<const Node*> peers;
  for (const Node* n : c.nodes) {
    // A former primary that has not heard of its successor keeps its replicas.
    const Node& head = n->primary != nullptr ? *n->primary : *n;
    const bool same_shard = !head.shard_id.is_null() && head.shard_id == primary.shard_id && !n->owns_slots();
    if (n != &primary && (&head == &primary || same_shard)) peers.push_back(n);
  }
  return peers;
}

bool can_confirm(Core& c, const Node& from, const Node& to) {
  return std::ranges::none_of(c.nodes, [&](const Node* n) {
    return n->version.lacks_claims() && (is_voter(c, *n) || n == &to || n->primary == &from || n->primary == &to);
  });
}

std::string obstacle_to_claim(Core& c, const bus::Claim& claim) {
  if (const NodeId* candidate = possible_winner(c, claim)) {
    return fmt::format("Replica {} may have been elected, and has not told the outcome", candidate->view());
  }
  ClaimRound trial{.claim = claim, .electorate_tag = electorate_tag(c.voters.list())};
  for (const Node* n : c.nodes) {
    if (n != c.self && reachable(c, *n)) trial.accepted.push_back(n->id);
  }
  return is_majority(c, trial, trial.accepted, true) ? "" : "This node does not reach a majority of the voters";
}

const bus::Claim* claim_about(const Core& c, const NodeId& node) {
  const auto found = std::ranges::find_if(
      c.own.claims, [&](const bus::Claim& claim) { return claim.from == node || claim.to == node; });
  return found != c.own.claims.end() ? &*found : nullptr;
}

bool is_open(Core& c, const bus::Claim& claim) {
  const Node* from = c.find(claim.from);
  if (from == nullptr || c.find(claim.to) == nullptr || claim.moved.empty()) return false;
  return from->is_primary() && from->config_epoch < claim.epoch && c.slots.owns_all(*from, SlotSet::of(claim.moved));
}

bool is_replaced(Core& c, Node& to, const bus::Claim& claim) {
  bool replaced = !to.is_primary() || to.config_epoch >= claim.epoch;
  SlotSet lost = SlotSet::of(claim.kept);
  if (const auto owned = c.slots.of(to)) lost -= *owned;
  lost.for_each([&](Slot s) {
    const Node* owner = c.slots.owner(s);
    replaced |= owner != nullptr && owner->config_epoch > claim.kept_epoch && !c.slots.is_unclaimed(s);
  });
  if (replaced || !claim.kept.empty() || to.shard_id.is_null()) return replaced;
  // The successor of a primary without slots takes none from it.
  return std::ranges::any_of(c.nodes, [&](const Node* n) {
    return n != &to && n->is_primary() && n->shard_id == to.shard_id && n->config_epoch > claim.kept_epoch;
  });
}

void store_claim(Core& c, const bus::Claim& claim) {
  if (holds(c, claim)) return;
  c.own.claims.push_back(claim);
  c.epochs.observe(CurrentEpoch(claim.epoch.value));
  c.save_own_with_members();
}

std::optional<Answer> begin_hand_over(Core& c, RequestId request, const bus::Claim& claim) {
  if (const std::string why = why_not_hand_over(c, claim); !why.empty()) return refuse(Kind::kUndecided, "ERR " + why);
  store_claim(c, claim);
  c.must_save_own();
  c.changes.note_topology();
  c.changed(Urgency::kNow);
  c.moves.hand_over = request;
  round_of(c, claim).ask_at = c.now;
  return std::nullopt;
}

void on_claim_message(Core& c, Node& sender, const bus::Message& m) {
  const auto& body = std::get<bus::ClaimBody>(m.body);
  const bool was_owner = slot_primary(*c.self);
  learn_owners(c, body.ledger);
  const bool became_voter = !was_owner && slot_primary(*c.self) && votes_by_primaries(c);
  if (body.step == Step::kPromises || became_voter) inherit_promises(c, body.ledger);
  switch (body.step) {
    case Step::kNews:
      return learn_of_failed_candidates(c, body.ledger);
    case Step::kEpochTaken:
      c.election.add_refusal(sender.id, CurrentEpoch(body.claim.epoch.value));
      return on_reelection_answer(c, sender, m);
    case Step::kReelected:
      return on_reelection_answer(c, sender, m);
    case Step::kAskReelection:
      return on_reelection_request(c, sender, body.claim);
    case Step::kPromises:
      sender.promises_of_list = m.header.own ? m.header.own->electorate_tag : 0;
      sender.promises_at = c.now;
      break;
    case Step::kAskPromises:
      send_claim_message(c, sender, Step::kPromises);
      return send_ping(c, sender);
    case Step::kAsk:
      send_claim_message(c, sender, judge_claim(c, body.claim), body.claim);
      break;
    case Step::kAccepted:
    case Step::kRefused:
      if (holds(c, body.claim)) note_answer(c, round_of(c, body.claim), sender, m);
      break;
    case Step::kAskEpoch:
      return on_epoch_request(c, sender, body.claim);
    case Step::kGranted:
      return on_epoch_granted(c, sender, m);
    case Step::kQuery:
      return on_arrival_query(c, sender, body.claim);
    case Step::kIdle:
      return on_source_idle(c, sender, body.claim);
    case Step::kAskRoster:
      return on_roster_request(c, sender);
    case Step::kRosterStored:
      return on_roster_stored(c, sender, m);
  }
}

void review_claims(Core& c) {
  for (const bus::Claim& claim : std::vector(c.own.claims)) pursue(c, claim);
  // CLUSTER RESET forgets the claims.
  if (c.moves.hand_over && claim_about(c, c.self->id) == nullptr) {
    c.emit(Reply{.request = *std::exchange(c.moves.hand_over, std::nullopt),
                 .result = refuse(Kind::kWrongRole, "ERR This node has left the cluster")});
  }
}

}  // namespace guccho::cluster
