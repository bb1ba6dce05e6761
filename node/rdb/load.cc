// Records into keys.
#include "node/rdb/load.h"

#include "node/slots/slots.h"

namespace guccho::rdb {

using store::Entry;

Status load(store::Keyspace& keyspace, Record&& record) {
  const Slot slot = key_slot(record.key);
  return load(keyspace, slot, std::move(record));
}

Status load(store::Keyspace& keyspace, Slot slot, Record&& record) {
  const store::KeyRef key(slot, record.key);
  Entry* begun = record.first ? nullptr : keyspace.find(key);
  if (!record.first && begun == nullptr) return fail("an earlier part of the value did not load");
  Image* image = record.image();
  if (const auto feature = image != nullptr ? image->feature() : std::nullopt) keyspace.admit(*feature);
  if (record.first && image != nullptr) keyspace.erase(key);
  const Result<Entry*> made = image != nullptr ? image->load({keyspace, key, begun, record.last, record.elements})
                                               : keyspace.set_string(key, std::get<std::string>(record.value));
  if (!made) {
    keyspace.erase(key);
    return std::unexpected(made.error());
  }
  Entry* entry = *made;
  if (record.expiry) entry = keyspace.set_expiry(key, entry, *record.expiry);
  if (record.idle_seconds && !keyspace.access_policy().lfu) {
    keyspace.set_idle_seconds(*entry, static_cast<int64_t>(*record.idle_seconds));
  }
  if (record.frequency && keyspace.access_policy().lfu) keyspace.set_frequency(*entry, *record.frequency);
  return {};
}

}  // namespace guccho::rdb
