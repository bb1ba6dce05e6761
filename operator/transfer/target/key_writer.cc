// Sends the rebuilder's commands to the primary of each key.
#include "operator/transfer/target/key_writer.h"

namespace guccho::transfer {

Status KeyWriter::function(std::string_view code) {
  feed_.add_to_all(Words{"FUNCTION", "LOAD", "REPLACE", code});
  return feed_.status();
}

Status KeyWriter::take_indexes(std::string_view catalog) {
  feed_.add_indexes(catalog);
  return feed_.status();
}

// Our own snapshots have the keys of a slot in a row.
void KeyWriter::go_to(Slot slot) {
  if (slot != slot_ || database() != db_) flush();
  slot_ = slot;
  db_ = database();
}

Status KeyWriter::take_string(Slot slot, std::string_view key, std::string_view value,
                              std::optional<UnixMillis> expiry) {
  go_to(slot);
  rebuilder_.add_string(key, value, expiry);
  return feed_.status();
}

Status KeyWriter::take(Slot slot, rdb::Record&& record) {
  go_to(slot);
  const bool ends_value = record.last;
  const Status added = rebuilder_.add_record(std::move(record), *this);
  if (ends_value) spool_ = {};
  return added ? feed_.status() : added;
}

// After an error, the feed would drop the rest of the value anyway.
Result<std::string> KeyWriter::read(uint64_t offset, size_t size) {
  return feed_.status() ? spool_.part(offset, size) : error_of(feed_.status());
}

}  // namespace guccho::transfer
