// Who votes by the list that we hold, how many make a majority, and whose reach proves that nobody was elected without
// us. How the list comes about is in electorate.cc.
#include "node/cluster/quorum/voters.h"

#include "node/cluster/failures/failure_detector.h"
#include "node/cluster/links/links.h"
#include "node/cluster/persisted.h"
#include "node/cluster/state/service_state.h"
#include "node/cluster/state/voter_register.h"

namespace guccho::cluster {
namespace {

using bus::VoterList;

}  // namespace

size_t Voters::slot_primaries() const {
  count_cluster();
  return census_.size;
}

bool Voters::names_our_list(const bus::OwnHeader& own) const {
  const bus::VoterList& list = electorate_.list();
  if (own.electorate_tag != electorate_tag(list)) return false;
  return own.electorate_digest == 0 || own.electorate_digest == electorate_digest(list);
}

bool Voters::may_have_accepted() const {
  return electorate_.state().accepted.version != 0 || electorate_.unsure();
}

bool Voters::votes_by_list() const {
  return electorate_.list().version != 0 && !electorate_.list().primaries;
}

bool Voters::votes_by_primaries() const {
  return !votes_by_list() || electorate_.list().joint;
}

bool Voters::is_voter(const Node& node) const {
  return (votes_by_list() && is_on_list(electorate_.list(), node.id)) || (votes_by_primaries() && is_slot_owner(node));
}

bool Voters::has_our_founder(const Node& n) const {
  return n.own.electorate_tag != 0 && same_founder(n.own.electorate_tag, electorate_tag(electorate_.list()));
}

bool Voters::has_another_founder(const Node& n) const {
  return &n != self_ && n.own.electorate_tag != 0 && !has_our_founder(n);
}

size_t Voters::voter_count() const {
  return votes_by_list() ? electorate_.list().voters.size() : slot_primaries();
}

size_t Voters::quorum() const {
  return voter_count() / 2 + 1;
}

bool Voters::reaches_quorum() const {
  Tally voters = tally();
  for (const Node* n : *nodes_) {
    if (links_->is_reachable(*n)) voters.add(*n);
  }
  return voters.is_majority();
}

bool Voters::is_judge(const Node& node) const {
  return votes_by_list() && !is_small_list() ? is_on_list(electorate_.list(), node.id) : is_slot_owner(node);
}

size_t Voters::judges_needed() const {
  return (is_small_list() ? slot_primaries() : voter_count()) / 2 + 1;
}

bool Voters::is_steady_voter(const Node& n) const {
  if (&n == self_) return !may_have_accepted();
  return names_our_list(n.own) && !n.own.list_accepted;
}

// A majority of them is enough in any case. On a list it is also enough that no majority is left without them: of two
// primaries with a replica each, two nodes can elect nobody. But whoever accepted another list may help a smaller
// majority, so those do not count, and nothing does once we accepted one ourselves: if it was decided without us, then
// by a majority of voters who accepted it, and each of those is silent or says so.
bool Voters::meets_every_majority(const Tally& heard, const Tally& steady) const {
  return heard.is_majority() || (!votes_by_primaries() && !may_have_accepted() && steady.prevents_majority());
}

bool Voters::may_elect_for(const Node& primary, uint64_t candidate_tag) const {
  const uint64_t tag = primary.own.electorate_tag;
  const bool same = tag != 0 && same_founder(tag, candidate_tag);
  if (!votes_by_list()) return same || !primary.own.by_list;
  // Of one that has been silent since our start we know nothing.
  return same || (!primary.own.meant && !primary.is_redis());
}

bool Voters::is_small_list() const {
  return votes_by_list() && !decides_by_vote(electorate_.list());
}

bool Voters::decides_nothing_without_us() const {
  return is_small_list() && is_on_list(electorate_.list(), self_->id) && !may_have_accepted();
}

// It may be decided: no vote by the list before it may be given any more.
bool Voters::accepted_small_list() const {
  const ElectorateState& e = electorate_.state();
  return votes_by_list() && decides_by_vote(e.list) && e.accepted.version > e.list.version &&
         !decides_by_vote(e.accepted);
}

bool Voters::no_automatic_failover() const {
  if (!votes_by_list()) return slot_primaries() < kMinVoters;
  return is_small_list() || accepted_small_list();
}

Tally Voters::tally() const {
  return {electorate_.list(),
          {.votes = votes_by_list(), .size = electorate_.list().voters.size()},
          {.votes = votes_by_primaries(), .size = slot_primaries()}};
}

const Census& Voters::census() const {
  return census_;
}

// Also for a single Redis replica: it counts by slot-owning primaries when it stands, and a majority of them need not
// meet one of our list.
bool Voters::wants_primaries() const {
  if (slot_primaries() >= kMinVoters) return true;
  return std::any_of(nodes_->begin(), nodes_->end(),
                     [](const Node* n) { return n->is_redis() && (n->is_replica() || n->owns_slots()); });
}

std::vector<NodeId> Voters::slot_owners() const {
  std::vector<NodeId> out;
  for (const Node* n : *nodes_) {
    if (is_slot_owner(*n)) out.push_back(n->id);
  }
  return out;
}

bool Voters::may_be_replaced_unseen() const {
  if (!electorate_.unsure() || electorate_.list().version != 0 || service_.alone_by_order) return false;
  return slot_primaries() < kMinVoters && nodes_->size() >= kMinVoters;
}

// Whose reach decides: the voters who could elect somebody in our place, or, of a small list, who could have made it
// greater.
void Voters::count_reach() const {
  Tally heard = tally();
  Tally steady = tally();
  const bool by_list = votes_by_list();
  for (const Node* n : *nodes_) {
    if (n->has(kUnreachable) || failures_->lacks_our_answer(*n) || !is_voter(*n) ||
        (by_list && n == self_ && electorate_.unsure()))
      continue;
    heard.add(*n);
    if (by_list && is_steady_voter(*n)) steady.add(*n);
  }
  const bool is_blind = may_be_replaced_unseen();
  census_.has_voters = is_blind || voter_count() > 0;
  census_.meets_every_majority = !is_blind && meets_every_majority(heard, steady);
}

void Voters::count_slots() const {
  census_.size = 0;
  census_.slots_pfail = 0;
  census_.slots_fail = 0;
  for (const Node* n : *nodes_) {
    if (!n->owns_slots()) continue;
    if (n->is_primary()) ++census_.size;
    if (n->failed()) census_.slots_fail = static_cast<uint16_t>(census_.slots_fail + n->slot_count);
    if (n->pfail()) census_.slots_pfail = static_cast<uint16_t>(census_.slots_pfail + n->slot_count);
  }
}

void Voters::count_cluster() const {
  if (std::exchange(census_.version, step_->changes.version()) == step_->changes.version()) return;
  census_.counted_at = now();
  count_slots();
  count_reach();
}

}  // namespace guccho::cluster
