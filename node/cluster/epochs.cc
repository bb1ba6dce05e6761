// Epochs: the cluster's logical clock, and each primary's version of its claim on slots.
#include <fmt/core.h>

#include <algorithm>

#include "node/cluster/rules.h"

namespace guccho::cluster {
namespace {

constexpr Millis kEpochRound{1000};

// A new epoch would outweigh a replica that was elected without this node's knowledge, and the writes that it took.
bool needs_votes(Core& c) {
  const bool may_be_replaced = c.started_as_primary || !shard_peers(c, *c.self).empty() || successor_of(c, *c.self) != nullptr;
  return c.self->owns_slots() && may_be_replaced && can_confirm(c, *c.self, *c.self);
}

void take_epoch(Core& c, ConfigEpoch epoch) {
  c.epochs.observe(CurrentEpoch(epoch.value));
  c.self->config_epoch = epoch;
  c.epoch_round.reset();
  c.must_save();
  c.log(LogLevel::kVerbose, fmt::format("configEpoch collision with another node: ours is {} now", epoch.value));
}

// Each later election in that shard has a greater epoch.
bool grant_epoch(Core& c, Node& primary, const bus::Claim& claim) {
  if (!c.can_save() || !is_voter(c, *c.self) || c.voters.unsure()) return false;
  if (is_replaced(c, primary, claim) || possible_winner(c, claim) != nullptr) return false;
  if (c.epochs.abstain_up_to(CurrentEpoch(claim.epoch.value))) c.save_now();
  return true;
}

void count_grants(Core& c) {
  const ClaimRound& round = *c.epoch_round;
  if (!c.self->is_primary() || c.self->config_epoch != round.claim.kept_epoch || is_moving(c) || !c.can_save()) {
    return c.epoch_round.reset();
  }
  if (!is_majority(c, round, round.accepted, grant_epoch(c, *c.self, round.claim))) return;
  c.mark(Mark::kEpochGranted);
  take_epoch(c, round.claim.epoch);
  broadcast_pong(c);
}

void ask_for_epoch(Core& c) {
  if (c.epoch_round && c.now < c.epoch_round->ask_at) return;
  // Several primaries with one epoch ask for different ones.
  const auto before = std::ranges::count_if(c.nodes, [&c](const Node* n) {
    return n->is_primary() && n->config_epoch == c.self->config_epoch && n->id < c.self->id;
  });
  const bus::Claim claim{.from = c.self->id,
                         .to = c.self->id,
                         .epoch = ConfigEpoch(c.epochs.current().value + 1 + static_cast<uint64_t>(before)),
                         .kept_epoch = c.self->config_epoch,
                         .kept = c.slots.of(*c.self)->ranges()};
  if (!obstacle_to_claim(c, claim).empty()) return;
  c.epoch_round = ClaimRound{.claim = claim, .ask_at = c.now + repeat_period(c, kEpochRound)};
  for (Node* n : c.nodes) {
    if (n != c.self && is_voter(c, *n)) send_claim_message(c, *n, bus::ClaimBody::Step::kAskEpoch, claim);
  }
  count_grants(c);
}

}  // namespace

bool is_moving(const Core& c) {
  return c.moves.arrival.offered || claim_about(c, c.self->id) != nullptr;
}

void observe_epochs(Core& c, Node& sender, const bus::Header& h) {
  if (h.current_epoch > c.epochs.current()) {
    c.epochs.observe(h.current_epoch);
    // Nothing depends on it until we vote or ask for votes, and that saves it.
    c.save_later = true;
    c.changed(Urgency::kTick);
  }
  // A replaced primary tells its successor's epoch, which must lend no weight to the slots that we still list for it.
  if (h.config_epoch > sender.config_epoch && !(h.primary && sender.owns_slots())) {
    sender.config_epoch = h.config_epoch;
    c.learned();
  }
}

// Two primaries with one config epoch could both claim a slot and nobody could tell who is right. The one with the
// smaller name takes a new epoch; all see the same pair, so exactly one moves.
void resolve_collision(Core& c, Node& sender, ConfigEpoch epoch) {
  if (!sender.is_primary() || !c.self->is_primary() || epoch != c.self->config_epoch) return;
  if (sender.id <= c.self->id || !c.can_save() || is_moving(c)) return;
  if (needs_votes(c)) return ask_for_epoch(c);
  // All new nodes have epoch 0. If each took the next one, they would collide again once for each node.
  const bool is_one_of_many = c.flat.is_on && !c.self->owns_slots();
  take_epoch(c, ConfigEpoch(c.epochs.current().value + 1 + (is_one_of_many ? c.rng.below(4 * c.nodes.size()) : 0)));
}

void on_epoch_request(Core& c, Node& sender, const bus::Claim& claim) {
  const bool granted = claim.to == sender.id && grant_epoch(c, sender, claim);
  send_claim_message(c, sender, granted ? bus::ClaimBody::Step::kGranted : bus::ClaimBody::Step::kNews, claim);
}

void on_epoch_granted(Core& c, const Node& sender, const bus::Message& m) {
  if (!c.epoch_round || c.epoch_round->claim != std::get<bus::ClaimBody>(m.body).claim) return;
  note_answer(c, *c.epoch_round, sender, m);
  count_grants(c);
}

bool bump_epoch_without_consensus(Core& c) {
  uint64_t greatest = c.epochs.current().value;
  for (const Node* n : c.nodes) greatest = std::max(greatest, n->config_epoch.value);
  const uint64_t mine = c.self->config_epoch.value;
  if (mine != 0 && mine == greatest) return false;
  c.epochs.observe(CurrentEpoch(greatest + 1));
  c.self->config_epoch = ConfigEpoch(c.epochs.current().value);
  c.must_save();
  c.notice(fmt::format("New configEpoch set to {}", c.self->config_epoch.value));
  return true;
}

}  // namespace guccho::cluster
