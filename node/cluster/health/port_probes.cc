// Finds out whether a primary's client port is closed while its bus port answers. See docs/internals/health.md.
//
// A probe only connects. The kernel answers that, so a primary that runs a long command keeps its role.
#include "node/cluster/health/port_probes.h"

#include "node/cluster/failures/failure_detector.h"
#include "node/cluster/health/relief.h"
#include "node/cluster/links/links.h"
#include "node/cluster/voters/voters.h"

namespace guccho::cluster {

LinkId PortProbes::connect_to_port(const Node& node) {
  const LinkId link = links_->reserve();
  step_->act(OpenLink{.link = link, .ip = node.address.ip, .bus_port = node.address.port, .hostname = {}});
  return link;
}

void PortProbes::begin_probe(const Node& primary, const Node& replica) {
  if (primary.address.ip.empty() || std::ranges::count(probes_, replica.id, &PortProbe::replica) != 0) return;
  PortProbe probe{.primary = primary.id, .replica = replica.id, .until = now() + failures_->probe_timeout()};
  probe.to_primary = connect_to_port(primary);
  probe.replica_answers = &replica == self_ || &replica == &primary;
  if (!probe.replica_answers) probe.to_replica = connect_to_port(replica);
  probes_.push_back(probe);
}

// A failover is of no use if the replica's port is closed too.
void PortProbes::end_probe(const PortProbe& probe) {
  for (const LinkId link : {probe.to_primary, probe.to_replica}) {
    if (link.value != 0) step_->act(CloseLink{.link = link});
  }
  const Node* replica = nodes_->find(probe.replica);
  if (replica == nullptr) return;
  if (probe.replica == probe.primary) {
    if (probe.primary_answers)
      links_->send_note(*replica, {.kind = HealthNote::Kind::kPortOpen, .about = probe.primary});
    return;
  }
  if (probe.primary_answers || !probe.replica_answers) return;
  const HealthNote note{.kind = HealthNote::Kind::kPortClosed, .about = probe.primary};
  replica == self_ ? on_port_closed(*self_, note) : links_->send_note(*replica, note);
}

void PortProbes::ask_judges(const Node& primary) {
  if (now() < counts_until_) return;
  counts_until_ = now() + failures_->probe_timeout() + config_.node_timeout / 2;
  reporters_.clear();
  for (const Node* n : *nodes_) {
    if (n == &primary || !voters_->is_judge(*n)) continue;
    n == self_ ? begin_probe(primary, *n)
               : links_->send_note(*n, {.kind = HealthNote::Kind::kProbePorts, .about = primary.id});
  }
}

bool PortProbes::is_serving_on_bus(const Node& node) const {
  return &node != self_ && is_slot_owner(node) && links_->is_reachable(node) &&
         failures_->served_at(node) > now() - 2 * failures_->timeout();
}

void PortProbes::on_event(const PortFailed& e) {
  const Node* primary = nodes_->find(e.node);
  if (primary == nullptr || primary == self_ || !is_slot_owner(*primary) || !links_->is_reachable(*primary)) return;
  if (now() - primary->port_failed_at < config_.node_timeout) return;
  primary->port_failed_at = now();
  const HealthNote note{.kind = HealthNote::Kind::kPortFails, .about = primary->id};
  for (const Node* replica : primary->replicas)
    replica == self_ ? on_port_fails(note) : links_->send_note(*replica, note);
}

void PortProbes::on_port_fails(const HealthNote& note) {
  const Node* primary = self_->primary;
  if (primary != nullptr && primary->id == note.about && is_serving_on_bus(*primary)) ask_judges(*primary);
}

void PortProbes::on_probe_request(const Node& sender, const HealthNote& note) {
  const Node& primary = sender.primary != nullptr ? *sender.primary : sender;
  if (primary.id == note.about) begin_probe(primary, sender);
}

void PortProbes::on_port_closed(const Node& judge, const HealthNote& note) {
  const Node* primary = self_->primary;
  if (primary == nullptr || primary->id != note.about || now() >= counts_until_ || !voters_->is_judge(judge)) return;
  reporters_.insert(judge.id);
  if (reporters_.size() >= voters_->judges_needed()) reliefs_.offer(ReliefCause::kPortClosed);
}

void PortProbes::note_probe_result(LinkId link, bool is_open) {
  for (PortProbe& probe : probes_) {
    if (link == probe.to_primary) {
      probe.primary_answers = is_open;
      probe.to_primary = {};
    } else if (link == probe.to_replica) {
      probe.replica_answers = is_open;
      probe.to_replica = {};
    }
  }
}

void PortProbes::review() {
  for (const PortProbe& probe : std::exchange(probes_, {})) {
    const bool is_over =
        probe.primary_answers || now() >= probe.until || (probe.to_primary.value == 0 && probe.to_replica.value == 0);
    is_over ? end_probe(probe) : probes_.push_back(probe);
  }
}

void PortProbes::on_event(const LinkEstablished& e) {
  note_probe_result(e.link, true);
}

void PortProbes::on_event(const LinkFailed& e) {
  note_probe_result(e.link, false);
}

}  // namespace guccho::cluster
