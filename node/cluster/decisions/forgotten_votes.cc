// A voter that lost its memory: its own file beside nodes.conf is gone, or it was reset and met its cluster again under
// its old name. It may have helped to decide a voter list that it does not know any more; by an older one it must not
// vote, promise or accept, and nobody may count on its reach.
//
// It takes part again once it is proved that nothing was decided with its help that it has not been told. A successor
// of a list takes the acceptance of a majority of its voters, and each of them says so in its messages from then on. So
// it is enough to hear, since the loss, from so many other voters that no majority is left without them, that they
// count by the very list that we hold and accepted no successor; or from every other member, of whom some may have
// forgotten as much. What we had answered to a proposal that is still under way must count no more either: it is waited
// for until that was given up.
//
// Where slot-owning primaries vote there is less to forget: their votes are in nodes.conf.
#include "node/cluster/decisions/forgotten_votes.h"

#include "node/cluster/files/state_files.h"
#include "node/cluster/links/links.h"
#include "node/cluster/quorum/voters.h"
#include "node/cluster/state/voter_register.h"

namespace guccho::cluster {
namespace {

// Longer than a proposal lives (electorate.cc), and than the ticks by which it is given up are apart.
constexpr Millis kProposalsGivenUp{1500};

}  // namespace

// What it says was said since the loss: we started or were reset then, and knew of nobody's list.
bool ForgottenVotes::counts_as_we_do(const Node& n) const {
  return links_->is_reachable(n) && n.own.meant && voters_.is_steady_voter(n);
}

bool ForgottenVotes::all_others_count_as_we_do() const {
  return std::all_of(nodes_->begin(), nodes_->end(), [&](const Node* n) {
    if (n == self_ || n->in_handshake()) return true;
    if (n->is_redis()) return links_->is_reachable(*n);
    return counts_as_we_do(*n) || (links_->is_reachable(*n) && n->own.unsure && voters_.names_our_list(n->own));
  });
}

bool ForgottenVotes::no_majority_without_them() const {
  const auto& voters = electorate_.list().voters;
  const auto steady = static_cast<size_t>(std::count_if(voters.begin(), voters.end(), [&](const NodeId& id) {
    const Node* node = nodes_->find(id);
    return id != self_->id && node != nullptr && counts_as_we_do(*node);
  }));
  return voters.size() - steady < voters.size() / 2 + 1;
}

// Some slot owner or Redis node says so, and no slot owner says anything else.
bool ForgottenVotes::primaries_vote() {
  if (voters_.votes_by_list() || !voters_.wants_primaries()) return false;
  bool told = false;
  for (const Node* n : *nodes_) {
    if (n == self_ || !links_->is_reachable(*n)) continue;
    if (n->is_redis()) {
      told |= n->is_replica() || n->owns_slots();
    } else if (is_slot_owner(*n) && n->own.meant) {
      if (n->own.by_list) return false;
      told = true;
    }
  }
  return told;
}

void ForgottenVotes::remember_if_harmless() {
  const bool given_up = now() - lists_.forgot_at >= kProposalsGivenUp;
  const bool harmless =
      primaries_vote() ||
      (given_up && (all_others_count_as_we_do() || (voters_.votes_by_list() && no_majority_without_them())));
  if (!harmless) return;
  step_->mark(Mark::kVotesRemembered);
  electorate_.become_sure();
  files_->save_state_file();
  step_->changed(Urgency::kNow);
  step_->notice("Nothing was decided with votes of this node that it does not know of: it votes again.");
}

}  // namespace guccho::cluster
