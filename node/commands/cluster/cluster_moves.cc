// CLUSTER: moves of whole slots. The commands for users have Valkey's words.
#include <fmt/core.h>

#include <algorithm>
#include <array>

#include "node/cluster/view.h"
#include "node/commands/cluster/cluster_request.h"
#include "node/commands/cluster/handlers.h"
#include "node/commands/host.h"
#include "node/commands/numbers.h"
#include "node/commands/text.h"

namespace guccho::commands::handlers {
namespace {

// The arguments that follow the token of a step.
enum class StepTakes : uint8_t { kNothing, kRanges, kRangesAndNumber, kPatience, kPatienceAndNumber };

struct ImportStep {
  std::string_view name;
  SlotImport::Step step;
  StepTakes takes;
};

constexpr std::array<ImportStep, 11> kImportSteps{{
    {"open", SlotImport::Step::kOpen, StepTakes::kRangesAndNumber},
    {"save", SlotImport::Step::kSave, StepTakes::kPatience},
    {"sync", SlotImport::Step::kSync, StepTakes::kPatience},
    {"prepare", SlotImport::Step::kPrepare, StepTakes::kPatienceAndNumber},
    {"done", SlotImport::Step::kDone, StepTakes::kNothing},
    {"abort", SlotImport::Step::kAbort, StepTakes::kNothing},
    {"have", SlotImport::Step::kHave, StepTakes::kPatienceAndNumber},
    {"keep", SlotImport::Step::kKeep, StepTakes::kPatienceAndNumber},
    {"begin", SlotImport::Step::kBegin, StepTakes::kRanges},
    {"claim", SlotImport::Step::kClaim, StepTakes::kRanges},
    {"end", SlotImport::Step::kEnd, StepTakes::kNothing},
}};
constexpr size_t kFirstOfStep = 5;

// False after an error reply.
bool read_import_ranges(Context& c, size_t end, SlotImport& import) {
  if (end <= kFirstOfStep || end % 2 == 0) return c.wrong_arity(), false;
  for (size_t i = kFirstOfStep; i < end; i += 2) {
    const auto first = read_slot(c, c.arg(i));
    const auto last = first ? read_slot(c, c.arg(i + 1)) : std::nullopt;
    if (!first || !last) return false;
    if (*first > *last) return c.reply.error("ERR A range of slots ends before it begins"), false;
    import.slots.insert({*first, *last});
  }
  return true;
}

bool read_step_arguments(Context& c, StepTakes takes, SlotImport& import) {
  constexpr int64_t kMostPatience = 5000;
  if (takes == StepTakes::kRanges) return read_import_ranges(c, c.argc(), import);
  if (takes == StepTakes::kRangesAndNumber) {
    import.number = parse_integer(c.arg(c.argc() - 1)).value_or(-1);
    return import.number >= 0 ? read_import_ranges(c, c.argc() - 1, import) : (c.not_an_integer(), false);
  }
  const size_t count = takes == StepTakes::kNothing ? 0 : takes == StepTakes::kPatience ? 1 : 2;
  if (c.argc() != kFirstOfStep + count) return c.wrong_arity(), false;
  const auto patience = count > 0 ? parse_integer(c.arg(kFirstOfStep)) : 0;
  const auto number = count > 1 ? parse_integer(c.arg(kFirstOfStep + 1)) : 0;
  if (!patience || !number) return c.not_an_integer(), false;
  import.patience = Millis(std::clamp<int64_t>(*patience, 0, kMostPatience));
  import.number = *number;
  return true;
}

// The ranges from argument `at` on, which is moved behind them. Nothing after an error reply.
std::optional<SlotSet> read_export_ranges(Context& c, size_t& at) {
  std::vector<SlotRange> ranges;
  for (; at < c.argc() && parse_integer(c.arg(at)); at += 2) {
    if (at + 1 == c.argc()) return c.reply.error("ERR No end slot for final slot range"), std::nullopt;
    const auto first = read_slot(c, c.arg(at));
    const auto last = first ? read_slot(c, c.arg(at + 1)) : std::nullopt;
    if (!first || !last) return std::nullopt;
    if (*first > *last) {
      c.reply.error(
          fmt::format("ERR Start slot number {} is greater than end slot number {}.", first->value, last->value));
      return std::nullopt;
    }
    const auto earlier =
        std::ranges::find_if(ranges, [&](SlotRange r) { return r.first <= *last && *first <= r.last; });
    if (earlier != ranges.end()) {
      c.reply.error(fmt::format("ERR Slot range {}-{} overlaps with previous range {}-{}.", first->value, last->value,
                                earlier->first.value, earlier->last.value));
      return std::nullopt;
    }
    ranges.push_back({*first, *last});
  }
  if (ranges.empty()) return c.reply.error("ERR No slot ranges specified"), std::nullopt;
  return SlotSet::of(ranges);
}

// Empty: all of the slots are this node's.
std::string_view why_not_ours(const cluster::View& view, const SlotSet& slots) {
  const cluster::NodeIndex first = view.slots->owner[slots.ranges().front().first.value];
  bool one_owner = true;
  slots.for_each([&](Slot s) { one_owner &= view.slots->owner[s.value] == first; });
  if (!one_owner) return "ERR Requested slots span multiple shards";
  return first == 0 ? "" : "ERR Slots are not served by this node.";
}

// "SLOTSRANGE first last ... NODE id". Nothing after an error reply.
std::optional<SlotExport> read_export(Context& c, const cluster::View& view, size_t& at) {
  const auto refuse = [&c](std::string_view error) { return c.reply.error(error), std::nullopt; };
  // valkey-cli 9.1 ends this word with a zero byte, at which Valkey stops reading.
  const std::string_view word = c.arg(at++);
  if (!equals_ignore_case("slotsrange", word.substr(0, word.find('\0')))) return c.syntax_error(), std::nullopt;
  const std::optional<SlotSet> slots = read_export_ranges(c, at);
  if (!slots) return std::nullopt;
  if (const std::string_view error = why_not_ours(view, *slots); !error.empty()) return refuse(error);
  if (at + 2 > c.argc() || !equals_ignore_case("node", c.arg(at))) return c.syntax_error(), std::nullopt;
  constexpr size_t kShown = 128;
  const std::string_view name = c.arg(at + 1);
  at += 2;
  if (name.size() != NodeId::kLength) return refuse(fmt::format("ERR Invalid node name: {}", name.substr(0, kShown)));
  const std::optional<NodeId> id = NodeId::parse(name);
  const cluster::NodeView* target = id ? view.find(*id) : nullptr;
  if (target == nullptr) return refuse(fmt::format("ERR Unknown node name: {}", name));
  if (target == &view.self()) return refuse("ERR Target node can not be this node.");
  if (!target->is_primary()) return refuse("ERR Target node is a replica.");
  if (target->is_other_server()) return refuse("ERR Target node is not Guccho: use MIGRATE.");
  return SlotExport{.slots = *slots, .target = target->id};
}

std::string_view why_no_exports(const cluster::View& view) {
  const auto by_key = [](const cluster::SlotTable::Moving& moving) { return !moving.whole; };
  if (!view.self().is_primary()) return "ERR Slot migration can only be used on primary nodes.";
  if (std::ranges::any_of(view.slots->importing, by_key)) return "ERR Slots are being manually imported";
  return std::ranges::any_of(view.slots->migrating, by_key) ? "ERR Slots are being manually migrated" : "";
}

void reply_migration(Context& c, const SlotMigration& move) {
  const auto text = [&c](std::string_view name, std::string_view value) {
    c.reply.bulk(name);
    c.reply.bulk(value);
  };
  const auto number = [&c](std::string_view name, int64_t value) {
    c.reply.bulk(name);
    c.reply.integer(value);
  };
  std::string ranges;
  for (const SlotRange& range : move.slots.ranges()) {
    ranges += fmt::format("{}{}-{}", ranges.empty() ? "" : " ", range.first.value, range.last.value);
  }
  c.reply.map(12);
  text("name", move.name);
  text("operation", move.is_import ? "IMPORT" : "EXPORT");
  text("slot_ranges", ranges);
  text("target_node", move.target.view());
  text("source_node", move.source.view());
  number("create_time", move.created.time_since_epoch().count() / 1000);
  number("last_update_time", move.updated.time_since_epoch().count() / 1000);
  number("last_ack_time", move.updated.time_since_epoch().count() / 1000);
  text("state", move.state);
  text("message", move.message);
  number("cow_size", 0);
  number("remaining_repl_size", static_cast<int64_t>(move.backlog));
}

}  // namespace

// Another node of ours sends it: a step, that node's ID, the move's token, and the step's arguments.
void cluster_importslots(Context& c) {
  const auto* step =
      std::ranges::find_if(kImportSteps, [&](const auto& s) { return equals_ignore_case(s.name, c.arg(2)); });
  if (step == kImportSteps.end()) return c.syntax_error();
  const auto from = read_node_id(c, c.arg(3));
  if (!from) return;
  SlotImport import{.step = step->step, .from = *from, .token = std::string(c.arg(4)), .slots = {}};
  if (!read_step_arguments(c, step->takes, import)) return;
  if (c.caller.in_exec) return c.reply.error("ERR CLUSTER importslots is not allowed in a transaction");
  if (import.step == SlotImport::Step::kOpen) c.session->importing = true;
  c.host.cluster.import_slots(std::move(import), c.defer());
}

void cluster_migrateslots(Context& c) {
  const auto view = c.host.cluster.view();
  if (const std::string_view error = why_no_exports(*view); !error.empty()) return c.reply.error(error);
  std::vector<SlotExport> moves;
  SlotSet all;
  for (size_t at = 2; at < c.argc();) {
    const std::optional<SlotExport> move = read_export(c, *view, at);
    if (!move) return;
    if (all.intersects(move->slots)) return c.reply.error("ERR Slot ranges in migrations overlap");
    all |= moves.emplace_back(*move).slots;
  }
  const Status begun = c.host.cluster.export_slots(moves);
  begun ? c.reply.ok() : c.reply.error(begun.error().text);
}

void cluster_getslotmigrations(Context& c) {
  const std::vector<SlotMigration> moves = c.host.cluster.slot_migrations();
  c.reply.array(moves.size());
  for (const SlotMigration& move : moves) reply_migration(c, move);
}

void cluster_cancelslotmigrations(Context& c) {
  c.host.cluster.cancel_exports() ? c.reply.ok() : c.reply.error("ERR No migrations ongoing");
}

}  // namespace guccho::commands::handlers
