// Finds out whether a primary's client port is closed while its bus port answers. See docs/internals/health.md.
//
// A probe only connects. The kernel answers that, so a primary that runs a long command keeps its role.
#include <algorithm>
#include <utility>

#include "node/cluster/electorate.h"
#include "node/cluster/rules.h"

namespace guccho::cluster {
namespace {

// A firewall must let the first SYN of a probe and its repeat pass.
constexpr Millis kShortestProbe{1200};

Millis probe_timeout(const Core& c) {
  return std::max(c.config.node_timeout, kShortestProbe);
}

LinkId connect_to_port(Core& c, const Node& node) {
  const LinkId link = c.nodes.reserve_link();
  c.act(OpenLink{.link = link, .ip = node.ip, .bus_port = node.port, .hostname = {}});
  return link;
}

void begin_probe(Core& c, const Node& primary, const Node& replica) {
  if (primary.ip.empty() || std::ranges::count(c.ports.probes, replica.id, &PortProbe::replica) != 0) return;
  PortProbe probe{.primary = primary.id, .replica = replica.id, .until = c.now + probe_timeout(c)};
  probe.to_primary = connect_to_port(c, primary);
  probe.replica_answers = &replica == c.self;
  if (!probe.replica_answers) probe.to_replica = connect_to_port(c, replica);
  c.ports.probes.push_back(probe);
}

// A failover is of no use if the replica's port is closed too.
void end_probe(Core& c, const PortProbe& probe) {
  for (const LinkId link : {probe.to_primary, probe.to_replica}) {
    if (link.value != 0) c.act(CloseLink{.link = link});
  }
  Node* replica = c.find(probe.replica);
  if (probe.primary_answers || !probe.replica_answers || replica == nullptr) return;
  const HealthNote note{.kind = HealthNote::Kind::kPortClosed, .about = probe.primary};
  replica == c.self ? on_port_closed(c, *c.self, note) : send_note(c, *replica, note);
}

void ask_judges(Core& c, Node& primary) {
  if (c.now < c.ports.counts_until) return;
  c.ports.counts_until = c.now + probe_timeout(c) + c.config.node_timeout / 2;
  c.ports.reporters.clear();
  for (Node* n : c.nodes) {
    if (n == &primary || !is_judge(c, *n)) continue;
    n == c.self ? begin_probe(c, primary, *n) : send_note(c, *n, {.kind = HealthNote::Kind::kProbePorts, .about = primary.id});
  }
}

bool is_serving_on_bus(const Core& c, const Node& node) {
  return &node != c.self && slot_primary(node) && reachable(c, node) && node.heard_serving &&
         c.now - *node.heard_serving < 2 * peer_timeout(c);
}

}  // namespace

void on_event(Core& c, const PortFailed& e) {
  Node* primary = c.find(e.node);
  if (primary == nullptr || primary == c.self || !slot_primary(*primary) || !reachable(c, *primary)) return;
  if (c.now - primary->port_failed_at < c.config.node_timeout) return;
  primary->port_failed_at = c.now;
  const HealthNote note{.kind = HealthNote::Kind::kPortFails, .about = primary->id};
  for (Node* replica : primary->replicas) replica == c.self ? on_port_fails(c, note) : send_note(c, *replica, note);
}

void on_port_fails(Core& c, const HealthNote& note) {
  Node* primary = c.self->primary;
  if (primary != nullptr && primary->id == note.about && is_serving_on_bus(c, *primary)) ask_judges(c, *primary);
}

void on_probe_request(Core& c, const Node& sender, const HealthNote& note) {
  if (sender.primary != nullptr && sender.primary->id == note.about) begin_probe(c, *sender.primary, sender);
}

void on_port_closed(Core& c, const Node& judge, const HealthNote& note) {
  const Node* primary = c.self->primary;
  if (primary == nullptr || primary->id != note.about || c.now >= c.ports.counts_until || !is_judge(c, judge)) return;
  c.ports.reporters.insert(judge.id);
  if (c.ports.reporters.size() >= judges_needed(c)) offer_relief(c, ReliefCause::kPortClosed);
}

void note_probe_result(Core& c, LinkId link, bool is_open) {
  for (PortProbe& probe : c.ports.probes) {
    if (link == probe.to_primary) {
      probe.primary_answers = is_open;
      probe.to_primary = {};
    } else if (link == probe.to_replica) {
      probe.replica_answers = is_open;
      probe.to_replica = {};
    }
  }
}

void review_probes(Core& c) {
  for (const PortProbe& probe : std::exchange(c.ports.probes, {})) {
    const bool is_over = probe.primary_answers || c.now >= probe.until || (probe.to_primary.value == 0 && probe.to_replica.value == 0);
    is_over ? end_probe(c, probe) : c.ports.probes.push_back(probe);
  }
}

}  // namespace guccho::cluster
