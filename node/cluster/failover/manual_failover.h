// Passes the primary's role to a replica on request, without waiting until the primary is declared failed.
//
// States:    a primary goes Idle -> Paused, and holds its writes back. Its replica goes Idle -> AwaitingPause ->
//            CatchingUp -> Standing. In Standing, the `Election` class runs a forced election. FORCE goes straight to
//            Standing, and so does a request from a primary that has lost its data. TAKEOVER skips the election.
// Messages:  MFSTART asks for a pause, and says for how long. The paused primary tells its final offset in the headers
//            of its messages to the replicas that have asked.
// Saved:     nothing.
// Waits:     a failover ends when this node's role changes, or after the manual failover timeout of 5 s.
// Invariant: a primary does not resume its writes while a replica may still win by that pause. So the pause outlasts
//            the deadline of each replica that has asked for it, and only a demotion ends it sooner. A replica relies
//            only on a pause that its own request has begun or extended, and only until the primary restarts.
#pragma once

#include <algorithm>
#include <optional>
#include <set>
#include <utility>
#include <variant>

#include "node/cluster/availability/ping_counter.h"
#include "node/cluster/common/per_node.h"
#include "node/cluster/context.h"

namespace guccho::cluster {

class ManualFailover : Context {
 public:
  using Context::Context;

  bool is_running() const { return !std::holds_alternative<Idle>(state_); }
  bool is_paused() const { return std::holds_alternative<Paused>(state_); }
  // True if this primary's offset is final, and its pause covers the deadline of `replica`.
  bool is_paused_for(const Node& replica) const;
  bool is_standing() const { return std::holds_alternative<Standing>(state_); }
  // True while this replica is allowed to win a forced election. Checks the deadline itself instead of waiting for
  // tick(). The primary resumes its writes after the timeout, and a win after that would lose those writes.
  bool forces_election() const { return is_standing() && now() < until_; }
  // True if this replica is allowed to win although it is not in the in-sync set. That can lose acknowledged writes.
  bool accepts_loss() const { return accepts_loss_; }

  // --- the pause (manual_failover.cc) ---
  void on_pause_request(const Node& sender, const bus::Header& h);
  void on_header(const Node& sender, const bus::Header& h);
  void note_ping(const Node& to) { pings_[to].note_ping(); }
  void on_pong(const Node& sender, const bus::Header& h);
  void on_link_open(const Node& peer);
  // Sets the time at which this replica starts its election even if the primary's last writes have not arrived.
  void limit_catch_up(Instant until) { catch_up_until_ = until; }
  void on_event(const ReplicationStatus& e);
  void tick();
  // Called when this node's role changes, or when this replica loses its data.
  void end();
  void audit() const;

  // --- the orders that begin a failover (orders.cc) ---
  Answer handle(const request::Failover& r);
  Answer handle(const request::ElectOnProof& r);
  Answer handle(const request::TakeoverOnProof& r);
  // Called when a Valkey primary shuts down and has chosen this replica to take over.
  void on_primary_shutdown();
  // Called when this replica first hears from a new process of its primary.
  void on_primary_restart();
  // Called for each heartbeat in which a primary that has lost its data asks this replica to take over. The first call
  // begins the failover, and repeated calls extend its deadline.
  void on_takeover_request(bool accepts_loss);
  // Called for each heartbeat in which the primary does not ask this replica to take over. Undoes any extension of the
  // deadline, so that at most the manual failover timeout is left.
  void limit_to_timeout() { until_ = std::min<Instant>(until_, now() + config_.manual_failover_timeout); }

 private:
  struct Idle {};
  struct Paused {
    std::set<NodeId> replicas;      // those that have asked for this pause
    bool has_final_offset = false;  // true once all writes that were under way have finished
  };
  struct AwaitingPause {};
  struct CatchingUp {
    ReplOffset final_offset;
  };
  struct Standing {};
  using State = std::variant<Idle, Paused, AwaitingPause, CatchingUp, Standing>;

  void enter(State state);
  void begin(State state);
  void ask_for_pause();
  void end_if_overdue();
  bool has_all_writes(ReplOffset final_offset) const;
  OrRefusal<void> check_order(const request::Failover& r) const;
  OrRefusal<void> check_replica_of(const NodeId& primary) const;

  State state_;
  Instant until_{};
  bool accepts_loss_ = false;
  std::optional<Instant> catch_up_until_;
  // The primary that this replica last heard, and its incarnation.
  std::pair<NodeId, uint32_t> primary_process_;
  std::optional<uint32_t> paused_process_;  // the incarnation of the primary whose pause this replica relies on
  PerNode<PingCounter> pings_;
};

}  // namespace guccho::cluster
