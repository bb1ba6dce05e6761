// Finds out whether a primary's client port is closed while its bus port answers.
//
// A probe only opens a connection, and sends no command. The kernel accepts the connection, so a primary that is busy
// with a long command passes the probe and keeps its role.
#include "node/cluster/failures/failure_detector.h"
#include "node/cluster/links/links.h"
#include "node/cluster/step_down/step_down.h"
#include "node/cluster/voters/voters.h"

namespace guccho::cluster {

void StepDown::on_event(const PortFailed& e) {
  const Node* primary = nodes_->find(e.node);
  if (primary == nullptr || primary == self_ || !is_slot_owner(*primary) || !links_->is_reachable(*primary)) return;
  if (now() - port_failed_at_[*primary] < config_.node_timeout) return;
  port_failed_at_[*primary] = now();
  const HealthNote note{HealthNote::Kind::kPortFails, primary->id};
  for (const Node* replica : primary->replicas)
    replica == self_ ? on_port_fails(note) : links_->send_note(*replica, note);
}

// Called when some node could not connect to our primary's client port. Asks the judges (usually the voters) to try
// that port too. Does so only if the primary has recently said on the bus that it is serving.
void StepDown::on_port_fails(const HealthNote& note) {
  const Node* primary = self_->primary;
  if (primary == nullptr || primary->id != note.about || !is_slot_owner(*primary) || !links_->is_reachable(*primary))
    return;
  if (failures_->served_at(*primary) <= now() - 2 * failures_->timeout() || now() < verdicts_until_) return;
  verdicts_until_ = now() + failures_->probe_timeout() + config_.node_timeout / 2;
  judges_agreeing_.clear();
  for (const Node* n : *nodes_) {
    if (n == primary || !voters_->is_judge(*n)) continue;
    n == self_ ? begin_probe(*primary, *n) : links_->send_note(*n, {HealthNote::Kind::kProbePorts, primary->id});
  }
}

void StepDown::on_probe_request(const Node& sender, const HealthNote& note) {
  if (primary_or_self(sender).id == note.about) begin_probe(primary_or_self(sender), sender);
}

StepDown::Attempt StepDown::connect_to_port(const Node& node) {
  const LinkId link = links_->reserve();
  step_->act(OpenLink{.link = link, .ip = node.address.ip, .bus_port = node.address.port});
  return {Attempt::Outcome::kPending, link};
}

void StepDown::begin_probe(const Node& primary, const Node& replica) {
  if (primary.address.ip.empty() || std::ranges::count(probes_, replica.id, &Probe::replica) != 0) return;
  Probe probe{primary.id, replica.id, now() + failures_->probe_timeout(), connect_to_port(primary)};
  if (&replica != self_ && &replica != &primary) probe.to_replica = connect_to_port(replica);
  probes_.push_back(probe);
}

void StepDown::note_probe_result(LinkId link, bool is_open) {
  for (Probe& probe : probes_) {
    for (Attempt* attempt : {&probe.to_primary, &probe.to_replica}) {
      if (attempt->link == link) *attempt = {is_open ? Attempt::Outcome::kOpen : Attempt::Outcome::kClosed};
    }
  }
}

void StepDown::end_probe(const Probe& probe) {
  using enum Attempt::Outcome;
  for (const Attempt& attempt : {probe.to_primary, probe.to_replica}) {
    if (attempt.outcome == kPending) step_->act(CloseLink{attempt.link});
  }
  const Node* asker = nodes_->find(probe.replica);
  if (asker == nullptr) return;
  if (probe.replica == probe.primary) {
    if (probe.to_primary.outcome == kOpen) links_->send_note(*asker, {HealthNote::Kind::kPortOpen, probe.primary});
    return;
  }
  // Report the primary's port as closed only if the replica's port is open. Otherwise a failover would not help.
  if (probe.to_primary.outcome == kOpen || probe.to_replica.outcome != kOpen) return;
  const HealthNote note{HealthNote::Kind::kPortClosed, probe.primary};
  asker == self_ ? on_port_closed(*self_, note) : links_->send_note(*asker, note);
}

void StepDown::on_port_closed(const Node& judge, const HealthNote& note) {
  if (self_->primary == nullptr || self_->primary->id != note.about || now() >= verdicts_until_ ||
      !voters_->is_judge(judge))
    return;
  judges_agreeing_.insert(judge.id);
  if (judges_agreeing_.size() >= voters_->judges_needed()) plan(Cause::kPortClosed);
}

void StepDown::review_probes() {
  using enum Attempt::Outcome;
  for (const Probe& probe : std::exchange(probes_, {})) {
    const bool is_over = probe.to_primary.outcome == kOpen || now() >= probe.until ||
                         (probe.to_primary.outcome == kClosed && probe.to_replica.outcome != kPending);
    is_over ? end_probe(probe) : probes_.push_back(probe);
  }
}

}  // namespace guccho::cluster
