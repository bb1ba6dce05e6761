// From a RedisCluster to text: one field order, so that equal values give equal bytes.
#include "operator/model/print.h"

#include <fmt/chrono.h>
#include <fmt/format.h>

#include <charconv>
#include <nlohmann/json.hpp>

#include "operator/model/access_json.h"
#include "operator/model/fields.h"
#include "operator/model/parse.h"
#include "operator/model/transfers_json.h"

namespace guccho::ops {
namespace {

using Ordered = nlohmann::ordered_json;

void put(Ordered& object, const char* field, const std::string& text) {
  if (!text.empty()) object[field] = text;
}

Ordered quantities_json(const Quantities& in) {
  Ordered out = Ordered::object();
  put(out, "cpu", in.cpu);
  put(out, "memory", in.memory);
  return out;
}

void put(Ordered& object, const ExtraMetadata& metadata) {
  if (!metadata.labels.empty()) object["labels"] = metadata.labels;
  if (!metadata.annotations.empty()) object["annotations"] = metadata.annotations;
}

Ordered spec_json(const RedisClusterSpec& spec) {
  Ordered out = {{"primaries", spec.primaries}, {"replicasPerPrimary", spec.replicas_per_primary}};
  put(out, "version", spec.version);
  put(out, "image", spec.image);
  out["imagePullPolicy"] = to_string(spec.image_pull_policy);
  out["imagePullSecrets"] = Ordered::array();
  for (const std::string& secret : spec.image_pull_secrets) out["imagePullSecrets"].push_back({{"name", secret}});
  out["config"] = Ordered::object();
  for (const auto& [name, value] : spec.config) out["config"][name] = value;
  Ordered storage = Ordered::object();
  put(storage, "size", spec.persistence.storage.size);
  put(storage, "storageClassName", spec.persistence.storage.storage_class);
  put(storage, "reclaimPolicy", spec.persistence.storage.reclaim_policy);
  put(storage, spec.claim_metadata);
  out["persistence"] = {{"mode", to_string(spec.persistence.mode)}, {"storage", storage}};
  out["resources"] = {{"requests", quantities_json(spec.resources.requests)},
                      {"limits", quantities_json(spec.resources.limits)}};
  out["auth"] = Ordered::object();
  put(out["auth"], "secretName", spec.auth.secret_name);
  put(out["auth"], "passwordFile", spec.auth.password_file);
  out["placement"] = {{"topologyKey", spec.placement.topology_key}, {"required", spec.placement.required}};
  if (spec.placement.spread) out["placement"]["spread"] = *spec.placement.spread;
  const SlotMovesSpec& moves = spec.slot_moves;
  if (!moves.bytes_per_second.empty()) out["slotMoves"]["bytesPerSecond"] = moves.bytes_per_second;
  if (moves.balance_by) out["slotMoves"]["balanceBy"] = to_string(*moves.balance_by);
  if (moves.max_parallel != 0) out["slotMoves"]["maxParallel"] = moves.max_parallel;
  if (spec.acknowledge_replica) out["durability"]["acknowledge"] = "replica";
  if (spec.linearizable_reads) out["durability"]["linearizableReads"] = true;
  if (spec.service_metadata != ExtraMetadata()) put(out["service"], spec.service_metadata);
  out["podDisruptionBudget"] = {{"enabled", spec.disruption_budget}};
  out["updateStrategy"] = {{"type", to_string(spec.update_strategy)}};
  if (spec.allow_pause) out["updateStrategy"]["allowPause"] = true;
  if (spec.max_parallel_restarts != 0) out["updateStrategy"]["maxParallel"] = spec.max_parallel_restarts;
  if (!spec.pod_template.empty()) out["podTemplate"] = Ordered::parse(spec.pod_template);
  out["paused"] = spec.paused;
  if (spec.deletion_protection) out["deletionProtection"] = true;
  if (spec.hibernate) out["hibernate"] = true;
  if (spec.inherited_labels) out["podsInherit"]["labels"] = *spec.inherited_labels;
  if (!spec.inherited_annotations.empty()) out["podsInherit"]["annotations"] = spec.inherited_annotations;
  write_access(spec, out);
  write_transfers(spec.transfers, out);
  out["local"] = Ordered::object();
  put(out["local"], "host", spec.local.host);
  if (spec.local.first_port) out["local"]["firstPort"] = spec.local.first_port;
  if (spec.local.first_router_port) out["local"]["firstRouterPort"] = spec.local.first_router_port;
  if (spec.local.first_metrics_port) out["local"]["firstMetricsPort"] = spec.local.first_metrics_port;
  if (spec.local.first_reader_port) out["local"]["firstReaderPort"] = spec.local.first_reader_port;
  if (spec.local.first_sentinel_port) out["local"]["firstSentinelPort"] = spec.local.first_sentinel_port;
  return out;
}

Ordered condition_json(const Condition& in) {
  return {{"type", in.type},
          {"status", to_string(in.status)},
          {"reason", in.reason},
          {"message", in.message},
          {"lastTransitionTime", time_text(in.last_transition)}};
}

Ordered node_json(const NodeSummary& in) {
  Ordered out = {{"id", in.id.str()},
              {"shard", in.instance.shard},
              {"ordinal", in.instance.ordinal},
              {"role", to_string(in.role)}};
  put(out, "zone", in.zone);
  put(out, "slots", in.slots);
  out["inSync"] = in.in_sync;
  if (in.copies) out["copies"] = *in.copies;
  if (in.member) out["member"] = true;
  out["generation"] = in.generation.value;
  put(out, "run", in.run.value);
  put(out, "machine", in.machine);
  put(out, "boot", in.boot);
  put(out, "volume", in.volume);
  if (in.ended) out["ended"] = field_text(*in.ended);
  if (in.end_noticed) out["endNoticed"] = time_text(*in.end_noticed);
  if (in.keys != 0) out["keys"] = in.keys;
  put(out, "lastWrite", in.last_write);
  if (in.has_set_aside) out["copySetAside"] = true;
  if (in.last_loss) out["lastLoss"] = time_text(*in.last_loss);
  if (in.maxmemory_lowered) out["maxmemoryLowered"] = true;
  if (in.is_silent) out["silent"] = true;
  if (in.restart_due) out["restartDue"] = true;
  put(out, "ending", in.ending);
  if (const auto& end = in.last_end) {
    out["lastEnd"] = {{"reason", end->reason}, {"time", time_text(end->at)}, {"restarts", end->restarts}};
  }
  return out;
}

Ordered pod_move_json(const PodMove& in) {
  return {{"shard", in.place.shard}, {"ordinal", in.place.ordinal}, {"run", in.run.value}, {"began", time_text(in.began)},
          {"machines", in.machines}, {"excess", in.excess},         {"over", in.over}};
}

Ordered loss_json(const ShardLoss& in) {
  return {{"shard", in.shard},     {"time", time_text(in.time)},   {"noticed", time_text(in.noticed)}, {"reason", in.reason},
          {"message", in.message}, {"keysBefore", in.keys_before}, {"keysAfter", in.keys_after}};
}

Ordered move_order_json(const MoveOrder& in) {
  Ordered out = {{"source", in.source.str()}, {"target", in.target.str()}};
  put(out, "id", in.id);
  if (in.generation != 0) out["generation"] = in.generation;
  if (in.bytes_per_second != 0) out["bytesPerSecond"] = in.bytes_per_second;
  if (in.waiting_since) out["waitingSince"] = time_text(*in.waiting_since);
  if (in.failures != 0) out["failures"] = in.failures;
  put(out, "reason", in.reason);
  if (in.retry_at) out["retryAt"] = time_text(*in.retry_at);
  return out;
}

Ordered moves_json(const Moves& in) {
  Ordered out = {{"slotsLeft", in.slots_left}, {"slotsTotal", in.slots_total}, {"began", time_text(in.began)}};
  if (in.expected_end) out["expectedEnd"] = time_text(*in.expected_end);
  for (const MoveOrder& order : in.orders) out["orders"].push_back(move_order_json(order));
  if (!in.receivers.empty()) out["receivers"] = in.receivers;
  return out;
}

Ordered status_json(const RedisClusterStatus& status) {
  Ordered out = {{"phase", to_string(status.phase)}, {"observedGeneration", status.observed_generation},
              {"shards", status.shards},          {"primaries", status.primaries},
              {"replicas", status.replicas},      {"readyInstances", status.ready_instances},
              {"selector", status.selector}};
  if (status.checked) out["lastChecked"] = time_text(*status.checked);
  put(out, "version", status.version);
  put(out, "image", status.image);
  if (status.spread) out["spread"] = true;
  if (status.ownerless) out["ownerless"] = true;
  put(out, "provenImage", status.proven_image);
  put(out, "provenVersion", status.proven_version);
  if (const Tolerance& tolerance = status.tolerance; !tolerance.can_lose.empty()) {
    out["tolerance"] = {{"canLose", tolerance.can_lose}, {"limitedBy", tolerance.limited_by}};
  }
  for (const DownShard& down : status.shards_down) {
    out["shardsDown"].push_back(
        {{"shard", down.shard}, {"reason", down.reason}, {"cause", down.cause}, {"command", down.command}});
  }
  if (status.moves) out["moves"] = moves_json(*status.moves);
  put(out, "rebalanced", status.rebalanced);
  put(out, "restarted", status.restarted);
  if (status.extra_replica) out["extraReplicaInShard"] = *status.extra_replica;
  if (status.pod_move) out["podMove"] = pod_move_json(*status.pod_move);
  if (const auto& volumes = status.volumes) {
    out["volumes"]["state"] = to_string(volumes->state);
    put(out["volumes"], "size", volumes->size);
    put(out["volumes"], "storageClassName", volumes->storage_class);
  }
  if (const auto& hibernation = status.hibernation) {
    out["hibernation"] = {{"state", to_string(hibernation->state)}, {"since", time_text(hibernation->since)}};
  }
  if (status.live) out["live"] = live_status_json(*status.live);
  write_transfers(status.transfers, out);
  for (const ShardLoss& loss : status.losses) out["losses"].push_back(loss_json(loss));
  out["conditions"] = Ordered::array();
  out["nodes"] = Ordered::array();
  for (const Condition& condition : status.conditions) out["conditions"].push_back(condition_json(condition));
  for (const NodeSummary& node : status.nodes) out["nodes"].push_back(node_json(node));
  for (const NodeId& id : status.forgotten_nodes) out["forgottenNodes"].push_back(id.view());
  return out;
}

// A number of exactly `digits` digits at the front of `text`, which is then shortened.
std::optional<int> take_number(std::string_view& text, size_t digits) {
  int value = 0;
  if (text.size() < digits) return std::nullopt;
  const char* end = text.data() + digits;
  if (const auto [at, error] = std::from_chars(text.data(), end, value);
      error != std::errc() || at != end || value < 0) {
    return std::nullopt;
  }
  text.remove_prefix(digits);
  return value;
}

bool take(std::string_view& text, char want) {
  if (!text.starts_with(want)) return false;
  text.remove_prefix(1);
  return true;
}

}  // namespace

std::string time_text(UnixMillis time) {
  const int64_t millis = time.time_since_epoch().count();
  const std::chrono::sys_seconds seconds{std::chrono::seconds(millis / 1000)};
  const std::chrono::sys_days day = std::chrono::floor<std::chrono::days>(seconds);
  const std::chrono::year_month_day date(day);
  const std::chrono::hh_mm_ss clock(seconds - day);
  return fmt::format("{:04}-{:02}-{:02}T{:02}:{:02}:{:02}.{:03}Z", static_cast<int>(date.year()),
                     static_cast<unsigned>(date.month()), static_cast<unsigned>(date.day()), clock.hours().count(),
                     clock.minutes().count(), clock.seconds().count(), millis % 1000);
}

Result<UnixMillis> parse_time(std::string_view text) {
  const auto bad = [&] { return fail(fmt::format("'{}' is not a UTC time such as 2024-05-01T10:20:30Z", text)); };
  std::string_view rest = text;
  const auto year = take_number(rest, 4);
  if (!year || !take(rest, '-')) return bad();
  const auto month = take_number(rest, 2);
  if (!month || !take(rest, '-')) return bad();
  const auto day = take_number(rest, 2);
  if (!day || !take(rest, 'T')) return bad();
  const auto hour = take_number(rest, 2);
  if (!hour || !take(rest, ':')) return bad();
  const auto minute = take_number(rest, 2);
  if (!minute || !take(rest, ':')) return bad();
  const auto second = take_number(rest, 2);
  if (!second || *hour > 23 || *minute > 59 || *second > 60) return bad();
  int millis = 0;
  if (take(rest, '.')) {
    for (int scale = 100; !rest.empty() && rest.front() >= '0' && rest.front() <= '9'; scale /= 10) {
      millis += scale * (rest.front() - '0');
      rest.remove_prefix(1);
    }
  }
  const std::chrono::year_month_day date(std::chrono::year(*year), std::chrono::month(static_cast<unsigned>(*month)),
                                         std::chrono::day(static_cast<unsigned>(*day)));
  if (!date.ok() || rest != "Z") return bad();
  const auto since_epoch = std::chrono::sys_days(date).time_since_epoch() + std::chrono::hours(*hour) +
                           std::chrono::minutes(*minute) + std::chrono::seconds(*second);
  return UnixMillis(std::chrono::duration_cast<Millis>(since_epoch) + Millis(millis));
}

std::string status_to_json(const RedisClusterStatus& status) {
  return status_json(status).dump(2);
}

std::string to_json(const RedisCluster& cluster) {
  Ordered metadata = {{"name", cluster.key.name}, {"namespace", cluster.key.namespace_name}};
  put(metadata, "uid", cluster.uid);
  put(metadata, "resourceVersion", cluster.version);
  metadata["generation"] = cluster.generation;
  if (!cluster.annotations.empty()) metadata["annotations"] = cluster.annotations;
  if (cluster.confirms_volume_change) metadata["annotations"][kReplaceVolumesAnnotation] = "true";
  if (!cluster.rebalance.empty()) metadata["annotations"][kRebalanceAnnotation] = cluster.rebalance;
  if (!cluster.restart.empty()) metadata["annotations"][kRestartAnnotation] = cluster.restart;
  if (!cluster.rotate_password.empty()) metadata["annotations"][kRotatePasswordAnnotation] = cluster.rotate_password;
  if (!cluster.rotate_authority.empty()) metadata["annotations"][kRotateAuthorityAnnotation] = cluster.rotate_authority;
  if (!cluster.labels.empty()) metadata["labels"] = cluster.labels;
  const Ordered out = {{"apiVersion", kApiVersion},
                    {"kind", kKind},
                    {"metadata", metadata},
                    {"spec", spec_json(cluster.spec)},
                    {"status", status_json(cluster.status)}};
  return out.dump(2);
}

}  // namespace guccho::ops
