// A voter loses its promises with its state file, or by a soft CLUSTER RESET. It may have helped to decide a list that
// it no longer knows, so it must not vote by an older one.
//
// It votes again once it can rule such a list out. A newer list needs the acceptance of a majority, and each voter
// shows its acceptance in all its messages. So it is enough to hear steady voters without whom there is no majority.
#include "node/cluster/files/state_files.h"
#include "node/cluster/links/links.h"
#include "node/cluster/voters/voters.h"

namespace guccho::cluster {
namespace {

// A proposal that counted a lost promise has ended by then.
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

// After a soft reset, the node may meet its cluster again under the same ID.
void Voters::reset(bool is_hard) {
  has_forgotten_ = !is_hard && (has_forgotten_ || list().version != 0);
  hold({.unsure = has_forgotten_});
  forgot_at_ = now();
  held_since_.reset();
  proposer_ = {};
}

// A start and a reset both clear what the peers have said, so this word is newer than the loss.
bool Voters::shows_our_list(const Node& node) const {
  return links_->is_reachable(node) && node.own.meant && is_steady_voter(node);
}

// If the slot owners vote, their votes are in nodes.conf, and there is no list to lose.
bool Voters::peers_say_primaries_vote() const {
  if (votes_by_list() || !wants_primaries()) return false;
  bool is_told = false;
  for (const Node* n : *nodes_) {
    if (n == self_ || !links_->is_reachable(*n)) continue;
    if (n->is_redis()) {
      is_told |= n->is_replica() || n->owns_slots();
    } else if (is_slot_owner(*n) && n->own.meant) {
      if (n->own.by_list) return false;
      is_told = true;
    }
  }
  return is_told;
}

bool Voters::rules_out_unknown_list() const {
  // If all members have answered, it does not matter that some of them are unsure too.
  const bool all_agree = std::ranges::all_of(*nodes_, [&](const Node* n) {
    return !n->is_peer() || shows_our_list(*n) ||
           (links_->is_reachable(*n) && (n->is_redis() || (n->own.unsure && names_our_list(n->own))));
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
