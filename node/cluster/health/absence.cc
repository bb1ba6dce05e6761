// A process that did not run for a while (SIGSTOP, a suspended machine, no CPU) may have been replaced meanwhile, while
// clients' commands went on arriving in its sockets. Until it knows better it answers none of them.
//
// It knows better once a majority of those who could have elected another has answered a PING that was sent after the
// return: whoever voted tells a newer epoch in the answer, and whoever knows the new owner corrects our claims. PONGs
// come back in the order of the PINGs of a link, so the PONGs to older PINGs, which wait in our sockets too, are
// counted off.
#include "node/cluster/health/absence.h"

#include "node/cluster/acceptor/acceptor.h"
#include "node/cluster/gossip/gossip.h"
#include "node/cluster/links/health_note.h"
#include "node/cluster/links/links.h"
#include "node/cluster/state/service_state.h"
#include "node/cluster/voters/tally.h"
#include "node/cluster/voters/voters.h"

namespace guccho::cluster {
namespace {

// A voter has seen a newer epoch: an election is under way, or its winner's claim is on its way to us. As after a
// partition, T within these bounds is enough for either.
constexpr Millis kMinWait{500};
constexpr Millis kMaxWait{5000};

}  // namespace

void Presence::confirm() {
  service_.absence.active = false;
  stalls_.note_serving(now(), config_.node_timeout);
  step_->emit(PresenceConfirmed{.number = service_.absence.number});
}

// Messages that waited in our sockets may have told of a newer epoch already, so the current one is no measure: a PONG
// can overtake the UPDATE that says who won in it, since they come on different connections.
void Presence::on_event(const WasAbsent& e) {
  service_.absence = {.active = true,
                      .number = e.number,
                      .since = now(),
                      .epoch = settled_epoch_,
                      .long_enough = e.duration > config_.node_timeout * 3 / 4};
  step_->count("guccho_cluster_absences_total");
  for (const Node* n : *nodes_) {
    if (n == self_ || n->in_handshake()) continue;
    n->asked_ping = n->pings_sent + 1;  // this one, or the first on the link's successor
    if (voters_->is_voter(*n)) gossip_->send_ping(*n);
  }
  stalls_.note_absence(now(), e.duration, config_.node_timeout);
  if (!stalls_.is_excessive(config_.node_timeout)) return;
  for (const Node* replica : self_->replicas)
    links_->send_note(*replica, {.kind = HealthNote::Kind::kStalls, .about = self_->id});
}

void Presence::check_presence() {
  if (!service_.absence.active) return;
  // Who owns nothing answers nothing of its own; and where nobody can be elected, nobody was.
  if (!self_->is_primary() || !self_->owns_slots() || voters_->decides_nothing_without_us()) return confirm();
  Tally present = voters_->tally();
  Tally steady = voters_->tally();
  bool newer_epoch = false;
  for (const Node* n : *nodes_) {
    const bool has_answered =
        n == self_ ? !voters_->is_unsure() : !n->in_handshake() && n->pongs_received >= n->asked_ping;
    if (!has_answered || !voters_->is_voter(*n)) continue;
    present.add(*n);
    if (voters_->is_steady_voter(*n)) steady.add(*n);
    newer_epoch |= n->epoch_answered > service_.absence.epoch;
  }
  if (!voters_->meets_every_majority(present, steady)) return;
  const Instant until = service_.absence.since + std::clamp(config_.node_timeout, kMinWait, kMaxWait);
  // Who was silent for T may have been replaced, and the news of it is given the same time.
  if ((newer_epoch || service_.absence.long_enough) && now() < until) return step_->wake_at(until);
  confirm();
}

void Presence::note_tick() {
  const bool in_time = !last_tick_ || now() - *last_tick_ <= config_.node_timeout / 2;
  if (in_time && !service_.absence.active) settled_epoch_ = acceptor_->current_epoch();
  last_tick_ = now();
}

}  // namespace guccho::cluster
