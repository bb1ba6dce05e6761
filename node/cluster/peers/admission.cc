// A node that serves alone, and who may join whom.
//
// Without `cluster-enabled yes`, a node that was never in a cluster is *lone*: it serves all slots and owns none. So an
// empty one yields to whoever gives it slots. One with keys takes all slots before its first handshake, and refuses a
// node that has data too: the greater epoch would make the other one drop its keys.
//
// For the same reason, two clusters refuse each other if both know an owner of one slot and no node in common.
#include "node/cluster/peers/admission.h"

#include <fmt/core.h>

#include "node/cluster/files/state_files.h"
#include "node/cluster/queries/shards.h"
#include "node/cluster/quorum/acceptor.h"
#include "node/cluster/state/local_data.h"
#include "node/cluster/state/membership.h"
#include "node/cluster/state/service_state.h"
#include "node/cluster/state/slot_owners.h"

namespace guccho::cluster {

bool Admission::has_keys_alone() const {
  const bool none_or_all = slots_.assigned() == 0 || slots_.assigned() == kSlotCount;
  return config_.may_be_lone && none_or_all && (!data_.loaded || !data_.non_empty.empty()) && !shards_.knows_members();
}

bool Admission::uses_databases() const {
  return data_.other_databases || std::ranges::any_of(nodes_, [](const Node* n) { return n->own.has_databases; });
}

std::string_view Admission::admission_refusal(const bus::Header& h, bool after_its_meet) const {
  const bool has_other_shard = h.primary ? *h.primary != self_->id : h.slots != nullptr && !h.slots->empty();
  const bool knows_owners = h.cluster_ok || h.primary || (h.own && h.own->has_data);
  // The answer to its MEET has told the sender of this node's slots. A node without slots got its keys after that MEET,
  // and has not checked the sender yet.
  const bool knows_this_node = after_its_meet && slots_.assigned() != 0;
  const bool has_data = has_other_shard || (knows_owners && !knows_this_node);
  if (has_keys_alone() && !data_.loaded) return "StillLoading: this node does not know yet whether it holds keys";
  if (has_keys_alone() && has_data) {
    return "BothHoldData: this node holds keys, and the other one holds keys or knows owners of slots. Empty one of "
           "them";
  }
  if (sender_version(h).is_older() && uses_databases()) {
    return "DatabasesUnknown: other databases than 0 hold keys, and it is not Guccho or is an earlier version";
  }
  if (config_.acknowledge_replica && sender_version(h).lacks_claims()) {
    return "AcknowledgeUnknown: 'acknowledge replica' is set, and it is not Guccho or is an earlier version. Upgrade "
           "it, or set 'acknowledge primary'";
  }
  return {};
}

void Admission::review_loneness() {
  if (step_->view->lone != shards_.is_lone()) step_->changed(Urgency::kNow);
  if (!config_.may_be_lone || service_.was_member || !shards_.knows_members()) return;
  service_.was_member = true;
  step_->changed(Urgency::kNow);
  step_->log(
      LogLevel::kWarning,
      "This node is a member of a cluster: set 'cluster-enabled yes' (CONFIG REWRITE does). Without it the node starts "
      "as an empty server of its own if it ever loses its files.");
}

void Admission::on_strangers_ping(const bus::Header& h) {
  if (!shards_.is_lone() || (h.own && h.own->in_handshake) || h.sender == last_refused_) return;
  acceptor_.observe_epoch(CurrentEpoch(1));
  files_->must_save();
  step_->log(
      LogLevel::kWarning,
      fmt::format("CalledByCluster: node {} lists this address as a member's, so this node stops serving alone. Send "
                  "CLUSTER MEET to join, or CLUSTER ADDSLOTSRANGE 0 16383 to serve alone all the same.",
                  h.sender.view()));
}

void Admission::before_handshake() {
  if (!has_keys_alone() || !data_.loaded || slots_.assigned() != 0) return;
  for (Slot slot; slot.value < kSlotCount; ++slot.value) slots_.assign(slot, *self_);
  files_->must_save();
  step_->notice("This node holds keys, and takes all slots before it meets another one.");
}

bool Admission::may_refuse() const {
  return has_keys_alone() || uses_databases() || config_.acknowledge_replica || slots_.assigned() != 0;
}

bool Admission::disputes_slots(const bus::Header& h) const {
  if (h.own && (h.own->disputes_slots || (h.own->knows_all_owners && slots_.assigned() != 0))) return true;
  bool has_owner = false;
  if (h.slots != nullptr) h.slots->for_each([&](Slot s) { has_owner |= slots_.owner(s) != nullptr; });
  return has_owner;
}

bool Admission::has_node_in_common(const bus::Message& m) const {
  const bus::Header& h = m.header;
  const auto is_known = [&](const NodeId& id) { return nodes_.find(id) != nullptr; };
  const bool lists_this_node = h.own && h.own->meant && !h.own->in_handshake;
  return lists_this_node || (h.primary && is_known(*h.primary)) ||
         std::ranges::any_of(std::get<bus::PingBody>(m.body).gossip, is_known, &bus::Gossip::id);
}

bool Admission::is_from_rival_cluster(const bus::Message& m) {
  if (nodes_.find(m.header.sender) != nullptr || !disputes_slots(m.header) || has_node_in_common(m)) return false;
  if (std::exchange(last_refused_, m.header.sender) != m.header.sender) report_rival_cluster(m.header.sender.view());
  return true;
}

void Admission::report_rival_cluster(std::string_view node) {
  step_->log(
      LogLevel::kWarning,
      fmt::format("Handshake with node {} refused. AnotherCluster: both nodes know an owner of the same slots, and no "
                  "node in common. To merge two clusters, import the keys of one, and reset its nodes.",
                  node));
}

bool Admission::admits(const bus::Header& h, bool after_its_meet) {
  if (nodes_.find(h.sender) != nullptr) return true;
  const std::string_view why = admission_refusal(h, after_its_meet);
  if (!why.empty() && std::exchange(last_refused_, h.sender) != h.sender) {
    step_->log(LogLevel::kWarning, fmt::format("Handshake with node {} refused. {}.", h.sender.view(), why));
  }
  return why.empty();
}

}  // namespace guccho::cluster
