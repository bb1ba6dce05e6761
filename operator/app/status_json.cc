// The status for programs.
#include "operator/app/status_json.h"

#include <nlohmann/json.hpp>

#include "node/supervise/identity.h"
#include "operator/model/conditions.h"
#include "operator/model/fields.h"
#include "operator/model/print.h"

namespace guccho::ops::app {

using nlohmann::ordered_json;

namespace {

ordered_json or_null(const std::string& text) {
  return text.empty() ? ordered_json(nullptr) : ordered_json(text);
}

ordered_json node_json(const Row& row) {
  const auto process = supervise::ProcessIdentity::parse(row.incarnation.value);
  return {{"node", row.place.str()},
          {"id", or_null(row.id)},
          {"role", or_null(row.role.substr(0, row.role.find(' ')))},
          {"slots", row.slots},
          {"keys", row.keys ? ordered_json(*row.keys) : ordered_json(nullptr)},
          {"inSync", row.in_sync.empty() ? ordered_json(nullptr) : ordered_json(row.in_sync == "yes")},
          {"state", row.state},
          {"host", row.endpoints.host},
          {"port", row.endpoints.port},
          {"busPort", row.endpoints.bus_port},
          {"routerPort", row.endpoints.router_port},
          {"readerPort", row.endpoints.reader_port},
          {"sentinelPort", row.endpoints.sentinel_port},
          {"metricsPort", row.endpoints.metrics_port},
          {"incarnation", or_null(row.incarnation.value)},
          {"pid", process ? ordered_json(process->pid) : ordered_json(nullptr)}};
}

ordered_json moves_json(const std::optional<Moves>& moves) {
  if (!moves) return nullptr;
  return {{"slotsLeft", moves->slots_left},
          {"slotsTotal", moves->slots_total},
          {"began", time_text(moves->began)},
          {"expectedEnd", moves->expected_end ? ordered_json(time_text(*moves->expected_end)) : ordered_json(nullptr)}};
}

// The planner takes nodes that were ended on purpose for failed ones.
Condition after_shutdown(const Condition& planned) {
  if (condition_kind(planned.type).while_down == WhileDown::kKept) return planned;
  const auto status = condition_kind(planned.type).while_down == WhileDown::kFalse ? ConditionStatus::kFalse
                                                                                   : ConditionStatus::kUnknown;
  return {planned.type, status, "ShutDown", "`guccho down` ended the nodes", planned.last_transition};
}

}  // namespace

std::string status_json(const RedisCluster& cluster, const std::vector<Row>& rows, bool shut_down) {
  ordered_json conditions = ordered_json::object();
  for (const Condition& planned : cluster.status.conditions) {
    const Condition condition = shut_down ? after_shutdown(planned) : planned;
    conditions[condition.type] = {
        {"status", to_string(condition.status)}, {"reason", condition.reason}, {"message", condition.message}};
  }
  ordered_json nodes = ordered_json::array();
  for (const Row& row : rows) nodes.push_back(node_json(row));
  const Condition* ready = cluster.status.condition("Ready");
  ordered_json out = {{"name", cluster.key.name},
                      {"phase", shut_down ? "Down" : to_string(cluster.status.phase)},
                      {"ready", ready && ready->status == ConditionStatus::kTrue},
                      {"dataSafety", shut_down && cluster.status.data_safety != "Lost" ? "Unknown" : cluster.status.data_safety},
                      {"generation", cluster.generation},
                      {"observedGeneration", cluster.status.observed_generation},
                      {"moves", moves_json(cluster.status.moves)},
                      {"conditions", std::move(conditions)},
                      {"nodes", std::move(nodes)}};
  out["setByClients"] = cluster.status.live.value_or(LiveStatus()).set_by_clients;
  write_transfers(cluster.status.transfers, out);
  // Messages may quote any bytes.
  return out.dump(2, ' ', /*ensure_ascii=*/true, ordered_json::error_handler_t::replace);
}

}  // namespace guccho::ops::app
