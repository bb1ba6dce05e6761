// Translation of statuses and of the fields of requests.
#include "node/admin/translate.h"

#include <arpa/inet.h>
#include <fmt/core.h>

#include "node/base/encoding.h"
#include "node/timelines/history_text.h"

namespace guccho::admin {
namespace {

using cluster::kNoNode;
using cluster::NodeIndex;
using cluster::NodeView;
using cluster::View;

void add_range(google::protobuf::RepeatedPtrField<v1::SlotRange>* out, uint32_t first, uint32_t last) {
  v1::SlotRange* range = out->Add();
  range->set_first(first);
  range->set_last(last);
}

// Ranges of all nodes in one pass; `slots_of(owner)` says where an owner's ranges go.
template <class SlotsOf>
void add_owned_ranges(const View& view, SlotsOf slots_of) {
  const auto& owner = view.slots->owner;
  for (uint32_t first = 0; first < kSlotCount;) {
    uint32_t last = first;
    while (last + 1 < kSlotCount && owner[last + 1] == owner[first]) ++last;
    if (owner[first] != kNoNode) add_range(slots_of(owner[first]), first, last);
    first = last + 1;
  }
}

void add_moving(const std::vector<cluster::SlotTable::Moving>& moving,
                google::protobuf::RepeatedPtrField<v1::SlotRange>* out) {
  for (const auto& m : moving) {
    if (!out->empty() && out->rbegin()->last() + 1 == m.slot.value) {
      out->rbegin()->set_last(m.slot.value);
    } else {
      add_range(out, m.slot.value, m.slot.value);
    }
  }
}

void set_endpoint(const NodeView& node, v1::Endpoint* out) {
  out->set_host(node.ip);
  out->set_port(node.tcp_port);
  out->set_tls_port(node.tls_port);
  out->set_bus_port(node.bus_port);
}

v1::Role role_of(const NodeView& node) {
  return node.is_replica() ? v1::ROLE_REPLICA : v1::ROLE_PRIMARY;
}

std::string text_or_nothing(const NodeId& id) {
  return id.is_null() ? std::string() : id.str();
}

void set_peer(const NodeView& node, v1::Peer* out) {
  out->set_node_id(node.id.str());
  set_endpoint(node, out->mutable_endpoint());
  out->set_role(role_of(node));
  out->set_primary_id(text_or_nothing(node.primary_id));
  out->set_shard_id(text_or_nothing(node.shard_id));
  out->set_config_epoch(node.config_epoch.value);
  out->set_linked(node.link_up);
  out->set_handshake(node.has(bus::kFlagHandshake));
  out->set_suspected(node.has(bus::kFlagPfail));
  out->set_failed(node.has(bus::kFlagFail));
  out->set_is_guccho(node.is_guccho());
  out->set_hostname(node.hostname);
  out->set_replication_offset(node.offset.value);
}

void set_loss(const cluster::DataLoss& loss, v1::DataLoss* out) {
  using Kind = cluster::DataLoss::Kind;
  static_assert(static_cast<int>(Kind::kRestartedEmpty) == v1::DataLoss::KIND_RESTARTED_EMPTY &&
                static_cast<int>(Kind::kRestartedFromFiles) == v1::DataLoss::KIND_RESTARTED_FROM_FILES &&
                static_cast<int>(Kind::kPromotedEmpty) == v1::DataLoss::KIND_PROMOTED_EMPTY &&
                static_cast<int>(Kind::kPromotedOutOfSync) == v1::DataLoss::KIND_PROMOTED_OUT_OF_SYNC);
  out->set_kind(static_cast<v1::DataLoss::Kind>(loss.kind));
  out->set_unix_millis(loss.at.time_since_epoch().count());
  out->set_missed_bytes(loss.missed_bytes);
}

void set_view(const View& view, v1::NodeStatus* out) {
  const NodeView& self = view.self();
  out->set_node_id(self.id.str());
  set_endpoint(self, out->mutable_endpoint());
  out->set_role(role_of(self));
  out->set_primary_id(text_or_nothing(self.primary_id));
  out->set_current_epoch(view.current_epoch.value);
  out->set_config_epoch(self.config_epoch.value);
  out->set_cluster_ok(view.cluster_ok);
  out->set_slots_served(static_cast<uint32_t>(view.slots->assigned - std::min(view.slots->assigned, view.slots_fail)));
  out->set_data_generation(view.held.generation.value);
  out->set_data_base(self.generation.base.value);
  if (view.loss.kind != cluster::DataLoss::Kind::kNone) set_loss(view.loss, out->mutable_last_loss());
  out->set_awaiting_data(view.down_reason == cluster::DownReason::kAwaitingTakeover);
  for (size_t i = 1; i < view.nodes.size(); ++i) set_peer(view.nodes[i], out->add_peers());
  add_owned_ranges(view, [&](NodeIndex owner) {
    return owner == 0 ? out->mutable_slots() : out->mutable_peers(owner - 1)->mutable_slots();
  });
  add_moving(view.slots->migrating, out->mutable_migrating());
  add_moving(view.slots->importing, out->mutable_importing());
  const cluster::ElectorateView& electorate = view.electorate;
  out->mutable_electorate()->set_version(electorate.primaries ? 0 : electorate.voters.version);
  for (const NodeId& id : electorate.voters.voters) out->mutable_electorate()->add_voter_ids(id.str());
  out->mutable_electorate()->set_can_decide(!electorate.no_automatic_failover);
  out->mutable_electorate()->set_chosen(electorate.voters.chosen);
  out->mutable_electorate()->set_joint(electorate.voters.joint);
  out->mutable_electorate()->set_wants_classic(view.placement.wants_classic);
  out->set_machine(view.placement.machine);
  out->set_acknowledge_fallback(std::string(view.acknowledge_fallback));
  out->set_shard_waits(std::string(view.shard_waits));
}

v1::ReplicationLink to_proto(ReplicationLink link) {
  switch (link) {
    case ReplicationLink::kNone:
      return v1::REPLICATION_LINK_NONE;
    case ReplicationLink::kConnecting:
      return v1::REPLICATION_LINK_CONNECTING;
    case ReplicationLink::kSyncing:
      return v1::REPLICATION_LINK_SYNCING;
    case ReplicationLink::kUp:
      return v1::REPLICATION_LINK_UP;
  }
  return v1::REPLICATION_LINK_UNSPECIFIED;
}

v1::MigrationProgressResponse::State to_proto(MigrationFacts::State state) {
  switch (state) {
    case MigrationFacts::State::kUnknown:
      return v1::MigrationProgressResponse::STATE_UNKNOWN_MIGRATION;
    case MigrationFacts::State::kRunning:
      return v1::MigrationProgressResponse::STATE_RUNNING;
    case MigrationFacts::State::kDone:
      return v1::MigrationProgressResponse::STATE_DONE;
    case MigrationFacts::State::kEndedEarly:
      return v1::MigrationProgressResponse::STATE_ROLLED_BACK;
  }
  return v1::MigrationProgressResponse::STATE_UNSPECIFIED;
}

}  // namespace

void to_proto(const MigrationFacts& facts, v1::MigrationProgressResponse* out) {
  out->set_state(to_proto(facts.state));
  out->set_slots_moved(facts.slots_moved);
  out->set_slots_total(facts.slots_total);
  out->set_keys_moved(facts.keys_moved);
  out->set_bytes_moved(facts.bytes_moved);
  // A client cannot read a message at all if one of its strings is no UTF-8.
  out->set_reason(escape_invalid_utf8(facts.reason));
  out->set_waits_for(escape_invalid_utf8(facts.waits_for));
}

void to_proto(const StatusFacts& facts, uint64_t fencing_term, v1::NodeStatus* out) {
  if (facts.view != nullptr) set_view(*facts.view, out);
  out->set_version(facts.version);
  out->set_incarnation(facts.incarnation);
  out->set_instance(facts.instance);
  out->set_shard_id(facts.shard_id);
  out->set_loading(facts.loading);
  out->set_keys(facts.keys);
  out->set_expiring_keys(facts.expiring_keys);
  out->set_used_memory(facts.used_memory);
  v1::Memory* memory = out->mutable_memory();
  memory->set_limit(facts.memory_limit);
  memory->set_maxmemory(facts.maxmemory);
  memory->set_evicts_any_key(facts.evicts_any_key);
  memory->set_data_bytes(facts.data_bytes);
  memory->set_data_limit(facts.data_limit);
  memory->set_evictable_keys(facts.evictable_keys);
  memory->mutable_slot_bytes()->Add(facts.slot_bytes.begin(), facts.slot_bytes.end());
  out->set_foreign_keys(facts.foreign_keys);
  out->set_timeline_history(timelines::print_history(facts.history));
  const timelines::TimelineName root = facts.view ? facts.view->root : timelines::TimelineName();
  out->set_has_foreign_copy(root.value != 0 && facts.history.root.value != 0 && facts.history.root != root);
  for (const metrics::IncompleteReason& reason : facts.incomplete) {
    v1::IncompleteReason* told = out->add_incomplete();
    told->set_name(std::string(reason.name));
    told->set_message(reason.message);
    told->set_age_ms(static_cast<uint64_t>(reason.age.count()));
    told->set_is_advancing(reason.is_advancing);
  }
  for (const metrics::SetAsideFile& file : facts.set_aside) {
    v1::SetAsideFile* told = out->add_set_aside();
    told->set_path(file.path);
    told->set_is_tail(file.is_tail);
    told->set_bytes(file.bytes);
    told->set_age_seconds(file.age_seconds);
  }
  out->set_live_settings(facts.live_settings);
  out->set_intake(std::string(facts.intake));
  if (facts.follow_lag) out->mutable_copy()->set_lag_ms(static_cast<uint64_t>(facts.follow_lag->count()));
  if (facts.archive_age) out->mutable_archive()->set_checkpoint_age_ms(static_cast<uint64_t>(facts.archive_age->count()));
  for (const ArchiverReport& report : facts.archivers) {
    auto* archiver = out->add_archivers();
    archiver->set_series(report.series);
    archiver->set_windows(report.windows);
    archiver->set_store_error(report.store_error);
    archiver->set_is_buffering(report.is_buffering);
    archiver->set_silence_ms(static_cast<uint64_t>(report.silence.count()));
    if (const std::optional<Millis> age = report.checkpoint_age)
      archiver->mutable_archive()->set_checkpoint_age_ms(static_cast<uint64_t>((*age + report.silence).count()));
  }
  if (const auto& members = facts.view->members) {
    v1::Members* shown = out->mutable_members();
    for (const NodeId& id : *members) shown->add_ids(id.str());
  }
  out->set_zone(facts.view->self().zone);
  out->set_persistence(std::string(facts.persistence));
  out->set_hash_seed_digest(facts.hash_seed_digest);
  for (const std::string& name : facts.set_by_clients) out->add_set_by_clients(name);
  for (const NodeId& id : facts.settings_differ_from) out->add_settings_differ_from(id.str());
  out->set_clock_ms(facts.clock.time_since_epoch().count());
  for (const char* name : kCapabilities) out->add_capabilities(name);
  out->set_replication_offset(facts.offset.value);
  out->set_link(to_proto(facts.link));
  out->set_in_sync(facts.in_sync);
  for (const NodeId& id : facts.in_sync_replicas) out->add_in_sync_replicas(id.str());
  out->set_draining(facts.draining);
  out->set_persistence_error(facts.persistence_error);
  out->set_sync_error(facts.sync_error);
  for (const std::string_view name : facts.cross_slot_commands) out->add_cross_slot_commands(std::string(name));
  out->set_fencing_term(fencing_term);
  if (facts.migration.state != MigrationFacts::State::kUnknown) {
    out->mutable_migration()->set_migration_id(facts.migration.id);
    out->mutable_migration()->set_target_id(facts.migration.target.str());
    to_proto(facts.migration, out->mutable_migration()->mutable_progress());
  }
}

void FieldReader::note(std::string problem) {
  if (problem_.empty()) problem_ = std::move(problem);
}

void FieldReader::require(bool good, const char* field, const char* problem) {
  if (!good) note(fmt::format("{}: {}", field, problem));
}

NodeId FieldReader::id(const std::string& text, const char* field) {
  const auto id = NodeId::parse(text);
  if (!id) note(fmt::format("{}: '{}' is no node id (40 hexadecimal characters)", field, text.substr(0, 64)));
  return id.value_or(NodeId());
}

SlotSet FieldReader::slots(const google::protobuf::RepeatedPtrField<v1::SlotRange>& ranges, const char* field) {
  SlotSet out;
  require(!ranges.empty(), field, "no slots given");
  for (const v1::SlotRange& range : ranges) {
    if (range.first() > range.last() || range.last() >= kSlotCount) {
      note(fmt::format("{}: {}-{} is no range within 0-16383", field, range.first(), range.last()));
      return out;
    }
    for (uint32_t s = range.first(); s <= range.last(); ++s) {
      const Slot slot(static_cast<uint16_t>(s));
      if (out.contains(slot)) note(fmt::format("{}: slot {} is given twice", field, s));
      out.insert(slot);
    }
  }
  return out;
}

uint16_t FieldReader::port(uint32_t value, const char* field) {
  if (value > 65535) note(fmt::format("{}: {} is no port", field, value));
  return static_cast<uint16_t>(value);
}

std::string FieldReader::address(const std::string& text, const char* field) {
  in6_addr ignored{};
  const bool numeric =
      inet_pton(AF_INET, text.c_str(), &ignored) == 1 || inet_pton(AF_INET6, text.c_str(), &ignored) == 1;
  if (!numeric) note(fmt::format("{}: '{}' is no IP address", field, text.substr(0, 64)));
  return text;
}

}  // namespace guccho::admin
