// A command's record says which keys it changes.
#include "node/persistence/tail_keys.h"

#include <fmt/format.h>

#include "node/commands/log_notes.h"
#include "node/commands/numbers.h"
#include "node/dataset/save_at_once.h"

namespace guccho::persistence {

void TailSurvey::write(Database /*db*/, Arguments command) {
  using enum commands::ShardEffect;
  ++commands;
  const commands::CommandSpec* spec = commands::resolve(command);
  const commands::ShardEffect effect = spec != nullptr ? spec->effect : kNone;
  has_flush |= effect == kClearsAll || effect == kClearsDatabase || effect == kClearsSlot;
  has_swap |= effect == kSwapsDatabases;
}

Status TailSurvey::pace() {
  between_();
  return {};
}

void TailKeys::note(Database db, std::string_view key) {
  constexpr uint64_t kOddNumber = 0x9e3779b97f4a7c15;
  if (db.value >= node_.database_count()) return;
  if (seen_.insert(std::hash<std::string_view>()(key) + db.value * kOddNumber).second) batch_.emplace_back(db, key);
}

// COPY and MOVE write their last key in the database that they name.
void TailKeys::write(Database db, Arguments command) {
  const commands::CommandSpec* spec = commands::resolve(command);
  if (spec == nullptr || !commands::find_keys(*spec, command, positions_) || positions_.empty()) return;
  const auto named =
      spec->named_databases != nullptr ? spec->named_databases(command) : std::vector<std::string_view>();
  for (const auto& [index, flags] : positions_) {
    const bool is_elsewhere = !named.empty() && index != positions_.front().index;
    if ((flags & (commands::kKeyRO | commands::kKeyNotKey)) == 0 && !is_elsewhere) note(db, command[index]);
  }
  for (const std::string_view number : named) {
    note(Database(static_cast<uint16_t>(commands::parse_integer(number).value_or(0))),
         command[positions_.back().index]);
  }
}

// A key that a move has taken away is not deleted.
void TailKeys::write_key(Database db, const std::string& key) {
  const Slot slot = key_slot(key);
  store::Keyspace* keyspace = node_.worker(node_.owner_of(slot)).databases().find(db);
  if (const store::Entry* entry = keyspace != nullptr ? keyspace->find({slot, key}) : nullptr) {
    if (std::exchange(db_, db) != db) writer_.entries(rdb::select_record(db));
    dataset::write_entry_at_once(*keyspace, slot, *entry, writer_, options_);
  } else if (!survey_.cleaned_slots.contains(slot)) {
    writer_.entries(rdb::aux_record(commands::kDeletedKeyField, fmt::format("{} {}", db.value, key)));
  }
}

Status TailKeys::pace() {
  constexpr uint64_t kBytesPerHash = 48;
  constexpr uint64_t kUnreservedBytes = uint64_t{1} << 20;
  between_();
  if (batch_.empty()) return file_.status();
  const uint64_t bytes = seen_.size() * kBytesPerHash;
  lacks_memory_ = bytes > kUnreservedBytes && memory_.reserve(bytes - memory_.held()) != Grant::kGo;
  if (lacks_memory_) return fail("the node lacks the memory for the names of the tail's keys");
  node_.run_exclusively([this] {
    for (const auto& [db, key] : batch_) write_key(db, key);
  });
  batch_.clear();
  return file_.status();
}

}  // namespace guccho::persistence
