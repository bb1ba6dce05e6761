// Printing and reading the records.
#include "node/locks/record.h"

#include <fmt/core.h>

#include <algorithm>

#include "node/locks/text.h"

namespace guccho::locks {
namespace {

void apply_lock(LockTable& table, LockId id, std::string_view rest, Instant now) {
  const auto coordinator = NodeId::parse(take_word(rest));
  if (!coordinator || rest.empty()) return;
  Lock lock{.coordinator = *coordinator, .logged = true, .since = now};
  while (!rest.empty()) {
    const Result<Slot> slot = parse_slot(take_word(rest));
    if (!slot) return;
    lock.slots.push_back(*slot);
  }
  table.add(id, std::move(lock));
}

}  // namespace

std::string record_of_lock(LockId id, const Lock& lock) {
  std::string record = fmt::format("{}add {} {}", kRecordPrefix, id, lock.coordinator.view());
  for (const Slot slot : lock.slots) record += fmt::format(" {}", slot.value);
  return record;
}

std::string record_of_part(LockId id, const Lock& lock) {
  return fmt::format("{}part {} {} {}", kRecordPrefix, id, lock.part, lock.reply);
}

std::string record_of_release(LockId id) {
  return fmt::format("{}release {}", kRecordPrefix, id);
}

std::string record_of_end(LockId id) {
  return fmt::format("{}end {}", kRecordPrefix, id);
}

void apply_record(LockTable& table, std::string_view record, Instant now) {
  if (!record.starts_with(kRecordPrefix)) return;
  record.remove_prefix(kRecordPrefix.size());
  const std::string_view verb = take_word(record);
  const LockId id = take_decimal(record).value_or(0);
  if (id == 0) return;
  if (verb == "add") return apply_lock(table, id, record, now);
  if (verb == "release") return table.release(id, now);
  if (verb == "end") return table.end(id, now);
  Lock* lock = table.find(id);
  const std::optional<uint64_t> part = take_decimal(record);
  if (verb != "part" || lock == nullptr || !part) return;
  lock->part = *part;
  lock->reply = record;
}

}  // namespace guccho::locks
