// Makes a primary step down if it answers on the bus but cannot serve. docs/internals/health.md has the design.
//
// A replica begins a planned failover by itself when its primary cannot write its data files, keeps stalling, or has a
// closed client port. A port counts as closed only if a majority of the *judges* agrees. The judges are the voters, or
// in a small cluster the slot owners.
//
// States:    a replica has no plan, or has a Plan to take over when its turn comes. A judge holds one Probe for each
//            replica that has asked it to try the ports.
// Messages:  the health notes Stalls, PortFails, ProbePorts, PortClosed and PortOpen.
// Saved:     nothing.
// Waits:     the replicas of a shard take turns, two node timeouts apart. A replica tries to replace the same primary
//            at most every 30 s. A probe times out after the node timeout or 1.2 s, whichever is longer.
#pragma once

#include <optional>
#include <set>
#include <vector>

#include "node/cluster/common/per_node.h"
#include "node/cluster/context.h"
#include "node/cluster/links/health_note.h"

namespace guccho::cluster {

class StepDown : Context {
 public:
  using Context::Context;

  // --- the replica (step_down.cc) ---
  void on_stalls(const Node& sender);
  void review();

  // --- the client port (port_probes.cc) ---
  void on_event(const PortFailed& e);
  void on_port_fails(const HealthNote& note);
  void on_probe_request(const Node& sender, const HealthNote& note);
  void on_port_closed(const Node& judge, const HealthNote& note);
  void on_event(const LinkEstablished& e) { note_probe_result(e.link, true); }
  void on_event(const LinkFailed& e) { note_probe_result(e.link, false); }
  void review_probes();

 private:
  enum class Cause : uint8_t { kFilesFail, kStalls, kPortClosed };
  struct Plan {
    Cause cause = Cause::kFilesFail;
    NodeId primary;
    Instant due{};
  };
  struct Attempt {
    enum class Outcome : uint8_t { kPending, kOpen, kClosed };
    Outcome outcome = Outcome::kOpen;
    LinkId link;
  };
  struct Probe {
    NodeId primary;
    NodeId replica;  // the node that asked; equals `primary` if the primary asked about its own port
    Instant until{};
    Attempt to_primary;
    Attempt to_replica;
  };

  void plan(Cause cause);
  bool is_fit_to_take_over(Cause cause) const;
  void take_over(Cause cause);

  Attempt connect_to_port(const Node& node);
  void begin_probe(const Node& primary, const Node& replica);
  void note_probe_result(LinkId link, bool is_open);
  void end_probe(const Probe& probe);

  std::optional<Plan> plan_;
  NodeId last_asked_;
  Instant pause_until_{};

  std::vector<Probe> probes_;
  PerNode<Instant> port_failed_at_;
  std::set<NodeId> judges_agreeing_;
  Instant verdicts_until_{};
};

}  // namespace guccho::cluster
