// These events mostly change one part, and the rules act on it at the end of the step.
#include "node/cluster/dispatch/reports.h"

#include "node/cluster/availability/availability.h"
#include "node/cluster/copy/local_copy.h"
#include "node/cluster/failures/failure_detector.h"
#include "node/cluster/gossip/gossip.h"
#include "node/cluster/membership/membership.h"
#include "node/cluster/moves/slot_moves.h"
#include "node/cluster/ownership/slot_ownership.h"
#include "node/cluster/voters/voters.h"

namespace guccho::cluster {

void Reports::on_event(const ConfigChanged& e, Config& config) {
  const Announce& old = config_.announce;
  const Announce& fresh = e.config.announce;
  const bool has_moved = old.ip != fresh.ip || old.tcp_port != fresh.tcp_port || old.tls_port != fresh.tls_port ||
                         old.bus_port != fresh.bus_port;
  config = e.config;
  nodes_->touch_all();
  membership_->announce_self();
  if (!has_moved) return;
  // The old port is closed already, and judges that probe it would replace this primary. A peer takes a new address
  // only from a PING.
  for (const Node* n : *nodes_) {
    if (n != self_ && !n->in_handshake()) gossip_->push_news(*n);
  }
}

void Reports::first_step() {
  step_->started = now();
  availability_->start();
  slots_->note_start();
  failures_->start();
  copy_->start();
  moves_->start();
  voters_->start();
  membership_->announce_self();
}

}  // namespace guccho::cluster
