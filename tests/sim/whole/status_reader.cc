// One function for each part of the status.
#include "tests/sim/whole/status_reader.h"

#include <algorithm>
#include <utility>

namespace guccho::ops {
namespace {

constexpr std::chrono::minutes kRecent{5};

std::vector<std::vector<SlotRange>> ranges_by_owner(const cluster::SlotTable& table) {
  std::vector<std::vector<SlotRange>> ranges(sim::KeyedCluster::kMostNodes);
  for (uint16_t first = 0; first < kSlotCount;) {
    const cluster::NodeIndex owner = table.owner[first];
    uint16_t last = first;
    while (last + 1 < kSlotCount && table.owner[last + 1] == owner) ++last;
    if (owner != cluster::kNoNode) ranges.at(owner).push_back({Slot(first), Slot(last)});
    first = last + 1;
  }
  return ranges;
}

std::vector<SlotRange> ranges_of(const std::vector<cluster::SlotTable::Moving>& moving) {
  if (moving.empty()) return {};
  SlotSet slots;
  for (const cluster::SlotTable::Moving& each : moving) slots.insert(each.slot);
  return slots.ranges();
}

PeerView peer_of(const cluster::NodeView& node, const std::vector<SlotRange>& slots) {
  return {.id = node.id,
          .host = node.ip,
          .port = node.tcp_port,
          .bus_port = node.bus_port,
          .role = node.is_replica() ? Role::kReplica : Role::kPrimary,
          .primary = node.primary_id,
          .config_epoch = node.config_epoch,
          .slots = slots,
          .linked = node.link_up,
          .handshake = node.has(bus::kFlagHandshake),
          .suspected = node.has(bus::kFlagPfail),
          .failed = node.has(bus::kFlagFail),
          .is_guccho = node.is_guccho()};
}

NodeLoss loss_of(const cluster::DataLoss& loss) {
  using From = cluster::DataLoss::Kind;
  using To = NodeLoss::Kind;
  const To kind = loss.kind == From::kRestartedEmpty       ? To::kRestartedEmpty
                  : loss.kind == From::kRestartedFromFiles ? To::kRestartedFromFiles
                  : loss.kind == From::kPromotedEmpty      ? To::kPromotedEmpty
                                                           : To::kPromotedOutOfSync;
  return {kind, loss.at, loss.missed_bytes};
}

Migration migration_of(const sim::MoveProgress& move, uint64_t bytes_per_key) {
  using From = sim::MoveProgress::State;
  using To = Migration::State;
  return {.id = move.id,
          .target = move.target,
          .state = move.state == From::kRunning ? To::kRunning
                   : move.state == From::kDone  ? To::kDone
                                                : To::kRolledBack,
          .slots_moved = static_cast<uint32_t>(move.slots_moved),
          .slots_total = static_cast<uint32_t>(move.slots_total),
          .keys_moved = move.state == From::kDone ? move.keys_sent : 0,
          .bytes_moved = move.keys_sent * bytes_per_key,
          .reason = move.reason,
          .waits_for = move.waits_for};
}

void read_keys(const sim::KeyedNode& node, uint64_t bytes_per_key, NodeStatus& out) {
  const uint64_t limit = node.settings().memory_limit;
  out.keys = node.data().keys().size();
  out.used_memory = out.keys * bytes_per_key;
  out.memory = NodeMemory{.limit = limit, .maxmemory = limit / 4 * 3};
  if (out.role == Role::kReplica) return;
  out.memory.slot_bytes.resize(node.view()->self().slot_count);
  auto range = out.slots.begin();
  size_t passed = 0;  // slots of the earlier ranges
  for (const sim::Key& key : node.data().keys()) {
    for (; range != out.slots.end() && range->last < key.slot; ++range)
      passed += range->last.value - range->first.value + 1U;
    if (range != out.slots.end() && range->first <= key.slot) {
      out.memory.slot_bytes[passed + key.slot.value - range->first.value] += bytes_per_key;
    } else if (node.view()->owner_of(key.slot) != nullptr) {
      ++out.foreign_keys;
    }
  }
}

void read_replication(const sim::KeyedNode& node, NodeStatus& out) {
  using State = sim::ReplicaLink::State;
  const State state = node.link.state();
  out.offset = node.data().end();
  out.history = node.history();
  const timelines::TimelineName root = node.view()->root;
  out.has_foreign_copy = root.value != 0 && out.history.root.value != 0 && out.history.root != root;
  out.link = state == State::kOff          ? ReplicationLink::kNone
             : state == State::kConnecting ? ReplicationLink::kConnecting
             : state == State::kOnline     ? ReplicationLink::kUp
                                           : ReplicationLink::kSyncing;
  const bool applies = state == State::kOnline && !node.link.is_stalled();
  out.in_sync = state == State::kOff || (applies && !node.view()->is_non_member());
  for (const sim::KeyedNode* replica : node.synced_replicas()) out.in_sync_replicas.push_back(replica->id());
  out.sync_error = node.link.sync_error();
}

}  // namespace

void StatusReader::read_view(const cluster::View& view, NodeStatus& out) {
  if (std::exchange(table_, view.slots) != view.slots) ranges_ = ranges_by_owner(*table_);
  const cluster::NodeView& self = view.self();
  out.id = self.id;
  out.role = self.is_replica() ? Role::kReplica : Role::kPrimary;
  out.primary = self.primary_id;
  out.shard_id = self.shard_id.str();
  out.slots = ranges_.front();
  out.current_epoch = view.current_epoch;
  out.config_epoch = self.config_epoch;
  out.cluster_ok = view.cluster_ok;
  out.slots_served = static_cast<uint32_t>(view.slots->assigned - std::min(view.slots->assigned, view.slots_fail));
  out.generation = view.held.generation;
  if (view.loss.kind != cluster::DataLoss::Kind::kNone) out.last_loss = loss_of(view.loss);
  out.awaiting_data = view.down_reason == cluster::DownReason::kAwaitingTakeover;
  std::vector<PeerView> peers;
  for (size_t i = 1; i < view.nodes.size(); ++i) peers.push_back(peer_of(view.nodes[i], ranges_.at(i)));
  out.peers = PeerTable(std::move(peers));
  out.migrating = ranges_of(view.slots->migrating);
  out.importing = ranges_of(view.slots->importing);
  const bus::VoterList& list = view.electorate.voters;
  out.electorate = {.version = view.electorate.primaries ? 0 : list.version,
                    .voters = list.voters,
                    .can_decide = !view.electorate.no_automatic_failover,
                    .chosen = list.chosen,
                    .joint = list.joint};
  out.zone = self.zone;
  out.machine = view.placement.machine;
  out.acknowledge_fallback = view.acknowledge_fallback;
  out.shard_waits = view.shard_waits;
  out.members = view.members;
}

NodeStatus StatusReader::read(const sim::KeyedNode& node, const sim::KeyedCluster& cluster) {
  NodeStatus out;
  read_view(*node.view(), out);
  read_keys(node, cluster.bytes_per_key, out);
  read_replication(node, out);
  out.loading = !node.is_loaded() || node.link.state() == sim::ReplicaLink::State::kLoading;
  out.draining = node.is_stopping();
  out.fencing_term = node.volume.fencing_term;
  if (node.volume.last_move) out.migration = migration_of(*node.volume.last_move, cluster.bytes_per_key);
  for (const sim::SetAsideData& file : node.volume.set_aside) {
    out.set_aside.push_back({"set-aside/" + std::to_string(out.set_aside.size()), file.is_tail,
                             file.keys * cluster.bytes_per_key, cluster.now() - file.at < kRecent});
  }
  return out;
}

}  // namespace guccho::ops
