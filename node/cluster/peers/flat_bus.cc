// In a large cluster, regular heartbeats pass only within a shard and with the voters. A node tells all others when its
// own facts change, and digests show whether it has missed such news. See docs/internals/flat-bus.md.
#include "node/cluster/peers/flat_bus.h"

#include "node/cluster/failures/failure_detector.h"
#include "node/cluster/links/links.h"
#include "node/cluster/membership/membership.h"
#include "node/cluster/messages/digests.h"
#include "node/cluster/messages/heartbeat.h"
#include "node/cluster/persisted.h"
#include "node/cluster/queries/bus_timing.h"
#include "node/cluster/quorum/acceptor.h"
#include "node/cluster/quorum/voter_choice.h"
#include "node/cluster/quorum/voter_list.h"
#include "node/cluster/quorum/voters.h"
#include "node/cluster/state/bus_state.h"
#include "node/cluster/state/local_data.h"
#include "node/cluster/state/move_state.h"
#include "node/cluster/state/slot_owners.h"
#include "node/cluster/state/voter_register.h"

namespace guccho::cluster {
namespace {

constexpr Millis kTimePerSweptNode{20};
constexpr Millis kLongestForming{120'000};  // from the first slots on

}  // namespace

// Each of these waits for the word of nodes that may be neither voters nor in this shard.
bool FlatBus::has_unusual_work() {
  const MoveState& m = moves_;
  const bool moves_slots = !m.migrating.empty() || !m.importing.empty() || !m.leaving.slots.empty() ||
                           !m.receiving.slots.empty() || !own_.arrival.from.is_null() || !acceptor_.claims().empty();
  const bool is_joining = lists_.rival.heard && now() - *lists_.rival.heard < kRivalForgotten;
  const bool lacks_voters = slots_.assigned() == kSlotCount && voters_.no_automatic_failover();
  const bool doubts_voters = electorate_.unsure() || lacks_voters || is_joining || !acceptor_.votes().empty();
  // After each move, some nodes hear the old owner a moment before the new one.
  const bool misses_owner = std::ranges::any_of(
      slots_.unclaimed(), [&](const auto& slot) { return now() - slot.second.since > failures_->timeout(); });
  return moves_slots || doubts_voters || !data_.loaded || data_.awaiting.active || misses_owner || !m.spare.empty();
}

// Pings all nodes, since this node does not know whose news it has missed.
void FlatBus::sweep() {
  if (now() < next_sweep_) return;
  next_sweep_ =
      now() + std::max({2 * config_.node_timeout, failures_->timeout() / 2, kTimePerSweptNode * std::ssize(*nodes_)});
  step_->log(LogLevel::kVerbose, "This node may have missed news: asking all nodes.");
  for (const Node* n : *nodes_) {
    if (n != self_ && !n->is_watched && !failures_->awaited_since(*n)) heartbeats_.send_ping(*n);
  }
}

// Both nodes get the same news within a node timeout, and make their digests with their next views.
void FlatBus::compare_state(const Node& voter) {
  if (!voter.digests || voter.digests->state == bus_.digests.state) return voter.differs_since.reset();
  if (!voter.differs_since) voter.differs_since = now();
  if (now() - *voter.differs_since > failures_->timeout() + config_.view_refresh + nodes_->pace()) sweep();
}

bool FlatBus::has_formed() {
  const auto has_role = [](const Node* n) { return !n->is_primary() || n->owns_slots(); };
  const bool will_choose = has_place(*self_) && !config_.classic_voters && voters_.voter_count() > kMostClassicVoters;
  return slots_.assigned() == kSlotCount && !will_choose && !electorate_.list().joint &&
         std::ranges::all_of(*nodes_, has_role);
}

// While a cluster forms, each node connects to all others and tells them each change, and all primaries vote.
void FlatBus::review_forming() {
  if (timing_.is_very_large() && slots_.assigned() == 0) {
    bus_.forming_until = now() + kLongestForming;
  } else if (bus_.forming_until && (now() >= *bus_.forming_until || !timing_.is_very_large() || has_formed())) {
    bus_.forming_until.reset();
    nodes_->touch_all();
  }
}

void FlatBus::tick() {
  review_forming();
  if (!bus_.is_flat) return;
  if (std::exchange(bus_.is_quiet, !has_unusual_work()) && !bus_.is_quiet) nodes_->touch_all();
  if (bus_.announced != digests_.hash_of_own_facts()) heartbeats_.broadcast_pong();
  if (slots_.assigned() < kSlotCount) sweep();
}

void FlatBus::on_flat_heartbeat(const Node& sender, const bus::Message& m) {
  const std::optional<bus::Digests>& told = std::get<bus::PingBody>(m.body).extensions.digests;
  if (std::exchange(sender.digests, told) && !told) nodes_->touch(sender);
  if (!bus_.is_flat) return;
  if (told) membership_->on_digests(sender);
  links_->end_pause(sender);
  // The sender checks its link to this node, and the link in the other direction may share that one's fate.
  const bool is_unchecked =
      !failures_->awaited_since(sender) && now() - failures_->last_ping_at(sender) > failures_->timeout();
  if (m.header.type == bus::MessageType::kPing && !sender.is_watched && is_unchecked) heartbeats_.send_ping(sender);
  voters_.is_voter(sender) ? compare_state(sender) : sender.differs_since.reset();
}

}  // namespace guccho::cluster
