// Choosing among the answers of the user's address and of the known members.
#include "operator/transfer/client/cluster.h"

#include <fmt/format.h>

#include <algorithm>

#include "node/base/clock.h"

namespace guccho::transfer {
namespace {

constexpr Millis kTopologyPatience{3000};

Result<Connection> open_member(const Server& server, const std::string& id, const std::stop_token& stop,
                               Millis patience) {
  Result<Connection> connection = open_connection(server, stop, patience);
  if (!connection || id.empty()) return connection;
  const Result<std::string_view> reply = connection->call({"CLUSTER", "MYID"});
  if (!reply) return std::unexpected(reply.error());
  if (resp::text_of(*reply) != id) return fail(fmt::format("{}: another node answers there", connection->name()));
  return connection;
}

}  // namespace

Result<Cluster::Answer> Cluster::ask(Result<Connection> node, const Address& address,
                                     const ClusterIdentity& known) const {
  Result<Topology> topology = node ? ask_topology(*node, address) : std::unexpected(node.error());
  if (!topology) return std::unexpected(topology.error());
  Answer out{std::move(*topology)};
  if (follow_ == Follow::kAddress) return out;
  if (!out.topology.myself().id.empty()) {
    const Result<std::string_view> shard = node->call({"CLUSTER", "INTAKE", "GET"});
    if (!shard && node->is_broken()) return std::unexpected(shard.error());
    out.root = info_field(shard.value_or(""), "root");
  }
  const ClusterView view{out.topology.node_ids(), out.root, out.topology.is_bare};
  if (!known.nodes.empty()) out.kinship = kinship_of(known, view);
  out.shared = count_shared(known.nodes, view.nodes);
  return out;
}

// `best` is the answer at the user's address.
Result<Cluster::Answer> Cluster::ask_members(Result<Answer> best, const ClusterIdentity& known,
                                             const std::stop_token& stop) const {
  std::unique_lock lock(mutex_);
  const std::vector<ListedNode> members = known_.members;
  lock.unlock();
  for (const ListedNode& member : members) {
    if (member.id.empty() || member.address == seed_.address) continue;
    Result<Answer> other = ask(connect(member, stop, kTopologyPatience), member.address, known);
    if (!other || other->kinship == Kinship::kStranger) continue;
    if (other->kinship == Kinship::kMajority) return other;
    if (!best || std::pair(other->kinship, other->shared) > std::pair(best->kinship, best->shared))
      best = std::move(other);
  }
  return best;
}

Result<Topology> Cluster::topology(const std::stop_token& stop) {
  std::unique_lock lock(mutex_);
  const ClusterIdentity known{follow_ == Follow::kCluster ? known_.node_ids() : NodeIds(), roots_};
  lock.unlock();
  const Result<Answer> seed = ask(open_connection(seed_, stop, kTopologyPatience), seed_.address, known);
  const std::string seed_id = seed ? seed->topology.myself().id : "";
  // A node that the others have forgotten still lists them, but learns of no new member.
  const bool is_enough =
      seed && seed->kinship == Kinship::kMajority && (known.nodes.empty() || known.nodes.contains(seed_id));
  const Result<Answer> found = is_enough ? seed : ask_members(seed, known, stop);
  lock.lock();
  const Instant alone_since = stranger_.alone_since.value_or(monotonic_now());
  stranger_ = {};
  if (seed && seed->kinship == Kinship::kStranger) {
    stranger_.text = fmt::format("{} now leads to {}, which is no member of the cluster that answered there first",
                                 seed_.address.str(), seed_id.empty() ? "another server" : "the node " + seed_id);
  } else if (seed) {
    at_seed_ = seed_id;
  }
  if (!found) return std::unexpected(found.error());
  if (found->kinship == Kinship::kStranger) {
    stranger_.alone_since = alone_since;
    return fail(stranger_.text + ", and no member answers");
  }
  if (!found->root.empty()) roots_.insert(found->root);
  remember(found->topology);
  return found->topology;
}

bool Cluster::adopt(const Topology& view, const TimelineNames& roots) {
  const std::lock_guard lock(mutex_);
  if (kinship_of({known_.node_ids()}, {.nodes = view.node_ids(), .is_bare = view.is_bare}) != Kinship::kMajority)
    return false;
  roots_.insert(roots.begin(), roots.end());
  stranger_.alone_since.reset();
  remember(view);
  return true;
}

void Cluster::remember(const Topology& topology) {
  known_ = topology;
  const NodeIds ids = known_.node_ids();
  std::erase_if(reached_, [&](const auto& each) { return !ids.contains(each.first); });
}

Cluster::Stranger Cluster::stranger() const {
  const std::lock_guard lock(mutex_);
  return stranger_;
}

std::vector<Address> Cluster::addresses_of(const ListedNode& member) const {
  const std::lock_guard lock(mutex_);
  std::vector<Address> out;
  const auto add = [&](const Address& address) {
    if (std::ranges::count(out, address) == 0) out.push_back(address);
  };
  // Behind a mapped port, a node's own address may lead to an unrelated server, which should not get the password.
  if (member.id == at_seed_ && known_.members.size() == 1) add(seed_.address);
  add(member.address);
  if (!member.host_name.empty()) add({member.host_name, member.address.port});
  if (member.id == at_seed_) add(seed_.address);
  if (const auto last = reached_.find(member.id); last != reached_.end())
    std::ranges::stable_partition(out, [&](const Address& address) { return address == last->second; });
  return out;
}

Result<Connection> Cluster::connect(const ListedNode& member, const std::stop_token& stop, Millis patience) const {
  Server server = seed_;
  server.announced_name = member.host_name;
  server.cluster_name = seed_.address.host;
  Error error;
  for (const Address& address : addresses_of(member)) {
    server.address = address;
    Result<Connection> connection = open_member(server, member.id, stop, patience);
    if (connection) {
      const std::lock_guard lock(mutex_);
      reached_[member.id] = address;
      return connection;
    }
    if (address == member.address) error = connection.error();
  }
  return std::unexpected(error);
}

}  // namespace guccho::transfer
