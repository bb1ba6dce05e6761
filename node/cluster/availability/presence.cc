// While a primary's process is suspended, clients' commands pile up in its sockets, and a replica may be elected in its
// place. If the primary then acknowledged those commands, their writes would be lost. So the runtime holds all replies
// back until the voters have answered a PING that was sent after the suspension.
//
// A voter that has elected a replica answers with a newer epoch, and tells the primary who now owns the slots.
#include "node/cluster/acceptor/acceptor.h"
#include "node/cluster/availability/availability.h"
#include "node/cluster/gossip/gossip.h"
#include "node/cluster/links/health_note.h"
#include "node/cluster/links/links.h"
#include "node/cluster/voters/tally.h"
#include "node/cluster/voters/voters.h"

namespace guccho::cluster {

void Availability::on_pong(const Node& sender, const bus::Header& h) {
  peers_[sender].pings.note_pong();
  peers_[sender].answered_epoch = h.current_epoch;
}

// Remembers the current epoch as it was before a suspension. review_presence() compares the voters' epochs with that
// value, since a higher epoch means that a replica may have been elected during the suspension.
//
// A comparison with this node's latest epoch would not work. Suppose that a replica wins epoch 8 while this node is
// suspended in epoch 7. This node resumes and reads a PONG that waited in a socket. The PONG raises this node's epoch
// to 8, but does not say who won. The voters then answer with epoch 8 too, and this node would notice no election.
void Availability::note_tick() {
  const bool is_in_time = now() - std::exchange(last_tick_, now()).value_or(now()) <= config_.node_timeout / 2;
  // A late tick means that the process has just resumed. Keep the old value from then until presence is confirmed.
  if (is_in_time && !is_confirming_presence()) epoch_at_last_tick_ = acceptor_->current_epoch();
}

void Availability::on_event(const WasAbsent& e) {
  presence_ = Confirming{e.number, now(), epoch_at_last_tick_, e.duration > config_.node_timeout * 3 / 4};
  step_->count("guccho_cluster_absences_total");
  for (const Node* n : *nodes_) {
    if (!n->is_peer()) continue;
    peers_[*n].pings.ask_anew();
    if (voters_->is_voter(*n)) gossip_->send_ping(*n);
  }
  stalls_.note_absence(now(), e.duration, config_.node_timeout);
  if (!stalls_.is_excessive(config_.node_timeout)) return;
  for (const Node* replica : self_->replicas) links_->send_note(*replica, {HealthNote::Kind::kStalls, self_->id});
}

void Availability::confirm_presence() {
  step_->emit(PresenceConfirmed{std::get<Confirming>(presence_).number});
  presence_ = Present{};
  stalls_.note_serving(now(), config_.node_timeout);
}

void Availability::review_presence() {
  const auto* absence = std::get_if<Confirming>(&presence_);
  if (absence == nullptr) return;
  if (!is_slot_owner(*self_) || voters_->decides_nothing_without_us()) return confirm_presence();
  Tally answered = voters_->tally();
  Tally steady = voters_->tally();
  bool has_newer_epoch = false;
  for (const Node* n : *nodes_) {
    const bool has_answered = n == self_ ? !voters_->is_unsure() : n->is_peer() && peers_[*n].pings.has_answered();
    if (!has_answered || !voters_->is_voter(*n)) continue;
    answered.add(*n);
    if (voters_->is_steady_voter(*n)) steady.add(*n);
    has_newer_epoch |= peers_[*n].answered_epoch > absence->epoch_before;
  }
  if (!voters_->meets_every_majority(answered, steady)) return;
  // After a long suspension, or if a voter has a newer epoch, a replica may be about to replace this node or may have
  // just done so. Wait for that news to arrive.
  const Instant until = absence->since + time_for_news();
  if ((has_newer_epoch || absence->was_long) && now() < until) return step_->wake_at(until);
  confirm_presence();
}

}  // namespace guccho::cluster
