// The fields of the resources: one table for each struct, from which both reading and printing follow. A row has the
// field's path, its member, when it is printed, and its codec; field_table.h explains them.
#include "operator/model/fields.h"

#include <algorithm>
#include <climits>
#include <cstdint>

#include "node/base/glob.h"
#include "operator/model/field_table.h"
#include "operator/model/parse.h"

namespace guccho::ops {
namespace field_table {
namespace {

// Anybody with the right may write a status, and the planner counts on from its numbers. No cluster has more shards
// than slots.
constexpr Clamped<int> kCount = {INT_MIN, kSlotCount};

constexpr OneOf kNodeTls = {NodeTls::kNone, NodeTls::kBus, NodeTls::kAll};

// A part of the spec that the operator passes on, and keeps as text.
struct JsonText {
  bool keeps_empty = true;

  Status read(const Json& in, std::string& out) const {
    if (keeps_empty || !in.empty()) out = in.dump();
    return {};
  }
  static Ordered print(const std::string& text) { return Ordered::parse(text); }
};

// A list of {name: ...}.
struct SecretNames {
  static Status read(const Json& in, std::vector<std::string>& out) {
    for (const Json& secret : in) out.push_back(secret.at("name"));
    return {};
  }
  static Ordered print(const std::vector<std::string>& names) {
    Ordered out = Ordered::array();
    for (const std::string& name : names) out.push_back({{"name", name}});
    return out;
  }
};

// The fields of a listener that go into its Services as they are.
struct ServiceFields : Plain {
  static Status read(const Json& in, std::map<std::string, std::string>& out) {
    for (const char* name : {"loadBalancerClass", "externalTrafficPolicy", "ipFamilyPolicy"}) {
      if (in.contains(name)) out[name] = in.at(name).get<std::string>();
    }
    return {};
  }
};

constexpr OneOf kVolumeStates = {VolumeChange::State::kCurrent, VolumeChange::State::kUnconfirmed,
                                 VolumeChange::State::kTooSmall, VolumeChange::State::kReplacing,
                                 VolumeChange::State::kForeign};
constexpr OneOf kPersistenceModes = {PersistenceMode::kNone, PersistenceMode::kSnapshot, PersistenceMode::kLog};

// The times between an archive's windows. They follow from the windows, so they are only printed.
struct Gaps {
  static Status read(const Json& /*in*/, std::vector<ArchiveWindow>& /*out*/) { return {}; }
  static Ordered print(const std::vector<ArchiveWindow>& windows) {
    Ordered out;
    for (size_t i = 1; i < windows.size(); ++i) {
      Ordered& gap = out.emplace_back();
      if (const auto& end = windows[i - 1].to) gap["from"] = time_text(*end);
      gap["to"] = time_text(windows[i].from);
    }
    return out;
  }
};

// The schema allows any text in this list.
struct ValidIds : Plain {
  static Status read(const Json& in, std::vector<NodeId>& out) {
    for (const Json& text : in) {
      if (NodeId id; Plain::read(text, id)) out.push_back(id);
    }
    return {};
  }
};

// One entry of metadata.annotations. A bool is the text "true".
struct Annotation {
  const char* name;

