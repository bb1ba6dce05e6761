// Reads the rules in the head of a series.
#include "operator/transfer/keys/split_rule.h"

#include "node/commands/command.h"
#include "node/rdb/dump.h"
#include "node/slots/slots.h"
#include "node/types/series/image.h"

namespace guccho::transfer {
namespace {

std::optional<SplitRule> if_split(std::string_view source, std::string_view destination) {
  if (key_slot(source) == key_slot(destination)) return std::nullopt;
  return SplitRule{std::string(source), std::string(destination)};
}

std::optional<SplitRule> find_in_value(std::string_view key, const rdb::Image* image) {
  const auto* series = dynamic_cast<const series::Image*>(image);
  // A series loses its rules under another name.
  if (series == nullptr || series->saved().key != key) return std::nullopt;
  for (const series::NamedRule& rule : series->saved().head.rules) {
    if (auto split = if_split(key, rule.destination)) return split;
  }
  return std::nullopt;
}

}  // namespace

std::optional<SplitRule> find_split_rule(const rdb::Record& record) {
  return record.first ? find_in_value(record.key, record.image()) : std::nullopt;
}

std::optional<SplitRule> find_split_rule(Arguments command) {
  constexpr size_t kPayload = 3;
  const commands::CommandSpec* spec = command.size() > kPayload ? commands::resolve(command) : nullptr;
  if (spec == nullptr) return std::nullopt;
  const bool links_its_keys = spec->spanning == commands::Spanning::kOneSlot && spec->has(commands::kUsesLinkedKeys);
  if (links_its_keys) return if_split(command[1], command[2]);
  // Of the commands on keys of any type, only RESTORE has a payload.
  if ((spec->categories & commands::kCatKeyspace) == 0 || !rdb::is_dump(command[kPayload])) return std::nullopt;
  const Result<rdb::Record> value = rdb::restore(command[kPayload]);
  return value ? find_in_value(command[1], value->image()) : std::nullopt;
}

}  // namespace guccho::transfer
