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
  // A node is added to a list only while it holds an earlier version. So if a list of another founder already names
  // this node, this node must have lost that earlier version, and its promises with it.
  if (has_new_founder && by == MadeBy::kOthers && is_on_list(next, self_->id)) has_forgotten_ = true;
  hold({.list = next, .unsure = by == MadeBy::kOthers && (has_new_founder ? has_forgotten_ : is_unsure())});
  held_since_ = now();
  proposer_ = {};
  // Discard the votes so far: a vote under one version of the list does not count under another.
  election_->on_new_voter_list();
  acceptor_->forget_candidate();
  files_->must_save_state_file();
  files_->save_nodes_conf();  // nodes.conf stores the epoch that came with the list.
  step_->changed(Urgency::kNow);
  step_->notice(fmt::format("Voter list version {}: {}", next.version, describe(next)));
  // Announce the new list now: if this node fails, voters elect its replica only if they know which list it held.
  if (has_new_founder) gossip_->broadcast_pong();
}

// Starts a list with this node as its only voter. Lists with the same founder ID count as versions of one list, so a
// node that may have founded a list before uses a random founder ID.
void Voters::found_list(uint64_t version, bool primaries) {
  const NodeId founder = has_forgotten_ ? step_->rng.node_id() : self_->id;
  adopt({.version = version, .founder = founder, .primaries = primaries, .voters = {self_->id}}, MadeBy::kUs);
}

// True if this node may found the first list: it is the slot owner with the smallest ID, all nodes answer, and none of
// them holds a list.
bool Voters::may_found_small_list() const {
  if (!is_slot_owner(*self_) || slots_->assigned() < kSlotCount || wants_primaries()) return false;
  // Wait while a slot claim is open. The claim may have created a third slot owner, and the slot owners could then form
  // a majority without this node.
  if (now() - slots_->changed_at() < kFoundingDelay || !acceptor_->claims().empty()) return false;
  return std::ranges::all_of(*nodes_, [&](const Node* n) {
    const bool has_no_list = n->is_guccho() && links_->is_reachable(*n) && n->own.meant && n->own.electorate_tag == 0;
    return n == self_ || (has_no_list && !(is_slot_owner(*n) && n->id < self_->id));
  });
}

// Asks each peer for its ledger, and returns true once all have answered. A peer that still counts three slot owners
// could be elected without this node. So the request tells the peer the present owners, and the answer tells this node
// about the elections so far.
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
  // Voters can be chosen only as the next version of an existing list. So found a list that changes nothing: it says
  // that the slot owners vote.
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

// True if `other` lets the slot owners vote, or if most of its voters are reachable and hold a version of it. Any other
// list can decide nothing, and a node that adopted it could not serve.
bool Voters::is_alive(const bus::VoterList& other) const {
  return other.primaries || is_majority_of(other, [&](const NodeId& id) {
           const Node* node = nodes_->find(id);
           return node == self_ || (node != nullptr && links_->is_reachable(*node) && holds_version_of(*node, other));
         });
}

// True if this node, which has no list yet, may adopt `other`. If the slot owners vote at present, most of them must
// hold `other`. Otherwise the listed voters would not know what the slot owners have decided.
bool Voters::may_begin_with(const bus::VoterList& other) const {
  if (other.primaries) return true;
  if (!is_alive(other)) return false;
  if (!wants_primaries()) return true;
  const auto holders =
      std::ranges::count_if(*nodes_, [&](const Node* n) { return is_slot_owner(*n) && holds_version_of(*n, other); });
  return 2 * static_cast<size_t>(holders) > slot_owner_count();
}

// True if this node should drop its list and adopt `other`, which has another founder. A voter may leave a small list,
// since that list has no majority without the voter. The other holders follow when they see that the voter has left. A
// longer list must first be made small by its own majority.
bool Voters::should_give_up_for(const bus::VoterList& other) const {
  if (!is_alive(other)) return false;
  const auto may_still_hold = [&](const NodeId& id) {
    return !nodes_->contains(id) || !has_another_founder(*nodes_->find(id));
  };
  if (!list().primaries && !is_majority_of(list(), may_still_hold)) return true;
  // If both lists say that the slot owners vote, take the one with the smaller founder ID. Voters can be chosen only
  // once all nodes hold the same list.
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

// Called when a peer shows a list of another founder. If both lists can still elect, the list with the greater founder
// ID is given up.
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
  // With `acknowledge replica`, get the sender's ledger before adopting a newer list. If this node has missed
  // elections, it would otherwise count replaced primaries as voters, and confirm their in-sync sets.
  const bool is_newer = list().version == 0 || (told.founder == list().founder && told.version > list().version);
  if (is_newer && config_.acknowledge_replica && sender.version.knows_claims() &&
      handovers_[sender].list_tag != electorate_tag(told)) {
    return links_->send_claim(sender, bus::ClaimBody::Step::kAskPromises);
  }
  if (told.version == 0 || !files_->can_save()) return;
  if (list().version == 0) return may_begin_with(told) ? adopt(told) : report_list_not_taken(sender, told);
  if (told.founder != list().founder) return on_rival_list(sender, told);
  // If the slot owners change during an agreement, two joint lists with the same version can be decided. All nodes then
  // keep the list whose voter IDs sort first.
  if (is_newer || (told.version == list().version && told.voters < list().voters)) adopt(told);
}

}  // namespace guccho::cluster
