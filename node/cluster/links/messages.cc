// Makes the header of each message, and sends the messages.
#include "node/cluster/acceptor/acceptor.h"
#include "node/cluster/availability/availability.h"
#include "node/cluster/copy/local_copy.h"
#include "node/cluster/election/election.h"
#include "node/cluster/failover/manual_failover.h"
#include "node/cluster/links/links.h"
#include "node/cluster/membership/membership.h"
#include "node/cluster/ownership/slot_ownership.h"
#include "node/cluster/reelection/reelection.h"
#include "node/cluster/voters/voter_list.h"
#include "node/cluster/voters/voters.h"

namespace guccho::cluster {

bus::OwnHeader Links::make_own_header(const Node* to) const {
  bus::OwnHeader own{.release = self_->version.release,
                     .in_handshake = to != nullptr && to->in_handshake(),
                     .has_data = slots_->assigned() != 0 || !copy_->non_empty().empty(),
                     .has_databases = copy_->has_other_databases(),
                     .stands = election_->awaits_votes() || reelection_->is_standing(),
                     .incarnation = step_->incarnation,
                     .knows_all_owners = slots_->assigned() == kSlotCount,
                     .disputes_slots = to != nullptr && membership_->disputes_slots_of(*to)};
  if (to == nullptr || !to->is_guccho()) return own;
  own.meant = true;
  own.by_list = voters_->votes_by_list();
  own.electorate_tag = voters_->list_tag();
  if (voters_->list().version == 0) return own;
  own.electorate_digest = voters_->list_digest();
  own.list_accepted = voters_->may_have_accepted();
  own.unsure = voters_->is_unsure();
  return own;
}

bus::Header Links::make_header(bus::MessageType type, const Node* to) const {
  constexpr uint16_t kToldFlags = bus::kFlagMyself | bus::kFlagPrimary | bus::kFlagReplica | bus::kFlagNoFailover;
  const Node& primary = self_->shard_primary();
  bus::Header h{.type = type,
                .sender = self_->id,
                .current_epoch = acceptor_->current_epoch(),
                .config_epoch = primary.config_epoch,
                .offset = copy_->replication().offset,
                .slots = slots_->claimed_by(primary),
                .ip = config_.announce.ip,
                .port = self_->address.port,
                .plain_port = self_->address.other_port,
                .bus_port = self_->address.bus_port,
                .flags = static_cast<uint16_t>(self_->flags & kToldFlags),
                .cluster_ok = availability_->is_serving(),
                .own = make_own_header(to)};
  if (&primary != self_) h.primary = primary.id;
  if (to != nullptr && manual_failover_->is_paused_for(*to)) h.message_flags |= bus::kMessagePaused;
  return h;
}

void Links::send_message(LinkId link, bus::Message message) {
  const auto type = static_cast<size_t>(message.header.type);
  if (type < step_->stats.sent.size()) ++step_->stats.sent[type];
  step_->emit(SendMessage{link, std::make_shared<const bus::Message>(std::move(message))});
}

void Links::send_message(const Node& to, bus::Message message) {
  if (is_open(to)) send_message(link_of(to), std::move(message));
}

void Links::send_message(const Node& to, bus::MessageType type, bus::Body body) {
  if (is_open(to)) send_message(link_of(to), {make_header(type, &to), std::move(body)});
}

void Links::broadcast(bus::MessageType type, const bus::Body& body) {
  for (const Node* n : *nodes_) {
    if (n->is_peer()) send_message(*n, type, body);
  }
}

void Links::send_claim(const Node& to, bus::ClaimBody::Step step, const bus::Claim& claim) {
  if (!to.is_guccho() || !is_open(to) || to.in_handshake()) return;
  send_message(to, bus::MessageType::kClaim,
               bus::ClaimBody{.step = step, .claim = claim, .ledger = acceptor_->ledger()});
}

void Links::send_note(const Node& to, const HealthNote& note) {
  if (is_open(to) && !to.in_handshake()) send_note(link_of(to), to, note);
}

void Links::send_note(LinkId link, const Node& to, const HealthNote& note) {
  if (to.is_guccho()) send_message(link, {make_header(bus::MessageType::kModule, &to), print_health_note(note)});
}

std::vector<Effect> Links::signs_of_life() const {
  const auto alive = std::make_shared<const bus::Message>(
      bus::Message{.header = {.type = bus::MessageType::kAlive, .sender = self_->id}});
  std::vector<Effect> signs;
  for (const Node* n : *nodes_) {
    if (is_open(*n) && n->is_guccho()) signs.emplace_back(SendMessage{link_of(*n), alive});
  }
  return signs;
}

void Links::offer_light_frames(const Node& node) {
  if (node.is_guccho() && !std::exchange(peers_[node].has_light_frames, true))
    step_->act(UseLightFrames{link_of(node)});
}

void Links::on_event(const PublishToCluster& e) {
  const auto type = e.sharded ? bus::MessageType::kPublishShard : bus::MessageType::kPublish;
  for (const Node* n : *nodes_) {
    if (!n->is_peer() || peers_[*n].has_light_frames || (e.sharded && !nodes_->is_shard_peer(*n))) continue;
    send_message(*n, type, bus::PublishBody{.channel = e.channel, .message = e.message});
  }
}

void Links::on_publish(const bus::Message& m) {
  const auto& body = std::get<bus::PublishBody>(m.body);
  step_->act(DeliverPublish{m.header.type == bus::MessageType::kPublishShard, body.channel, body.message});
}

}  // namespace guccho::cluster
