// Says which nodes vote under this node's list, and which sets of voters are a majority.
#include "node/cluster/failures/failure_detector.h"
#include "node/cluster/links/links.h"
#include "node/cluster/voters/voters.h"

namespace guccho::cluster {

void Voters::hold(ElectorateState state) {
  saved_ = std::move(state);
  list_tag_ = electorate_tag(list());
  list_digest_ = electorate_digest(list());
}

// A single Redis replica is enough to make the slot owners vote, because a Redis replica counts only the slot owners'
// votes. If listed nodes voted instead, the slot owners could elect that replica while the listed nodes elected
// another.
bool Voters::wants_primaries() const {
  return slot_owner_count() >= kMinVoters || std::ranges::any_of(*nodes_, [](const Node* n) {
           return n->is_other_server() && (n->is_replica() || n->owns_slots());
         });
}

bool Voters::accepted_small_list() const {
  return votes_by_list() && decides_by_vote(list()) && saved_.accepted.version > list().version &&
         !decides_by_vote(saved_.accepted);
}

bool Voters::no_automatic_failover() const {
  return votes_by_list() ? is_small_list() || accepted_small_list() : slot_owner_count() < kMinVoters;
}

bool Voters::decides_nothing_without_us() const {
  return is_small_list() && is_on_list(list(), self_->id) && !may_have_accepted();
}

bool Voters::is_voter(const Node& node) const {
  return (votes_by_list() && is_on_list(list(), node.id)) || (votes_by_primaries() && is_slot_owner(node));
}

bool Voters::is_judge(const Node& node) const {
  return votes_by_list() && !is_small_list() ? is_on_list(list(), node.id) : is_slot_owner(node);
}

// True if the header names this node's list, or if neither node has a list.
bool Voters::names_our_list(const bus::OwnHeader& own) const {
  return own.electorate_tag == list_tag_ && (list_tag_ == 0 || own.electorate_digest == list_digest_);
}

bool Voters::has_our_founder(const Node& node) const {
  return holds_version_of(node, list());
}

bool Voters::has_another_founder(const Node& node) const {
  return &node != self_ && node.own.electorate_tag != 0 && !has_our_founder(node);
}

bool Voters::is_steady_voter(const Node& node) const {
  return &node == self_ ? !may_have_accepted() : names_our_list(node.own) && !node.own.list_accepted;
}

bool Voters::may_elect_for(const Node& primary, uint64_t candidate_tag) const {
  const uint64_t tag = primary.own.electorate_tag;
  if (tag != 0 && same_founder(tag, candidate_tag)) return true;
  // The primary is not known to hold the candidate's list. Refuse if the primary is known to use other voters. If this
  // node has not heard from the primary since this node started, assume that primary and candidate use the same voters.
  return votes_by_list() ? !primary.own.meant && !primary.is_other_server() : !primary.own.by_list;
}

Tally Voters::tally() const {
  return {list(),
          {.votes = votes_by_list(), .size = list().voters.size()},
          {.votes = votes_by_primaries(), .size = slot_owner_count()}};
}

size_t Voters::slot_owner_count() const {
  update_census();
  return census_.size;
}

std::vector<NodeId> Voters::slot_owners() const {
  std::vector<NodeId> owners;
  for (const Node* n : *nodes_) {
    if (is_slot_owner(*n)) owners.push_back(n->id);
  }
  return owners;
}

bool Voters::reaches_every_majority() const {
  Tally reached = tally();
  Tally steady = tally();
  for (const Node* n : *nodes_) {
    if (!links_->is_reachable(*n)) continue;
    reached.add(*n);
    if (is_steady_voter(*n)) steady.add(*n);
  }
  return meets_every_majority(reached, steady);
}

bool Voters::reaches_quorum() const {
  Tally reached = tally();
  for (const Node* n : *nodes_) {
    if (links_->is_reachable(*n)) reached.add(*n);
  }
  return reached.is_majority();
}

// If only the listed nodes vote, hearing exactly half of the voters can be enough, since the unheard half is no
// majority.
//
// But suppose that the list is A, B, C and D, and this node hears only A and B. If a next list without A was decided, C
// and D are a majority of that list. Such a decision needs three voters, so A or B would have accepted the next list.
// So the heard half must be *steady*: each of its voters holds this node's list and has accepted no next list.
bool Voters::meets_every_majority(const Tally& heard, const Tally& steady) const {
  return heard.is_majority() || (!votes_by_primaries() && !may_have_accepted() && steady.prevents_majority());
}

// True if this node might have been replaced without knowing it.
//
// Suppose that a cluster has one or two slot owners, and this node loses its voter list. Without a list, this node
// assumes that the slot owners vote, and so few slot owners can elect nobody. But the peers might still hold a list on
// which the replicas vote too. With three or more nodes, that list could have elected a replacement for this node.
bool Voters::may_be_replaced_unseen() const {
  return is_unsure() && list().version == 0 && !is_alone_by_order_ && slot_owner_count() < kMinVoters &&
         nodes_->size() >= kMinVoters;
}

void Voters::update_census() const {
  if (census_.version == step_->changes.version()) return;
  census_ = {.version = step_->changes.version(), .counted_at = now()};
  for (const Node* n : *nodes_) {
    if (is_slot_owner(*n)) ++census_.size;
    if (n->failed()) census_.slots_fail = static_cast<uint16_t>(census_.slots_fail + n->slot_count);
    if (n->pfail()) census_.slots_pfail = static_cast<uint16_t>(census_.slots_pfail + n->slot_count);
  }
  Tally heard = tally();
  Tally steady = tally();
  for (const Node* n : *nodes_) {
    if (n->has(kUnreachable) || failures_->lacks_our_answer(*n) || !is_voter(*n)) continue;
    if (votes_by_list() && n == self_ && is_unsure()) continue;
    heard.add(*n);
    if (votes_by_list() && is_steady_voter(*n)) steady.add(*n);
  }
  const bool is_blind = may_be_replaced_unseen();
  census_.has_voters = is_blind || voter_count() > 0;
  census_.meets_every_majority = !is_blind && meets_every_majority(heard, steady);
}

}  // namespace guccho::cluster
