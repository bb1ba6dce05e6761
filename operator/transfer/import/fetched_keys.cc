// Reads the values by DUMP, and then the source's offset.
#include "operator/transfer/import/fetched_keys.h"

#include <algorithm>

#include "operator/transfer/keys/dump.h"
#include "operator/transfer/target/key_writer.h"

namespace guccho::transfer {
namespace {

Status fetch_of_database(Connection& source, Feed& feed, Database db, std::span<const std::string_view> keys) {
  constexpr size_t kKeysAtOnce = 100;
  KeyWriter writer(feed, all_slots(), KeyWriter::Keys::kMayRepeat);
  Status status = writer.select(db.value);
  if (status && db != Database()) status = status_of(source.call({"SELECT", std::to_string(db.value)}));
  for (size_t first = 0; first < keys.size() && status; first += kKeysAtOnce) {
    const auto absent = dump_keys(source, keys.subspan(first, std::min(kKeysAtOnce, keys.size() - first)), writer);
    if (!absent) return error_of(absent);
    writer.flush();
    for (const std::string_view key : *absent) feed.add(key_slot(key), db, {"UNLINK", key});
  }
  return status && db != Database() ? status_of(source.call({"SELECT", "0"})) : status;
}

}  // namespace

// The value of a key that is ahead belongs to its name in one database, and the swap takes it to the other one.
void FetchedKeys::take_swapped(uint16_t first, uint16_t second) {
  std::set<Key> known = due_;
  for (const auto& [key, until] : ahead_) known.insert(key);
  for (const auto& [db, name] : known) {
    if (db == first || db == second) due_.insert({{first, name}, {second, name}});
  }
}

bool FetchedKeys::take(const commands::CommandSpec& spec, Arguments command, Database db, const SlotSet& slots,
                       bool is_foreign) {
  if ((!is_foreign && !any()) || !commands::arity_fits(spec, command.size())) return false;
  std::vector<uint16_t> databases{db.value};
  if (spec.named_databases != nullptr) {
    for (const std::string_view number : spec.named_databases(command))
      databases.push_back(static_cast<uint16_t>(number_in(number)));
  }
  if (spec.effect == commands::ShardEffect::kSwapsDatabases) take_swapped(databases.at(1), databases.back());
  std::vector<commands::KeyPosition> positions;
  if (spec.keys.empty() || !commands::find_keys(spec, command, positions)) return false;
  std::vector<Key> keys;
  for (const commands::KeyPosition& position : positions) {
    if (!slots.contains(key_slot(command[position.index]))) continue;
    for (const uint16_t each : databases) keys.emplace_back(each, command[position.index]);
  }
  if (!is_foreign && std::ranges::none_of(keys, [this](const Key& key) { return has(key); })) return false;
  due_.insert(keys.begin(), keys.end());
  return true;
}

Status FetchedKeys::fetch(Connection& source, Feed& feed, const SlotSet& slots) {
  std::map<uint16_t, std::vector<std::string_view>> by_database;
  for (const auto& [db, name] : due_) {
    if (slots.contains(key_slot(name))) by_database[db].push_back(name);
  }
  for (const auto& [db, keys] : by_database) {
    if (Status fetched = fetch_of_database(source, feed, Database(db), keys); !fetched) return fetched;
  }
  const Result<std::string_view> info = source.call({"INFO", "replication"});
  if (!info) return error_of(info);
  const int64_t offset = number_in(info_field(*info, "master_repl_offset"));
  for (const Key& key : due_) ahead_[key] = offset;
  by_offset_.emplace_back(offset, std::exchange(due_, {}));
  return {};
}

void FetchedKeys::note_stream_at(int64_t offset) {
  for (; !by_offset_.empty() && by_offset_.front().first <= offset; by_offset_.pop_front()) {
    for (const Key& key : by_offset_.front().second) {
      if (const auto found = ahead_.find(key); found != ahead_.end() && found->second <= offset) ahead_.erase(found);
    }
  }
}

}  // namespace guccho::transfer
