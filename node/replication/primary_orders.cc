// The requests, as Valkey 9.1 sends them:
//
//   CLUSTER SETSLOT slot (IMPORTING id | MIGRATING id | NODE id | STABLE) [TIMEOUT ms]
//   CLUSTER SYNCSLOTS ESTABLISH SOURCE id NAME name SLOTSRANGE first last ...
//   CLUSTER SYNCSLOTS FINISH STATE (SUCCESS | FAILED) NAME name MESSAGE text
//   CLUSTER FAILOVER FORCE REPLICAID id
#include "node/replication/primary_orders.h"

#include <algorithm>
#include <ranges>

#include "node/commands/text.h"

namespace guccho::replication {
namespace {

using cluster::PrimaryOrder;
using Words = std::span<const std::string_view>;

Words words_behind(Words words, std::string_view keyword) {
  const auto at = std::ranges::find_if(words, [&](auto word) { return commands::equals_ignore_case(keyword, word); });
  return at == words.end() ? Words() : Words(at + 1, words.end());
}

std::optional<NodeId> node_behind(Words words, std::string_view keyword) {
  const Words rest = words_behind(words, keyword);
  return rest.empty() ? std::nullopt : NodeId::parse(rest.front());
}

PrimaryOrder import_of(std::string_view name, Words ranges) {
  PrimaryOrder order{.kind = PrimaryOrder::Kind::kImportBegun, .import = std::string(name)};
  for (; ranges.size() >= 2; ranges = ranges.subspan(2)) {
    const Result<Slot> first = parse_slot(ranges[0]);
    const Result<Slot> last = parse_slot(ranges[1]);
    if (first && last && *first <= *last) order.slots.insert({*first, *last});
  }
  return order;
}

std::optional<PrimaryOrder> parse_setslot(Words request) {
  using enum PrimaryOrder::Kind;
  const Result<Slot> slot = parse_slot(request[2]);
  if (!slot) return std::nullopt;
  for (const auto& [keyword, kind] :
       {std::pair{"importing", kImporting}, {"migrating", kMigrating}, {"node", kAssigned}}) {
    if (const auto node = node_behind(request, keyword))
      return PrimaryOrder{.kind = kind, .slot = *slot, .node = *node};
  }
  return PrimaryOrder{.kind = kStable, .slot = *slot};
}

}  // namespace

std::optional<PrimaryOrder> parse_order(Words request) {
  using commands::equals_ignore_case;
  if (equals_ignore_case("setslot", request[1])) return parse_setslot(request);
  if (const auto replica = node_behind(request, "replicaid")) {
    return PrimaryOrder{.kind = PrimaryOrder::Kind::kTakeOver, .node = *replica};
  }
  const Words name = words_behind(request, "name");
  if (name.empty()) return std::nullopt;
  if (equals_ignore_case("establish", request[2])) return import_of(name.front(), words_behind(request, "slotsrange"));
  if (!equals_ignore_case("finish", request[2])) return std::nullopt;
  return PrimaryOrder{.kind = PrimaryOrder::Kind::kImportEnded, .import = std::string(name.front())};
}

std::vector<PrimaryOrder> orders_in_snapshot(const rdb::AuxFields& fields) {
  std::vector<PrimaryOrder> orders = {{.kind = PrimaryOrder::Kind::kSyncedAnew}};
  for (const auto& [name, value] : fields) {
    if (name != rdb::kSlotImportField || value.empty()) continue;
    std::vector<std::string_view> words;
    for (const auto word : std::views::split(value, ' ')) words.emplace_back(word.begin(), word.end());
    orders.push_back(import_of(words.front(), Words(words).subspan(1)));
  }
  return orders;
}

}  // namespace guccho::replication
