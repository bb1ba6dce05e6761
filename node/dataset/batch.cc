// Filling a batch, and applying it.
#include "node/dataset/batch.h"

#include <algorithm>
#include <array>
#include <cstring>

#include "node/rdb/load.h"

namespace guccho::dataset {
namespace {

constexpr std::string_view kDuplicateKey = "duplicate key";
// A worker asks for the memory of so many keys before it touches the first one.
constexpr size_t kFetchedTogether = 16;
// A shorter string is copied into the batch, which is cheaper than to free it on another thread.
constexpr size_t kMovedFrom = 4096;

}  // namespace

Status load_new_key(store::Keyspace& keyspace, rdb::Record&& record) {
  const size_t before = keyspace.keys();
  const bool first = record.first;
  if (Status s = rdb::load(keyspace, std::move(record)); !s) return s;
  if (first && keyspace.keys() == before) return fail(std::string(kDuplicateKey));
  return {};
}

void Batch::add(Item item, std::span<const std::string_view> strings) {
  item.strings = static_cast<uint32_t>(strings.size());
  has_only_short_commands_ = has_only_short_commands_ && item.spec != nullptr && item.spec->is_short();
  items_.push_back(item);
  for (const std::string_view string : strings) {
    const auto length = static_cast<uint32_t>(string.size());
    strings_.append({reinterpret_cast<const char*>(&length), sizeof length});
    strings_.append(string);
  }
}

void Batch::add_command(uint64_t position, Place place, const commands::CommandSpec& spec,
                        std::span<const std::string_view> args, size_t key) {
  add({.position = position, .spec = &spec, .key = static_cast<uint32_t>(key), .place = place}, args);
}

void Batch::add_string(uint64_t position, Place place, std::string_view key, std::string_view value,
                       std::optional<UnixMillis> expiry) {
  const std::string_view strings[] = {key, value};
  const Kind kind = expiry ? Kind::kExpiringString : Kind::kString;
  add({.position = position, .expiry = expiry.value_or(UnixMillis()), .place = place, .kind = kind}, strings);
}

void Batch::add_record(uint64_t position, Place place, rdb::Record&& record, size_t size) {
  const auto* value = std::get_if<std::string>(&record.value);
  if (value != nullptr && value->size() < kMovedFrom && !record.idle_seconds && !record.frequency) {
    return add_string(position, place, record.key, *value, record.expiry);
  }
  const std::string_view key[] = {record.key};
  add({.position = position, .place = place, .kind = Kind::kRecord}, key);
  record_bytes_ += size;
  records_.push_back(std::move(record));
}

void Batch::apply(Worker& worker) {
  std::array<const store::Keyspace*, kFetchedTogether> keyspaces{};
  std::vector<std::string_view> strings;
  std::vector<store::KeyRef> keys;
  const char* next = strings_.data();
  for (size_t first = 0; first < items_.size(); first += kFetchedTogether) {
    const auto group = std::span(items_).subspan(first, std::min(kFetchedTogether, items_.size() - first));
    strings.clear();
    keys.clear();
    for (const Item& item : group) {
      const store::Keyspace& keyspace = worker.databases_of(item.place.slot)[item.place.db];
      keyspaces[keys.size()] = &keyspace;
      for (uint32_t i = 0; i < item.strings; ++i) {
        uint32_t length = 0;
        std::memcpy(&length, next, sizeof length);
        strings.emplace_back(next + sizeof length, length);
        next += sizeof length + length;
        if (i == item.key) keyspace.prefetch_table(keys.emplace_back(item.place.slot, strings.back()));
      }
    }
    for (size_t i = 0; i < keys.size(); ++i) keyspaces[i]->prefetch_bucket(keys[i]);
    for (size_t i = 0; i < keys.size(); ++i) keyspaces[i]->prefetch_entry(keys[i]);
    std::span<const std::string_view> rest = strings;
    for (size_t i = 0; i < group.size(); ++i) {
      apply(worker, group[i], keys[i], rest.first(group[i].strings));
      rest = rest.subspan(group[i].strings);
    }
  }
}

void Batch::apply(Worker& worker, const Item& item, const store::KeyRef& key,
                  std::span<const std::string_view> strings) {
  if (item.kind == Kind::kCommand) {
    const std::string_view error = worker.apply(feedback_.source, *item.spec, strings, item.place);
    if (!error.empty()) feedback_.failed(item.position, item.spec->full_name, error);
    return;
  }
  store::Keyspace& keyspace = worker.databases()[item.place.db];
  if (item.kind == Kind::kRecord) {
    const Status loaded = load_new_key(keyspace, std::move(records_.front()));
    records_.pop_front();
    if (!loaded) feedback_.failed(item.position, key.bytes, loaded.error().text);
    return;
  }
  const size_t before = keyspace.keys();
  keyspace.set_string(key, strings[1], item.kind == Kind::kString ? store::Ttl::clear() : store::Ttl::at(item.expiry));
  if (keyspace.keys() == before) feedback_.failed(item.position, key.bytes, kDuplicateKey);
}

}  // namespace guccho::dataset
