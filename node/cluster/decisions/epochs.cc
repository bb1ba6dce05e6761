// Epochs: the cluster's logical clock, and each primary's version of its claim on slots.
#include "node/cluster/decisions/epochs.h"

#include <fmt/core.h>

#include "node/cluster/failures/failure_detector.h"
#include "node/cluster/files/state_files.h"
#include "node/cluster/gossip/gossip.h"
#include "node/cluster/links/links.h"
#include "node/cluster/queries/move_checks.h"
#include "node/cluster/state/service_state.h"
#include "node/cluster/state/slot_owners.h"
#include "node/cluster/voters/voters.h"

namespace guccho::cluster {
namespace {

constexpr Millis kEpochRound{1000};

}  // namespace

// A new epoch would outweigh a replica that was elected without this node's knowledge, and the writes that it took.
bool EpochGrants::needs_votes() {
  const bool may_be_replaced =
      service_.started_as_primary || !nodes_->shard_peers(*self_).empty() || nodes_->successor_of(*self_) != nullptr;
  return self_->owns_slots() && may_be_replaced && move_checks_.can_confirm(*self_, *self_);
}

void EpochGrants::take_epoch(ConfigEpoch epoch) {
  acceptor_->observe_epoch(CurrentEpoch(epoch.value));
  nodes_->set_config_epoch(*self_, epoch);
  round_.reset();
  files_->must_save();
  step_->log(LogLevel::kVerbose, fmt::format("configEpoch collision with another node: ours is {} now", epoch.value));
}

bool EpochGrants::grant_epoch(const Node& primary, const bus::Claim& claim) {
  return files_->can_save() && voters_->is_voter(*self_) && !voters_->is_unsure() &&
         !acceptor_->agree(Proposal::of_epoch(primary, claim));
}

void EpochGrants::count_grants() {
  const bus::Claim& claim = round_->subject();
  if (!self_->is_primary() || self_->config_epoch != claim.kept_epoch || move_checks_.is_moving() ||
      !files_->can_save()) {
    return round_.reset();
  }
  if (!round_->is_won(grant_epoch(*self_, claim))) return;
  step_->mark(Mark::kEpochGranted);
  take_epoch(claim.epoch);
  gossip_->broadcast_pong();
}

void EpochGrants::ask_for_epoch() {
  if (round_ && now() < round_->ask_at()) return;
  // Several primaries with one epoch ask for different ones.
  const auto before = std::ranges::count_if(*nodes_, [&](const Node* n) {
    return n->is_primary() && n->config_epoch == self_->config_epoch && n->id < self_->id;
  });
  const bus::Claim claim{.from = self_->id,
                         .to = self_->id,
                         .epoch = ConfigEpoch(acceptor_->current_epoch().value + 1 + static_cast<uint64_t>(before)),
                         .kept_epoch = self_->config_epoch,
                         .kept = slots_.of(*self_)->ranges()};
  if (!move_checks_.obstacle_to_claim(claim).empty()) return;
  round_.emplace(static_cast<const Context&>(*this), claim, now() + failures_->repeat_period(kEpochRound));
  for (const Node* n : *nodes_) {
    if (n != self_ && voters_->is_voter(*n)) links_->send_claim(*n, bus::ClaimBody::Step::kAskEpoch, claim);
  }
  count_grants();
}

void EpochGrants::observe_epochs(const Node& sender, const bus::Header& h) {
  if (h.current_epoch > acceptor_->current_epoch()) {
    acceptor_->observe_epoch(h.current_epoch);
    // Nothing depends on it until we vote or ask for votes, and that saves it.
    files_->save_later();
    step_->changed(Urgency::kTick);
  }
  // A replaced primary tells its successor's epoch, which must lend no weight to the slots that we still list for it.
  if (h.config_epoch > sender.config_epoch && !(h.primary && sender.owns_slots())) {
    nodes_->set_config_epoch(sender, h.config_epoch);
    files_->note_news();
  }
}

// Two primaries with one config epoch could both claim a slot and nobody could tell who is right. The one with the
// smaller name takes a new epoch; all see the same pair, so exactly one moves.
void EpochGrants::resolve_collision(const Node& sender, ConfigEpoch epoch) {
  if (!sender.is_primary() || !self_->is_primary() || epoch != self_->config_epoch) return;
  if (sender.id <= self_->id || !files_->can_save() || move_checks_.is_moving()) return;
  if (needs_votes()) return ask_for_epoch();
  // All new nodes have epoch 0. If each took the next one, they would collide again once for each node.
  const bool is_one_of_many = gossip_->is_flat() && !self_->owns_slots();
  take_epoch(
      ConfigEpoch(acceptor_->current_epoch().value + 1 + (is_one_of_many ? step_->rng.below(4 * nodes_->size()) : 0)));
}

void EpochGrants::on_epoch_request(const Node& sender, const bus::Claim& claim) {
  const bool granted = claim.to == sender.id && grant_epoch(sender, claim);
  links_->send_claim(sender, granted ? bus::ClaimBody::Step::kGranted : bus::ClaimBody::Step::kNews, claim);
}

void EpochGrants::on_epoch_granted(const Node& sender, const bus::Message& m) {
  if (!round_ || round_->subject() != std::get<bus::ClaimBody>(m.body).claim) return;
  round_->note_answer(sender, m);
  count_grants();
}

void EpochGrants::cancel_round() {
  round_.reset();
}

}  // namespace guccho::cluster
