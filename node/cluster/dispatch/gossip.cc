// Gossip on its way in: what a known node says about others, and the extensions of its heartbeat.
#include "node/cluster/dispatch/gossip.h"

#include <fmt/core.h>

#include "node/cluster/decisions/list_adoption.h"
#include "node/cluster/files/state_files.h"
#include "node/cluster/messages/heartbeat.h"
#include "node/cluster/peers/failure.h"
#include "node/cluster/peers/links.h"
#include "node/cluster/persisted.h"
#include "node/cluster/quorum/voters.h"
#include "node/cluster/roles/recovery.h"
#include "node/cluster/roles/roots.h"
#include "node/cluster/roles/roster.h"
#include "node/cluster/roles/twin_writes.h"
#include "node/cluster/state/local_data.h"
#include "node/cluster/state/membership.h"

namespace guccho::cluster {
namespace {

// Gossip about the future is believed this far ahead of our clock (Redis' number).
constexpr Millis kClockSlack{500};

}  // namespace

// Another node heard from it later than we did: no need for us to ask as well.
void GossipIntake::learn_pong_time(Node& node, const bus::Gossip& g) {
  if ((g.flags & kUnreachable) != 0 || node.ping_sent || node.is_reported()) return;
  const UnixMillis when{std::chrono::seconds(g.pong_received_s)};
  if (when > step_->wall + kClockSlack) return;
  const Instant at = now() - std::min(step_->wall - when, Millis{std::chrono::hours(24)});
  if (!node.pong_received || at > *node.pong_received) node.pong_received = std::min(at, now());
}

// We cannot reach it, somebody can, at another address.
void GossipIntake::learn_address(Node& node, const bus::Gossip& g) {
  if (!node.has(kUnreachable | bus::kFlagNoAddr) || (g.flags & (bus::kFlagNoAddr | kUnreachable)) != 0) return;
  if (g.ip.empty() || g.bus_port == 0) return;
  if (node.ip == g.ip && node.port == g.port && node.bus_port == g.bus_port) return;
  links_.close_link(node);
  node.ip = g.ip;
  node.port = g.port;
  node.other_port = g.plain_port;
  node.bus_port = g.bus_port;
  node.ports_confirmed = false;
  node.clear(bus::kFlagNoAddr);
  node.connect_after = now();
  links_.open_link(node);
  files_->save_later();
  step_->changed(Urgency::kTick);
}

void GossipIntake::on_known(Node& sender, Node& node, const bus::Gossip& g) {
  // Only what judges say about others counts: reports are added up to a majority of them.
  if (voters_.is_judge(sender)) {
    if ((g.flags & kUnreachable) != 0) {
      suspicions_.add_failure_report(node, sender.id);
      suspicions_.mark_failed_if_agreed(node);
    } else {
      suspicions_.remove_failure_report(node, sender.id);
    }
  }
  learn_pong_time(node, g);
  learn_address(node, g);
}

// A node of our cluster that we had not heard of. Its name is known, so no handshake is needed: a stranger at its
// address would answer with another name.
void GossipIntake::on_unknown(const bus::Gossip& g) {
  if ((g.flags & (bus::kFlagNoAddr | bus::kFlagHandshake)) != 0 || g.ip.empty() || g.bus_port == 0) return;
  if (nodes_.is_banned(g.id)) return;
  const uint16_t role = static_cast<uint16_t>(g.flags & (bus::kFlagPrimary | bus::kFlagReplica));
  Node* n = nodes_.add(g.id, role == 0 ? static_cast<uint16_t>(bus::kFlagPrimary) : role);
  n->ip = g.ip;
  n->port = g.port;
  n->other_port = g.plain_port;
  n->bus_port = g.bus_port;
  files_->save_later();
  links_.open_link(*n);
}

void GossipIntake::on_gossip(Node* sender, const bus::PingBody& body) {
  for (const bus::Gossip& g : body.gossip) {
    Node* node = nodes_.find(g.id);
    if (node == self_) continue;
    if (node == nullptr) {
      on_unknown(g);
    } else if (sender != nullptr && node != sender && !node->in_handshake()) {
      on_known(*sender, *node, g);
    }
  }
}

void GossipIntake::on_extensions(Node& sender, const bus::Extensions& x) {
  if (const std::string hostname = x.hostname.value_or(""); hostname != sender.hostname) {
    sender.hostname = hostname;
    files_->save_later();
    step_->changed(Urgency::kTick);
  }
  if (x.shard_id) {
    // Until Valkey knows our shard it puts our replicas into others, and would mistake a failover among them.
    if (!std::exchange(sender.takes_shard_id, true) && sender.version.is_valkey()) heartbeats_.send_ping(sender);
    if (std::exchange(sender.shard_id, *x.shard_id) != *x.shard_id) {
      step_->changed(Urgency::kTick);
      if (!(sender.primary != nullptr ? *sender.primary : sender).owns_slots()) files_->save_later();
    }
    // A primary may have taken another one (its own file was lost): a replica is of its primary's shard. Until that
    // primary has heard a replica it does not say which one it took: data that an earlier primary of the shard left
    // must still be known for what it is (recovery.cc).
    const bool back = data_.shard_made_up && sender.primary == self_;
    if (back) data_.shard_made_up = false;
    if ((&sender == self_->primary || back) && self_->shard_id != sender.shard_id) {
      self_->shard_id = own_.shard_id = sender.shard_id;
      files_->save_state_file();
    }
  }
  const auto client = (x.client_address ? x.client_address : x.valkey_client_address).value_or(bus::ClientAddress());
  if (const std::string zone = x.zone.value_or(""); client != sender.client || zone != sender.zone) {
    sender.client = client;
    sender.zone = zone;
    step_->changed(Urgency::kTick);
  }
  if (x.history) {
    roots_.on_history_info(sender, *x.history);
    twin_writes_.compare_with_former_process(sender);
  }
  if (x.generation) {
    sender.placement = x.placement.value_or(bus::Placement());
    rosters_.compare_rosters(sender, *x.generation);
    if (sender.generation != *x.generation) step_->changed(Urgency::kTick);
    sender.generation = *x.generation;
    sender.generation_heard = true;
    recovery_.on_generation(sender);
  }
  if (x.voters && list_adoption_.knows_history_of(sender, *x.voters)) list_adoption_.on_voter_list(sender, *x.voters);
  // What somebody else was told to forget. Never our own primary or ourselves.
  for (const bus::ForgottenNode& f : x.forgotten) {
    Node* n = nodes_.find(f.id);
    if (n == self_ && sender.is_guccho()) {
      step_->notice(fmt::format("Node {} was told to forget this node.", sender.id.view()));
      sender.forgot_us_until = now() + kForgetBan;
      step_->changed(Urgency::kNow);
    }
    if (n == nullptr || n == self_ || n == &sender || n == self_->primary) continue;
    const auto ttl = std::min(std::chrono::seconds(f.ttl_s), kForgetBan);
    // Met again since it was forgotten: an administrator's newer wish.
    if (n->met_at && *n->met_at >= now() - (kForgetBan - ttl) - std::chrono::seconds(1)) continue;
    if (list_adoption_.is_vote_needed(*n)) continue;  // the next heartbeat tells it again
    nodes_.ban(f.id, ttl);
    heartbeats_.send_farewell(*n);
    links_.remove_node(*n);
    list_adoption_.report_lost_voters();
    files_->save_now();
  }
}

}  // namespace guccho::cluster
