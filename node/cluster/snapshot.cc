// Core -> View, and Core -> what goes to disk.
#include <algorithm>
#include <map>
#include <string_view>
#include <vector>

#include "node/cluster/print.h"
#include "node/cluster/rules.h"

namespace guccho::cluster {

namespace {

NodeView node_view(Core& c, const Node& n) {
  NodeView v{.id = n.id,
             .ip = n.ip,
             .tcp_port = c.tcp_port(n),
             .tls_port = c.tls_port(n),
             .bus_port = n.bus_port,
             .ports_confirmed = n.ports_confirmed,
             .hostname = n.hostname,
             .client = n.client,
             .zone = n.zone,
             .flags = n.flags,
             .config_epoch = n.config_epoch,
             .link_up = &n == c.self || n.link_open,
             .offset = &n == c.self ? c.replication.offset : n.offset,
             .shard_id = n.shard_id,
             .version = n.version,
             .generation = &n == c.self ? own_generation_info(c) : n.generation,
             .slot_count = n.slot_count};
  if (n.primary != nullptr) {
    v.primary = n.primary->view_index;
    v.primary_id = n.primary->id;
  }
  if (n.ping_sent) v.ping_sent = c.to_wall(*n.ping_sent);
  if (n.pong_received) v.pong_received = c.to_wall(*n.pong_received);
  return v;
}

// Ourselves first, the others ascending by name.
std::vector<Node*> view_order(const Core& c) {
  std::vector<Node*> out{c.self};
  for (Node* n : c.nodes) {
    if (n != c.self) out.push_back(n);
  }
  for (size_t i = 0; i < out.size(); ++i) out[i]->view_index = static_cast<NodeIndex>(i);
  return out;
}

// Slots that move key by key, and those that move as a whole, while they are (`ours`) or are not this node's.
void add_moving(const Core& c, const std::map<uint16_t, NodeId>& by_key, const WholeSlots& whole, bool ours,
                bool in_doubt, std::vector<SlotTable::Moving>& out) {
  for (const auto& [slot, peer] : by_key) out.push_back({.slot = Slot(slot), .peer = peer});
  if (whole.slots.empty()) return;
  whole.slots.for_each([&](Slot s) {
    if ((c.slots.owner(s) == c.self) == ours && !by_key.contains(s.value)) {
      out.push_back({.slot = s, .peer = whole.peer, .whole = true, .in_doubt = in_doubt});
    }
  });
  std::ranges::sort(out, {}, [](const SlotTable::Moving& m) { return m.slot.value; });
}

// Of the old table only what changed is looked at, while the nodes are at the same places.
std::shared_ptr<const SlotTable> slot_table(const Core& c) {
  const auto index_of = [&c](uint16_t s) {
    return c.slots.owner(Slot(s)) != nullptr ? c.slots.owner(Slot(s))->view_index : kNoNode;
  };
  std::shared_ptr<SlotTable> table;
  if (c.view == nullptr || c.changes.has_membership()) {
    table = std::make_shared<SlotTable>();
    for (uint16_t s = 0; s < kSlotCount; ++s) table->owner[s] = index_of(s);
  } else {
    table = std::make_shared<SlotTable>(*c.view->slots);
    c.changes.slots().for_each([&](Slot s) { table->owner[s.value] = index_of(s.value); });
    table->migrating.clear();
    table->importing.clear();
  }
  const auto claim = std::ranges::find(c.own.claims, c.self->id, &bus::Claim::from);
  const bool claimed = claim != c.own.claims.end();
  const WholeSlots leaving = claimed ? WholeSlots{SlotSet::of(claim->moved), claim->to} : c.moves.leaving;
  const Arrival& arrival = c.own.arrival;
  const WholeSlots arriving = arrival.from.is_null() ? c.moves.receiving : WholeSlots{arrival.slots, arrival.from};
  add_moving(c, c.moves.migrating, leaving, true, claimed, table->migrating);
  add_moving(c, c.moves.importing, arriving, false, c.moves.arrival.offered, table->importing);
  table->assigned = c.slots.assigned();
  return table;
}

// The file has one epoch for all slots of a node. After a restart, a slot that the node gave up in an earlier epoch
// would outweigh the claim of its real owner.
std::string_view slot_text_of(Core& c, Node& n) {
  SlotSet outdated;
  for (const auto& [slot, note] : c.slots.unclaimed()) {
    if (c.slots.owner(Slot(slot)) == &n && note.claimed_in < n.config_epoch) outdated.insert(Slot(slot));
  }
  if (n.slot_text_stale || !outdated.empty()) {
    const auto owned = c.slots.of(n);
    SlotSet slots = owned != nullptr ? *owned : SlotSet();
    slots -= outdated;
    n.slot_text = print_ranges(slots.ranges());
    n.slot_text_stale = !outdated.empty();
  }
  return n.slot_text;
}

}  // namespace

void publish_view(Core& c) {
  update_digests(c);
  View v;
  const std::vector<Node*> order = view_order(c);
  v.slots = c.changes.has_topology() || c.view == nullptr ? slot_table(c) : c.view->slots;
  v.nodes.reserve(order.size());
  for (const Node* n : order) v.nodes.push_back(node_view(c, *n));
  v.current_epoch = c.epochs.current();
  v.last_vote_epoch = c.epochs.last_vote();
  v.cluster_ok = c.state_ok;
  v.lone = is_lone(c);
  v.down_reason = c.down_reason;
  v.size = c.census.size;
  v.slots_pfail = c.census.slots_pfail;
  v.slots_fail = c.census.slots_fail;
  v.electorate = {
      .primaries = !votes_by_list(c), .voters = c.voters.list(), .no_automatic_failover = no_automatic_failover(c)};
  v.electorate.is_voter = is_voter(c, *c.self);
  v.placement = c.self->placement;
  v.shard_waits = c.shard_wait.shown;
  v.held = c.own.held;
  v.root = c.shard_primary().root.name;
  v.released_root = c.own.released_root;
  v.loss = c.own.loss;
  if (!c.own.arrival.from.is_null()) {
    for (const Node* peer : shard_peers(c, *c.self)) v.shard_peers.push_back(peer->id);
  }
  v.member_rule = c.members.rule;
  v.members = shown_members(c);
  v.writes_paused = c.self->is_primary() && c.manual.until.has_value();
  v.forgotten = std::ranges::any_of(c.nodes, [&c](const Node* n) { return n->forgot_us_until > c.now; });
  v.stats = c.stats;
  v.version = c.view == nullptr ? 1 : c.view->version + 1;
  v.allow_reads_when_down = c.config.allow_reads_when_down;
  v.allow_pubsubshard_when_down = c.config.allow_pubsubshard_when_down;
  v.require_full_coverage = c.config.require_full_coverage;
  v.tls_cluster = c.config.tls_cluster;
  v.preferred_endpoint = c.config.preferred_endpoint;
  v.names_for_tls = c.config.names_for_tls;
  v.addresses = c.config.addresses;
  v.made_at = c.wall;
  c.changes.view_built();
  c.view = std::make_shared<const View>(std::move(v));
  c.view_at = c.now;
}

std::string nodes_conf_text(Core& c) {
  std::string out;
  out.reserve(160 * c.nodes.size() + 64);
  for (Node* n : c.nodes) {
    if (n->in_handshake()) continue;
    print_nodes_conf_line(out, {.id = n->id,
                                .ip = n->ip,
                                .port = n->port,
                                .bus_port = n->bus_port,
                                .hostname = n->hostname,
                                .flags = n->flags,
                                .primary = n->primary != nullptr ? n->primary->id : NodeId(),
                                .config_epoch = n->config_epoch,
                                .slots = slot_text_of(c, *n)});
    if (n == c.self) {
      for (const auto& [slot, peer] : c.moves.migrating) print_moving(out, Slot(slot), "->-", peer);
      for (const auto& [slot, peer] : c.moves.importing) print_moving(out, Slot(slot), "-<-", peer);
    }
    out += '\n';
  }
  print_nodes_conf_vars(out, c.epochs.current(), c.epochs.last_vote());
  return out;
}

}  // namespace guccho::cluster
