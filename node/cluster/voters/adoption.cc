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
  // Voters add a node only if it already holds an earlier version of their list. So if `next` names this node, this
  // node once held such a version. If this node's present list has another founder, or there is none, this node has
  // lost that version and the promises made under it.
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
  // Wait while the voters decide on a slot move (a claim). The move may have created a third slot owner, and the other
  // two could then form a majority without this node.
  if (now() - slots_->changed_at() < kFoundingDelay || !acceptor_->claims().empty()) return false;
  return std::ranges::all_of(*nodes_, [&](const Node* n) {
    const bool has_no_list = n->is_guccho() && links_->is_reachable(*n) && n->own.meant && n->own.electorate_tag == 0;
    return n == self_ || (has_no_list && !(is_slot_owner(*n) && n->id < self_->id));
  });
}

// Exchanges ledgers (the known slot owners, votes and claims) with each peer, and returns true once all have answered.
// Called before this node founds a small list, when at most two primaries own slots. A replica with an outdated view
// might still count three slot owners, and win an election with two votes, neither of them from this node. This node's
// ledger corrects such a view, and the peers' ledgers reveal any election so far.
bool Voters::collect_promises() {
  bool has_all = true;
  for (const Node* n : *nodes_) {
    if (n == self_ || !n->version.knows_claims() || handovers_[*n].at >= slots_->changed_at() + kFoundingDelay)
      continue;
    links_->send_claim(*n, bus::ClaimBody::Step::kAskPromises);
    has_all = false;
  }
  return has_all;
}

void Voters::found_first_list() {
  if (may_found_small_list() && (!config_.acknowledge_replica || collect_promises())) found_list(1, false);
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

// True if the list `other` can still decide something. Either `other` lets the slot owners vote, or a majority of its
// voters is reachable and holds a version of `other`. With any other list, this node would reach no majority and could
// not serve.
bool Voters::is_alive(const bus::VoterList& other) const {
  return other.primaries || is_majority_of(other, [&](const NodeId& id) {
           const Node* node = nodes_->find(id);
           return node == self_ || (node != nullptr && links_->is_reachable(*node) && holds_version_of(*node, other));
         });
}

// True if this node may adopt `other` as its first list. If `other` would take the vote away from the slot owners, a
// majority of the slot owners must hold `other` already. Otherwise the listed voters would not know what the slot
// owners have decided.
bool Voters::may_begin_with(const bus::VoterList& other) const {
  if (other.primaries) return true;
  if (!is_alive(other)) return false;
  if (!wants_primaries()) return true;
  const auto holders =
      std::ranges::count_if(*nodes_, [&](const Node* n) { return is_slot_owner(*n) && holds_version_of(*n, other); });
  return 2 * static_cast<size_t>(holders) > slot_owner_count();
}

// True if this node should drop its list and adopt the unrelated list `other`. A voter can safely leave a list of one
// or two voters, because the remaining voter, if any, is no majority. The other nodes with that list see that the voter
// has left, and adopt `other` too. A list of three or more voters must first shrink to two by a majority vote.
bool Voters::should_give_up_for(const bus::VoterList& other) const {
  if (!is_alive(other)) return false;
  const auto may_still_hold = [&](const NodeId& id) {
    return !nodes_->contains(id) || !has_another_founder(*nodes_->find(id));
  };
  if (!list().primaries && !is_majority_of(list(), may_still_hold)) return true;
  // If both lists say that the slot owners vote, take the one with the smaller founder ID. The nodes must converge on
  // one list before they can switch to voters chosen by zone.
  if (list().primaries && other.primaries && has_place(*self_))
    return !may_have_accepted() && other.founder < list().founder;
  if (decides_by_vote(list()) || may_have_accepted() || !is_on_list(list(), self_->id)) return false;
  return decides_by_vote(other) || other.founder < list().founder;
}

void Voters::report_list_not_taken(const Node& sender, const bus::VoterList& other) {
  if (std::exchange(rival_.logged_founder, other.founder) == other.founder) return;
  step_->notice(
      fmt::format("VoterListNotTaken: node {} has the voter list founded by {}, which no majority here holds. If its "
                  "cluster is no more, CLUSTER RESET that node.",
                  sender.id.view(), other.founder.view()));
}

// Called when a peer shows a list that is unrelated to this node's, as after two clusters were joined. If both lists
// can still elect, the one with the greater founder ID is given up.
void Voters::on_rival_list(const Node& sender, const bus::VoterList& other) {
  if (should_give_up_for(other)) {
    step_->notice(fmt::format("Giving up our voter list for that of node {}", sender.id.view()));
    return adopt(other);
  }
  if (!is_alive(other)) return report_list_not_taken(sender, other);
  if (!decides_by_vote(other) || other.founder > list().founder) return;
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
  // With `acknowledge replica`, get the sender's ledger before adopting the sender's list. This node might have missed
  // elections. It would then count replaced primaries as voters, and confirm their in-sync sets.
  const bool is_newer = list().version == 0 || (told.founder == list().founder && told.version > list().version);
  if (is_newer && config_.acknowledge_replica && sender.version.knows_claims() &&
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
