// CLUSTER: how the cluster looks from here, as NODES, SLOTS, SHARDS, LINKS, REPLICAS and INFO print it.
#include <algorithm>

#include "node/cluster/view.h"
#include "node/commands/cluster/cluster_request.h"
#include "node/commands/cluster/handlers.h"
#include "node/commands/host.h"
#include "node/commands/reply_field.h"
#include "node/routing/routing.h"

namespace guccho::commands {
namespace {

using cluster::EndpointType;
using cluster::kNoNode;
using cluster::NodeIndex;
using cluster::NodeView;
using cluster::View;

routing::Client client_of(Context& c) {
  return routing::client_of(c.caller);
}

// The view with the addresses that nodes announce for clients in place of their own.
std::shared_ptr<const View> view_for_client(Context& c) {
  auto view = c.host.cluster.view();
  const bool shared_port = c.caller.tls && view->names_for_tls;
  const auto is_usual = [](const NodeView& n) { return n.client == bus::ClientAddress(); };
  if (!shared_port && c.caller.listener == 0 && std::ranges::all_of(view->nodes, is_usual)) return view;
  auto shown = std::make_shared<View>(*view);
  shown->addresses = nullptr;
  for (NodeView& n : shown->nodes) {
    if (const auto special = routing::special_endpoint(*view, n, client_of(c))) {
      // Clients differ in the field that they read, so each has this address.
      n.ip = n.hostname = special->host;
      n.tcp_port = special->port;
      n.client = {};
    }
    if (shared_port) n.tls_port = n.tcp_port;
    if (const std::string& ip = c.caller.ipv6 ? n.client.ipv6 : n.client.ipv4; !ip.empty()) n.ip = ip;
    if (n.client.port != 0) n.tcp_port = n.client.port;
    if (n.client.tls_port != 0) n.tls_port = n.client.tls_port;
  }
  return shown;
}

// The primary under which CLUSTER SHARDS lists a node. One that was replaced while it is dead still counts as a
// primary, without slots: it and those that follow it belong to its successor.
NodeIndex head_of_shard(const View& view, NodeIndex index) {
  if (!view.nodes[index].is_primary()) index = view.nodes[index].primary;
  if (index == kNoNode) return index;
  const NodeView& node = view.nodes[index];
  if (node.slot_count > 0 || node.shard_id.is_null()) return index;
  const auto successor = std::ranges::find_if(
      view.nodes, [&](const NodeView& n) { return n.slot_count > 0 && n.shard_id == node.shard_id; });
  return successor == view.nodes.end() ? index : static_cast<NodeIndex>(successor - view.nodes.begin());
}

// Each node has an order of its own in its view. Some clients compare the answers of several nodes.
void sort_by_id(const View& view, std::vector<NodeIndex>& nodes) {
  std::ranges::sort(nodes, {}, [&](NodeIndex node) { return view.nodes[node].id.view(); });
}

std::vector<NodeIndex> replicas_of(const View& view, NodeIndex primary) {
  std::vector<NodeIndex> out;
  for (size_t i = 0; i < view.nodes.size(); ++i) {
    const NodeView& node = view.nodes[i];
    if (node.is_replica() && node.primary == primary) out.push_back(static_cast<NodeIndex>(i));
  }
  sort_by_id(view, out);
  return out;
}

void reply_endpoint(Context& c, const View& view, const routing::Endpoint& endpoint) {
  view.preferred_endpoint == EndpointType::kUnknownEndpoint ? c.reply.null() : c.reply.bulk(endpoint.host);
}

// The address that is not the preferred one, for clients that can use another.
void reply_other_names(Context& c, const View& view, const NodeView& node) {
  const bool with_ip = view.preferred_endpoint != EndpointType::kIp;
  const bool with_hostname = view.preferred_endpoint != EndpointType::kHostname && !node.hostname.empty();
  c.reply.map(static_cast<size_t>(with_ip) + with_hostname + !node.zone.empty());
  if (with_ip) reply_field(c.reply, "ip", node.ip);
  if (with_hostname) reply_field(c.reply, "hostname", node.hostname);
  if (!node.zone.empty()) reply_field(c.reply, "availability-zone", node.zone);
}

// A node in CLUSTER SLOTS.
void reply_slots_node(Context& c, const View& view, const NodeView& node) {
  const routing::Endpoint endpoint = routing::endpoint_of(view, node, client_of(c));
  c.reply.array(4);
  reply_endpoint(c, view, endpoint);
  c.reply.integer(endpoint.port);
  c.reply.bulk(node.id.view());
  reply_other_names(c, view, node);
}

// Replicas that have failed, or have no data yet, are not named to clients.
bool is_available(const NodeView& replica) {
  return !replica.has(bus::kFlagFail) && replica.offset.value != 0;
}

int64_t offset_of(Context& c, const View& view, NodeIndex node) {
  if (node != 0) return view.nodes[node].offset.value;
  const ReplicationStatus status = c.host.replicas.replication_status();
  return status.is_primary ? status.offset.value : status.read_offset.value;
}

// A node in CLUSTER SHARDS.
void reply_shards_node(Context& c, const View& view, NodeIndex index) {
  const NodeView& node = view.nodes[index];
  const int64_t offset = offset_of(c, view, index);
  const size_t mark = c.reply.begin_deferred();
  size_t fields = 6;
  reply_field(c.reply, "id", node.id.view());
  if (node.tcp_port != 0) {
    reply_field(c.reply, "port", node.tcp_port);
    ++fields;
  }
  if (node.tls_port != 0) {
    reply_field(c.reply, "tls-port", node.tls_port);
    ++fields;
  }
  reply_field(c.reply, "ip", node.ip);
  c.reply.bulk("endpoint");
  reply_endpoint(c, view, routing::endpoint_of(view, node, client_of(c)));
  if (!node.hostname.empty()) {
    reply_field(c.reply, "hostname", node.hostname);
    ++fields;
  }
  reply_field(c.reply, "role", node.is_replica() ? "replica" : "master");
  reply_field(c.reply, "replication-offset", offset);
  reply_field(c.reply, "health",
              node.has(bus::kFlagFail)           ? "fail"
              : node.is_replica() && offset == 0 ? "loading"
                                                 : "online");
  if (!node.zone.empty()) {
    reply_field(c.reply, "availability-zone", node.zone);
    ++fields;
  }
  c.reply.end_map(mark, fields);
}

void reply_replicas(Context& c) {
  const auto view = view_for_client(c);
  const auto id = read_node_id(c, c.arg(2));
  if (!id) return;
  const NodeIndex primary = view->index_of(*id);
  if (primary == kNoNode) return unknown_node(c, c.arg(2));
  if (view->nodes[primary].is_replica()) return c.reply.error("ERR The specified node is not a master");
  const std::vector<NodeIndex> replicas = replicas_of(*view, primary);
  c.reply.array(replicas.size());
  for (const NodeIndex replica : replicas) c.reply.bulk(print_node(*view, replica, c.caller.tls));
}

}  // namespace

namespace handlers {

void cluster_myid(Context& c) {
  c.reply.bulk(c.host.cluster.view()->self().id.view());  // CLUSTER RESET HARD may have changed it
}

void cluster_myshardid(Context& c) {
  c.reply.bulk(c.host.cluster.view()->self().shard_id.view());
}

void cluster_nodes(Context& c) {
  const auto view = view_for_client(c);
  c.reply.verbatim("txt", print_nodes(*view, c.caller.tls));
}

void cluster_info(Context& c) {
  std::string text;
  for (const auto& [name, value] : print_info(*c.host.cluster.view(), c.host.cluster.cluster_links_over_limit()))
    text += name + ":" + value + "\r\n";
  c.reply.verbatim("txt", text);
}

void cluster_replicas(Context& c) {
  reply_replicas(c);
}
void cluster_slaves(Context& c) {
  reply_replicas(c);
}

// One element for each run of slots with one owner.
void cluster_slots(Context& c) {
  const auto view = view_for_client(c);
  const size_t mark = c.reply.begin_deferred();
  size_t ranges = 0;
  const auto& owner = view->slots->owner;
  for (uint32_t first = 0, next = 0; first < kSlotCount; first = next) {
    while (next < kSlotCount && owner[next] == owner[first]) ++next;
    if (owner[first] == kNoNode) continue;
    std::vector<NodeIndex> replicas = replicas_of(*view, owner[first]);
    std::erase_if(replicas, [&](NodeIndex r) { return !is_available(view->nodes[r]); });
    c.reply.array(3 + replicas.size());
    c.reply.integer(first);
    c.reply.integer(next - 1);
    reply_slots_node(c, *view, view->nodes[owner[first]]);
    for (const NodeIndex r : replicas) reply_slots_node(c, *view, view->nodes[r]);
    ++ranges;
  }
  c.reply.end_array(mark, ranges);
}

// One element for each primary, with or without slots, and its replicas.
void cluster_shards(Context& c) {
  const auto view = view_for_client(c);
  std::vector<NodeIndex> primaries;
  std::vector<std::vector<NodeIndex>> members(view->nodes.size());
  for (size_t i = 0; i < view->nodes.size(); ++i) {
    const NodeIndex head = head_of_shard(*view, static_cast<NodeIndex>(i));
    if (head != kNoNode) (head == i ? primaries : members[head]).push_back(static_cast<NodeIndex>(i));
  }
  sort_by_id(*view, primaries);
  c.reply.array(primaries.size());
  for (const NodeIndex primary : primaries) {
    const std::vector<SlotRange> ranges = view->slots_of(primary);
    std::vector<NodeIndex>& replicas = members[primary];
    sort_by_id(*view, replicas);
    c.reply.map(2);
    c.reply.bulk("slots");
    c.reply.array(ranges.size() * 2);
    for (const SlotRange& range : ranges) {
      c.reply.integer(range.first.value);
      c.reply.integer(range.last.value);
    }
    c.reply.bulk("nodes");
    c.reply.array(1 + replicas.size());
    reply_shards_node(c, *view, primary);
    for (const NodeIndex r : replicas) reply_shards_node(c, *view, r);
  }
}

void cluster_links(Context& c) {
  const std::vector<ClusterLink> links = c.host.cluster.cluster_links();
  c.reply.array(links.size());
  for (const ClusterLink& link : links) {
    c.reply.map(6);
    reply_field(c.reply, "direction", link.inbound ? "from" : "to");
    reply_field(c.reply, "node", link.node.view());
    reply_field(c.reply, "create-time", link.created.time_since_epoch().count());
    reply_field(c.reply, "events", link.writing ? "rw" : "r");
    reply_field(c.reply, "send-buffer-allocated", static_cast<int64_t>(link.send_buffer_allocated));
    reply_field(c.reply, "send-buffer-used", static_cast<int64_t>(link.send_buffer_used));
  }
}

}  // namespace handlers
}  // namespace guccho::commands
