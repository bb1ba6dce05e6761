// Strings and tables by arithmetic, collections by trial.
#include "operator/transfer/keys/footprint.h"

#include <algorithm>

#include "node/rdb/load.h"
#include "node/store/structure.h"
#include "node/types/string/codec.h"

namespace guccho::transfer {
namespace {

const store::TableCore* table_of(const store::Entry& entry) {
  return entry.is_external() && entry.external().is_structure() ? entry.external().structure()->element_table()
                                                                : nullptr;
}

}  // namespace

// A table that has grown is about 80 % full.
uint64_t table_footprint(uint64_t keys) {
  constexpr uint64_t kItems = store::Bucket::kItems;
  if (keys <= kItems) return keys == 0 ? 0 : sizeof(store::Bucket);
  const uint64_t percent = keys <= 125 ? 87 : 80;
  return (keys * 100 / (kItems * percent) + 1) * sizeof(store::Bucket);
}

uint64_t longest_argument(const rdb::Record& record) {
  return std::max(record.key.size(), record.sizes().longest_element);
}

Result<uint64_t> measure_footprint(rdb::Record&& record, const store::PackedLimits& packing) {
  const rdb::Image* image = record.image();
  if (image == nullptr)
    return rdb::string_footprint(record.key, std::get<std::string>(record.value), record.expiry.has_value());
  if (const auto estimate = record.first && record.last ? std::nullopt : image->estimate_part(record)) return *estimate;
  if (image->empty()) return 0;  // a last part

  thread_local store::Keyspace scratch(0, kSlotCount);  // it has slot 0 only
  scratch.packed_limits() = packing;
  const std::string name = record.key;
  const store::KeyRef key(Slot(0), name);
  const bool is_part = !(record.first && record.last);
  record.first = record.last = true;
  if (Status loaded = rdb::load(scratch, key.slot, std::move(record)); !loaded) return std::unexpected(loaded.error());
  const store::Entry& entry = *scratch.find(key);
  uint64_t bytes = scratch.memory_usage(entry);
  // The members of a part may share their hashes' top bits. They then leave most of a table empty, unlike the whole
  // value.
  if (const store::TableCore* table = is_part ? table_of(entry) : nullptr)
    bytes = bytes - table->structure_bytes() + table_footprint(table->size());
  scratch.erase(key);
  while (scratch.free_step(SIZE_MAX)) {
  }
  return bytes;
}

}  // namespace guccho::transfer
