// A message leaves after the files of its step are on disk, and only over an open link.
#include "node/cluster/messages/messenger.h"

#include "node/cluster/quorum/acceptor.h"
#include "node/cluster/quorum/voter_list.h"
#include "node/cluster/quorum/voters.h"
#include "node/cluster/state/candidacy.h"
#include "node/cluster/state/local_data.h"
#include "node/cluster/state/membership.h"
#include "node/cluster/state/service_state.h"
#include "node/cluster/state/slot_owners.h"
#include "node/cluster/state/voter_register.h"

namespace guccho::cluster {
namespace {

using bus::MessageType;

}  // namespace

bus::Header Messenger::make_header(MessageType type, const Node* to) {
  Node& primary = self_->shard_primary();
  bus::Header h{.type = type,
                .sender = self_->id,
                .current_epoch = acceptor_.current_epoch(),
                .config_epoch = primary.config_epoch,
                .offset = data_.replication.offset,
                .slots = slots_.claimed_by(primary),
                .ip = config_.announce.ip,
                .port = self_->port,
                .plain_port = self_->other_port,
                .bus_port = self_->bus_port,
                .flags = static_cast<uint16_t>(
                    self_->flags & (bus::kFlagMyself | bus::kFlagPrimary | bus::kFlagReplica | bus::kFlagNoFailover)),
                .cluster_ok = service_.state_ok,
                .own = bus::OwnHeader{.release = self_->version.release}};
  if (self_->is_replica() && self_->primary != nullptr) h.primary = self_->primary->id;
  h.own->in_handshake = to != nullptr && to->in_handshake();
  h.own->has_data = slots_.assigned() != 0 || !data_.non_empty.empty();
  h.own->incarnation = step_->incarnation;
  h.own->knows_all_owners = slots_.assigned() == kSlotCount;
  h.own->disputes_slots = to != nullptr && to->in_handshake() && to->disputed;
  h.own->has_databases = data_.other_databases;
  h.own->stands = election_.stands();
  // Release 0.1.0 does not read `stands`. If it reads this heartbeat after the news of the win, only an epoch from
  // before the election keeps it from taking the winner's slots away.
  const bool is_heartbeat = type == MessageType::kPing || type == MessageType::kPong;
  if (election_.awaits_votes() && is_heartbeat && to != nullptr && to->is_guccho() && to->version.lacks_claims()) {
    h.current_epoch = CurrentEpoch(election_.epoch().value - 1);
  }
  if (to != nullptr && to->is_guccho()) {
    h.own->electorate_tag = electorate_tag(electorate_.list());
    if (electorate_.list().version != 0) {
      h.own->electorate_digest = electorate_digest(electorate_.list());
      h.own->list_accepted = voters_.may_have_accepted();
      h.own->unsure = electorate_.unsure();
    }
    h.own->by_list = voters_.votes_by_list();
    h.own->meant = true;
  }
  if (self_->is_primary() && manual_.until && manual_.writes_stopped) h.message_flags |= bus::kMessagePaused;
  return h;
}

void Messenger::send_message(LinkId link, bus::Message message) {
  const auto type = static_cast<size_t>(message.header.type);
  if (type < step_->stats.sent.size()) ++step_->stats.sent[type];
  step_->emit(SendMessage{.link = link, .message = std::make_shared<const bus::Message>(std::move(message))});
}

void Messenger::send_to(Node& node, bus::Message message) {
  if (node.link_open) send_message(node.link, std::move(message));
}

void Messenger::send_note(Node& to, const HealthNote& note) {
  if (to.link_open && !to.in_handshake()) send_note(to.link, to, note);
}

void Messenger::send_note(LinkId link, const Node& to, const HealthNote& note) {
  if (!to.version.knows_health_notes()) return;
  send_message(link, {.header = make_header(MessageType::kModule, &to), .body = print_health_note(note)});
}

void Messenger::broadcast(MessageType type, const bus::Body& body) {
  for (Node* n : nodes_) {
    if (n == self_ || n->in_handshake() || !n->link_open) continue;
    send_message(n->link, bus::Message{.header = make_header(type, n), .body = body});
  }
}

void Messenger::send_claim_message(Node& to, bus::ClaimBody::Step step, const bus::Claim& claim) {
  if (!to.version.knows_claims() || !to.link_open || to.in_handshake()) return;
  send_to(to, {.header = make_header(bus::MessageType::kClaim, &to),
               .body = bus::ClaimBody{.step = step, .claim = claim, .ledger = make_ledger()}});
}

bus::Ledger Messenger::make_ledger() {
  bus::Ledger ledger{
      .owners = {}, .claims = acceptor_.claims(), .votes = acceptor_.votes(), .rosters = acceptor_.rosters().all()};
  for (Node* n : nodes_) {
    if (slot_primary(*n)) ledger.owners.push_back({n->config_epoch, n->id, slots_.claimed_by(*n)});
  }
  // In the order in which they happened: a slot passes to its new owner before the old one takes a greater epoch.
  std::ranges::stable_sort(ledger.owners, {}, &bus::UpdateBody::config_epoch);
  return ledger;
}

void Messenger::send_update(Node& to, Node& owner) {
  send_to(to, {.header = make_header(bus::MessageType::kUpdate, &to),
               .body = bus::UpdateBody{
                   .config_epoch = owner.config_epoch, .node = owner.id, .slots = slots_.claimed_by(owner)}});
}

}  // namespace guccho::cluster
