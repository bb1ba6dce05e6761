// Finds out whether a primary's client port is closed.
#pragma once

#include <set>
#include <vector>

#include "node/cluster/context.h"
#include "node/cluster/links/health_note.h"

namespace guccho::cluster {

// This judge tries the client ports of a primary and of its replica.
struct PortProbe {
  NodeId primary;
  NodeId replica;  // the primary again if that has asked about its own port
  Instant until{};
  // Zero once the attempt has ended.
  LinkId to_primary = {};
  LinkId to_replica = {};
  bool primary_answers = false;
  bool replica_answers = false;
};

class PortProbes : Context {
 public:
  using Context::Context;

  void on_event(const PortFailed& e);
  void on_port_fails(const HealthNote& note);
  void on_probe_request(const Node& sender, const HealthNote& note);
  void on_port_closed(const Node& judge, const HealthNote& note);
  // After each event.
  void review();
  void on_event(const LinkEstablished& e);
  void on_event(const LinkFailed& e);

 private:
  LinkId connect_to_port(const Node& node);
  void begin_probe(const Node& primary, const Node& replica);
  void end_probe(const PortProbe& probe);
  void ask_judges(const Node& primary);
  bool is_serving_on_bus(const Node& node) const;
  // Ignores a link that is no probe.
  void note_probe_result(LinkId link, bool is_open);

  std::vector<PortProbe> probes_;
  Instant counts_until_{};      // for the reports of the judges
  std::set<NodeId> reporters_;  // the judges that find the port of this replica's primary closed
};

}  // namespace guccho::cluster
