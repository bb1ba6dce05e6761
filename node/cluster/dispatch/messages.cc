// Passes each part of a bus message to its protocol.
#include "node/cluster/acceptor/acceptor.h"
#include "node/cluster/availability/availability.h"
#include "node/cluster/copy/local_copy.h"
#include "node/cluster/dispatch/dispatcher.h"
#include "node/cluster/election/election.h"
#include "node/cluster/failover/manual_failover.h"
#include "node/cluster/failures/failure_detector.h"
#include "node/cluster/gossip/gossip.h"
#include "node/cluster/in_sync/in_sync_replicas.h"
#include "node/cluster/incarnations/incarnations.h"
#include "node/cluster/leases/leases.h"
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

const Node* Dispatcher::find_peer(const NodeId& id) const {
  const Node* node = nodes_->find(id);
  return node != nullptr && node->is_peer() ? node : nullptr;
}

void Dispatcher::on_event(const MessageReceived& e) {
  using enum bus::MessageType;
  const bus::Header& h = e.message->header;
  if (const auto type = static_cast<size_t>(h.type); type < step_->stats.received.size()) ++step_->stats.received[type];
  step_->changed(Urgency::kRefresh);
  const Node* sender = find_peer(h.sender);
  if (!membership_->admits_release(sender, h)) return;
  if (sender != nullptr && !incarnations_->admits_process(*sender, e)) return;
  const bool is_inbound = sender != nullptr && e.link != links_->link_of(*sender);
  if (is_inbound) failures_->note_inbound(*sender);
  if (h.type == kPing || h.type == kPong || h.type == kMeet) return on_heartbeat(e);
  if (sender == nullptr) return step_->count("guccho_cluster_bus_unknown_sender_total");
  if (h.type == kAlive) {
    failures_->on_sign_of_life(*sender);
    return links_->renew(*sender);
  }
  if (is_inbound) failures_->on_other_message(*sender, e.link);
  slots_->on_other_message(*sender, h);
  on_header(*sender, h);
  on_body(*sender, *e.message);
}

void Dispatcher::on_header(const Node& sender, const bus::Header& h) {
  failures_->on_header(sender, h);
  membership_->on_header(sender, h);
  slots_->observe_epochs(sender, h);
  manual_failover_->on_header(sender, h);
}

void Dispatcher::on_heartbeat(const MessageReceived& e) {
  using enum bus::MessageType;
  if (!membership_->admits_heartbeat(e)) return;
  const bus::Header& h = e.message->header;
  const auto& body = std::get<bus::PingBody>(e.message->body);
  const Node* sender = find_peer(h.sender);
  const bool is_first_answer = sender != nullptr && !failures_->has_answered(*sender) && h.type == kPong;
  if (sender != nullptr) on_heartbeat_of_peer(*sender, e);
  // Accept gossip from an unknown node only in a MEET, since an administrator ordered that MEET. This must follow
  // on_heartbeat_of_peer(), which learns which nodes the sender has forgotten (CLUSTER FORGET). In the reverse order,
  // the gossip could add a node that the same message declares forgotten.
  if (sender != nullptr || h.type == kMeet) on_entries(sender, body.gossip);
  if (sender != nullptr) gossip_->on_heartbeat(*sender, *e.message);
  // If this is the first answer from this node's primary, ping the primary again at once. The first PING left out this
  // node's timeline history, since the primary was not yet known to run Guccho. A restarted
  // primary needs that history to see whether this node has writes that the primary's files lack.
  if (is_first_answer && sender == self_->primary && sender->is_guccho()) gossip_->send_ping(*sender);
  if (h.type == kPong) return;
  if (sender != nullptr || h.type == kMeet) return gossip_->send_pong(e.link, sender, body);
  membership_->on_strangers_ping(h);
  gossip_->send_greeting(e.link, kPong, nullptr);
}

void Dispatcher::on_heartbeat_of_peer(const Node& sender, const MessageReceived& e) {
  const bus::Header& h = e.message->header;
  const bool is_current = slots_->screen_heartbeat(sender, h);
  on_header(sender, h);
  if (h.type == bus::MessageType::kPing) {
    membership_->on_ping(sender, e);
    failures_->on_ping(sender, e.link);
    leases_->on_ping(sender, h);
  } else if (h.type == bus::MessageType::kPong && e.link == links_->link_of(sender)) {
    availability_->on_pong(sender, h);
    leases_->on_pong(sender, h);
    manual_failover_->on_pong(sender, h);
    links_->offer_light_frames(sender);
    if (membership_->may_not_know_us(sender)) nodes_->touch(sender);
    failures_->on_pong(sender);
  }
  if (is_current) {
    roles_->on_heartbeat(sender, h);
    slots_->on_heartbeat(sender, h);
    // A vote for a candidate stays *open*, and blocks decisions such as slot moves, until the election's outcome is
    // known. If the sender is not standing for election, its elections up to its current epoch are over, so close those
    // votes. This must follow the two calls above: if the sender has won, they record it as the slots' new owner.
    if (!h.own || !h.own->stands) {
      acceptor_->close_votes(sender.id, h.current_epoch);
      moves_->close_votes(sender.id, h.current_epoch);
      reelection_->close_votes(sender.id, h.current_epoch);
      in_sync_->close_votes(sender.id, h.current_epoch);
    }
    slots_->resolve_collision(sender, h.config_epoch);
  }
  on_extensions(sender, std::get<bus::PingBody>(e.message->body).extensions);
}

