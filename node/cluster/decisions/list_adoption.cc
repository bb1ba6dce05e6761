// No ballot decides these changes of the list. electorate.cc says why each one is safe.
#include "node/cluster/decisions/list_adoption.h"

#include <fmt/core.h>

#include "node/cluster/decisions/chosen_voters.h"
#include "node/cluster/decisions/next_list.h"
#include "node/cluster/files/state_files.h"
#include "node/cluster/gossip/gossip.h"
#include "node/cluster/links/links.h"
#include "node/cluster/persisted.h"
#include "node/cluster/quorum/acceptor.h"
#include "node/cluster/quorum/tally.h"
#include "node/cluster/quorum/voter_list.h"
#include "node/cluster/quorum/voters.h"
#include "node/cluster/state/candidacy.h"
#include "node/cluster/state/slot_owners.h"
#include "node/cluster/state/voter_register.h"

namespace guccho::cluster {
namespace {

using bus::VoterList;

// An administrator's new list comes after all that its lost voters may have decided among themselves. By how much more
// is left to chance: two administrators may do the same on both sides of a partition, and no two lists may have one
// version.
constexpr uint64_t kVersionsLeftOut = 1000;

std::string describe(const VoterList& list) {
  if (list.primaries) return "the slot-owning primaries";
  return fmt::format("{} {}voters{}", list.voters.size(), list.chosen ? "chosen " : "",
                     list.joint ? " and the slot-owning primaries" : "");
}

}  // namespace

// Most of its voters are here and count by it. One whose majority is gone (of an old cluster, shown by a node that was
// not reset) decides nothing any more, and whoever takes it over serves nothing any more either.
bool ListAdoption::is_alive(const VoterList& list) const {
  if (list.primaries) return true;  // its voters only say who agreed to it
  const auto here = static_cast<size_t>(std::count_if(list.voters.begin(), list.voters.end(), [&](const NodeId& id) {
    if (id == self_->id) return true;
    const Node* node = nodes_->find(id);
    return node != nullptr && links_->is_reachable(*node) && node->own.electorate_tag != 0 &&
           same_founder(node->own.electorate_tag, electorate_tag(list));
  }));
  return here >= list.voters.size() / 2 + 1;
}

void ListAdoption::adopt(const VoterList& list, MadeBy by) {
  const bool of_another_founder = list.founder != electorate_.list().founder;
  if (of_another_founder) lists_.rival = RivalList();
  // Nobody becomes a voter before he holds an earlier version: we were one, and left or lost it.
  if (of_another_founder && by == MadeBy::kOthers && is_on_list(list, self_->id)) own_.forgot = true;
  const bool unsure = of_another_founder ? own_.forgot : electorate_.unsure();
  electorate_.adopt(list, unsure && by == MadeBy::kOthers, now());
  lists_.proposal = ElectorateProposal();
  // Votes given under one version are not counted under another.
  if (election_.has_asked()) election_.cancel();
  acceptor_.forget_candidate();
  files_->must_save_state_file();
  files_->save_nodes_conf();  // the epoch that we learnt with it
  step_->changed(Urgency::kNow);
  step_->notice(fmt::format("Voter list version {}: {}", list.version, describe(list)));
  // Nobody votes for a replica of a primary that may count by another list: what we count by must be known when we die.
  if (of_another_founder) gossip_->broadcast_pong();
}

// Lists of one founder are versions of one another. Who may have founded one and forgot it takes a name that nobody
// has.
NodeId ListAdoption::founder_name() {
  return own_.forgot ? step_->rng.node_id() : self_->id;
}

// A node that still counts three primaries could be elected without the founder. The question tells it the owners, and
// its answer tells the elections so far.
bool ListAdoption::has_heard_all_promises() {
  bool all = true;
  for (const Node* n : *nodes_) {
    if (n == self_ || !n->version.knows_claims() || n->promises_at >= slots_.changed_at() + kFoundingDelay) continue;
    links_->send_claim(*n, bus::ClaimBody::Step::kAskPromises);
    all = false;
  }
  return all;
}

// The first list of a cluster, made by the slot-owning primary with the smallest name once it knows its cluster.
void ListAdoption::found_if_due() {
  if (!is_slot_owner(*self_) || slots_.assigned() < kSlotCount || voters_.wants_primaries()) return;
  // An open claim may have made a third primary, and with it a majority without the founder.
  if (now() - slots_.changed_at() < kFoundingDelay || !acceptor_.claims().empty()) return;
  for (const Node* n : *nodes_) {
    if (n != self_ && (!n->is_guccho() || !links_->is_reachable(*n) || !n->own.meant || n->own.electorate_tag != 0))
      return;
  }
  for (const Node* n : *nodes_) {
    if (n == self_) break;
    if (is_slot_owner(*n)) return;
  }
  if (config_.acknowledge_replica && !has_heard_all_promises()) return;
  adopt(VoterList{.version = 1, .founder = founder_name(), .voters = {self_->id}}, MadeBy::kUs);
}

// Chosen voters need a list to follow. This one says what holds already, so it needs no agreement.
void ListAdoption::found_for_primaries_if_due() {
  if (!has_place(*self_) || !voters_.wants_primaries() || !next_list_.is_proposer() ||
      !chosen_voters_.may_begin_to_choose())
    return;
  adopt(VoterList{.version = 1, .founder = founder_name(), .primaries = true, .voters = {self_->id}}, MadeBy::kUs);
}

// A voter that is known no more was forgotten by an administrator. On a list of two the other can decide nothing
// without us, so the one that owns slots goes on alone, under a name of its own: whatever the other was told meanwhile,
// no two lists are called the same.
bool ListAdoption::is_left_alone() const {
  const ElectorateState& e = electorate_.state();
  if (e.list.primaries || e.list.voters.size() != 2 || voters_.may_have_accepted()) return false;
  if (!is_on_list(e.list, self_->id) || !is_slot_owner(*self_)) return false;
  return std::count_if(e.list.voters.begin(), e.list.voters.end(),
                       [&](const NodeId& id) { return nodes_->contains(id); }) == 1;
}

// Voters of our list that an administrator has not forgotten.
size_t ListAdoption::known_voters() const {
  const auto& voters = electorate_.list().voters;
  return static_cast<size_t>(
      std::count_if(voters.begin(), voters.end(), [&](const NodeId& id) { return nodes_->contains(id); }));
}

bool ListAdoption::majority_is_forgotten() {
  return voters_.votes_by_list() && is_slot_owner(*self_) && known_voters() < voters_.quorum() && !is_left_alone();
}

// May a node without a list take over this one? Where slot-owning primaries vote already, only one that says the same,
// or that most of them hold (they were few when it was made): what they decided without it would not be known to it.
bool ListAdoption::may_begin_with(const VoterList& list) {
  if (list.primaries) return true;
  if (!is_alive(list)) return false;
  if (!voters_.wants_primaries()) return true;
  const auto holders = std::count_if(nodes_->begin(), nodes_->end(), [&](const Node* n) {
    return is_slot_owner(*n) && n->own.electorate_tag != 0 && same_founder(n->own.electorate_tag, electorate_tag(list));
  });
  return static_cast<size_t>(holders) >= voters_.slot_primaries() / 2 + 1;
}

void ListAdoption::report_list_not_taken(const Node& sender, const VoterList& list) {
  if (lists_.rival.not_taken == list.founder) return;
  lists_.rival.not_taken = list.founder;
  step_->notice(
      fmt::format("VoterListNotTaken: node {} has the voter list founded by {}, which no majority here holds. If its "
                  "cluster is no more, CLUSTER RESET that node.",
                  sender.id.view(), list.founder.view()));
}

// So many voters of our list have gone over to another that those who may still hold it are no majority of it.
bool ListAdoption::no_majority_left() const {
  const VoterList& list = electorate_.list();
  const auto left = static_cast<size_t>(std::count_if(list.voters.begin(), list.voters.end(), [&](const NodeId& id) {
    const Node* node = nodes_->find(id);
    return node == nullptr || !voters_.has_another_founder(*node);
  }));
  return !list.primaries && left < list.voters.size() / 2 + 1;
}

// Two founders can happen, in a partition or when two clusters are joined. One of at most two voters may leave his
// list: it has no majority without him. Others leave it when they see that; so whoever leaves it knows, from him, of
// every epoch in which anybody can have won by it. A greater list is kept until its own majority has made it small.
bool ListAdoption::should_give_up(const VoterList& other) const {
  const ElectorateState& mine = electorate_.state();
  if (!is_alive(other)) return false;
  if (no_majority_left()) return true;
  // Both lists say the same, and voters can be chosen only once all nodes hold one of them.
  if (mine.list.primaries && other.primaries && has_place(*self_)) {
    return !voters_.may_have_accepted() && other.founder < mine.list.founder;
  }
  if (decides_by_vote(mine.list) || voters_.may_have_accepted() || !is_on_list(mine.list, self_->id)) return false;
  return decides_by_vote(other) || other.founder < mine.list.founder;
}

bool ListAdoption::is_vote_needed(const Node& node) {
  if (!voters_.votes_by_list() || voters_.is_small_list() || !voters_.is_voter(node) || !links_->is_reachable(node))
    return false;
  if (!voters_.is_voter(*self_) && !electorate_.list().chosen) return false;
  Tally others = voters_.tally();
  for (const Node* n : *nodes_) {
    if (n != &node && links_->is_reachable(*n)) others.add(*n);
  }
  return !others.is_majority();
}

void ListAdoption::report_lost_voters() {
  if (!majority_is_forgotten()) return;
  step_->log(
      LogLevel::kWarning,
      fmt::format("VotersLost: {} of the {} voters are known here, no majority: the voter list cannot change any more "
                  "and nobody can be elected. If the forgotten ones are gone for good, CLUSTER FAILOVER TAKEOVER, sent "
                  "to this primary, makes a list of those that are left.",
                  known_voters(), voters_.voter_count()));
}

void ListAdoption::drop_voters(const std::vector<NodeId>& ended) {
  VoterList next = electorate_.list();
  next.joint = false;
  next.version += kVersionsLeftOut + step_->rng.below(kVersionsLeftOut * 1000);
  std::erase_if(next.voters,
                [&](const NodeId& id) { return !nodes_->contains(id) || std::ranges::find(ended, id) != ended.end(); });
  if (!is_on_list(next, self_->id)) add_voter(next, self_->id);
  step_->log(LogLevel::kWarning, "Making a new voter list of those that are left, by order.");
  adopt(next, MadeBy::kUs);
}

bool ListAdoption::found_list_again() {
  if (!majority_is_forgotten()) return false;
  drop_voters({});
  return true;
}

// A node that has missed elections would else count replaced primaries as voters, and confirm their rosters.
bool ListAdoption::knows_history_of(const Node& sender, const VoterList& list) {
  const VoterList& mine = electorate_.list();
  const bool is_newer = mine.version == 0 || (list.founder == mine.founder && list.version > mine.version);
  if (!is_newer || !config_.acknowledge_replica || !sender.version.knows_claims()) return true;
  if (sender.promises_of_list == electorate_tag(list)) return true;
  links_->send_claim(sender, bus::ClaimBody::Step::kAskPromises);
  return false;
}

void ListAdoption::on_voter_list(const Node& sender, const VoterList& list) {
  const VoterList& mine = electorate_.list();
  if (list.version == 0 || !files_->can_save()) return;
  if (mine.version == 0) {
    return may_begin_with(list) ? adopt(list) : report_list_not_taken(sender, list);
  }
  if (list.founder == mine.founder) {
    // Two of one version are a fault of an earlier time, or two joint lists on which changing primaries agreed. Then
    // all hold the one whose voters come first.
    const bool twin = list.version == mine.version && list.voters < mine.voters;
    if (list.version > mine.version || twin) adopt(list);
    return;
  }
  if (should_give_up(list)) {
    step_->notice(fmt::format("Giving up our voter list for that of node {}", sender.id.view()));
    adopt(list);
    return;
  }
  if (!is_alive(list)) return report_list_not_taken(sender, list);
  if (!decides_by_vote(list) || list.founder > mine.founder) return;
  if (lists_.rival.founder != list.founder) {
    step_->log(LogLevel::kWarning,
               fmt::format("TwoVoterLists: node {} has the voter list founded by {}, ours was founded by "
                           "{}: two clusters were joined. Ours is given up, one voter at a time; while "
                           "it has fewer than three, nobody is elected by it.",
                           sender.id.view(), list.founder.view(), mine.founder.view()));
  }
  lists_.rival.founder = list.founder;
  lists_.rival.heard = now();
}

void ListAdoption::found_list() {
  found_if_due();
  found_for_primaries_if_due();
}

void ListAdoption::go_on_if_left_alone() {
  if (!is_left_alone()) return;
  step_->notice("The other one of two voters was forgotten: going on alone.");
  const uint64_t version = electorate_.list().version + 1;
  adopt(VoterList{.version = version, .founder = founder_name(), .voters = {self_->id}}, MadeBy::kUs);
}

}  // namespace guccho::cluster
