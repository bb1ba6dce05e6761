// Translation of the admin service's messages.
#include "operator/backend/nodes/translate.h"

#include <fmt/format.h>

#include <algorithm>

#include "node/timelines/history_text.h"

namespace guccho::ops {
namespace {

namespace wire = admin::v1;

// Empty text means "none" where that is allowed. Records the first problem.
class Reader {
 public:
  NodeId id(const std::string& text, const char* field) {
    const auto parsed = NodeId::parse(text);
    if (!parsed) problem(fmt::format("{}: '{}' is not a node id", field, text));
    return parsed.value_or(NodeId());
  }
  NodeId optional_id(const std::string& text, const char* field) { return text.empty() ? NodeId() : id(text, field); }

  std::vector<SlotRange> slots(const google::protobuf::RepeatedPtrField<wire::SlotRange>& ranges, const char* field) {
    std::vector<SlotRange> out;
    for (const wire::SlotRange& range : ranges) {
      if (range.first() > range.last() || range.last() >= kSlotCount) {
        problem(fmt::format("{}: {}-{} is no range of slots", field, range.first(), range.last()));
        return {};
      }
      out.push_back({Slot(static_cast<uint16_t>(range.first())), Slot(static_cast<uint16_t>(range.last()))});
    }
    return out;
  }

  uint16_t port(uint32_t value, const char* field) {
    if (value > 65535) problem(fmt::format("{}: {} is no port", field, value));
    return static_cast<uint16_t>(value);
  }

  Role role(wire::Role value) {
    if (value == wire::ROLE_UNSPECIFIED) problem("role: not given");
    return value == wire::ROLE_REPLICA ? Role::kReplica : Role::kPrimary;
  }

  Status status() const { return problem_.empty() ? Status() : Status(fail(problem_)); }

  void problem(std::string text) {
    if (problem_.empty()) problem_ = std::move(text);
  }

