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
#include <algorithm>

#include "node/cluster/electorate.h"
#include "node/cluster/rules.h"

namespace guccho::cluster {

namespace {

// Longer than a proposal lives (electorate.cc), and than the ticks by which it is given up are apart.
constexpr Millis kProposalsGivenUp{1500};

// What it says was said since the loss: we started or were reset then, and knew of nobody's list.
bool counts_as_we_do(const Core& c, const Node& n) {
  return reachable(c, n) && n.own.meant && is_steady_voter(c, n);
}

bool all_others_count_as_we_do(const Core& c) {
  return std::all_of(c.nodes.begin(), c.nodes.end(), [&c](const Node* n) {
    if (n == c.self || n->in_handshake()) return true;
    if (n->is_redis()) return reachable(c, *n);
    return counts_as_we_do(c, *n) || (reachable(c, *n) && n->own.unsure && names_our_list(c, n->own));
  });
}

bool no_majority_without_them(const Core& c) {
  const auto& voters = c.voters.list().voters;
  const auto steady = static_cast<size_t>(std::count_if(voters.begin(), voters.end(), [&c](const NodeId& id) {
    const Node* node = c.find(id);
    return id != c.self->id && node != nullptr && counts_as_we_do(c, *node);
  }));
  return voters.size() - steady < voters.size() / 2 + 1;
}

// Some slot owner or Redis node says so, and no slot owner says anything else.
bool primaries_vote(Core& c) {
  if (votes_by_list(c) || !wants_primaries(c)) return false;
  bool told = false;
  for (const Node* n : c.nodes) {
    if (n == c.self || !reachable(c, *n)) continue;
    if (n->is_redis()) {
      told |= n->is_replica() || n->owns_slots();
    } else if (slot_primary(*n) && n->own.meant) {
      if (n->own.by_list) return false;
      told = true;
    }
  }
  return told;
}

}  // namespace

void remember_if_harmless(Core& c) {
  const bool given_up = c.now - c.forgot_at >= kProposalsGivenUp;
  const bool harmless =
      primaries_vote(c) ||
      (given_up && (all_others_count_as_we_do(c) || (votes_by_list(c) && no_majority_without_them(c))));
  if (!harmless) return;
  c.mark(Mark::kVotesRemembered);
  c.voters.become_sure();
  c.save_own = true;
  c.changed(Urgency::kNow);
  c.notice("Nothing was decided with votes of this node that it does not know of: it votes again.");
}

bool may_be_replaced_unseen(Core& c) {
  if (!c.voters.unsure() || c.voters.list().version != 0 || c.alone_by_order) return false;
  return slot_primaries(c) < kMinVoters && c.nodes.size() >= kMinVoters;
}

}  // namespace guccho::cluster
