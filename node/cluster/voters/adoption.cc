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
  // A node joins a list only while it holds an earlier version. So if a new list names this node, it has lost one.
  if (has_new_founder && by == MadeBy::kOthers && is_on_list(next, self_->id)) has_forgotten_ = true;
  hold({.list = next, .unsure = by == MadeBy::kOthers && (has_new_founder ? has_forgotten_ : is_unsure())});
  held_since_ = now();
  proposer_ = {};
  // Votes that were given under one version do not count under another.
  election_->on_new_voter_list();
  acceptor_->forget_candidate();
  files_->must_save_state_file();
  files_->save_nodes_conf();  // It has the epoch that came with the list.
  step_->changed(Urgency::kNow);
  step_->notice(fmt::format("Voter list version {}: {}", next.version, describe(next)));
  // Voters elect a replica only if they know which list its primary held. So they must hear that before it fails.
  if (has_new_founder) gossip_->broadcast_pong();
}

// Lists of one founder are versions of each other. So a node that may have founded one before takes a random name.
void Voters::found_list(uint64_t version, bool primaries) {
  const NodeId founder = has_forgotten_ ? step_->rng.node_id() : self_->id;
  adopt({.version = version, .founder = founder, .primaries = primaries, .voters = {self_->id}}, MadeBy::kUs);
}

// The slot owner with the smallest ID founds the list, once all nodes answer and none of them holds a list.
bool Voters::may_found_small_list() const {
  if (!is_slot_owner(*self_) || slots_->assigned() < kSlotCount || wants_primaries()) return false;
  // An open claim may have made a third slot owner, and with it a majority without the founder.
  if (now() - slots_->changed_at() < kFoundingDelay || !acceptor_->claims().empty()) return false;
  return std::ranges::all_of(*nodes_, [&](const Node* n) {
    const bool has_no_list = n->is_guccho() && links_->is_reachable(*n) && n->own.meant && n->own.electorate_tag == 0;
    return n == self_ || (has_no_list && !(is_slot_owner(*n) && n->id < self_->id));
  });
}

// Returns true once all peers have answered. A peer that still counts three slot owners could be elected without the
// founder. The request tells it the owners, and its answer tells of the elections so far.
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
  // Chosen voters need a first list to succeed. This one only says that the slot owners vote, which holds already.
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

// A list whose majority is gone decides nothing any more, and a node that adopted it could not serve.
bool Voters::is_alive(const bus::VoterList& other) const {
  return other.primaries || is_majority_of(other, [&](const NodeId& id) {
           const Node* node = nodes_->find(id);
           return node == self_ || (node != nullptr && links_->is_reachable(*node) && holds_version_of(*node, other));
         });
}

// If the slot owners vote here, most of them must hold the list. Otherwise its voters would not know their decisions.
bool Voters::may_begin_with(const bus::VoterList& other) const {
  if (other.primaries) return true;
  if (!is_alive(other)) return false;
  if (!wants_primaries()) return true;
  const auto holders =
      std::ranges::count_if(*nodes_, [&](const Node* n) { return is_slot_owner(*n) && holds_version_of(*n, other); });
  return 2 * static_cast<size_t>(holders) > slot_owner_count();
}

// A voter of a small list may leave it, since that list has no majority without this voter. The other holders follow
// when they see that. A longer list stays until its own majority has made it small.
bool Voters::should_give_up_for(const bus::VoterList& other) const {
  if (!is_alive(other)) return false;
  const auto may_still_hold = [&](const NodeId& id) {
    return !nodes_->contains(id) || !has_another_founder(*nodes_->find(id));
  };
  if (!list().primaries && !is_majority_of(list(), may_still_hold)) return true;
  // Both lists say that the slot owners vote. Voters can be chosen only once all nodes hold the same one.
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

// Of two living lists, the one whose founder has the greater ID ends.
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
  // With `acknowledge replica`, a newer list waits for the sender's ledger. A node that has missed elections would
  // otherwise count replaced primaries as voters, and confirm their in-sync sets.
  const bool is_newer = list().version == 0 || (told.founder == list().founder && told.version > list().version);
  if (is_newer && config_.acknowledge_replica && sender.version.knows_claims() &&
      handovers_[sender].list_tag != electorate_tag(told)) {
    return links_->send_claim(sender, bus::ClaimBody::Step::kAskPromises);
  }
  if (told.version == 0 || !files_->can_save()) return;
  if (list().version == 0) return may_begin_with(told) ? adopt(told) : report_list_not_taken(sender, told);
  if (told.founder != list().founder) return on_rival_list(sender, told);
  // Slot owners that change during an agreement can decide two joint lists of one version. All nodes keep the smaller.
  if (is_newer || (told.version == list().version && told.voters < list().voters)) adopt(told);
}

}  // namespace guccho::cluster
