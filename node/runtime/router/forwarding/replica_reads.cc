// Which replica a connection reads, and how it comes to trust it.
#include "node/runtime/router/forwarding/replica_reads.h"

#include <algorithm>

#include "node/runtime/router/links/router_reply.h"

namespace guccho::runtime {

const cluster::NodeView* ReplicaReads::replica_for(const Connection& c, Slot slot) const {
  const cluster::View& view = worker_.view();
  const cluster::NodeIndex primary = view.slots->owner[slot.value];
  if (!view.cluster_ok || primary == cluster::kNoNode || view.nodes[primary].is_other_server()) return nullptr;
  if (view.self().primary == primary) {
    return worker_.node().host.link_to_primary_up() && !worker_.node().loading() ? &view.self() : nullptr;
  }
  const bool nearest = worker_.config().router_read_from == config::ReadFrom::kNearest;
  const std::string& zone = view.self().zone;
  if (nearest && (zone.empty() || view.nodes[primary].zone == zone)) return nullptr;
  const auto is_usable = [&](const cluster::NodeView& n) {
    return n.primary == primary && !n.is_other_server() && is_reachable(n) && (!nearest || n.zone == zone);
  };
  const auto count = static_cast<uint64_t>(std::ranges::count_if(view.nodes, is_usable));
  if (count == 0) return nullptr;
  uint64_t before = c.id % count;
  return &*std::ranges::find_if(view.nodes, [&](const cluster::NodeView& n) { return is_usable(n) && before-- == 0; });
}

Upstream& ReplicaReads::upstream_to(const Connection& c, const cluster::NodeView& replica) {
  return upstreams_.shared(replica, {Purpose::kReplicaReads, c.resp, c.db});
}

ReplicaReads::Shard& ReplicaReads::shard_of(const Connection& c, Slot slot) {
  const auto& slots = worker_.view().slots;
  const UpstreamKind kind{Purpose::kReplicaReads, c.resp, c.db};
  Client& client = clients_[c.id];
  if (client.slots != slots || client.kind != kind) client = {slots, kind, {}};
  return client.shards[slots->owner[slot.value]];
}

bool ReplicaReads::trusts(const Connection& c, Slot slot) {
  const Shard& shard = shard_of(c, slot);
  const cluster::NodeView* replica = shard.trusted ? replica_for(c, slot) : nullptr;
  return replica != nullptr && shard.trusted == replica->id &&
         upstream_to(c, *replica).generation() == shard.generation;
}

void ReplicaReads::trust(const Connection& c, Slot slot, const NodeId& replica, uint64_t generation) {
  if (clients_[c.id].slots == worker_.view().slots) shard_of(c, slot) = {.trusted = replica, .generation = generation};
}

void ReplicaReads::distrust(const Connection& c) {
  for (auto& [primary, shard] : clients_[c.id].shards) shard = {.reads_to_wait = kReadsAfterWrite};
}

ReplicaReads::Choice ReplicaReads::choose(const Connection& c, std::optional<Slot> slot, bool is_read) {
  const bool may_be_at_replica = c.has_outstanding() && c.routed.read_replica;
  if (slot && is_read && trusts(c, *slot)) return Choice::kReplica;
  // A read that is under way at a replica must not see this command.
  if (may_be_at_replica && (!slot || !is_read || shard_of(c, *slot).trusted)) return Choice::kDrain;
  if (!slot) {
    distrust(c);
    return Choice::kPrimary;
  }
  Shard& shard = shard_of(c, *slot);
  shard.trusted.reset();
  if (!is_read) {
    shard.reads_to_wait = std::max(shard.reads_to_wait, kReadsAfterWrite);
  } else if (shard.reads_to_wait != 0) {
    --shard.reads_to_wait;
  } else if (replica_for(c, *slot) != nullptr) {
    if (c.has_outstanding()) return Choice::kDrain;
    shard.reads_to_wait = kReadsAfterFailure;  // unless it comes to be trusted
    return Choice::kVerify;
  }
  return Choice::kPrimary;
}

Steps verify_replica(Job& job, ReplicaReads& reads) {
  constexpr int kLooks = 4;
  constexpr Millis kLongest{100};
  const cluster::NodeView* chosen = reads.replica_for(*job.client, job.command().slot);
  if (chosen == nullptr) co_return job.proceed();
  const Message question{.request = encode({"CLUSTER", "ROUTER", "OFFSET"})};
  Call primary{.message = question, .purpose = Purpose::kQuestions, .node = chosen->primary_id};
  Call replica{.message = question, .purpose = Purpose::kReplicaReads, .node = chosen->id};
  co_await job.at_node(primary, kLongest);
  for (int look = 0; look < kLooks && primary.ok(); ++look) {
    co_await job.at_node(replica, kLongest);
    if (!replica.ok()) break;
    if (bytes_behind(replica.reply, primary.reply) != 0) continue;
    reads.trust(*job.client, job.command().slot, replica.node, replica.generation);
    break;
  }
  job.proceed();
}

}  // namespace guccho::runtime
