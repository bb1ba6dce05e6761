// Reading the fields; print.cc writes them.
#include "operator/model/fields.h"

#include <algorithm>
#include <array>
#include <string>
#include <utility>

#include "node/base/glob.h"
#include "operator/model/access_json.h"
#include "operator/model/print.h"
#include "operator/model/transfers_json.h"

namespace guccho::ops {
namespace {

// Anybody with the right may write a status, and the planner counts on from its numbers. No cluster has more shards
// than slots.
int bounded(int number) {
  return number < kSlotCount ? number : kSlotCount;
}

using nlohmann::json;

constexpr std::array<std::pair<Evidence, std::string_view>, 4> kEvidence = {{
    {Evidence::kProcessReaped, "ProcessReaped"},
    {Evidence::kContainerTerminated, "ContainerTerminated"},
    {Evidence::kStorageDeleted, "StorageDeleted"},
    {Evidence::kMachineDeleted, "MachineDeleted"},
}};

// What a directive or a quantity is written as: 1000 and "1000" mean the same.
std::string text_of(const json& value) {
  return value.is_string() ? value.get<std::string>() : value.dump();
}

std::string text_at(const json& object, const char* field) {
  const auto it = object.find(field);
  return it == object.end() ? std::string() : text_of(*it);
}

// The value whose printed name stands in the field; the first one where the field is absent.
template <class Value, size_t kCount>
Value named(const json& object, const char* field, const std::array<Value, kCount>& all) {
  const std::string text = text_at(object, field);
  for (const Value value : all) {
    if (to_string(value) == text) return value;
  }
  return all.front();
}

Quantities quantities_of(const json& resources, const char* field) {
  const auto it = resources.find(field);
  if (it == resources.end()) return {};
  return {.cpu = text_at(*it, "cpu"), .memory = text_at(*it, "memory")};
}

PersistenceSpec persistence_of(const json& in) {
  return {
      .mode = named(in, "mode", std::array{PersistenceMode::kNone, PersistenceMode::kSnapshot, PersistenceMode::kLog}),
      .storage = {.size = text_at(in.at("storage"), "size"),
                  .storage_class = text_at(in.at("storage"), "storageClassName"),
                  .reclaim_policy = text_at(in.at("storage"), "reclaimPolicy")}};
}

std::map<std::string, std::string> texts_at(const json& object, const char* field) {
  return object.value(field, std::map<std::string, std::string>());
}

ExtraMetadata metadata_of(const json& in) {
  return {.labels = texts_at(in, "labels"), .annotations = texts_at(in, "annotations")};
}

LocalSpec local_of(const json& in) {
  return {.host = in.at("host"),
          .first_port = in.value("firstPort", uint16_t{0}),
          .first_router_port = in.value("firstRouterPort", uint16_t{0}),
          .first_metrics_port = in.value("firstMetricsPort", uint16_t{0}),
          .first_reader_port = in.value("firstReaderPort", uint16_t{0}),
          .first_sentinel_port = in.value("firstSentinelPort", uint16_t{0})};
}

SlotMovesSpec slot_moves_of(const json& in) {
  SlotMovesSpec out{.bytes_per_second = text_at(in, "bytesPerSecond"), .balance_by = std::nullopt};
  if (in.contains("balanceBy"))
    out.balance_by = named(in, "balanceBy", std::array{BalanceBy::kSlots, BalanceBy::kMemory});
  out.max_parallel = in.value("maxParallel", 0);
  return out;
}

RedisClusterSpec spec_of(const json& spec) {
  RedisClusterSpec out;
  out.primaries = spec.at("primaries");
  out.replicas_per_primary = spec.at("replicasPerPrimary");
  out.version = text_at(spec, "version");
  out.image = text_at(spec, "image");
  out.image_pull_policy =
      named(spec, "imagePullPolicy", std::array{PullPolicy::kIfNotPresent, PullPolicy::kAlways, PullPolicy::kNever});
  for (const json& secret : spec.value("imagePullSecrets", json::array())) {
    out.image_pull_secrets.push_back(secret.at("name"));
  }
  for (const auto& [name, value] : spec.at("config").items()) out.config[name] = text_of(value);
  out.persistence = persistence_of(spec.at("persistence"));
  out.resources = {.requests = quantities_of(spec.at("resources"), "requests"),
                   .limits = quantities_of(spec.at("resources"), "limits")};
  out.auth = {.secret_name = text_at(spec.at("auth"), "secretName"),
              .password_file = text_at(spec.at("auth"), "passwordFile")};
  out.local = local_of(spec.at("local"));
  const json& placement = spec.at("placement");
  out.placement = {.topology_key = placement.at("topologyKey"), .required = placement.at("required")};
  if (placement.contains("spread")) out.placement.spread = placement.at("spread").get<bool>();
  out.slot_moves = slot_moves_of(spec.value("slotMoves", json::object()));
  out.acknowledge_replica = text_at(spec.value("durability", json::object()), "acknowledge") == "replica";
  out.linearizable_reads = spec.value("durability", json::object()).value("linearizableReads", false);
  out.allow_pause = spec.at("updateStrategy").value("allowPause", false);
  out.max_parallel_restarts = spec.at("updateStrategy").value("maxParallel", 0);
  out.service_metadata = metadata_of(spec.value("service", json::object()));
  out.claim_metadata = metadata_of(spec.at("persistence").at("storage"));
  out.disruption_budget = spec.at("podDisruptionBudget").at("enabled");
  out.update_strategy =
      named(spec.at("updateStrategy"), "type", std::array{UpdateStrategy::kRollingUpdate, UpdateStrategy::kOnDelete});
  if (const auto it = spec.find("podTemplate"); it != spec.end() && !it->empty()) out.pod_template = it->dump();
  out.paused = spec.at("paused");
  out.deletion_protection = spec.value("deletionProtection", false);
  out.hibernate = spec.value("hibernate", false);
  const json inherit = spec.value("podsInherit", json::object());
  if (inherit.contains("labels")) out.inherited_labels = inherit.at("labels").get<std::vector<std::string>>();
  out.inherited_annotations = inherit.value("annotations", std::vector<std::string>());
  read_access(spec, out);
  out.transfers = transfers_spec_of(spec);
  return out;
}

Result<UnixMillis> time_at(const json& object, const char* field) {
  return parse_time(object.at(field).get_ref<const std::string&>());
}

Result<Condition> condition_of(const json& in) {
  const auto time = time_at(in, "lastTransitionTime");
  if (!time) return fail("status.conditions: " + time.error().text);
  return Condition{
      .type = in.at("type"),
      .status =
          named(in, "status", std::array{ConditionStatus::kUnknown, ConditionStatus::kTrue, ConditionStatus::kFalse}),
      .reason = in.at("reason"),
      .message = in.at("message"),
      .last_transition = *time};
}

std::optional<Evidence> evidence_at(const json& object, const char* field) {
  const std::string text = text_at(object, field);
  for (const auto& [evidence, name] : kEvidence) {
    if (name == text) return evidence;
  }
  return std::nullopt;
}

std::optional<UnixMillis> optional_time_at(const json& object, const char* field) {
  const auto time = parse_time(text_at(object, field));
  return time ? std::optional(*time) : std::nullopt;
}

Result<ShardLoss> loss_of(const json& in) {
  const auto time = time_at(in, "time");
  if (!time) return fail("status.losses.time: " + time.error().text);
  return ShardLoss{.shard = in.at("shard"),
                   .time = *time,
                   .noticed = optional_time_at(in, "noticed").value_or(*time),
                   .reason = in.at("reason"),
                   .message = text_at(in, "message"),
                   .keys_before = in.value("keysBefore", uint64_t{0}),
                   .keys_after = in.value("keysAfter", uint64_t{0})};
}

std::optional<LastEnd> last_end_of(const json& node) {
  const auto in = node.find("lastEnd");
  if (in == node.end()) return std::nullopt;
  return LastEnd{.reason = text_at(*in, "reason"),
                 .at = optional_time_at(*in, "time").value_or(UnixMillis()),
                 .restarts = in->value("restarts", 0)};
}

PodMove pod_move_of(const json& in) {
  return {.place = {.shard = bounded(in.at("shard")), .ordinal = bounded(in.at("ordinal"))},
          .run = {text_at(in, "run")},
          .began = optional_time_at(in, "began").value_or(UnixMillis()),
          .machines = text_at(in, "machines"),
          .excess = in.value("excess", 0),
          .over = in.value("over", false)};
}

VolumeChange volume_change_of(const json& in) {
  using enum VolumeChange::State;
  return {.state = named(in, "state", std::array{kUnconfirmed, kCurrent, kTooSmall, kReplacing}),
          .size = text_at(in, "size"),
          .storage_class = text_at(in, "storageClassName")};
}

Hibernation hibernation_of(const json& in) {
  using enum Hibernation::State;
  return {.state = named(in, "state", std::array{kStopping, kStopped, kWaking}),
          .since = optional_time_at(in, "since").value_or(UnixMillis())};
}

NodeSummary node_of(const json& in) {
  return NodeSummary{.id = *NodeId::parse(in.at("id").get_ref<const std::string&>()),
                     .instance = {.shard = bounded(in.at("shard")), .ordinal = bounded(in.at("ordinal"))},
                     .role = named(in, "role", std::array{Role::kPrimary, Role::kReplica}),
                     .zone = text_at(in, "zone"),
                     .slots = text_at(in, "slots"),
                     .in_sync = in.value("inSync", false),
                     .copies = in.contains("copies") ? std::optional(bounded(in.at("copies"))) : std::nullopt,
                     .member = in.value("member", false),
                     .generation = DataGeneration(in.value("generation", uint64_t{0})),
                     .run = {text_at(in, "run")},
                     .machine = text_at(in, "machine"),
                     .boot = text_at(in, "boot"),
                     .volume = text_at(in, "volume"),
                     .ended = evidence_at(in, "ended"),
                     .keys = in.value("keys", uint64_t{0}),
                     .last_write = text_at(in, "lastWrite"),
                     .has_set_aside = in.value("copySetAside", false),
                     .last_loss = optional_time_at(in, "lastLoss"),
                     .maxmemory_lowered = in.value("maxmemoryLowered", false),
                     .is_silent = in.value("silent", false),
                     .restart_due = in.value("restartDue", false),
                     .ending = text_at(in, "ending"),
                     .last_end = last_end_of(in),
                     .end_noticed = optional_time_at(in, "endNoticed")};
}

MoveOrder move_order_of(const json& in) {
  return {.source = *NodeId::parse(in.at("source").get_ref<const std::string&>()),
          .target = *NodeId::parse(in.at("target").get_ref<const std::string&>()),
          .id = text_at(in, "id"),
          .generation = in.value("generation", int64_t{0}),
          .bytes_per_second = in.value("bytesPerSecond", uint64_t{0}),
          .waiting_since = optional_time_at(in, "waitingSince"),
          .failures = in.value("failures", 0),
          .reason = text_at(in, "reason"),
          .retry_at = optional_time_at(in, "retryAt")};
}

Result<Moves> moves_of(const json& in) {
  const auto began = time_at(in, "began");
  if (!began) return fail("status.moves.began: " + began.error().text);
  Moves out{.slots_left = in.at("slotsLeft"), .slots_total = in.at("slotsTotal"), .began = *began, .expected_end = {}};
  for (const json& order : in.value("orders", json::array())) out.orders.push_back(move_order_of(order));
  for (const json& shard : in.value("receivers", json::array())) out.receivers.push_back(shard);
  if (!in.contains("expectedEnd")) return out;
  const auto end = time_at(in, "expectedEnd");
  if (!end) return fail("status.moves.expectedEnd: " + end.error().text);
  out.expected_end = *end;
  return out;
}

}  // namespace

bool matches_any(const std::vector<std::string>& patterns, std::string_view name) {
  return std::ranges::any_of(patterns, [name](const std::string& pattern) { return glob_match(pattern, name); });
}

std::string_view field_text(Evidence evidence) {
  for (const auto& [each, name] : kEvidence) {
    if (each == evidence) return name;
  }
  return "?";
}

Result<RedisClusterStatus> status_of(const json& in) {
  RedisClusterStatus out;
  out.phase = named(in, "phase",
                    std::array{Phase::kInitializing, Phase::kReconciling, Phase::kReady, Phase::kDegraded,
                               Phase::kFailed, Phase::kHibernated});
  // The schema's default is -1, for deployment tools.
  out.observed_generation = std::max(in.value("observedGeneration", int64_t{0}), int64_t{0});
  out.checked = optional_time_at(in, "lastChecked");
  out.shards = bounded(in.value("shards", 0));
  out.primaries = in.value("primaries", 0);
  out.replicas = in.value("replicas", 0);
  out.ready_instances = in.value("readyInstances", 0);
  out.selector = text_at(in, "selector");
  out.version = text_at(in, "version");
  out.image = text_at(in, "image");
  out.spread = in.value("spread", false);
  out.ownerless = in.value("ownerless", false);
  out.proven_image = text_at(in, "provenImage");
  out.proven_version = text_at(in, "provenVersion");
  const json tolerance = in.value("tolerance", json::object());
  out.tolerance = {text_at(tolerance, "canLose"), text_at(tolerance, "limitedBy")};
  for (const json& down : in.value("shardsDown", json::array())) {
    out.shards_down.push_back(
        {bounded(down.at("shard")), text_at(down, "reason"), text_at(down, "cause"), text_at(down, "command")});
  }
  out.rebalanced = text_at(in, "rebalanced");
  out.restarted = text_at(in, "restarted");
  if (in.contains("extraReplicaInShard")) out.extra_replica = bounded(in.at("extraReplicaInShard"));
  if (in.contains("podMove")) out.pod_move = pod_move_of(in.at("podMove"));
  if (in.contains("volumes")) out.volumes = volume_change_of(in.at("volumes"));
  if (in.contains("hibernation")) out.hibernation = hibernation_of(in.at("hibernation"));
  if (in.contains("live")) out.live = live_status_of(in.at("live"));
  out.transfers = transfers_status_of(in);
  if (in.contains("moves")) {
    auto moves = moves_of(in.at("moves"));
    if (!moves) return std::unexpected(moves.error());
    out.moves = *moves;
  }
  for (const json& part : in.value("losses", json::array())) {
    auto loss = loss_of(part);
    if (!loss) return std::unexpected(loss.error());
    out.losses.push_back(std::move(*loss));
  }
  for (const json& part : in.value("conditions", json::array())) {
    auto condition = condition_of(part);
    if (!condition) return std::unexpected(condition.error());
    out.conditions.push_back(std::move(*condition));
  }
  for (const json& part : in.value("nodes", json::array())) out.nodes.push_back(node_of(part));
  for (const json& id : in.value("forgottenNodes", json::array())) {
    if (const auto parsed = NodeId::parse(id.get_ref<const std::string&>())) out.forgotten_nodes.push_back(*parsed);
  }
  return out;
}

Result<RedisCluster> cluster_of(const json& admitted) {
  RedisCluster out;
  const json& metadata = admitted.at("metadata");
  out.key = {.namespace_name = metadata.value("namespace", "default"), .name = metadata.at("name")};
  out.uid = text_at(metadata, "uid");
  out.version = text_at(metadata, "resourceVersion");
  out.generation = metadata.value("generation", int64_t{1});
  out.deleting = metadata.contains("deletionTimestamp");
  out.created = optional_time_at(metadata, "creationTimestamp").value_or(UnixMillis());
  out.rebalance = text_at(metadata.value("annotations", json::object()), kRebalanceAnnotation);
  out.restart = text_at(metadata.value("annotations", json::object()), kRestartAnnotation);
  out.rotate_password = text_at(metadata.value("annotations", json::object()), kRotatePasswordAnnotation);
  out.rotate_authority = text_at(metadata.value("annotations", json::object()), kRotateAuthorityAnnotation);
  out.labels = texts_at(metadata, "labels");
  out.spec = spec_of(admitted.at("spec"));
  out.annotations = texts_at(metadata, "annotations");
  out.confirms_volume_change =
      text_at(metadata.value("annotations", json::object()), kReplaceVolumesAnnotation) == "true";
  std::erase_if(out.annotations,
                [&](const auto& annotation) { return !matches_any(out.spec.inherited_annotations, annotation.first); });
  if (admitted.contains("status")) {
    auto status = status_of(admitted.at("status"));
    if (!status) return std::unexpected(status.error());
    out.status = std::move(*status);
  }
  return out;
}

}  // namespace guccho::ops
