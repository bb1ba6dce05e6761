// Decides who may join this node. Two nodes that both have data must not form a cluster: the one with the lower epoch
// would drop its keys.
//
// A node that serves alone protects its keys in two ways: it takes all slots before its first handshake, and it refuses
// any peer that also has data. Two clusters refuse each other if they have no node in common and each has an owner for
// the same slot.
#include <fmt/core.h>

#include "node/cluster/acceptor/acceptor.h"
#include "node/cluster/copy/local_copy.h"
#include "node/cluster/files/state_files.h"
#include "node/cluster/membership/membership.h"
#include "node/cluster/ownership/slot_ownership.h"

namespace guccho::cluster {

// True if this node is *lone*: it serves all slots by itself, outside any cluster. Contact with a cluster can raise the
// current epoch above 0, and the epoch is saved. So the test of the epoch also covers contact before a restart.
bool Membership::is_lone() const {
  return config_.may_be_lone && !was_member_ && nodes_->size() == 1 && slots_->assigned() == 0 &&
         acceptor_->current_epoch().value == 0;
}

// A member of such a release counts as silent, so the cluster treats it as it treats a member behind a partition.
bool Membership::admits_release(const Node* sender, const bus::Header& h) {
  if (h.type == bus::MessageType::kAlive)
    return sender == nullptr || !peers_[*sender].is_too_old;  // It tells no release.
  const bool is_too_old = h.own && h.own->release < kOldestPeerRelease;
  const bool is_logged = sender != nullptr ? std::exchange(peers_[*sender].is_too_old, is_too_old)
                                           : is_too_old && std::exchange(last_refused_, h.sender) == h.sender;
  if (is_too_old && !is_logged) {
    step_->log(LogLevel::kWarning,
               fmt::format("Node {0} refused. ReleaseTooOld: it runs a release before {1}. Upgrade all nodes to {1} "
                           "first, and then to this release.",
                           h.sender.view(), print_release(kOldestPeerRelease)));
  }
  return !is_too_old;
}

// True if this node is stopping and owns no slots. A stopping slot owner still accepts a MEET: the sender might become
// its replica, and so keep the data alive.
bool Membership::refuses_meets() const {
  return copy_->fitness().stopping && !self_->owns_slots();
}

bool Membership::has_keys_alone() const {
  const bool none_or_all = slots_->assigned() == 0 || slots_->assigned() == kSlotCount;
  return config_.may_be_lone && none_or_all && (!copy_->is_loaded() || !copy_->non_empty().empty()) &&
         !nodes_->has_peers();
}

bool Membership::uses_databases() const {
  return copy_->has_other_databases() ||
         std::ranges::any_of(*nodes_, [](const Node* n) { return n->own.has_databases; });
}

bool Membership::may_refuse() const {
  return has_keys_alone() || uses_databases() || config_.acknowledge == Acknowledge::kReplica ||
         slots_->assigned() != 0;
}

// Returns an error if the sender of `h` must not join this node. `after_its_meet` is true if the sender began the
// handshake with a MEET, this node then sent a PING, and `h` is the header of the sender's answer to that PING.
Status Membership::check_joiner(const bus::Header& h, bool after_its_meet) const {
  if (config_.stays_lone && is_lone()) {
    return fail(
        "ClusterDisabled: this node is a plain server. To let it join, send it CONFIG SET cluster-enabled yes, and "
        "repeat the MEET");
  }
  const bool has_other_shard = h.primary ? *h.primary != self_->id : h.slots != nullptr && !h.slots->empty();
  const bool knows_owners = h.cluster_ok || h.primary || (h.own && h.own->has_data);
  // A sender that knows the owner of any slot counts as having data, since its cluster may hold keys. There is an
  // exception. Suppose that an empty sender sends a MEET while this node has assigned slots. This node's answer tells
  // the sender about those slots, so the sender's next header says that it knows an owner. In that case the sender
  // counts as having data only if it owns slots itself or replicates a third node.
  const bool knows_this_node = after_its_meet && slots_->assigned() != 0;
  const bool has_data = has_other_shard || (knows_owners && !knows_this_node);
  if (has_keys_alone() && !copy_->is_loaded())
    return fail("StillLoading: this node does not know yet whether it holds keys");
  if (has_keys_alone() && has_data) {
    return fail(
        "BothHoldData: this node holds keys, and the other one holds keys or knows owners of slots. Empty one of them");
  }
  if (sender_version(h).is_other_server() && uses_databases()) {
    return fail("DatabasesUnknown: other databases than 0 hold keys, and it is not Guccho");
  }
  if (config_.acknowledge == Acknowledge::kReplica && sender_version(h).is_other_server()) {
    return fail("AcknowledgeUnknown: 'acknowledge replica' is set, and it is not Guccho. Set 'acknowledge auto'");
  }
  return {};
}

bool Membership::admits(const bus::Header& h, bool after_its_meet) {
  if (nodes_->contains(h.sender)) return true;
  const Status admitted = check_joiner(h, after_its_meet);
  if (!admitted && std::exchange(last_refused_, h.sender) != h.sender) {
    step_->log(LogLevel::kWarning,
               fmt::format("Handshake with node {} refused. {}.", h.sender.view(), admitted.error().text));
  }
  return admitted.has_value();
}

void Membership::take_slots_for_keys() {
  if (!has_keys_alone() || !copy_->is_loaded() || slots_->assigned() != 0) return;
  slots_->take_all();
  step_->notice("This node holds keys, and takes all slots before it meets another one.");
}

// True if this node and the unknown sender of `h` disagree on the owner of some slot.
bool Membership::disputes_slots(const bus::Header& h) const {
  if (h.own && (h.own->disputes_slots || (h.own->knows_all_owners && slots_->assigned() != 0))) return true;
  bool has_owner = false;
  if (h.slots != nullptr) h.slots->for_each([&](Slot s) { has_owner |= slots_->owner(s) != nullptr; });
  return has_owner;
}

bool Membership::has_node_in_common(const bus::Message& m) const {
  const bus::Header& h = m.header;
  const auto is_known = [&](const NodeId& id) { return nodes_->contains(id); };
  const bool lists_this_node = h.own && h.own->meant && !h.own->in_handshake;
  return lists_this_node || (h.primary && is_known(*h.primary)) ||
         std::ranges::any_of(std::get<bus::PingBody>(m.body).gossip, is_known, &bus::Gossip::id);
}

bool Membership::is_from_rival_cluster(const bus::Message& m) {
  if (nodes_->contains(m.header.sender) || !disputes_slots(m.header) || has_node_in_common(m)) return false;
  if (std::exchange(last_refused_, m.header.sender) != m.header.sender) report_rival_cluster(m.header.sender.view());
  return true;
}

void Membership::report_rival_cluster(std::string_view node) {
  step_->log(LogLevel::kWarning,
             fmt::format("Handshake with node {} refused. AnotherCluster: both nodes know an owner of the same slots, "
                         "and no node in common. To merge two clusters, import the keys of one, and reset its nodes.",
                         node));
}

// Called for a PING from an unknown sender.
//
// Suppose that a cluster member loses its nodes.conf and its data, and restarts. It comes up as a lone node, and would
// serve an empty database to the cluster's clients. Its former peers still ping its address. So a lone node takes a
// PING from an unknown sender as a sign of such a loss, and stops serving.
void Membership::on_strangers_ping(const bus::Header& h) {
  // A PING is no such sign if its sender is still in a handshake with this node, or is the node that was last refused.
  if (!is_lone() || (h.own && h.own->in_handshake) || h.sender == last_refused_) return;
  // is_lone() requires epoch 0, so a saved epoch of 1 ends the lone state, even across a restart.
  acceptor_->observe_epoch(CurrentEpoch(1));
  files_->must_save();
  step_->log(LogLevel::kWarning,
             fmt::format("CalledByCluster: node {} lists this address as a member's, so this node stops serving alone. "
                         "Send CLUSTER MEET to join, or CLUSTER ADDSLOTSRANGE 0 16383 to serve alone all the same.",
                         h.sender.view()));
}

void Membership::review() {
  if (step_->view->lone != is_lone()) step_->changed(Urgency::kNow);
  if (!config_.may_be_lone || was_member_ || !nodes_->has_peers()) return;
  was_member_ = true;
  step_->changed(Urgency::kNow);
  step_->log(LogLevel::kWarning,
             "This node is a member of a cluster: set 'cluster-enabled yes' (CONFIG REWRITE does). Without it the node "
             "starts as an empty server of its own if it ever loses its files.");
}

}  // namespace guccho::cluster
