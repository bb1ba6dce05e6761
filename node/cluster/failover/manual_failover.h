// Passes the primary's role to a replica although the primary has not failed, or without waiting for that verdict.
//
// States:    a primary goes Idle -> Paused, and holds its writes back. Its replica goes Idle -> AwaitingPause ->
//            CatchingUp -> Standing, in which Election runs a forced election. FORCE goes to Standing at once, and so
//            does a request from a primary that has lost its data. TAKEOVER skips the election.
// Messages:  MFSTART asks for the pause. The paused primary's headers carry its final offset.
// Saved:     nothing.
// Waits:     each state ends with a change of the role, or after the manual failover timeout of 5 s.
#pragma once

#include <algorithm>
#include <optional>
#include <variant>

#include "node/cluster/context.h"

namespace guccho::cluster {

class ManualFailover : Context {
 public:
  using Context::Context;

  bool is_running() const { return !std::holds_alternative<Idle>(state_); }
  bool is_paused() const { return std::holds_alternative<Paused>(state_); }
  bool has_final_offset() const { return is_paused() && std::get<Paused>(state_).has_final_offset; }
  bool is_standing() const { return std::holds_alternative<Standing>(state_); }
  // The primary resumes its writes after the timeout. So a vote must not count later, even if no tick has come yet.
  bool forces_election() const { return is_standing() && now() < until_; }
  // Returns true if this replica may be elected although it is not in sync.
  bool accepts_loss() const { return accepts_loss_; }

  // --- the pause (manual_failover.cc) ---
  void on_pause_request(const Node& sender);
  void on_paused_primary(ReplOffset offset);
  // From this time on, the replica stands even if the primary's last writes have not arrived.
  void limit_catch_up(Instant until) { catch_up_until_ = until; }
  void on_event(const ReplicationStatus& e);
  void tick();
  void end();
  void audit() const;

  // --- who begins one (orders.cc) ---
  Answer handle(const request::Failover& r);
  Answer handle(const request::ElectOnProof& r);
  Answer handle(const request::TakeoverOnProof& r);
  // A Valkey primary has stopped, and has chosen this replica.
  void on_primary_shutdown();
  // The primary has lost its data. Each of its heartbeats repeats this request, or calls limit_to_timeout().
  void on_takeover_request(bool accepts_loss);
  void limit_to_timeout() { until_ = std::min<Instant>(until_, now() + config_.manual_failover_timeout); }

 private:
  struct Idle {};
  struct Paused {
    NodeId replica;
    bool has_final_offset = false;  // No write is under way any more.
  };
  struct AwaitingPause {};
  struct CatchingUp {
    ReplOffset final_offset;
  };
  struct Standing {};
  using State = std::variant<Idle, Paused, AwaitingPause, CatchingUp, Standing>;

  void enter(State state);
  void begin(State state);
  bool has_all_writes(ReplOffset final_offset) const;
  OrRefusal<void> check_order(const request::Failover& r) const;
  OrRefusal<void> check_replica_of(const NodeId& primary) const;

  State state_;
  Instant until_{};
  bool accepts_loss_ = false;
  std::optional<Instant> catch_up_until_;
};

}  // namespace guccho::cluster
