// Learns the peers' epochs, and gives this primary a new config epoch.
#include <fmt/core.h>

#include "node/cluster/availability/availability.h"
#include "node/cluster/failures/failure_detector.h"
#include "node/cluster/files/state_files.h"
#include "node/cluster/gossip/gossip.h"
#include "node/cluster/links/links.h"
#include "node/cluster/moves/slot_moves.h"
#include "node/cluster/ownership/slot_ownership.h"
#include "node/cluster/voters/voters.h"

namespace guccho::cluster {
namespace {

constexpr Millis kEpochRound{1000};

}

void SlotOwnership::observe_epochs(const Node& sender, const bus::Header& h) {
  if (h.current_epoch > acceptor_->current_epoch()) {
    acceptor_->observe_epoch(h.current_epoch);
    files_->save_later();  // No hurry: this node saves the epoch anyway before it votes or asks for votes.
    step_->changed(Urgency::kTick);
  }
  // Record the sender's epoch, with one exception: the sender now says that it is a replica, but still has slots in our
  // table. A replica reports its primary's epoch, which would make those outdated slots look current.
  if (h.config_epoch > sender.config_epoch && !(h.primary && sender.owns_slots())) {
    nodes_->set_config_epoch(sender, h.config_epoch);
    files_->note_news();
  }
}

void SlotOwnership::take_epoch(ConfigEpoch epoch) {
  acceptor_->observe_epoch(CurrentEpoch(epoch.value));
  nodes_->set_config_epoch(*self_, epoch);
  files_->must_save();
}

bool SlotOwnership::has_greatest_epoch() const {
  return self_->config_epoch.value != 0 && self_->config_epoch == greatest_epoch();
}

bool SlotOwnership::bump_epoch() {
  if (has_greatest_epoch()) return false;
  take_epoch(ConfigEpoch(greatest_epoch().value + 1));
  step_->notice(fmt::format("New configEpoch set to {}", self_->config_epoch.value));
  return true;
}

ConfigEpoch SlotOwnership::greatest_epoch() const {
  ConfigEpoch greatest(acceptor_->current_epoch().value);
  for (const Node* n : *nodes_) greatest = std::max(greatest, n->config_epoch);
  return greatest;
}

void SlotOwnership::outbid_all(uint64_t lead) {
  const uint64_t current = acceptor_->current_epoch().value;
  uint64_t others = current - (current == self_->config_epoch.value ? 1 : 0);
  for (const Node* n : *nodes_) {
    if (n != self_) others = std::max(others, n->config_epoch.value);
  }
  files_->must_save();
  if (lead == 0 && self_->config_epoch.value > others) return;
  take_epoch(ConfigEpoch(std::max(current, others) + 1 + lead));
  step_->notice(fmt::format("New configEpoch set to {}", self_->config_epoch.value));
}

Answer SlotOwnership::handle(const request::SetConfigEpoch& r) {
  if (nodes_->size() > 1)
    return refuse(Refusal::Kind::kEpochFixed,
                  "ERR The user can assign a config epoch only when the node does not know any other node.");
  if (self_->config_epoch.value != 0)
    return refuse(Refusal::Kind::kEpochFixed, "ERR Node config epoch is already non-zero");
  take_epoch(r.epoch);
  return "OK";
}

Answer SlotOwnership::handle(const request::BumpEpoch&) {
  if (moves_->has_open_claim()) return refuse(Refusal::Kind::kUndecided, "TRYAGAIN A move of slots is being decided");
  const bool is_bumped = bump_epoch();
  return fmt::format("{} {}", is_bumped ? "BUMPED" : "STILL", self_->config_epoch.value);
}

bus::Claim SlotOwnership::claim_for_epoch(ConfigEpoch epoch) const {
  return {.from = self_->id,
          .to = self_->id,
          .epoch = epoch,
          .kept_epoch = self_->config_epoch,
          .kept = of(*self_)->ranges()};
}

// True if this primary must ask the voters before it takes a new epoch. One of its replicas may have won an election
// that this primary has not heard of. With a greater epoch, this primary would take the slots back, and the writes that
// the replica has accepted since would be lost.
bool SlotOwnership::needs_votes_for_epoch() const {
  const bool may_be_replaced = availability_->started_as_primary() || !nodes_->shard_peers(*self_).empty() ||
                               nodes_->successor_of(*self_) != nullptr;
  return self_->owns_slots() && may_be_replaced && moves_->can_confirm(*self_, *self_);
}

void SlotOwnership::end_collision(ConfigEpoch epoch) {
  take_epoch(epoch);
  epoch_round_.reset();
  step_->log(LogLevel::kVerbose, fmt::format("configEpoch collision with another node: ours is {} now", epoch.value));
}

// If this primary and the sender have the same epoch, the one with the smaller ID gets a new epoch. Otherwise both
// could announce the same slot, and neither would win.
void SlotOwnership::resolve_collision(const Node& sender, ConfigEpoch epoch) {
  if (!sender.is_primary() || !self_->is_primary() || epoch != self_->config_epoch) return;
  if (sender.id <= self_->id || !files_->can_save() || moves_->has_open_claim()) return;
  if (needs_votes_for_epoch()) return ask_for_epoch();
  // In a large cluster, a node without slots skips a random number of epochs. All new nodes start with epoch 0, and
  // would otherwise collide again and again.
  const uint64_t spread = gossip_->is_flat() && !self_->owns_slots() ? step_->rng.below(4 * nodes_->size()) : 0;
  end_collision(ConfigEpoch(acceptor_->current_epoch().value + 1 + spread));
}

void SlotOwnership::ask_for_epoch() {
  if (epoch_round_ && now() < epoch_round_->ask_at()) return;
  // Skip one epoch for each colliding primary with a smaller ID, so that each primary asks for a different epoch.
  const auto ahead = std::ranges::count_if(*nodes_, [&](const Node* n) {
    return n->is_primary() && n->config_epoch == self_->config_epoch && n->id < self_->id;
  });
  const bus::Claim claim =
      claim_for_epoch(ConfigEpoch(acceptor_->current_epoch().value + 1 + static_cast<uint64_t>(ahead)));
  if (!moves_->check_voters(claim)) return;
  epoch_round_ = Round(*this, claim, now() + failures_->repeat_period(kEpochRound));
  for (const Node* n : *nodes_) {
    if (n != self_ && voters_->is_voter(*n)) links_->send_claim(*n, bus::ClaimBody::Step::kAskEpoch, claim);
  }
  count_grants();
}

bool SlotOwnership::grant_epoch(const Node& primary, const bus::Claim& claim) {
  const bool has_a_say = voters_->is_voter(*self_) || self_->primary == &primary;
  return files_->can_save() && has_a_say && !voters_->is_unsure() &&
         !acceptor_->agree(Proposal::of_epoch(primary, claim));
}

void SlotOwnership::count_grants() {
  const bus::Claim& claim = epoch_round_->subject();
  if (!self_->is_primary() || self_->config_epoch != claim.kept_epoch || moves_->has_open_claim() ||
      !files_->can_save())
    return epoch_round_.reset();
  if (!epoch_round_->is_won(grant_epoch(*self_, claim))) return;
  step_->mark(Mark::kEpochGranted);
  end_collision(claim.epoch);
  gossip_->broadcast_pong();
}

void SlotOwnership::take_granted_epoch(ConfigEpoch epoch) {
  take_epoch(epoch);
  step_->notice(fmt::format("New configEpoch set to {}", epoch.value));
  gossip_->broadcast_pong();
}

void SlotOwnership::on_epoch_request(const Node& sender, const bus::Claim& claim) {
  const bool is_granted = claim.to == sender.id && grant_epoch(sender, claim);
  links_->send_claim(sender, is_granted ? bus::ClaimBody::Step::kGranted : bus::ClaimBody::Step::kNews, claim);
}

void SlotOwnership::on_epoch_granted(const Node& sender, const bus::Message& m) {
  if (!epoch_round_ || epoch_round_->subject() != std::get<bus::ClaimBody>(m.body).claim) return;
  epoch_round_->note_answer(sender, m);
  count_grants();
}

}  // namespace guccho::cluster
