// Prints and reads the records of the commit protocol.
#include "node/locks/commit_record.h"

#include <fmt/format.h>

#include <array>
#include <ranges>
#include <utility>

#include "node/locks/text.h"
#include "node/locks/writes.h"
#include "node/slots/slots.h"

namespace guccho::locks {

namespace {

using RecordKind = CommitRecord::Kind;

constexpr std::array<std::string_view, 5> kCommitVerbs = {"lineage", "prepare", "commit", "end", "forget"};

std::optional<std::vector<uint64_t>> take_numbers(std::string_view& text) {
  const std::optional<uint64_t> count = take_decimal(text);
  if (!count) return std::nullopt;
  std::vector<uint64_t> numbers;
  numbers.reserve(std::min<uint64_t>(*count, text.size()));
  while (numbers.size() < *count) {
    const std::optional<uint64_t> number = take_decimal(text);
    if (!number) return std::nullopt;
    numbers.push_back(*number);
  }
  return numbers;
}

// The null ID has no text of its own.
std::string_view print_node(const NodeId& id) {
  return id.is_null() ? "-" : id.view();
}

std::optional<NodeId> take_node(std::string_view& text) {
  const std::string_view word = take_word(text);
  return word == "-" ? NodeId() : NodeId::parse(word);
}

constexpr std::string_view kLineEnd = "\r\n";

void append_replies(std::string& text, std::string_view replies) {
  std::vector<std::string_view> lines;
  for (const auto line : std::views::split(replies, kLineEnd)) lines.emplace_back(line);
  if (!lines.empty()) append_write(text, Database(), lines);
}

bool read_replies(std::string_view text, std::string& replies) {
  return for_each_write(text,
                        [&replies](Database, auto lines) { replies = fmt::to_string(fmt::join(lines, kLineEnd)); });
}

}  // namespace

std::string print_slots(std::span<const Slot> slots) {
  std::string text;
  text.reserve((6 * slots.size()) + 64);
  const auto append = [&text](const fmt::format_int& number) {
    text.append(number.data(), number.size()).push_back(' ');
  };
  append(fmt::format_int(slots.size()));
  for (const Slot slot : slots) append(fmt::format_int(slot.value));
  return text;
}

std::optional<std::vector<Slot>> take_slots(std::string_view& text) {
  const auto numbers = take_numbers(text);
  if (!numbers) return std::nullopt;
  std::vector<Slot> slots;
  slots.reserve(numbers->size());
  for (const uint64_t number : *numbers) {
    if (number >= kSlotCount) return std::nullopt;
    slots.emplace_back(static_cast<uint16_t>(number));
  }
  return slots;
}

std::string print_decider(const Decider& decider) {
  return fmt::format("{} {} {} {} ", decider.lock, decider.lineage, print_node(decider.shard), decider.slot.value);
}

std::optional<Decider> take_decider(std::string_view& text) {
  const std::optional<uint64_t> lock = take_decimal(text);
  const std::optional<uint64_t> lineage = take_decimal(text);
  const std::optional<NodeId> shard = take_node(text);
  const uint64_t slot = take_decimal(text).value_or(kSlotCount);
  if (!lock || !lineage || !shard || slot >= kSlotCount) return std::nullopt;
  return Decider{.lock = *lock, .lineage = *lineage, .shard = *shard, .slot = Slot(static_cast<uint16_t>(slot))};
}

std::string print_commit_record(const CommitRecord& record) {
  std::string text = fmt::format("{}{} {} ", kCommitPrefix, kCommitVerbs[std::to_underlying(record.kind)], record.id);
  if (record.kind == RecordKind::kPrepare || record.kind == RecordKind::kCommit)
    text.append(print_node(record.coordinator)).append(" ").append(print_slots(record.slots));
  if (record.kind == RecordKind::kPrepare)
    text.append(print_decider(record.prepared.decider)).append(*record.prepared.writes);
  if (record.kind == RecordKind::kCommit) append_replies(text, record.replies);
  if (record.kind == RecordKind::kForget)
    text += fmt::format("{} {}", record.forgotten.size(), fmt::join(record.forgotten, " "));
  return text;
}

std::optional<CommitRecord> parse_commit_record(std::string_view text) {
  if (!text.starts_with(kCommitPrefix)) return std::nullopt;
  text.remove_prefix(kCommitPrefix.size());
  const auto* const verb = std::ranges::find(kCommitVerbs, take_word(text));
  const std::optional<uint64_t> id = take_decimal(text);
  if (verb == kCommitVerbs.end() || !id) return std::nullopt;
  CommitRecord record{.kind = static_cast<RecordKind>(verb - kCommitVerbs.begin()), .id = *id};
  if (record.kind == RecordKind::kPrepare || record.kind == RecordKind::kCommit) {
    const std::optional<NodeId> coordinator = take_node(text);
    auto slots = take_slots(text);
    if (!coordinator || !slots) return std::nullopt;
    record.coordinator = *coordinator;
    record.slots = std::move(*slots);
  }
  if (record.kind == RecordKind::kPrepare) {
    const std::optional<Decider> decider = take_decider(text);
    if (!decider || record.slots.empty() || !for_each_write(text, [](Database, auto) {})) return std::nullopt;
    record.prepared = {.decider = *decider, .writes = std::make_shared<const std::string>(text)};
  }
  if (record.kind == RecordKind::kCommit && !read_replies(text, record.replies)) return std::nullopt;
  if (record.kind == RecordKind::kForget) {
    auto forgotten = take_numbers(text);
    if (!forgotten) return std::nullopt;
    record.forgotten = std::move(*forgotten);
  }
  return record;
}

}  // namespace guccho::locks
