// INFO and ROLE of a cluster that looks like one server.
#include <fmt/core.h>

#include <algorithm>
#include <utility>

#include "node/commands/connection/sentinel_map.h"
#include "node/commands/text.h"
#include "node/metrics/info.h"
#include "node/metrics/standalone.h"
#include "node/resp/reply_reader.h"
#include "node/runtime/router/fanout/info_totals.h"
#include "node/runtime/router/fanout/procedures.h"

namespace guccho::runtime::procedures {

namespace {

bool is_section_of_this_node(std::string_view section) {
  constexpr std::string_view kSections[] = {"cluster",      "cpu",     "errorstats",  "guccho",
                                            "latencystats", "modules", "replication", "server"};
  return std::ranges::any_of(kSections,
                             [&](std::string_view name) { return commands::equals_ignore_case(name, section); });
}

// For people and monitors. Client libraries look for addresses in lines that are named slaveN.
std::string lines_without_addresses(const std::vector<metrics::ReplicaLine>& replicas) {
  std::string lines;
  size_t number = 0;
  for (const metrics::ReplicaLine& r : replicas) {
    lines += fmt::format("replica{}:state={},offset={},lag={}\r\n", number++, r.state, r.offset, r.lag_seconds);
  }
  return lines;
}

// WAIT for so many replicas can succeed after a write to any shard. Redisson guards its locks by that.
size_t fewest_replicas(const routing::RouteTable& routes) {
  const cluster::View& view = *routes.view;
  std::optional<size_t> fewest;
  for (const Slot slot : routes.shard_slots) {
    const auto count = static_cast<size_t>(std::ranges::count_if(view.nodes, [&](const cluster::NodeView& node) {
      return node.primary == view.slots->owner[slot.value] && !node.has(bus::kFlagFail);
    }));
    fewest = std::min(fewest.value_or(count), count);
  }
  return fewest.value_or(0);
}

void show_as_reader(metrics::Snapshot& snapshot, const Job& job) {
  const commands::ToldAddress primary = commands::own_router_address(*job.client, job.worker.config(), job.view());
  const metrics::ReplicationPart& own = snapshot.replication;
  snapshot.server.tcp_port = job.worker.config().router_reader_port;
  snapshot.replication = {.is_replica = true,
                          .master_host = primary.host,
                          .master_port = primary.port,
                          .master_link_up = true,
                          .master_last_io_seconds = 0,
                          .replica_read_offset = own.offset,
                          .replica_offset = own.offset,
                          .replid = own.replid,
                          .offset = own.offset};
}

}  // namespace

// Clients ask it to learn whether the server is up. So it never fails: the totals lack a node that does not answer.
Steps info(Job& job) {
  const auto sections = std::span(job.command().args).subspan(1);
  std::vector<Call> calls;
  if (sections.empty() || !std::ranges::all_of(sections, is_section_of_this_node)) {
    calls = for_other_nodes(job, job.command().request);
    calls.push_back(
        {.message = {.request = job.command().request}, .purpose = Purpose::kQuestions, .node = job.view().self().id});
  }
  co_await job.at_nodes(calls, kNodePatience);
  NodeInfos infos;
  size_t silent_primaries = 0;
  for (const Call& call : calls) {
    const cluster::NodeView* node = job.view().find(call.node);
    const bool has_slots = node != nullptr && node->slot_count != 0;
    if (call.ok()) (has_slots ? infos.of_primaries : infos.of_others).push_back(resp::text_of(call.reply));
    if (!call.ok() && has_slots) ++silent_primaries;
  }
  metrics::Snapshot snapshot = job.worker.node().host.measure();
  metrics::show_as_standalone(snapshot);
  metrics::sum_primaries(snapshot, infos.of_primaries);
  // A client would connect to the ports that it reads here, and a cluster port answers it with MOVED.
  snapshot.server.tcp_port = job.worker.config().router_port;
  const std::string replicas = lines_without_addresses(std::exchange(snapshot.replication.replicas, {}));
  const bool is_reader = job.client->port_role == PortRole::kReader;
  if (is_reader) show_as_reader(snapshot, job);
  std::string text = with_totals(metrics::info(snapshot, sections), infos);
  constexpr std::string_view kCount = "\nconnected_slaves:0\r\n";
  if (const size_t at = text.find(kCount); at != std::string::npos && !is_reader)
    text.replace(at, kCount.size(),
                 fmt::format("\nconnected_slaves:{}\r\n{}", fewest_replicas(job.worker.routes()), replicas));
  if (silent_primaries != 0) text += fmt::format("\r\n# Router\r\nprimaries_not_counted:{}\r\n", silent_primaries);
  resp::Buffer reply;
  resp::ReplyWriter(reply, job.client->resp).verbatim("txt", text);
  job.answer(reply.view());
}

// Without replicas, since a client would connect to their cluster ports.
Steps role(Job& job) {
  const std::string own = job.run_here(*job.command().spec, job.command().args);
  resp::Elements parts(own);
  const std::string_view name = parts.next();
  co_return job.answer(fmt::format("*3\r\n{}{}*0\r\n", name, parts.next()));
}

}  // namespace guccho::runtime::procedures
