// Founds the first list, and adopts the lists that peers show. docs/internals/voters.md says why each case is safe.
#include <fmt/core.h>

#include "node/cluster/acceptor/acceptor.h"
#include "node/cluster/election/election.h"
#include "node/cluster/files/state_files.h"
#include "node/cluster/gossip/gossip.h"
#include "node/cluster/links/links.h"
#include "node/cluster/ownership/slot_ownership.h"
#include "node/cluster/voters/voters.h"

namespace guccho::cluster {
namespace {

std::string describe(const bus::VoterList& list) {
  if (list.primaries) return "the slot-owning primaries";
  return fmt::format("{} {}voters{}", list.voters.size(), list.chosen ? "chosen " : "",
                     list.joint ? " and the slot-owning primaries" : "");
}

bool is_majority_of(const bus::VoterList& list, const auto& holds) {
  return 2 * static_cast<size_t>(std::ranges::count_if(list.voters, holds)) > list.voters.size();
}

}  // namespace

void Voters::adopt(const bus::VoterList& next, MadeBy by) {
  const bool has_new_founder = next.founder != list().founder;
  if (has_new_founder) rival_ = {};
  // Suppose that peers made `next`, that it names this node, and that this node holds no version of that list. The
  // voters add a node only if the node already holds an earlier version of their list. So this node once held such a
  // version, and has lost it along with the promises that it made as a voter.
  if (has_new_founder && by == MadeBy::kOthers && is_on_list(next, self_->id)) has_forgotten_ = true;
  hold({.list = next, .unsure = by == MadeBy::kOthers && (has_new_founder ? has_forgotten_ : is_unsure())});
  held_since_ = now();
  proposer_ = {};
  // Discard the votes of any running election: a vote under one version of the list does not count under another.
  election_->on_new_voter_list();
  acceptor_->forget_candidate();
  files_->must_save_state_file();
  files_->save_nodes_conf();  // The epoch that arrived with the list is saved in nodes.conf.
  step_->changed(Urgency::kNow);
  step_->notice(fmt::format("Voter list version {}: {}", next.version, describe(next)));
  // Announce the new list now. If this node goes down, the voters elect one of its replicas only if they know which
  // list this node held.
  if (has_new_founder) gossip_->broadcast_pong();
}

// Starts a new voter list with this node as its only voter. A list is identified by its founder ID, normally the ID of
// the node that started the list. A node that has lost its state might have started an earlier list under its own ID,
// so it uses a random founder ID to keep the two lists apart.
void Voters::found_list(uint64_t version, bool primaries) {
  const NodeId founder = has_forgotten_ ? step_->rng.node_id() : self_->id;
  adopt({.version = version, .founder = founder, .primaries = primaries, .voters = {self_->id}}, MadeBy::kUs);
}

// True if this node may start the cluster's first voter list. This node must be the slot owner with the smallest ID.
// Every peer must be reachable and hold no list.
bool Voters::may_found_small_list() const {
  if (!is_slot_owner(*self_) || slots_->assigned() < kSlotCount || wants_primaries()) return false;
  // Wait while the voters decide on a slot move (a claim). Suppose that the move has already created a third slot
  // owner, unknown to this node. The two other slot owners are then a majority. They could decide one election, while
  // this node decides another as the only voter of its new list.
  if (now() - slots_->changed_at() < kFoundingDelay || !acceptor_->claims().empty()) return false;
  return std::ranges::all_of(*nodes_, [&](const Node* n) {
    const bool has_no_list = n->is_guccho() && links_->is_reachable(*n) && n->own.meant && n->own.electorate_tag == 0;
    return n == self_ || (has_no_list && !(is_slot_owner(*n) && n->id < self_->id));
  });
}

// Exchanges ledgers (the known slot owners, votes and claims) with each peer that supports ledgers. Returns true once
// all those peers have answered. Called before this node starts a list in a cluster of one or two slot owners.
//
// Suppose that a replica has an outdated view, in which three primaries still own slots. That replica could win an
// election with two votes, and without the vote of this node. The ledger that this node sends corrects the replica's
// view. If the replica has already got votes, the ledgers that come back tell this node so.
bool Voters::collect_promises() {
  bool has_all = true;
  for (const Node* n : *nodes_) {
    if (n == self_ || !n->is_guccho() || handovers_[*n].at >= slots_->changed_at() + kFoundingDelay) continue;
    links_->send_claim(*n, bus::ClaimBody::Step::kAskPromises);
    has_all = false;
  }
  return has_all;
}

void Voters::found_first_list() {
  if (may_found_small_list() && (config_.acknowledge == Acknowledge::kPrimary || collect_promises()))
    found_list(1, false);
  // The cluster can switch to voters chosen by zone only by changing an existing list. So first start a list that has
  // no effect: it says that the slot owners vote.
  if (has_place(*self_) && wants_primaries() && planner_.is_proposer() && planner_.may_begin_to_choose())
    found_list(1, true);
}

void Voters::on_promises(const Node& sender, const bus::Header& h) {
  handovers_[sender] = {now(), h.own ? h.own->electorate_tag : 0};
}

void Voters::on_promises_request(const Node& sender) {
  links_->send_claim(sender, bus::ClaimBody::Step::kPromises);
  gossip_->send_ping(sender);
}

// True if the voters of the list `other` can still form a majority. A list that lets the slot owners vote always
// passes. For a list that names its voters, a majority of those voters must be reachable and hold a version of the
// list. If this node adopted a list that fails this test, it would reach no majority and could not serve.
bool Voters::is_alive(const bus::VoterList& other) const {
  return other.primaries || is_majority_of(other, [&](const NodeId& id) {
           const Node* node = nodes_->find(id);
           return node == self_ || (node != nullptr && links_->is_reachable(*node) && holds_version_of(*node, other));
         });
}

// True if this node, which holds no list yet, may adopt `other`.
bool Voters::may_begin_with(const bus::VoterList& other) const {
  if (other.primaries) return true;
  if (!is_alive(other)) return false;
  if (!wants_primaries()) return true;
  // So far the slot owners vote, and `other` hands the vote to the nodes that it names. Those nodes must know what the
  // slot owners have decided. So this node waits until a majority of the slot owners holds a version of `other`.
  const auto holders =
      std::ranges::count_if(*nodes_, [&](const Node* n) { return is_slot_owner(*n) && holds_version_of(*n, other); });
  return 2 * static_cast<size_t>(holders) > slot_owner_count();
}

// True if this node should now drop its own list and adopt `other`, a list with a different founder.
bool Voters::should_give_up_for(const bus::VoterList& other) const {
  if (!is_alive(other)) return false;
  const auto may_still_hold = [&](const NodeId& id) {
    return !nodes_->contains(id) || !has_another_founder(*nodes_->find(id));
  };
  // Suppose that at least half of the voters on this node's list already hold a list with a different founder. Then
  // this node's list has lost its majority and can decide nothing more, whatever its size. So this node leaves it too.
  if (!list().primaries && !is_majority_of(list(), may_still_hold)) return true;
  // If both lists say that the slot owners vote, take the one with the smaller founder ID. The nodes must converge on
  // one list before they can switch to voters chosen by zone.
  if (list().primaries && other.primaries && has_place(*self_))
    return !may_have_accepted() && other.founder < list().founder;
  // This node's list may still have a majority. This node then leaves only if it is a voter on a list of one or two
  // voters, and is sure that it has accepted no next version. Every majority of such a list includes this node, so the
  // list can decide nothing after this node has left. A longer list must first shrink by vote (see on_rival_list()).
  if (decides_by_vote(list()) || may_have_accepted() || !is_on_list(list(), self_->id)) return false;
  // A list that can elect wins over a list that is too small to elect. Of two small lists, the smaller founder ID wins.
  return decides_by_vote(other) || other.founder < list().founder;
}

void Voters::report_list_not_taken(const Node& sender, const bus::VoterList& other) {
  if (std::exchange(rival_.logged_founder, other.founder) == other.founder) return;
  step_->notice(
      fmt::format("VoterListNotTaken: node {} has the voter list founded by {}, which no majority here holds. If its "
                  "cluster is no more, CLUSTER RESET that node.",
                  sender.id.view(), other.founder.view()));
}

// Called when a peer shows a list with a different founder than this node's list, as after two clusters were joined.
void Voters::on_rival_list(const Node& sender, const bus::VoterList& other) {
  if (should_give_up_for(other)) {
    step_->notice(fmt::format("Giving up our voter list for that of node {}", sender.id.view()));
    return adopt(other);
  }
  if (!is_alive(other)) return report_list_not_taken(sender, other);
  if (!decides_by_vote(other) || other.founder > list().founder) return;
  // `other` can elect and has the smaller founder ID, so this node's list must give way. Record that fact. If
  // only the listed nodes vote, ListPlanner then removes voters until should_give_up_for() lets the rest leave.
  rival_.heard_at = now();
  if (std::exchange(rival_.founder, other.founder) == other.founder) return;
  step_->log(
      LogLevel::kWarning,
      fmt::format(
          "TwoVoterLists: node {} has the voter list founded by {}, ours was founded by {}: two clusters were joined. "
          "Ours is given up, one voter at a time; while it has fewer than three, nobody is elected by it.",
          sender.id.view(), other.founder.view(), list().founder.view()));
}

void Voters::on_voter_list(const Node& sender, const bus::VoterList& told) {
  // With in-sync sets, get the sender's ledger before adopting the sender's list. This node might have missed
  // elections. It would then count replaced primaries as voters, and confirm their in-sync sets.
  const bool is_newer = list().version == 0 || (told.founder == list().founder && told.version > list().version);
  if (is_newer && config_.acknowledge != Acknowledge::kPrimary && sender.is_guccho() &&
      handovers_[sender].list_tag != electorate_tag(told)) {
    return links_->send_claim(sender, bus::ClaimBody::Step::kAskPromises);
  }
  if (told.version == 0 || !files_->can_save()) return;
  if (list().version == 0) return may_begin_with(told) ? adopt(told) : report_list_not_taken(sender, told);
  if (told.founder != list().founder) return on_rival_list(sender, told);
  // Under a joint list, the slot owners vote too. If the set of slot owners changes during the agreement, two different
  // lists can be decided for one version. All nodes then keep the list whose voter IDs sort first.
  if (is_newer || (told.version == list().version && told.voters < list().voters)) adopt(told);
}

}  // namespace guccho::cluster
