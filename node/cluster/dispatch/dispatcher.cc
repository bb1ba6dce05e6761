// Runs one step: handles the event, does any work that has become due, publishes the view, and saves the files.
#include "node/cluster/dispatch/dispatcher.h"

#include "node/cluster/acceptor/acceptor.h"
#include "node/cluster/availability/availability.h"
#include "node/cluster/copy/local_copy.h"
#include "node/cluster/election/election.h"
#include "node/cluster/failover/manual_failover.h"
#include "node/cluster/failures/failure_detector.h"
#include "node/cluster/files/state_files.h"
#include "node/cluster/gossip/gossip.h"
#include "node/cluster/in_sync/in_sync_replicas.h"
#include "node/cluster/incarnations/incarnations.h"
#include "node/cluster/leases/leases.h"
#include "node/cluster/leftovers/leftovers.h"
#include "node/cluster/links/links.h"
#include "node/cluster/membership/membership.h"
#include "node/cluster/moves/slot_moves.h"
#include "node/cluster/orders/guarded_orders.h"
#include "node/cluster/ownership/slot_ownership.h"
#include "node/cluster/recovery/recovery.h"
#include "node/cluster/reelection/reelection.h"
#include "node/cluster/roles/roles.h"
#include "node/cluster/step_down/step_down.h"
#include "node/cluster/voters/voters.h"

namespace guccho::cluster {
namespace {

// Passes the event to the one receiver that has a handler for it.
// clang-format off: version 19 misreads the `requires` inside the braces.
template <class Kind, class... Receivers>
void deliver(const Kind& event, Receivers&... receivers) {
  static_assert((int{requires { receivers.on_event(event); }} + ...) == 1);
  const auto offer = [&event](auto& receiver) {
    if constexpr (requires { receiver.on_event(event); }) receiver.on_event(event);
  };
  (offer(receivers), ...);
}
// clang-format on

}  // namespace

void Dispatcher::restore(const PersistedData& stored) {
  files_->restore(stored);
  voters_->restore(stored);
  acceptor_->restore(stored);
  slots_->restore(stored);
  moves_->restore(stored);
  leftovers_->restore(stored);
  copy_->restore(stored);
  in_sync_->restore(stored);
  views_.build();
}

void Dispatcher::start() {
  step_->started = now();
  availability_->start();
  slots_->note_start();
  failures_->start();
  copy_->start();
  moves_->start();
  voters_->start();
  membership_->announce_self();
  leftovers_->withdraw_stale_proofs();
}

void Dispatcher::reconfigure(Config& config, const Config& next) {
  const auto address_in = [](const Announce& a) { return Address{a.ip, a.tcp_port, a.tls_port, a.bus_port}; };
  const bool has_moved = address_in(config.announce) != address_in(next.announce);
  config = next;
  nodes_->touch_all();
  membership_->announce_self();
  if (!has_moved) return;
  // This node's address has changed. Ping all peers now, since they learn the new address only from a PING. Otherwise a
  // peer could probe the old client port, find the port closed, and cause a failover although this node is healthy.
  for (const Node* n : *nodes_) {
    if (n->is_peer()) gossip_->push_news(*n);
  }
}

// Does the periodic work for each peer. Most ticks have nothing to do, so a peer is visited only at the time that a
// protocol asked for, or after NodeTable::touch().
void Dispatcher::visit_peers() {
  std::vector<const Node*> expired;
  nodes_->visit_due([&](const Node& n) {
    if (&n == self_) return Instant::max();
    if (membership_->has_handshake_expired(n)) {
      expired.push_back(&n);
      return Instant::max();
    }
    gossip_->update_watch(n);
    links_->maintain(n);
    failures_->visit(n);
    membership_->repeat_meet(n);
    gossip_->ping_if_due(n);
    return std::min(
        {membership_->next_visit(n), links_->next_visit(n), gossip_->next_visit(n), failures_->plan_next_visit(n)});
  });
  for (const Node* n : expired) membership_->give_up_handshake(*n);
}

void Dispatcher::on_event(const Tick&) {
  availability_->note_tick();
  gossip_->tick();
  gossip_->ping_at_random();
  visit_peers();
  manual_failover_->tick();
  recovery_->tick();
  voters_->tick();
  slots_->release_unclaimed();
  leftovers_->tick();
  moves_->tick();
  acceptor_->drop_outdated();
  availability_->review_shard_wait();
  if (now() - reminded_at_ >= config_.node_timeout) {
    reminded_at_ = now();
    reelection_->tell_of_failed_candidates();
    in_sync_->ask_for_missed_set();
    in_sync_->ask_for_lost_sets();
  }
  roles_->tick();
}

void Dispatcher::on_event(const LinkEstablished& e) {
  step_down_->on_event(e);
  links_->on_event(e);
}

void Dispatcher::on_event(const LinkFailed& e) {
  step_down_->on_event(e);
  links_->on_event(e);
}

void Dispatcher::on_event(const DatasetLoaded& e) {
  copy_->on_event(e);
  if (self_->is_primary()) recovery_->on_loaded(e);
  leftovers_->on_event(e);
}

void Dispatcher::on_event(const DatasetStatus& e) {
  copy_->on_event(e);
  leftovers_->on_event(e);
}

void Dispatcher::on_event(const ReplicationStatus& e) {
  copy_->on_event(e);
  manual_failover_->on_event(e);
}

// A replica that drops its data cancels its election. Votes that are still in transit must not count: they were given
// while the replica had the data, and would now promote an empty node.
void Dispatcher::on_event(const DataDropped& e) {
  if (self_->is_primary()) return;
  copy_->on_event(e);
  election_->cancel();
  if (manual_failover_->is_standing()) manual_failover_->end();
}

template <class Kind>
void Dispatcher::on_event(const Kind& e) {
  deliver(e, *files_, *links_, *gossip_, *step_down_, *moves_, *copy_, *availability_, *in_sync_);
}

void Dispatcher::review() {
  in_sync_->review_mode();
  incarnations_->review();
  recovery_->review();
  membership_->review();
  moves_->review();
  step_down_->review_probes();
  copy_->review_outdated();
  step_down_->review();
  election_->review_early_requests();
  election_->review();
  reelection_->review();
  availability_->review_presence();
  leftovers_->review();
  copy_->review_root();
  in_sync_->review();
  orders_->review();
  leases_->review();
  gossip_->send_news();
}

void Dispatcher::run_step(const Event& event, Config& config) {
  files_->begin_step();
  if (!step_->started) start();
  failures_->begin_step();
  std::visit(
      [&]<class Kind>(const Kind& e) {
        if constexpr (std::is_same_v<Kind, ConfigChanged>) {
          reconfigure(config, e.config);
        } else if constexpr (!std::is_same_v<Kind, LinkAccepted>) {
          on_event(e);
        }
      },
      event);
  review();
  const bool is_tick = std::holds_alternative<Tick>(event);
  if (is_tick || step_->changes.urgency() >= Urgency::kSoon) availability_->update();
  views_.publish_if_due(is_tick);
  leases_->publish();
  files_->end_step();
  incarnations_->check();
  recovery_->check();
  in_sync_->check();
}

void Dispatcher::audit() const {
  nodes_->audit();
  membership_->audit();
  links_->audit();
  failures_->audit();
  voters_->audit();
  acceptor_->audit();
  election_->audit();
  manual_failover_->audit();
  slots_->audit();
  moves_->audit();
  leftovers_->audit();
}

}  // namespace guccho::cluster
