// Makes, stores and ends a voter's promises. obstacles.cc checks whether a promise forbids a new proposal.
#include "node/cluster/acceptor/acceptor.h"

#include <tuple>

#include "node/cluster/acceptor/conflicts.h"
#include "node/cluster/files/state_files.h"
#include "node/cluster/ownership/slot_ownership.h"

namespace guccho::cluster {

bool add_vote(std::vector<bus::OpenVote>& votes, const bus::OpenVote& vote) {
  const auto known = std::ranges::find(votes, vote.candidate, &bus::OpenVote::candidate);
  if (known != votes.end() && known->epoch >= vote.epoch) return false;
  (known != votes.end() ? *known : votes.emplace_back()) = vote;
  return true;
}

bool erase_votes(std::vector<bus::OpenVote>& votes, const NodeId& candidate, CurrentEpoch epoch) {
  return std::erase_if(votes, [&](const bus::OpenVote& v) { return v.candidate == candidate && v.epoch <= epoch; }) !=
         0;
}

void Acceptor::restore(const PersistedData& stored) {
  epochs_ = EpochClock(stored.conf.current_epoch, stored.conf.last_vote_epoch);
  votes_ = stored.own.votes;
  claims_ = stored.own.claims;
  refused_up_to_ = stored.own.refused_up_to;
  sets_ = InSyncSets(stored.own.rosters);
  for (const bus::Claim& claim : claims_) epochs_.observe(CurrentEpoch(claim.epoch.value));
}

void Acceptor::store(OwnState& state) const {
  state.claims = claims_;
  state.refused_up_to = refused_up_to_;
  state.votes = votes_;
  state.rosters = sets_.all();
}

std::optional<Objection> Acceptor::judge(const Proposal& proposal) const {
  for (const auto& [decision, obstacle] : kConflicts) {
    if (decision != proposal.decision) continue;
    if (std::optional<std::string> text = find(obstacle, proposal)) return Objection{obstacle, std::move(*text)};
  }
  return std::nullopt;
}

std::optional<Objection> Acceptor::agree(const Proposal& proposal) {
  require(files_->can_save(), "a voter that cannot save promises nothing");
  std::optional<Objection> objection = judge(proposal);
  if (!objection) promise(proposal);
  return objection;
}

void Acceptor::promise(const Proposal& proposal) {
  const Node* proposer = proposal.proposer;
  switch (proposal.decision) {
    case Decision::kVote:
      epochs_.vote_for(proposer->id);
      // Keep the vote as an open vote until its outcome is known, but only if the candidate will report that outcome.
      // Redis and Valkey never report a lost election, so a vote for them would stay open forever.
      if (proposer->is_guccho()) remember_vote({proposer->id, proposer->primary->id, proposal.epoch});
      if (proposal.standing != bus::Standing()) void_in_sync_sets_of(proposer->id, ConfigEpoch(proposal.epoch.value));
      return files_->save_now();
    case Decision::kReelection:
      if (epochs_.has_voted_for(proposer->id, proposal.epoch)) return;
      epochs_.vote_for(proposer->id);
      remember_vote({proposer->id, proposer->id, proposal.epoch});
      return files_->save_now();
    case Decision::kClaim:
      return store_claim(*proposal.claim);
    case Decision::kEpoch:
      // Promise not to vote up to this epoch, so that any later election in the proposer's shard has a greater epoch.
      if (epochs_.abstain_up_to(proposal.epoch)) files_->save_now();
      return;
    case Decision::kInSyncSet:
      // This node stored the set on arrival, without a check. That is safe, since a set can only prevent an election.
      return require(sets_.of(proposer->id) == proposal.set,
                     "a voter confirms only the newest in-sync set that it has");
  }
}

void Acceptor::refuse_for_good(const bus::Claim& claim) {
  if (refused_up_to_ >= claim.epoch) return;
  refused_up_to_ = claim.epoch;
  files_->save_state_file();
}

void Acceptor::store_claim(const bus::Claim& claim) {
  if (holds(claim)) return;
  require(is_open(claim), "a voter stores only a claim that is open");
  claims_.push_back(claim);
  epochs_.observe(CurrentEpoch(claim.epoch.value));
  files_->save_state_file_with_nodes();
}

void Acceptor::store_in_sync_set(const InSyncSet& set) {
  if (!sets_.store(set)) return;
  files_->save_state_file_with_nodes();
  if (set.primary == self_->shard_primary().id) step_->changed(Urgency::kNow);
}

// Suppose that the candidate was a primary once, and this node still has its in-sync set from that term. The replicas
// in that set may lack what later primaries wrote. If the candidate now wins and then fails, the old set would allow
// those replicas to be elected. So this node replaces the old set with a newer set that has no members.
void Acceptor::void_in_sync_sets_of(const NodeId& candidate, ConfigEpoch epoch) {
  store_in_sync_set({.primary = candidate, .epoch = epoch});
}

void Acceptor::learn_in_sync_sets(const bus::Ledger& ledger) {
  for (const InSyncSet& set : ledger.rosters) {
    if (!nodes_->contains(set.primary)) continue;
    const InSyncSet* known = sets_.of(set.primary);
    const bool is_news = known == nullptr || std::tie(set.epoch, set.number) > std::tie(known->epoch, known->number);
    // This node saves each of its own sets before it sends that set.
    has_old_state_ |= set.primary == self_->id && set.number != 0 && is_news;
    store_in_sync_set(set);
  }
}

void Acceptor::inherit_promises(const bus::Ledger& ledger) {
  for (const bus::OpenVote& vote : ledger.votes) {
    if (vote.candidate != self_->id && still_matters(vote)) remember_vote(vote);
  }
  for (const bus::Claim& claim : ledger.claims) {
    if (claim.from != self_->id && is_open(claim)) store_claim(claim);
  }
}

void Acceptor::remember_vote(const bus::OpenVote& vote) {
  if (add_vote(votes_, vote)) files_->save_state_file();
}

void Acceptor::close_votes(const NodeId& candidate, CurrentEpoch epoch) {
  if (erase_votes(votes_, candidate, epoch)) files_->prune_state_file_later();
}

void Acceptor::drop_claim(const bus::Claim& claim) {
  std::erase(claims_, claim);
  files_->note_ended_move();
}

void Acceptor::drop_outdated() {
  const bool had_votes = std::erase_if(votes_, [this](const bus::OpenVote& vote) { return !still_matters(vote); }) != 0;
  if (sets_.drop_forgotten(*nodes_) || had_votes) files_->prune_state_file_later();
}

void Acceptor::reset(bool is_hard) {
  require(nodes_->size() == 1, "a voter forgets its promises only with its cluster");
  votes_.clear();
  claims_.clear();
  refused_up_to_ = ConfigEpoch();
  sets_ = InSyncSets();
  if (is_hard) epochs_ = EpochClock();
}

bus::Ledger Acceptor::ledger() const {
  bus::Ledger ledger{.owners = {}, .claims = claims_, .votes = votes_, .rosters = sets_.all()};
  for (const Node* n : *nodes_) {
    if (is_slot_owner(*n)) ledger.owners.push_back({n->config_epoch, n->id, slots_->claimed_by(*n)});
  }
  // Sort by epoch, so that the receiver applies the changes in order. Say a slot moved from A to B in epoch 5, and A
  // then took epoch 6. A receiver that learned A's epoch first would still have the slot at A, and would reject B as
  // the older owner.
  std::ranges::stable_sort(ledger.owners, {}, &bus::UpdateBody::config_epoch);
  return ledger;
}

void Acceptor::audit() const {
  for (const bus::OpenVote& vote : votes_) {
    require(std::ranges::count(votes_, vote.candidate, &bus::OpenVote::candidate) == 1,
            "a voter keeps only its newest vote for a candidate");
  }
  for (const bus::Claim& claim : claims_)
    require(claim.epoch.value <= current_epoch().value, "a voter has seen the epoch of each claim that it holds");
}

bool Acceptor::holds(const bus::Claim& claim) const {
  return std::ranges::count(claims_, claim) != 0;
}

const bus::Claim* Acceptor::claim_about(const NodeId& node) const {
  const auto found =
      std::ranges::find_if(claims_, [&](const bus::Claim& claim) { return claim.from == node || claim.to == node; });
  return found != claims_.end() ? &*found : nullptr;
}

}  // namespace guccho::cluster
