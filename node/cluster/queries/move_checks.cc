// These checks only spare a round that would fail. The acceptor guards the move itself.
#include "node/cluster/queries/move_checks.h"

#include <fmt/core.h>

#include "node/cluster/acceptor/acceptor.h"
#include "node/cluster/acceptor/round.h"
#include "node/cluster/copy/local_copy.h"
#include "node/cluster/links/links.h"
#include "node/cluster/persisted.h"
#include "node/cluster/state/move_state.h"
#include "node/cluster/voters/voters.h"

namespace guccho::cluster {

bool MoveChecks::can_confirm(const Node& from, const Node& to) const {
  return std::ranges::none_of(*nodes_, [&](const Node* n) {
    return n->version.lacks_claims() && (voters_->is_voter(*n) || n == &to || n->primary == &from || n->primary == &to);
  });
}

std::string MoveChecks::obstacle_to_claim(const bus::Claim& claim) const {
  if (const std::optional<NodeId> candidate = acceptor_->possible_winner(claim)) {
    return fmt::format("Replica {} may have been elected, and has not told the outcome", candidate->view());
  }
  Round trial(*this);
  for (const Node* n : *nodes_) {
    if (n != self_ && links_->is_reachable(*n)) trial.add_acceptance(n->id);
  }
  return trial.is_won(true) ? "" : "This node does not reach a majority of the voters";
}

bool MoveChecks::has_moved_shard_to(const Node& target) const {
  const Node& former = self_->shard_primary();
  if (former.owns_slots()) return false;
  SlotSet kept = copy_->non_empty();
  if (&former != self_) {
    const auto goes_to_target = [&](const auto& move) { return move.second == target.id; };
    if (std::ranges::any_of(moves_.of_primary.migrating, goes_to_target)) return true;
    return has_announced_move(former, target) &&
           (links_->is_reachable(former) || (kept -= moves_.of_primary.useless).empty());
  }
  if (!copy_->is_loaded()) return target_of_move() == target.id;
  if (moves_.leaving.peer == target.id && !can_confirm(*self_, target)) kept -= moves_.leaving.slots;
  return (kept -= own_.leftovers).empty();
}

bool MoveChecks::is_moving() const {
  return moves_.arrival.offered || acceptor_->claim_about(self_->id) != nullptr;
}

// The target of the move that this primary runs, or a null ID.
NodeId MoveChecks::target_of_move() const {
  const auto claim = std::ranges::find(acceptor_->claims(), self_->id, &bus::Claim::from);
  return claim != acceptor_->claims().end() ? claim->to : moves_.leaving.peer;
}

}  // namespace guccho::cluster
