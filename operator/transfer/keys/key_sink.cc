// Filtering and counting.
#include "operator/transfer/keys/key_sink.h"

#include <fmt/format.h>

#include "node/base/intake_mark.h"
#include "node/base/words.h"
#include "operator/transfer/client/connection.h"

namespace guccho::transfer {

Status KeySink::record(rdb::Record&& record) {
  const Slot slot = key_slot(record.key);
  all_keys_ += record.first ? 1 : 0;
  if (!slots_.contains(slot)) return {};
  keys_ += record.first ? 1 : 0;
  return take(slot, std::move(record));
}

Status KeySink::string_record(std::string_view key, std::string_view value, std::optional<UnixMillis> expiry) {
  const Slot slot = key_slot(key);
  ++all_keys_;
  if (!slots_.contains(slot)) return {};
  ++keys_;
  return take_string(slot, key, value, expiry);
}

Status KeySink::take_string(Slot slot, std::string_view key, std::string_view value, std::optional<UnixMillis> expiry) {
  return take(slot, {.key = std::string(key), .expiry = expiry, .value = std::string(value)});
}

Status KeySink::select(uint64_t database) {
  if (database > UINT16_MAX) return fail(fmt::format("there is no database {}", database));
  database_ = Database(static_cast<uint16_t>(database));
  return {};
}

Status KeySink::aux(std::string_view name, std::string_view value) {
  if (name == "repl-stream-db") stream_database_ = Database(static_cast<uint16_t>(number_in(value)));
  is_partial_ = name == kIntakeField && IntakeMark::read(value).is_partial();
  if (!is_partial_) return {};
  return fail("it is the snapshot of a shard that a restore or an import had not filled");
}

Status Census::take(Slot slot, rdb::Record&& record) {
  return count(slot, (record.first ? record.key.size() : 0) + rdb::least_stored_bytes(record));
}

// A short value may be stored as a number.
Status Census::take_string(Slot slot, std::string_view key, std::string_view value, std::optional<UnixMillis>) {
  constexpr size_t kLongestNumber = 20;
  return count(slot, key.size() + (value.size() > kLongestNumber ? value.size() : 0));
}

Status Census::count(Slot slot, size_t bytes) {
  bytes_[slot.value] += bytes;
  databases_ = std::max(databases_, database().value + 1U);
  return {};
}

uint64_t Census::least_bytes(const SlotSet& slots) const {
  uint64_t sum = 0;
  slots.for_each([&](Slot slot) { sum += bytes_[slot.value]; });
  return sum;
}

Status RdbInput::feed(std::string_view bytes) {
  const Result<size_t> taken = reader_.feed(bytes);
  if (!taken) return fail(fmt::format("{}: {}", name_, taken.error().text));
  if (*taken == bytes.size()) return {};
  return fail(fmt::format("{}: bytes follow the RDB's end at offset {}", name_, reader_.offset()));
}

Status RdbInput::finish() const {
  const Status ended = reader_.end_of_input();
  return ended ? ended : fail(fmt::format("{}: {}", name_, ended.error().text));
}

std::string quoted_key(std::string_view key) {
  constexpr size_t kLongest = 100;
  const std::string word = quote_word(key.substr(0, kLongest));
  return fmt::format("{1}{0}{1}{2}", word, word.starts_with('"') ? "" : "\"", key.size() > kLongest ? "..." : "");
}

}  // namespace guccho::transfer
