// A new series, and the destinations that ts-compaction-policy gives it.
#include "node/types/series/commands/creation.h"

#include <fmt/core.h>

#include "node/commands/room.h"
#include "node/commands/text.h"
#include "node/config/compaction_policy.h"
#include "node/rdb/dump.h"
#include "node/types/series/commands/links.h"
#include "node/types/series/editor.h"

namespace guccho::series {
namespace {

void log_creation(Context& c, std::string_view key, const Head& head) {
  const Settings& settings = head.settings;
  const std::string retention = std::to_string(settings.retention);
  const std::string chunk_size = std::to_string(settings.chunk_size);
  const std::string ignored_time = std::to_string(settings.ignored_time);
  const std::string ignored_difference = fmt::format("{}", settings.ignored_difference);
  std::vector<std::string_view> request = {"TS.CREATE", key, "RETENTION", retention, "CHUNK_SIZE", chunk_size};
  request.insert(request.end(), {"ENCODING", settings.is_compressed ? "COMPRESSED" : "UNCOMPRESSED"});
  request.insert(request.end(), {"DUPLICATE_POLICY", kDuplicatePolicyNames[std::to_underlying(settings.policy)]});
  request.insert(request.end(), {"IGNORE", ignored_time, ignored_difference, "LABELS"});
  for (const Label& label : head.labels) request.insert(request.end(), {label.name, label.value});
  c.replicate_as(request);
}

struct PlannedDestination {
  std::string key;
  Head head;
};

// Adds the rules to `head`. A key that exists gets no rule.
Result<std::vector<PlannedDestination>> plan_destinations(Context& c, const store::KeyRef& key, Head& head) {
  std::vector<PlannedDestination> planned;
  for (const config::Compaction& each : config::parse_compaction_policy(c.config.ts_compaction_policy).value()) {
    const Grid grid{each.bucket.count(), each.alignment.count()};
    std::string name = fmt::format("{}_{}_{}", key.bytes, upper_name_of(each.aggregation), grid.duration);
    if (grid.alignment != 0) name += fmt::format("_{}", grid.alignment);
    const store::KeyRef destination = key_in_own_slot(name);
    if (!can_reach(c, key, destination)) return std::unexpected(error_for_other_slot(key.bytes, name));
    if (c.find_for_write(destination) != nullptr || std::ranges::contains(planned, name, &PlannedDestination::key))
      continue;
    Head its{
        .settings = default_settings(c.config), .labels = head.labels, .source = std::string(key.bytes), .rules = {}};
    its.settings.retention = each.retention.count();
    its.settings.policy = DuplicatePolicy::kUnset;
    its.labels.push_back({"aggregation", upper_name_of(each.aggregation)});
    its.labels.push_back({"time_bucket", std::to_string(grid.duration)});
    head.rules.push_back({name, {.grid = grid, .state = {.kind = each.aggregation}}});
    planned.push_back({std::move(name), std::move(its)});
  }
  return planned;
}

// No TS command can say such a head.
store::Entry* create_linked(Context& c, const store::KeyRef& key, const Head& head) {
  store::Entry* entry = Editor::create(c.data(key), key, head);
  c.replicate_as({"RESTORE", key.bytes, "0", rdb::dump(*entry, false)});
  return entry;
}

}  // namespace

std::string upper_name_of(Aggregation kind) {
  std::string name(aggregation_name(kind));
  std::ranges::transform(name, name.begin(), commands::to_upper);
  return name;
}

store::Entry* create_series(Context& c, const store::KeyRef& key, Args options, Compactions compactions) {
  Head head;
  head.settings = default_settings(c.config);
  Result<std::vector<PlannedDestination>> destinations;
  if (const Status parsed = parse_head(options, head); !parsed) {
    destinations = std::unexpected(parsed.error());
  } else if (compactions == Compactions::kOfPolicy && !c.config.ts_compaction_policy.empty()) {
    destinations = plan_destinations(c, key, head);
  }
  if (!destinations) {
    c.reply.error(destinations.error().text);
    return nullptr;
  }
  // Each head is packed, stored and logged.
  constexpr uint64_t kCopies = 3;
  if (!commands::check_room(c, kCopies * head.bytes() * (1 + destinations->size()))) return nullptr;
  store::Entry* entry = destinations->empty() ? Editor::create(c.data(key), key, head) : create_linked(c, key, head);
  if (destinations->empty()) log_creation(c, key.bytes, head);
  c.created(key.bytes);
  for (const PlannedDestination& each : *destinations) {
    const store::KeyRef destination = key_in_own_slot(each.key);
    create_linked(c, destination, each.head);
    note_linked_change(c, destination, "");
  }
  return entry;
}

}  // namespace guccho::series
