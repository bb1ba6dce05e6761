// Decides which peers have failed. docs/internals/health.md has the design.
//
// States:    Trusted -> Suspected (PFAIL) -> Failed (FAIL), for each peer. A *judge* is a node whose suspicion counts.
//            A peer is Failed once this node and a majority of the judges suspect it, or once a FAIL message says so.
// Messages:  gossip entries carry suspicions. FAIL says that the judges agree. Health notes report late answers.
// Saved:     the FAIL flag, in nodes.conf.
// Waits:     a peer that answers a PING is Trusted again. But a slot owner stays Failed for at least two node timeouts,
//            so that an election can finish.
#pragma once

#include <algorithm>
#include <optional>
#include <string_view>
#include <variant>
#include <vector>

#include "node/cluster/common/per_node.h"
#include "node/cluster/context.h"
#include "node/cluster/links/health_note.h"

namespace guccho::cluster {

class FailureDetector : Context {
 public:
  using Context::Context;

  // --- what this node has observed of a peer ---
  // Returns the time of the peer's last message, or zero.
  Instant heard_at(const Node& peer) const { return peers_[peer].heard_at; }
  // Returns the time of the peer's last message on a link that the peer opened.
  Instant heard_inbound_at(const Node& peer) const { return peers_[peer].heard_inbound_at; }
  // Returns the time of the oldest unanswered PING or attempt to connect.
  std::optional<Instant> awaited_since(const Node& peer) const { return peers_[peer].awaited_since; }
  // Returns the time at which the peer's current silence began. Requires that awaited_since(peer) has a value.
  Instant silent_since(const Node& peer) const { return std::max(*awaited_since(peer), heard_at(peer)); }
  Instant last_ping_at(const Node& peer) const { return peers_[peer].last_ping_at; }
  // Returns the time of the peer's last PONG, whether to this node or (according to gossip) to another.
  std::optional<Instant> answered_at(const Node& peer) const { return peers_[peer].answered_at; }
  // True if the peer has answered a PING since this process started.
  bool has_answered(const Node& peer) const { return peers_[peer].has_answered; }
  // True if the peer has warned us that we do not answer its PINGs. Such a peer might vote to replace us.
  bool lacks_our_answer(const Node& peer) const { return peers_[peer].lacks_our_answer; }
  // Returns the last time at which the primary is known or assumed to have served.
  std::optional<Instant> served_at(const Node& primary) const { return peers_[primary].served_at; }
  bool has_served_within(const Node& primary, const Node& replica, Micros time) const;

  // --- suspicions (suspicions.cc) ---
  size_t suspects() const { return suspects_; }
  bool is_openly_suspected(const Node& peer) const;
  // Returns how long the peer has been flagged FAIL. Call this only for a peer in the state Failed.
  Micros failed_for(const Node& peer) const { return now() - std::get<Failed>(peers_[peer].state).at; }
  void start();
  void on_evidence_of_death(const Node& peer, std::string_view evidence);
  void on_gossip(const Node& sender, const Node& about, const bus::Gossip& entry);
  void on_fail_message(const Node& sender, const NodeId& about);
  Answer handle(const request::CountFailureReports& r) const;
  void forget(const Node& node);
  void audit() const;

  // --- PINGs and answers (answers.cc) ---
  void note_ping(const Node& peer);
  void await_answer(const Node& peer);
  void on_link_open(const Node& peer, Instant attempt_began);
  void note_heard(const Node& sender) { peers_[sender].heard_at = now(); }
  void note_inbound(const Node& sender) { peers_[sender].heard_inbound_at = now(); }
  void note_watched(const Node& peer);
  void on_header(const Node& sender, const bus::Header& h);
  void on_ping(const Node& sender, LinkId link);
  void on_pong(const Node& sender);
  void on_other_message(const Node& sender, LinkId link);
  void on_sign_of_life(const Node& sender);
  void on_late_answer(const HealthNote& note);
  void on_no_answer(const Node& sender);
  void visit(const Node& peer);
  // Returns the time of the next visit to the peer. If the peer's timeout expires within a tick, also asks for a step
  // at the moment of expiry.
  Instant plan_next_visit(const Node& peer);

  // --- timeouts (timeouts.cc) ---
  // Returns the time limit for a peer's answer: the node timeout, or more while a large cluster forms or is overloaded.
  Millis timeout() const;
  // Returns how long the peer may be silent before this node treats it as unreachable. Never more than timeout().
  Millis timeout_for(const Node& peer) const;
  // Returns how long a probe of a node's client port may take to connect.
  Millis probe_timeout() const;
  // Returns the time after which an unanswered request to the voters is repeated.
  Micros repeat_period(Millis shortest) const;
  // Returns the moving average of the PING round trips to all peers, or zero before the first answer.
  Micros round_trip() const { return round_trip_; }
  // Called at the start of each step, to detect that this process was suspended.
  void begin_step();
  Instant resumed_at() const { return resumed_at_; }
  bool has_just_resumed() const { return now() < resumed_at_ + config_.node_timeout / 2; }

 private:
  struct Trusted {};
  struct Suspected {
    bool is_private = false;  // if true, the suspicion is not gossiped and does not count towards FAIL
  };
  struct Failed {
    Instant at{};
    bool owned_slots = false;
  };
  using State = std::variant<Trusted, Suspected, Failed>;
  struct Report {
    NodeId judge;
    Instant at;
  };
  struct Peer {
    State state;
    std::vector<Report> reports;
    bool failed_before_start = false;

    Instant heard_at{};
    Instant heard_inbound_at{};
    Instant last_ping_at{};
    std::optional<Instant> awaited_since;
    std::optional<Instant> answered_at;
    bool has_answered = false;
    bool is_known_late = false;  // true if the awaited answer has already been reported as late
    bool lacks_our_answer = false;

    Instant asked_us_at{};                    // the time of the last check_only_sends(), usually for a PING
    std::optional<Instant> only_sends_since;  // the time since which the peer sends messages but no PONGs
    std::optional<Instant> served_at;
    Instant stale_until{};  // until then, the peer's messages may be old ones that a partition has delayed
  };

  void set_state(const Node& peer, State state);
  void suspect(const Node& peer, std::string_view why);
  void detect_silence(const Node& peer);
  bool spreads_news_of(const Node& peer) const;
  void push_suspicion(const Node& suspect);
  bool is_valid(const Report& report) const;
  size_t count_reports(const Node& about) const;
  bool erase_report(const Node& about, const NodeId& judge);
  void fail_if_agreed(const Node& peer);
  void mark_failed(const Node& peer);
  void trust_again(const Node& peer);

  void note_serving(const Node& primary);
  void learn_answer_time(const Node& peer, const bus::Gossip& entry);
  Instant answer_late_at(const Node& peer) const;
  void spread_late_answer(const Node& peer);
  void ask_now(const Node& peer, Micros delay);
  void check_only_sends(const Node& sender, LinkId link);

  PerNode<Peer> peers_;
  size_t suspects_ = 0;
  Micros round_trip_{0};
  std::optional<Instant> last_step_;
  // The start and the end of this process's last suspension.
  Instant suspended_at_{};
  Instant resumed_at_ = Instant::min();
};

}  // namespace guccho::cluster