  Status read(const Json& in, std::string& out) const {
    out = in.value(name, "");
    return {};
  }
  Status read(const Json& in, bool& out) const {
    out = in.value(name, "") == "true";
    return {};
  }
  Ordered print(const std::string& text) const { return {{name, text}}; }
  Ordered print(bool /*is_set*/) const { return {{name, "true"}}; }
};

}  // namespace

// ---- the spec ----

template <>
constexpr auto kFields<Quantities> = std::tuple{
    Field("cpu", &Quantities::cpu),
    Field("memory", &Quantities::memory),
};

template <>
constexpr auto kFields<ResourcesSpec> = std::tuple{
    Field("requests", &ResourcesSpec::requests, kAlways),
    Field("limits", &ResourcesSpec::limits, kAlways),
};

template <>
constexpr auto kFields<ExtraMetadata> = std::tuple{
    Field("labels", &ExtraMetadata::labels),
    Field("annotations", &ExtraMetadata::annotations),
};

template <>
constexpr auto kFields<StorageSpec> = std::tuple{
    Field("size", &StorageSpec::size),
    Field("storageClassName", &StorageSpec::storage_class),
    Field("reclaimPolicy", &StorageSpec::reclaim_policy),
};

template <>
constexpr auto kFields<PersistenceSpec> = std::tuple{
    Field("mode", &PersistenceSpec::mode, kAlways, kPersistenceModes),
    Field("storage", &PersistenceSpec::storage, kAlways),
};

template <>
constexpr auto kFields<AuthSpec> = std::tuple{
    Field("secretName", &AuthSpec::secret_name),
    Field("passwordFile", &AuthSpec::password_file),
};

template <>
constexpr auto kFields<PlacementSpec> = std::tuple{
    Field("topologyKey", &PlacementSpec::topology_key, kAlways),
    Field("required", &PlacementSpec::required, kAlways),
    Field("replaceAfterSeconds", &PlacementSpec::replace_after_seconds),
    Field("spread", &PlacementSpec::spread),
};

template <>
constexpr auto kFields<SlotMovesSpec> = std::tuple{
    Field("bytesPerSecond", &SlotMovesSpec::bytes_per_second),
    Field("balanceBy", &SlotMovesSpec::balance_by, kIfSet, OneOf{BalanceBy::kSlots, BalanceBy::kMemory}),
    Field("maxParallel", &SlotMovesSpec::max_parallel),
};

template <>
constexpr auto kFields<TlsSpec> = std::tuple{
    Field("secretName", &TlsSpec::secret_name),
    Field("caSecretName", &TlsSpec::ca_secret_name),
    Field("certFile", &TlsSpec::cert_file),
    Field("keyFile", &TlsSpec::key_file),
    Field("caFile", &TlsSpec::ca_file),
    Field("clientCertificates", &TlsSpec::client_certificates, kAlways,
          OneOf{ClientCertificates::kNone, ClientCertificates::kOptional, ClientCertificates::kRequired}),
    Field("plaintext", &TlsSpec::allows_plaintext, kAlways, Words{"Refuse", "Allow"}),
};

template <>
constexpr auto kFields<PortsSpec> = std::tuple{
    Field("reader", &PortsSpec::reader),
    Field("sentinel", &PortsSpec::sentinel),
};

template <>
constexpr auto kFields<ListenerSpec> = std::tuple{
    Field("name", &ListenerSpec::name, kAlways),
    Field("target", &ListenerSpec::to_nodes, kAlways, Words{"Router", "Nodes"}),
    Field("type", &ListenerSpec::type, kAlways),
    Field("host", &ListenerSpec::host),
    Field("nodePort", &ListenerSpec::node_port),
    Field("annotations", &ListenerSpec::annotations),
    Field("allowFrom", &ListenerSpec::allow_from),
    Field(kInline, &ListenerSpec::service_fields, kIfSet, ServiceFields()),
};

template <>
constexpr auto kFields<NetworkPolicySpec> = std::tuple{
    Field("clientsFrom", &NetworkPolicySpec::clients_from, kAlways, JsonText()),
    Field("metricsFrom", &NetworkPolicySpec::metrics_from, kAlways, JsonText()),
};

template <>
constexpr auto kFields<ArchiveSpec> = std::tuple{
    Field("keepFor", &ArchiveSpec::keep_for, kAlways),
    Field("baseEvery", &ArchiveSpec::base_every, kAlways),
    Field("keep", &ArchiveSpec::keep),
    Field("holdMilliseconds", &ArchiveSpec::hold_millis),
};

template <>
constexpr auto kFields<BackupSchedule> = std::tuple{
    Field("name", &BackupSchedule::name, kAlways), Field("cron", &BackupSchedule::cron, kAlways),
    Field("keep", &BackupSchedule::keep, kAlways), Field("suspend", &BackupSchedule::suspend, kAlways),
    Field("keepFor", &BackupSchedule::keep_for),
};

template <>
constexpr auto kFields<BackupSpec> = std::tuple{
    Field("storeName", &BackupSpec::store_name, kAlways),
    Field("archive", &BackupSpec::archive),
    Field("schedules", &BackupSpec::schedules),
};

template <>
constexpr auto kFields<RestoreSpec> = std::tuple{
    Field("storeName", &RestoreSpec::store_name),
    Field("namespace", &RestoreSpec::namespace_name),
    Field("cluster", &RestoreSpec::cluster),
    Field("backup", &RestoreSpec::backup),
    Field("at", &RestoreSpec::at),
    Field("ifMissing", &RestoreSpec::may_start_empty, kAlways, Words{"Fail", "StartEmpty"}),
    Field("skipModules", &RestoreSpec::skips_modules),
};

template <>
constexpr auto kFields<FollowTls> = std::tuple{
    Field("caSecretName", &FollowTls::ca_secret_name),
    Field("secretName", &FollowTls::secret_name),
    Field("serverName", &FollowTls::server_name),
};

template <>
constexpr auto kFields<FollowSpec> = std::tuple{
    Field("address", &FollowSpec::address),
    Field("secretName", &FollowSpec::secret_name),
    Field("acceptRewind", &FollowSpec::accepted_rewind),
    Field("skipModules", &FollowSpec::skips_modules),
    Field("tls", &FollowSpec::tls),
};

template <>
constexpr auto kFields<TransfersSpec> = std::tuple{
    Field("jobs", &TransfersSpec::jobs, kIfSet, JsonText()),
    Field("backup", &TransfersSpec::backup),
    Field("bootstrap.restore", &TransfersSpec::restore),
    Field("follow", &TransfersSpec::follow),
};

template <>
constexpr auto kFields<LocalSpec> = std::tuple{
    Field("host", &LocalSpec::host),
    Field("firstPort", &LocalSpec::first_port),
    Field("firstRouterPort", &LocalSpec::first_router_port),
    Field("firstMetricsPort", &LocalSpec::first_metrics_port),
    Field("firstReaderPort", &LocalSpec::first_reader_port),
    Field("firstSentinelPort", &LocalSpec::first_sentinel_port),
};

template <>
constexpr auto kFields<RedisClusterSpec> = std::tuple{
    Field("primaries", &RedisClusterSpec::primaries, kAlways),
    Field("replicasPerPrimary", &RedisClusterSpec::replicas_per_primary, kAlways),
    Field("version", &RedisClusterSpec::version),
    Field("image", &RedisClusterSpec::image),
    Field("imagePullPolicy", &RedisClusterSpec::image_pull_policy, kAlways,
          OneOf{PullPolicy::kIfNotPresent, PullPolicy::kAlways, PullPolicy::kNever}),
    Field("imagePullSecrets", &RedisClusterSpec::image_pull_secrets, kAlways, SecretNames()),
    Field("config", &RedisClusterSpec::config, kAlways),
    Field("persistence", &RedisClusterSpec::persistence, kAlways),
    Field("persistence.storage", &RedisClusterSpec::claim_metadata),
    Field("resources", &RedisClusterSpec::resources, kAlways),
    Field("auth", &RedisClusterSpec::auth, kAlways),
    Field("placement", &RedisClusterSpec::placement, kAlways),
    Field("slotMoves", &RedisClusterSpec::slot_moves),
    Field("durability.acknowledge", &RedisClusterSpec::acknowledge, kIfSet, Words{"auto", "primary", "replica"}),
    Field("durability.linearizableReads", &RedisClusterSpec::linearizable_reads),
    Field("service", &RedisClusterSpec::service_metadata),
    Field("podDisruptionBudget.enabled", &RedisClusterSpec::disruption_budget, kAlways),
    Field("updateStrategy.type", &RedisClusterSpec::update_strategy, kAlways,
          OneOf{UpdateStrategy::kRollingUpdate, UpdateStrategy::kOnDelete}),
    Field("updateStrategy.allowPause", &RedisClusterSpec::allow_pause),
    Field("updateStrategy.maxParallel", &RedisClusterSpec::max_parallel_restarts),
    Field("podTemplate", &RedisClusterSpec::pod_template, kIfSet, JsonText{.keeps_empty = false}),
    Field("paused", &RedisClusterSpec::paused, kAlways),
    Field("deletionProtection", &RedisClusterSpec::deletion_protection),
    Field("hibernate", &RedisClusterSpec::hibernate),
    Field("podsInherit.labels", &RedisClusterSpec::inherited_labels),
    Field("podsInherit.annotations", &RedisClusterSpec::inherited_annotations),
    Field("tls", &RedisClusterSpec::tls),
    Field("nodeTLS", &RedisClusterSpec::node_tls, kIfSet, kNodeTls),
    Field("ports", &RedisClusterSpec::ports),
    Field("listeners", &RedisClusterSpec::listeners),
    Field("networkPolicy", &RedisClusterSpec::network_policy),
    Field("rotationGraceSeconds", &RedisClusterSpec::rotation_grace_seconds),
    Field(kInline, &RedisClusterSpec::transfers),
    Field("local", &RedisClusterSpec::local, kAlways),
};

// ---- the status ----

template <>
constexpr auto kFields<InstanceId> = std::tuple{
    Field("shard", &InstanceId::shard, kAlways, kCount),
    Field("ordinal", &InstanceId::ordinal, kAlways, kCount),
};

template <>
constexpr auto kFields<Tolerance> = std::tuple{
    Field("canLose", &Tolerance::can_lose, kAlways),
    Field("limitedBy", &Tolerance::limited_by, kAlways),
};

template <>
constexpr auto kFields<DownShard> = std::tuple{
    Field("shard", &DownShard::shard, kAlways, kCount),
    Field("reason", &DownShard::reason, kAlways),
    Field("cause", &DownShard::cause, kAlways),
    Field("command", &DownShard::command, kAlways),
};

template <>
constexpr auto kFields<MoveOrder> = std::tuple{
    Field("source", &MoveOrder::source, kAlways),
    Field("target", &MoveOrder::target, kAlways),
    Field("id", &MoveOrder::id),
    Field("generation", &MoveOrder::generation),
    Field("bytesPerSecond", &MoveOrder::bytes_per_second),
    Field("waitingSince", &MoveOrder::waiting_since, kIfSet, Lenient()),
    Field("failures", &MoveOrder::failures),
    Field("reason", &MoveOrder::reason),
    Field("retryAt", &MoveOrder::retry_at, kIfSet, Lenient()),
};

template <>
constexpr auto kFields<Moves> = std::tuple{
    Field("slotsLeft", &Moves::slots_left, kAlways),
    Field("slotsTotal", &Moves::slots_total, kAlways),
    Field("began", &Moves::began, kAlways),
    Field("expectedEnd", &Moves::expected_end),
    Field("orders", &Moves::orders),
    Field("receivers", &Moves::receivers),
};

template <>
constexpr auto kFields<PodMove> = std::tuple{
    Field(kInline, &PodMove::place, kAlways),
    Field("run", &PodMove::run, kAlways),
    Field("began", &PodMove::began, kAlways, Lenient()),
    Field("machines", &PodMove::machines, kAlways),
    Field("excess", &PodMove::excess, kAlways),
    Field("over", &PodMove::over, kAlways),
};

template <>
constexpr auto kFields<Replacement> = std::tuple{
    Field(kInline, &Replacement::place, kAlways),
    Field("reason", &Replacement::why, kAlways,
          OneOf{Replacement::Why::kStranded, Replacement::Why::kAsked, Replacement::Why::kDrain,
                Replacement::Why::kVolume, Replacement::Why::kPlacement}),
};

template <>
constexpr auto kFields<PersistenceInForce> = std::tuple{
    Field("mode", &PersistenceInForce::mode, kAlways, kPersistenceModes),
    Field("size", &PersistenceInForce::size),
    Field("sizeIsChosen", &PersistenceInForce::size_is_chosen),
};

template <>
constexpr auto kFields<VolumeChange> = std::tuple{
    Field("state", &VolumeChange::state, kAlways, IfAbsent(VolumeChange::State::kUnconfirmed, kVolumeStates)),
    Field("size", &VolumeChange::size),
    Field("storageClassName", &VolumeChange::storage_class),
};

template <>
constexpr auto kFields<Hibernation> = std::tuple{
    Field("state", &Hibernation::state, kAlways,
          OneOf{Hibernation::State::kStopping, Hibernation::State::kStopped, Hibernation::State::kWaking}),
    Field("since", &Hibernation::since, kAlways, Lenient()),
};

template <>
constexpr auto kFields<LiveStatus> = std::tuple{
    Field("digest", &LiveStatus::digest, kAlways),
    Field("nodeTLS", &LiveStatus::node_tls, kAlways, kNodeTls),
    Field("clientTLS", &LiveStatus::client_tls),
    Field("certificateSerial", &LiveStatus::certificate_serial),
    Field("certificateEnd", &LiveStatus::certificate_end, kIfSet, Lenient()),
    Field("oldPasswordEnd", &LiveStatus::old_password_end, kIfSet, Lenient()),
    Field("needRestart", &LiveStatus::need_restart),
    Field("setByClients", &LiveStatus::set_by_clients),
    Field("listeners", &LiveStatus::listeners),
};

template <>
constexpr auto kFields<BackupStatus> = std::tuple{
    Field("lastID", &BackupStatus::last_id),
    Field("lastTime", &BackupStatus::last_time, kIfSet, Lenient()),
    Field("due", &BackupStatus::due, kIfSet, Lenient()),
};

template <>
constexpr auto kFields<ArchiveWindow> = std::tuple{
    Field("from", &ArchiveWindow::from, kAlways, Lenient()),
    Field("to", &ArchiveWindow::to, kIfSet, Lenient()),
};

template <>
constexpr auto kFields<ArchiveStatus> = std::tuple{
    Field("phase", &ArchiveStatus::phase, kAlways, Words{"Starting", "Current", "Behind", "Unknown"}),
    Field("since", &ArchiveStatus::since, kIfSet, Lenient()),
    Field("lastCheckpoint", &ArchiveStatus::last_checkpoint, kIfSet, Lenient()),
    Field("storeError", &ArchiveStatus::store_error),
    Field("buffering", &ArchiveStatus::is_buffering),
    Field("windows", &ArchiveStatus::windows),
    Field("gaps", &ArchiveStatus::windows, kIfSet, Gaps()),
};

template <>
constexpr auto kFields<RestoreStatus> = std::tuple{
    Field("phase", &RestoreStatus::phase, kAlways, Words{"Running", "Restored", "StartedEmpty", "Skipped"}),
    Field("backup", &RestoreStatus::backup),
    Field("progress", &RestoreStatus::progress),
    Field("checkpoint", &RestoreStatus::checkpoint),
    Field("asked", &RestoreStatus::asked),
    Field("keys", &RestoreStatus::keys),
};

template <>
constexpr auto kFields<FollowStatus> = std::tuple{
    Field("phase", &FollowStatus::phase, kAlways,
          Words{"Refused", "Claiming", "Copying", "Following", "TakingOver", "TakenOver"}),
    Field("complete", &FollowStatus::complete),
};

template <>
constexpr auto kFields<StandbyStatus> = std::tuple{
    Field("state", &StandbyStatus::state),
    Field("lagSeconds", &StandbyStatus::lag_seconds),
};

template <>
constexpr auto kFields<TransfersStatus> = std::tuple{
    Field("backup", &TransfersStatus::backup),
    Field("archive", &TransfersStatus::archive),
    Field("restore", &TransfersStatus::restore),
    Field("follow", &TransfersStatus::follow),
    Field("standby", &TransfersStatus::standby),
    Field("lastLoss", &TransfersStatus::last_loss, kIfSet, Lenient()),
    Field("provenJobs", &TransfersStatus::proven_jobs),
};

template <>
constexpr auto kFields<ShardLoss> = std::tuple{
    Field("shard", &ShardLoss::shard, kAlways),
    Field("time", &ShardLoss::time, kAlways),
    Field("time", &ShardLoss::noticed, kNever),  // for a stored loss that lacks the next field
    Field("noticed", &ShardLoss::noticed, kAlways, Lenient()),
    Field("reason", &ShardLoss::reason, kAlways),
    Field("message", &ShardLoss::message, kAlways),
    Field("keysBefore", &ShardLoss::keys_before, kAlways),
    Field("keysAfter", &ShardLoss::keys_after, kAlways),
};

template <>
constexpr auto kFields<Condition> = std::tuple{
    Field("type", &Condition::type, kAlways),
    Field("status", &Condition::status, kAlways,
          OneOf{ConditionStatus::kUnknown, ConditionStatus::kTrue, ConditionStatus::kFalse}),
    Field("reason", &Condition::reason, kAlways),
    Field("message", &Condition::message, kAlways),
    Field("lastTransitionTime", &Condition::last_transition, kAlways),
};

template <>
constexpr auto kFields<LastEnd> = std::tuple{
    Field("reason", &LastEnd::reason, kAlways),
    Field("time", &LastEnd::at, kAlways, Lenient()),
    Field("restarts", &LastEnd::restarts, kAlways),
};

template <>
constexpr auto kFields<NodeSummary> = std::tuple{
    Field("id", &NodeSummary::id, kAlways),
    Field(kInline, &NodeSummary::instance, kAlways),
    Field("role", &NodeSummary::role, kAlways, OneOf{Role::kPrimary, Role::kReplica}),
    Field("zone", &NodeSummary::zone),
    Field("slots", &NodeSummary::slots),
    Field("inSync", &NodeSummary::in_sync, kAlways),
    Field("copies", &NodeSummary::copies, kIfSet, kCount),
    Field("member", &NodeSummary::member),
    Field("generation", &NodeSummary::generation, kAlways),
    Field("run", &NodeSummary::run),
    Field("machine", &NodeSummary::machine),
    Field("boot", &NodeSummary::boot),
    Field("volume", &NodeSummary::volume),
    Field("ended", &NodeSummary::ended, kIfSet,
          Words{"ProcessReaped", "ContainerTerminated", "StorageDeleted", "MachineDeleted"}),
    Field("endNoticed", &NodeSummary::end_noticed, kIfSet, Lenient()),
    Field("keys", &NodeSummary::keys),
    Field("lastWrite", &NodeSummary::last_write),
    Field("copySetAside", &NodeSummary::has_set_aside),
    Field("missedLoss", &NodeSummary::missed_loss),
    Field("lastLoss", &NodeSummary::last_loss, kIfSet, Lenient()),
    Field("maxmemoryLowered", &NodeSummary::maxmemory_lowered),
    Field("silent", &NodeSummary::is_silent),
    Field("restartDue", &NodeSummary::restart_due),
    Field("ending", &NodeSummary::ending),
    Field("lastEnd", &NodeSummary::last_end),
};

template <>
constexpr auto kFields<RedisClusterStatus> = std::tuple{
    Field("phase", &RedisClusterStatus::phase, kAlways,
          OneOf{Phase::kInitializing, Phase::kReconciling, Phase::kReady, Phase::kDegraded, Phase::kFailed,
                Phase::kHibernated}),
    // The schema's default is -1, for deployment tools.
    Field("observedGeneration", &RedisClusterStatus::observed_generation, kAlways, Clamped<int64_t>{0, INT64_MAX}),
    Field("shards", &RedisClusterStatus::shards, kAlways, kCount),
    Field("primaries", &RedisClusterStatus::primaries, kAlways),
    Field("replicas", &RedisClusterStatus::replicas, kAlways),
    Field("readyInstances", &RedisClusterStatus::ready_instances, kAlways),
    Field("selector", &RedisClusterStatus::selector, kAlways),
    Field("lastChecked", &RedisClusterStatus::checked, kIfSet, Lenient()),
    Field("version", &RedisClusterStatus::version),
    Field("image", &RedisClusterStatus::image),
    Field("spread", &RedisClusterStatus::spread),
    Field("ownerless", &RedisClusterStatus::ownerless),
    Field("provenImage", &RedisClusterStatus::proven_image),
    Field("provenVersion", &RedisClusterStatus::proven_version),
    Field("tolerance", &RedisClusterStatus::tolerance),
    Field("dataSafety", &RedisClusterStatus::data_safety),
    Field("shardsDown", &RedisClusterStatus::shards_down),
    Field("moves", &RedisClusterStatus::moves),
    Field("rebalanced", &RedisClusterStatus::rebalanced),
    Field("restarted", &RedisClusterStatus::restarted),
    Field("extraReplicaInShard", &RedisClusterStatus::extra_replica, kIfSet, kCount),
    Field("replacements", &RedisClusterStatus::replacements),
    Field("podMove", &RedisClusterStatus::pod_move),
    Field("persistence", &RedisClusterStatus::persistence),
    Field("volumes", &RedisClusterStatus::volumes),
    Field("hibernation", &RedisClusterStatus::hibernation),
    Field("live", &RedisClusterStatus::live),
    Field(kInline, &RedisClusterStatus::transfers),
    Field("losses", &RedisClusterStatus::losses),
    Field("conditions", &RedisClusterStatus::conditions, kAlways),
    Field("nodes", &RedisClusterStatus::nodes, kAlways),
    Field("forgottenNodes", &RedisClusterStatus::forgotten_nodes, kIfSet, ValidIds()),
};

// ---- the resources ----

template <>
constexpr auto kFields<ObjectKey> = std::tuple{
    Field("name", &ObjectKey::name, kAlways),
    Field("namespace", &ObjectKey::namespace_name, kAlways, IfAbsent("default", Plain())),
};

template <>
constexpr auto kFields<RedisCluster> = std::tuple{
    Field("metadata", &RedisCluster::key, kAlways),
    Field("metadata.uid", &RedisCluster::uid),
    Field("metadata.resourceVersion", &RedisCluster::version),
    Field("metadata.generation", &RedisCluster::generation, kAlways),
    Field("metadata.creationTimestamp", &RedisCluster::created, kNever, Lenient()),
    Field("metadata.annotations", &RedisCluster::annotations),
    Field("metadata.annotations", &RedisCluster::confirms_volume_change, kIfSet, Annotation{kReplaceVolumesAnnotation}),
    Field("metadata.annotations", &RedisCluster::rebalance, kIfSet, Annotation{kRebalanceAnnotation}),
    Field("metadata.annotations", &RedisCluster::restart, kIfSet, Annotation{kRestartAnnotation}),
    Field("metadata.annotations", &RedisCluster::rotate_password, kIfSet, Annotation{kRotatePasswordAnnotation}),
    Field("metadata.annotations", &RedisCluster::rotate_authority, kIfSet, Annotation{kRotateAuthorityAnnotation}),
    Field("metadata.labels", &RedisCluster::labels),
    Field("spec", &RedisCluster::spec, kAlways),
    Field("status", &RedisCluster::status, kAlways),
};

template <>
constexpr auto kFields<RedisUser> = std::tuple{
    Field("metadata.name", &RedisUser::name, kAlways),
    Field("metadata.uid", &RedisUser::uid, kNever),
    Field("metadata.generation", &RedisUser::generation, kNever),
    Field("metadata.annotations", &RedisUser::rotate_password, kIfSet, Annotation{kRotatePasswordAnnotation}),
    Field("spec.clusterName", &RedisUser::cluster_name, kAlways),
    Field("spec.rules", &RedisUser::rules, kAlways),
    Field("spec.passwordSecret.name", &RedisUser::secret_name),
    Field("spec.passwordSecret.keys", &RedisUser::secret_keys),
    Field("spec.username", &RedisUser::username),
    Field("spec.passwordFile", &RedisUser::password_file),
};

}  // namespace field_table

bool matches_any(const std::vector<std::string>& patterns, std::string_view name) {
  return std::ranges::any_of(patterns, [name](const std::string& pattern) { return glob_match(pattern, name); });
}

Result<RedisCluster> cluster_of(const nlohmann::json& admitted) {
  RedisCluster out;
  if (const Status read = field_table::Plain::read(admitted, out); !read) return std::unexpected(read.error());
  out.spec.persistence.lacks_mode = !admitted.at("spec").at("persistence").contains("mode");
  out.deleting = admitted.at("metadata").contains("deletionTimestamp");
  std::erase_if(out.annotations,
                [&](const auto& annotation) { return !matches_any(out.spec.inherited_annotations, annotation.first); });
  return out;
}

std::string to_json(const RedisCluster& cluster) {
  nlohmann::ordered_json out = {{"apiVersion", kApiVersion}, {"kind", kKind}};
  out.update(field_table::Plain::print(cluster));
  if (cluster.spec.persistence.lacks_mode) out["spec"]["persistence"].erase("mode");
  return out.dump(2);
}

Result<RedisClusterStatus> status_of(const nlohmann::json& admitted) {
  RedisClusterStatus out;
  const Status read = field_table::within("status", field_table::Plain::read(admitted, out));
  if (!read) return std::unexpected(read.error());
  return out;
}

std::string status_to_json(const RedisClusterStatus& status) {
  return field_table::Plain::print(status).dump(2);
}

void write_transfers(const TransfersStatus& transfers, nlohmann::ordered_json& status) {
  status.update(field_table::Plain::print(transfers));
}

RedisUser user_of(const nlohmann::json& admitted) {
  RedisUser out;
  (void)field_table::Plain::read(admitted, out);  // it has only texts and a number, which cannot fail
  return out;
}

nlohmann::json user_json(const RedisUser& user) {
  nlohmann::json out = {{"apiVersion", kApiVersion}, {"kind", kUserKind}};
  out.update(nlohmann::json(field_table::Plain::print(user)));
  return out;
}

}  // namespace guccho::ops
