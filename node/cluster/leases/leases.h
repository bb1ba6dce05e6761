// Makes a primary stop serving before an election that rests on its silence can be won, so that it serves no stale
// read. docs/internals/leases.md has the design.
//
// A voter's answer to a primary's PING grants a *lease*: for one node timeout, the voter gives no vote in an automatic
// election against that primary. The primary counts that time from when it sent the PING.
//
// States:    A primary needs a lease while the voters can elect one of its in-sync replicas. It holds a lease while
//            each majority includes a voter whose grant lasts. Without a lease, its workers hold all replies back.
// Messages:  A PING tells the time on its sender's clock, and the PONG tells the lease's end on that clock.
// Saved:     Nothing. A node that starts, or becomes a voter, acts as if it had just granted a lease to each primary.
// Waits:     A primary counts as cut off once the voters are silent, or have refused its lease for a node timeout.
// Invariant: A primary serves no read after a replica has won an automatic election against it. This assumes that two
//            clocks' rates differ by less than 5 %, and that its process has ended if its port refuses
//            connections or another node answers there.
#pragma once

#include <cstdint>
#include <optional>

#include "node/cluster/common/per_node.h"
#include "node/cluster/context.h"

namespace guccho::cluster {

class Leases : Context {
 public:
  using Context::Context;

  // --- the voter ---
  void on_ping(const Node& sender, const bus::Header& h) { peers_[sender].asked_at = h.own ? h.own->lease_time : 0; }
  // Called for the answer to a PING. Returns the end of the lease on the primary's clock, or 0 if it gets none.
  uint32_t grant(const Node& primary);
  // Returns for how long this voter must still refuse an automatic election against the primary.
  Micros time_left_for(const Node& primary) const;
  void on_evidence_of_death(const Node& peer) { peers_[peer].has_ended = true; }
  void on_link_open(const Node& peer) { peers_[peer].has_ended = false; }

  // --- the primary ---
  // Returns the time for a PING: milliseconds that wrap around, and never 0.
  uint32_t clock() const;
  void on_pong(const Node& sender, const bus::Header& h);
  // True if this primary must count as cut off, because it lacks a lease that it needs.
  bool has_lapsed() const;
  // Tells the workers until when they may serve. Called after the view was published.
  void publish();

  void review();

 private:
  struct Peer {
    // As a voter: the grant to this peer.
    uint32_t asked_at = 0;  // on the peer's clock; 0: no PING waits for its answer
    Instant granted_until{};
    bool has_ended = false;
    // As a primary: the grant from this peer.
    Instant holds_until{};
  };

  bool is_needed() const;
  void renew();
  void count_grants();

  PerNode<Peer> peers_;
  std::optional<Instant> voter_since_;
  bool is_renewing_ = false;
  Instant renewed_at_{};
  Instant renew_at_{};
  Instant until_{};
  bool lacks_ = false;
  std::optional<Instant> refused_since_;  // the first refusal since the lease has ended
  Instant published_ = Instant::max();
};

}  // namespace guccho::cluster