 private:
  std::string problem_;
};

ReplicationLink link_of(wire::ReplicationLink link) {
  switch (link) {
    case wire::REPLICATION_LINK_CONNECTING:
      return ReplicationLink::kConnecting;
    case wire::REPLICATION_LINK_SYNCING:
      return ReplicationLink::kSyncing;
    case wire::REPLICATION_LINK_UP:
      return ReplicationLink::kUp;
    default:
      return ReplicationLink::kNone;
  }
}

PeerView peer_of(const wire::Peer& message, Reader& read) {
  PeerView peer;
  peer.id = read.id(message.node_id(), "peers.node_id");
  peer.host = message.endpoint().host();
  peer.port = read.port(message.endpoint().port(), "peers.endpoint.port");
  peer.bus_port = read.port(message.endpoint().bus_port(), "peers.endpoint.bus_port");
  peer.role = read.role(message.role());
  peer.primary = read.optional_id(message.primary_id(), "peers.primary_id");
  peer.config_epoch = ConfigEpoch(message.config_epoch());
  peer.slots = read.slots(message.slots(), "peers.slots");
  peer.linked = message.linked();
  peer.handshake = message.handshake();
  peer.suspected = message.suspected();
  peer.failed = message.failed();
  peer.is_guccho = message.is_guccho();
  return peer;
}

PeerGroup group_of(const google::protobuf::RepeatedPtrField<wire::Peer>& peers, Reader& read) {
  auto group = std::make_shared<std::vector<PeerView>>();
  group->reserve(static_cast<size_t>(peers.size()));
  for (const wire::Peer& peer : peers) group->push_back(peer_of(peer, read));
  return group;
}

PeerTable table_of(const wire::NodeStatus& message, PeerGroups& known, Reader& read) {
  PeerTable table;
  for (const wire::PeerGroup& group : message.peer_groups()) {
    auto found = known.find(group.digest());
    if (found == known.end()) {
      if (group.peers().empty()) read.problem("peer_groups: an unknown group has no peers");
      PeerGroup fresh = group_of(group.peers(), read);
      if (!read.status()) break;
      found = known.emplace(group.digest(), std::move(fresh)).first;
    }
    table.add(found->second);
  }
  return table;
}

Migration migration_of(const wire::Migration& message, Reader& read) {
  const wire::MigrationProgressResponse& progress = message.progress();
  Migration out;
  out.id = message.migration_id();
  out.target = read.id(message.target_id(), "migration.target_id");
  if (progress.state() == wire::MigrationProgressResponse::STATE_DONE) out.state = Migration::State::kDone;
  if (progress.state() == wire::MigrationProgressResponse::STATE_ROLLED_BACK) out.state = Migration::State::kRolledBack;
  out.slots_moved = progress.slots_moved();
  out.slots_total = progress.slots_total();
  out.keys_moved = progress.keys_moved();
  out.bytes_moved = progress.bytes_moved();
  out.reason = progress.reason();
  out.waits_for = progress.waits_for();
  return out;
}

NodeMemory memory_of(const wire::Memory& in) {
  return {.limit = in.limit(),
          .maxmemory = in.maxmemory(),
          .evicts_any_key = in.evicts_any_key(),
          .slot_bytes = {in.slot_bytes().begin(), in.slot_bytes().end()},
          .data_bytes = in.data_bytes(),
          .data_limit = in.data_limit(),
          .evictable_keys = in.evictable_keys()};
}

NodeLoss loss_of(const wire::DataLoss& in) {
  using Kind = NodeLoss::Kind;
  // A kind of a later version is a loss too.
  const Kind kind = in.kind() == wire::DataLoss::KIND_RESTARTED_EMPTY        ? Kind::kRestartedEmpty
                    : in.kind() == wire::DataLoss::KIND_RESTARTED_FROM_FILES ? Kind::kRestartedFromFiles
                    : in.kind() == wire::DataLoss::KIND_PROMOTED_EMPTY       ? Kind::kPromotedEmpty
                                                                             : Kind::kPromotedOutOfSync;
  return {.kind = kind, .at = UnixMillis(Millis(in.unix_millis())), .missed_bytes = in.missed_bytes()};
}

}  // namespace

Result<NodeStatus> from_proto(const wire::NodeStatus& message, PeerGroups& known) {
  Reader read;
  NodeStatus out;
  out.id = read.id(message.node_id(), "node_id");
  out.version = message.version();
  out.process = message.incarnation();
  out.instance = message.instance();
  out.role = read.role(message.role());
  out.primary = read.optional_id(message.primary_id(), "primary_id");
  out.shard_id = message.shard_id();
  out.slots = read.slots(message.slots(), "slots");
  out.current_epoch = CurrentEpoch(message.current_epoch());
  out.config_epoch = ConfigEpoch(message.config_epoch());
  out.cluster_ok = message.cluster_ok();
  out.slots_served = message.slots_served();
  out.loading = message.loading();
  out.keys = message.keys();
  out.used_memory = message.used_memory();
  out.memory = memory_of(message.memory());
  if (message.has_last_loss()) out.last_loss = loss_of(message.last_loss());
  out.foreign_keys = message.foreign_keys();
  for (const auto& file : message.set_aside()) {
    constexpr uint64_t kRecentSeconds = 300;
    out.set_aside.push_back({file.path(), file.is_tail(), file.bytes(), file.age_seconds() < kRecentSeconds});
  }
  out.persistence = message.persistence();
  out.live_settings = message.live_settings();
  out.intake = message.intake();
  if (message.has_copy()) out.follow_lag = Millis(static_cast<int64_t>(message.copy().lag_ms()));
  for (const auto& each : message.archivers()) {
    ArchiverStatus& archiver = out.archivers.emplace_back(each.series(), each.windows(), each.store_error(), each.is_buffering(),
                                                          Millis(static_cast<int64_t>(each.silence_ms())));
    if (each.has_archive()) archiver.checkpoint_age = Millis(static_cast<int64_t>(each.archive().checkpoint_age_ms()));
  }
  if (message.has_members()) out.members.emplace();
  for (const std::string& id : message.members().ids()) out.members->push_back(read.id(id, "members"));
  out.zone = message.zone();
  out.machine = message.machine();
  out.acknowledge_fallback = message.acknowledge_fallback();
  out.shard_waits = message.shard_waits();
  for (const auto& reason : message.incomplete()) {
    constexpr uint64_t kLastingMillis = 60'000;
    out.incomplete.push_back(
        {reason.name(), reason.message(), reason.is_advancing(), reason.age_ms() >= kLastingMillis});
  }
  out.hash_seed_digest = message.hash_seed_digest();
  out.set_by_clients.assign(message.set_by_clients().begin(), message.set_by_clients().end());
  for (const std::string& id : message.settings_differ_from()) {
    out.settings_differ_from.push_back(read.id(id, "settings_differ_from"));
  }
  out.offset = ReplOffset(message.replication_offset());
  out.history = timelines::parse_history(message.timeline_history());
  out.has_foreign_copy = message.has_foreign_copy();
  out.link = link_of(message.link());
  out.in_sync = message.in_sync();
  for (const std::string& id : message.in_sync_replicas()) {
    out.in_sync_replicas.push_back(read.id(id, "in_sync_replicas"));
  }
  out.generation = DataGeneration(message.data_generation());
  out.awaiting_data = message.awaiting_data();
  out.electorate.version = message.electorate().version();
  for (const std::string& id : message.electorate().voter_ids()) {
    out.electorate.voters.push_back(read.id(id, "electorate.voter_ids"));
  }
  out.electorate.can_decide = message.electorate().can_decide();
  out.electorate.chosen = message.electorate().chosen();
  out.electorate.joint = message.electorate().joint();
  out.peers = table_of(message, known, read);
  out.draining = message.draining();
  out.sync_error = message.sync_error();
  out.persistence_error = message.persistence_error();
  out.cross_slot_commands.assign(message.cross_slot_commands().begin(), message.cross_slot_commands().end());
  out.fencing_term = message.fencing_term();
  out.migrating = read.slots(message.migrating(), "migrating");
  out.importing = read.slots(message.importing(), "importing");
  if (message.has_migration()) out.migration = migration_of(message.migration(), read);
  if (auto good = read.status(); !good) return std::unexpected(good.error());
  return out;
}

wire::FailoverMode to_proto(FailoverMode mode) {
  switch (mode) {
    case FailoverMode::kGraceful:
      return wire::FAILOVER_MODE_GRACEFUL;
    case FailoverMode::kForce:
      return wire::FAILOVER_MODE_FORCE;
    case FailoverMode::kTakeover:
      return wire::FAILOVER_MODE_TAKEOVER;
  }
  return wire::FAILOVER_MODE_UNSPECIFIED;
}

wire::ProofOfDeath to_proto(const ProofOfDeath& proof) {
  wire::ProofOfDeath out;
  out.set_node_id(proof.node.str());
  out.set_incarnation(proof.incarnation.value);
  out.set_evidence(std::string(to_string(proof.evidence)));
  for (const NodeId& voter : proof.ended_voters) out.add_ended_voter_ids(voter.str());
  return out;
}

void to_proto(std::span<const SlotRange> slots, google::protobuf::RepeatedPtrField<wire::SlotRange>* out) {
  for (const SlotRange& range : slots) {
    wire::SlotRange* added = out->Add();
    added->set_first(range.first.value);
    added->set_last(range.last.value);
  }
}

}  // namespace guccho::ops
