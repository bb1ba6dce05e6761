// Handles the case that this node has lost its promises as a voter, through the loss of its state file or a soft
// CLUSTER RESET. This node might have helped to decide a newer voter list and forgotten that, so it stops voting.
//
// This node votes again once it knows that no newer list was decided. Each message says whether its sender has accepted
// a newer list. Suppose that peers who make up half of the voters say that they have not. The remaining voters,
// including this node, are then too few for a majority, so they cannot have decided a list.
#include "node/cluster/files/state_files.h"
#include "node/cluster/links/links.h"
#include "node/cluster/voters/voters.h"

namespace guccho::cluster {
namespace {

// A voter that has lost its promises waits this long. By then, each proposal that relied on a lost promise has ended.
constexpr Millis kProposalsEnded{1500};

}  // namespace

void Voters::restore(const PersistedData& stored) {
  hold(stored.own.electorate);
  has_forgotten_ = stored.own.forgot;
}

void Voters::store(OwnState& state) const {
  state.electorate = saved_;
  state.forgot = has_forgotten_;
}

void Voters::start() {
  forgot_at_ = now();
  if (!is_unsure()) return;
  step_->notice(
      "VotesForgotten: what this node did as a voter is not known. It votes for nobody, and nobody can elect it, until "
      "others have shown that nothing depends on that.");
}

// Drops the voter list for CLUSTER RESET. After a soft reset the node keeps its ID, so it could rejoin its cluster as
// the same voter and break the promises that it has lost. If the node held a list, it therefore becomes unsure.
void Voters::reset(bool is_hard) {
  has_forgotten_ = !is_hard && (has_forgotten_ || list().version != 0);
  hold({.unsure = has_forgotten_});
  forgot_at_ = now();
  held_since_.reset();
  proposer_ = {};
}

// True if the peer is reachable, holds the same list as this node, and has accepted no next version.
//
// Only what the peer said after this node lost its promises may count, because the peer could have accepted a list
// since an earlier message. `node.own` is always recent enough, since a restart or a reset of this node erases it.
bool Voters::shows_our_list(const Node& node) const {
  return links_->is_reachable(node) && node.own.meant && is_steady_voter(node);
}

// True if this node and its reachable peers agree that the slot owners vote, as in Redis, and not the nodes of a voter
// list. A voter must then remember only the epoch of its last vote. That epoch is kept in nodes.conf, so it survives
// the loss of the state file, and this node may vote again without waiting.
bool Voters::peers_say_primaries_vote() const {
  if (votes_by_list() || !wants_primaries()) return false;
  bool is_told = false;
  for (const Node* n : *nodes_) {
    if (n == self_ || !links_->is_reachable(*n)) continue;
    if (n->is_other_server()) {
      is_told |= n->is_replica() || n->owns_slots();
    } else if (is_slot_owner(*n) && n->own.meant) {
      if (n->own.by_list) return false;
      is_told = true;
    }
  }
  return is_told;
}

bool Voters::rules_out_unknown_list() const {
  // No newer list exists if every peer has answered and none shows one. That holds even if some peers have lost their
  // promises too.
  const bool all_agree = std::ranges::all_of(*nodes_, [&](const Node* n) {
    return !n->is_peer() || shows_our_list(*n) ||
           (links_->is_reachable(*n) && (n->is_other_server() || (n->own.unsure && names_our_list(n->own))));
  });
  const auto steady = std::ranges::count_if(list().voters, [&](const NodeId& id) {
    return id != self_->id && nodes_->contains(id) && shows_our_list(*nodes_->find(id));
  });
  return all_agree || (votes_by_list() && 2 * static_cast<size_t>(steady) >= list().voters.size());
}

void Voters::become_sure_if_harmless() {
  if (!peers_say_primaries_vote() && (now() - forgot_at_ < kProposalsEnded || !rules_out_unknown_list())) return;
  step_->mark(Mark::kVotesRemembered);
  saved_.unsure = false;
  files_->save_state_file();
  step_->changed(Urgency::kNow);
  step_->notice("Nothing was decided with votes of this node that it does not know of: it votes again.");
}

}  // namespace guccho::cluster
