// Reading a shard's description.
#include "operator/transfer/shard.h"

#include <fmt/format.h>

#include "node/resp/reply_reader.h"

namespace guccho::transfer {

Status check_release(Connection& node) {
  constexpr int64_t kLeastMinor = 5;
  const std::string_view version = info_field(node.call({"INFO", "server"}).value_or(""), "guccho_version");
  if (!version.starts_with("0.") || number_in(version.substr(2)) >= kLeastMinor) return {};
  return fail(fmt::format("{} runs Guccho {}, and this program needs 0.5.0 or later. Upgrade the cluster through 0.5.0",
                          node.name(), version));
}

Result<Shard> shard_of(const ListedNode& primary, const Result<std::string_view>& reply) {
  if (!reply && is_reply(reply.error(), "ERR")) {
    return fail(fmt::format("{} (this takes nodes of Guccho)", reply.error().text));
  }
  if (!reply) return std::unexpected(reply.error());
  Shard out{.primary = primary, .description = std::string(resp::text_of(*reply))};
  const Result<SlotSet> slots = parse_slots(info_field(out.description, "slots"));
  if (!slots || out.number("primary") != 1) return fail(primary.address.str() + " is no primary any more");
  out.slots = *slots;
  out.mark = IntakeMark::read(info_field(out.description, "mark"));
  out.keys = static_cast<uint64_t>(out.number("keys"));
  return out;
}

Status check_division(const std::vector<Shard>& shards) {
  SlotSet unowned = all_slots();
  size_t owned = 0;
  for (const Shard& shard : shards) {
    unowned -= shard.slots;
    owned += shard.slots.size();
  }
  if (!unowned.empty()) return fail(fmt::format("{} slots have no primary that answers", unowned.size()));
  return owned == kSlotCount ? Status() : fail("two primaries claim the same slots");
}

Result<ClusterIdentity> ask_identity(Cluster& cluster, const std::stop_token& stop) {
  constexpr Millis kPatience{1000};
  const Result<Topology> topology = cluster.topology(stop);
  if (!topology) return std::unexpected(topology.error());
  ClusterIdentity out{topology->node_ids()};
  for (const ListedNode& primary : topology->owners()) {
    Result<Connection> node = cluster.connect(primary, stop, kPatience);
    if (!node) continue;
    const Result<Shard> shard = shard_of(primary, node->call({"CLUSTER", "INTAKE", "GET"}));
    if (!shard) continue;
    if (const std::string_view root = info_field(shard->description, "root"); !root.empty()) out.roots.emplace(root);
    if (const auto timelines = shard->timelines(); !timelines.empty()) out.timelines.insert(timelines.back());
  }
  return out;
}

}  // namespace guccho::transfer
