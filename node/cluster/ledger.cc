// The knowledge that travels with each vote and each step of a claim.
//
// An election and a claim exclude each other because their majorities share a voter. But the voters change: by a
// failover in another shard, and by a primary's first or last slots. So each answer says which owners its sender knows,
// and the asker counts over the newer set. A node that becomes a voter takes over the open claims and votes of the
// majority that made it one.
#include <algorithm>
#include <utility>

#include "node/cluster/electorate.h"
#include "node/cluster/rules.h"

namespace guccho::cluster {
namespace {

// A win by this vote would still take slots from their owner.
bool still_matters(Core& c, const bus::OpenVote& vote) {
  const Node* primary = c.find(vote.primary);
  if (c.find(vote.candidate) == nullptr || primary == nullptr) return false;
  if (primary->is_primary()) return primary->config_epoch.value <= vote.epoch.value;
  // It has a successor, which may have won in an earlier epoch.
  return c.rosters.binding(vote.candidate) != nullptr &&
         (primary->primary == nullptr || primary->primary->config_epoch.value < vote.epoch.value);
}

// Keeps the newest vote for each candidate. False: the list is as it was.
bool add_vote(std::vector<bus::OpenVote>& votes, const bus::OpenVote& vote) {
  const auto known = std::ranges::find(votes, vote.candidate, &bus::OpenVote::candidate);
  if (known != votes.end() && known->epoch >= vote.epoch) return false;
  (known != votes.end() ? *known : votes.emplace_back()) = vote;
  return true;
}

// A re-election would depose the silent winner that it is meant against.
bool is_about(Core& c, const bus::OpenVote& vote, const NodeId& primary) {
  if (vote.primary == primary) return true;
  const Node* node = vote.candidate == vote.primary ? c.find(primary) : nullptr;
  return node != nullptr && is_against(c, vote, *node);
}

const bus::OpenVote* vote_against(Core& c, const std::vector<bus::OpenVote>& votes, const NodeId& primary) {
  const auto found = std::ranges::find_if(
      votes, [&](const bus::OpenVote& v) { return is_about(c, v, primary) && still_matters(c, v); });
  return found != votes.end() ? &*found : nullptr;
}

// Its successor would answer in its place, and might say the opposite.
bool may_be_deposed(Core& c, const ClaimRound& round, const NodeId& voter) {
  return may_have_successor(c, c.own.votes, voter) || may_have_successor(c, round.told.votes, voter);
}

}  // namespace

bool is_against(Core& c, const bus::OpenVote& vote, const Node& primary) {
  const Node* named = c.find(vote.primary);
  if (named == nullptr || vote.candidate == primary.id || vote.epoch.value <= primary.config_epoch.value) return false;
  if (named == &primary || named->primary == &primary) return true;
  if (named->owns_slots()) return false;
  if (!named->shard_id.is_null()) return named->shard_id == primary.shard_id;
  // After a restart the shard of a dead node is unknown. But a known winner has left this primary its slots.
  const Node* winner = c.find(vote.candidate);
  return !(primary.owns_slots() && winner != nullptr && winner->owns_slots() &&
           winner->config_epoch.value >= vote.epoch.value);
}

bool may_have_successor(Core& c, const std::vector<bus::OpenVote>& votes, const NodeId& voter) {
  return votes_by_primaries(c) && vote_against(c, votes, voter) != nullptr;
}

void send_claim_message(Core& c, Node& to, bus::ClaimBody::Step step, const bus::Claim& claim) {
  if (!to.version.knows_claims() || !to.link_open || to.in_handshake()) return;
  send_to(c, to,
          {.header = make_header(c, bus::MessageType::kClaim, &to),
           .body = bus::ClaimBody{.step = step, .claim = claim, .ledger = make_ledger(c)}});
}

bus::Ledger make_ledger(Core& c) {
  bus::Ledger ledger{.owners = {}, .claims = c.own.claims, .votes = c.own.votes, .rosters = c.rosters.all()};
  for (Node* n : c.nodes) {
    if (slot_primary(*n)) ledger.owners.push_back({n->config_epoch, n->id, c.slots.claimed_by(*n)});
  }
  // In the order in which they happened: a slot passes to its new owner before the old one takes a greater epoch.
  std::ranges::stable_sort(ledger.owners, {}, &bus::UpdateBody::config_epoch);
  return ledger;
}

void learn_owners(Core& c, const bus::Ledger& ledger) {
  for (const bus::UpdateBody& owner : ledger.owners) {
    owner.node == c.self->id ? on_own_slots(c, owner) : on_update(c, owner);
  }
  learn_rosters(c, ledger);
}

void inherit_promises(Core& c, const bus::Ledger& ledger) {
  for (const bus::OpenVote& vote : ledger.votes) {
    if (vote.candidate != c.self->id && still_matters(c, vote)) remember_vote(c, vote);
  }
  for (const bus::Claim& claim : ledger.claims) {
    if (claim.from != c.self->id && is_open(c, claim)) store_claim(c, claim);
  }
}

void remember_vote(Core& c, const bus::OpenVote& vote) {
  c.save_own |= add_vote(c.own.votes, vote);
}

// A heartbeat with the election's epoch left after the election began. If the sender won, its claims have told so.
void close_votes(Core& c, const Node& sender, const bus::Header& h) {
  if (h.own && h.own->stands) return;
  const auto is_over = [&](const bus::OpenVote& v) { return v.candidate == sender.id && v.epoch <= h.current_epoch; };
  if (std::erase_if(c.own.votes, is_over) != 0) c.own_outdated = c.save_later = true;
  for (ClaimRound& round : c.moves.rounds) std::erase_if(round.told.votes, is_over);
  if (c.reelection.round) std::erase_if(c.reelection.round->told.votes, is_over);
  std::erase_if(c.members.round.told.votes, is_over);
}

void drop_outdated_votes(Core& c) {
  const auto is_outdated = [&c](const bus::OpenVote& vote) { return !still_matters(c, vote); };
  if (std::erase_if(c.own.votes, is_outdated) != 0) c.own_outdated = c.save_later = true;
}

const NodeId* possible_winner(Core& c, const bus::Claim& claim) {
  for (const NodeId& primary : {claim.from, claim.to}) {
    if (awaits_votes(c) && c.self->primary != nullptr && c.self->primary->id == primary) return &c.self->id;
    if (const bus::OpenVote* vote = vote_against(c, c.own.votes, primary)) return &vote->candidate;
  }
  return nullptr;
}

void note_answer(Core& c, ClaimRound& round, const Node& sender, const bus::Message& m) {
  const auto& body = std::get<bus::ClaimBody>(m.body);
  for (const bus::OpenVote& vote : body.ledger.votes) add_vote(round.told.votes, vote);
  for (const bus::Claim& claim : body.ledger.claims) {
    if (std::ranges::count(round.told.claims, claim) == 0) round.told.claims.push_back(claim);
  }
  const bus::OwnHeader own = m.header.own.value_or(bus::OwnHeader());
  const bool same_voters = votes_by_list(c) ? names_our_list(c, own) : !own.by_list;
  if (!own.meant || own.unsure || !same_voters) return;
  if (const uint64_t tag = electorate_tag(c.voters.list()); std::exchange(round.electorate_tag, tag) != tag) {
    round.accepted.clear();
    round.refused.clear();
  }
  std::vector<NodeId>& answers = body.step == bus::ClaimBody::Step::kRefused ? round.refused : round.accepted;
  if (std::ranges::count(answers, sender.id) == 0) answers.push_back(sender.id);
}

Tally count_voters(Core& c, const ClaimRound& round, const std::vector<NodeId>& answers, bool with_self) {
  Tally tally(c);
  const auto count = [&](const NodeId& id) {
    if (const Node* voter = c.find(id)) tally.add(*voter, may_be_deposed(c, round, id));
  };
  if (round.electorate_tag == electorate_tag(c.voters.list())) std::ranges::for_each(answers, count);
  if (with_self && !c.voters.unsure()) count(c.self->id);
  return tally;
}

bool is_majority(Core& c, const ClaimRound& round, const std::vector<NodeId>& answers, bool with_self) {
  return count_voters(c, round, answers, with_self).is_majority();
}

}  // namespace guccho::cluster