void Dispatcher::on_extensions(const Node& sender, const bus::Extensions& x) {
  membership_->on_names(sender, x);
  if (x.history) {
    membership_->on_history(sender, *x.history);
    copy_->on_history(sender, *x.history);
    incarnations_->compare_with_former_process(sender);
  }
  if (x.generation) {
    in_sync_->on_generation(sender, *x.generation);
    membership_->on_generation(sender, x);
    recovery_->on_generation(sender);
    copy_->on_generation(sender);
    if (&sender == self_->primary) recovery_->on_generation_of_primary();
  }
  if (x.voters) voters_->on_voter_list(sender, *x.voters);
  membership_->on_forgotten(sender, x.forgotten);
}

void Dispatcher::on_entries(const Node* sender, const std::vector<bus::Gossip>& entries) {
  for (const bus::Gossip& entry : entries) {
    const Node* node = nodes_->find(entry.id);
    if (node == nullptr) {
      membership_->learn_node(entry);
    } else if (sender != nullptr && node != sender && node->is_peer()) {
      failures_->on_gossip(*sender, *node, entry);
      membership_->learn_address(*node, entry);
    }
  }
}

void Dispatcher::on_body(const Node& sender, const bus::Message& m) {
  using enum bus::MessageType;
  switch (m.header.type) {
    case kFail:
      return failures_->on_fail_message(sender, std::get<bus::FailBody>(m.body).failed);
    case kFailoverAuthRequest:
      return election_->on_vote_request(sender, m);
    case kFailoverAuthAck:
      return election_->on_vote(sender, m);
    case kManualFailoverStart:
      return manual_failover_->on_pause_request(sender, m.header);
    case kUpdate:
      return slots_->on_update(std::get<bus::UpdateBody>(m.body));
    case kPublish:
    case kPublishShard:
      return links_->on_publish(m);
    case kElectorate:
      return voters_->on_ballot(sender, std::get<bus::ElectorateBody>(m.body));
    case kClaim:
      return on_claim_message(sender, m);
    case kModule:
      moves_->on_news(sender, std::get<bus::ModuleBody>(m.body));
      if (const auto note = parse_health_note(std::get<bus::ModuleBody>(m.body))) on_health_note(sender, *note);
      return;
    case kAlive:
    case kPing:
    case kPong:
    case kMeet:
      return;
  }
}

// Each claim message carries a *ledger*: the slot owners, claims and votes that the sender knows. This function learns
// from the ledger first, so that it does not handle the rest of the message with outdated knowledge.
void Dispatcher::on_claim_message(const Node& sender, const bus::Message& m) {
  using enum bus::ClaimBody::Step;
  const auto& body = std::get<bus::ClaimBody>(m.body);
  const bool was_owner = is_slot_owner(*self_);
  slots_->learn_owners(body.ledger);
  in_sync_->note_told_sets(sender);
  const bool has_become_voter = !was_owner && is_slot_owner(*self_) && voters_->votes_by_primaries();
  if (body.step == kPromises || has_become_voter) acceptor_->inherit_promises(body.ledger);
  switch (body.step) {
    case kNews:
      return reelection_->learn_of_failed_candidates(body.ledger);
    case kEpochTaken:
      election_->on_epoch_taken(sender, CurrentEpoch(body.claim.epoch.value));
      return reelection_->on_answer(sender, m);
    case kReelected:
      return reelection_->on_answer(sender, m);
    case kAskReelection:
      return reelection_->on_request(sender, body.claim);
    case kPromises:
      return voters_->on_promises(sender, m.header);
    case kAskPromises:
      return voters_->on_promises_request(sender);
    case kAsk:
      return moves_->on_claim_request(sender, body.claim);
    case kAccepted:
    case kRefused:
      return moves_->on_claim_answer(sender, m);
    case kAskEpoch:
      return slots_->on_epoch_request(sender, body.claim);
    case kGranted:
      orders_->on_epoch_granted(sender, m);
      return slots_->on_epoch_granted(sender, m);
    case kQuery:
      return moves_->on_arrival_query(sender, body.claim);
    case kIdle:
      return moves_->on_source_idle(sender, body.claim);
    case kAskRoster:
      return in_sync_->on_request(sender);
    case kRosterStored:
      return in_sync_->on_stored(sender, m);
  }
}

void Dispatcher::on_health_note(const Node& sender, const HealthNote& note) {
  using enum HealthNote::Kind;
  switch (note.kind) {
    case kLateAnswer:
      return failures_->on_late_answer(note);
    case kNoAnswer:
      return failures_->on_no_answer(sender);
    case kStalls:
      return step_down_->on_stalls(sender);
    case kPortFails:
      return step_down_->on_port_fails(note);
    case kProbePorts:
      return step_down_->on_probe_request(sender, note);
    case kPortClosed:
      return step_down_->on_port_closed(sender, note);
    case kPortOpen:
      return in_sync_->on_port_open();
    case kDuplicateWrote:
      return incarnations_->on_duplicate_wrote(note);
  }
}

}  // namespace guccho::cluster
