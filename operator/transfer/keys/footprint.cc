// Strings and tables by arithmetic, collections by trial.
#include "operator/transfer/keys/footprint.h"

#include <algorithm>

#include "node/rdb/load.h"
#include "node/store/integer.h"

namespace guccho::transfer {
namespace {

uint64_t entry_footprint(std::string_view key, size_t payload, bool expires) {
  return store::SlabAllocator::footprint(store::Entry::allocation_size(key.size(), payload, expires));
}

uint64_t external_footprint(std::string_view key, size_t size, bool expires) {
  return entry_footprint(key, sizeof(store::External), expires) + store::SlabAllocator::footprint(size);
}

// A part of a stream cannot be built without the parts before it.
uint64_t stream_part_footprint(const store::StreamImage& part) {
  constexpr uint64_t kPerBlock = 48;
  constexpr uint64_t kPerPendingEntry = 80;
  constexpr uint64_t kPerName = 128;
  uint64_t bytes = 0;
  for (const auto& block : part.blocks) bytes += store::SlabAllocator::footprint(block.listpack.size()) + kPerBlock;
  for (const auto& group : part.groups)
    bytes += group.pending.size() * kPerPendingEntry + (1 + group.consumers.size()) * kPerName;
  return bytes;
}

struct LongestElement {
  size_t operator()(const std::string& bytes) const { return bytes.size(); }
  size_t operator()(const rdb::ListNode& node) const { return node.bytes.size(); }
  size_t operator()(const rdb::ScoredList::value_type& scored) const { return scored.first.size(); }
  size_t operator()(const rdb::FieldList::value_type& pair) const {
    return std::max(pair.first.size(), pair.second.size());
  }
  size_t operator()(const rdb::TimedField& timed) const { return std::max(timed.field.size(), timed.value.size()); }
  size_t operator()(const store::StreamImage::Block& block) const { return block.listpack.size(); }
  size_t operator()(const store::StreamImage& stream) const { return (*this)(stream.blocks); }
  template <class Element>
  size_t operator()(const std::vector<Element>& elements) const {
    size_t longest = 0;
    for (const Element& element : elements) longest = std::max(longest, (*this)(element));
    return longest;
  }
  // Packed values and the parts of strings are short.
  size_t operator()(const auto&) const { return 0; }
};

}  // namespace

uint64_t string_footprint(std::string_view key, std::string_view value, bool expires) {
  if (value.size() > store::Entry::kMaxInlineString) return external_footprint(key, value.size(), expires);
  const std::optional<int64_t> number = store::parse_integer(value);
  return entry_footprint(key, number ? store::packed_integer_size(*number) : value.size(), expires);
}

// A table that has grown is about 80 % full.
uint64_t table_footprint(uint64_t keys) {
  constexpr uint64_t kItems = store::Bucket::kItems;
  if (keys <= kItems) return keys == 0 ? 0 : sizeof(store::Bucket);
  const uint64_t percent = keys <= 125 ? 87 : 80;
  return (keys * 100 / (kItems * percent) + 1) * sizeof(store::Bucket);
}

uint64_t longest_argument(const rdb::Record& record) {
  return std::max(record.key.size(), std::visit(LongestElement(), record.value));
}

Result<uint64_t> measure_footprint(rdb::Record&& record, const store::PackedLimits& packing) {
  const bool expires = record.expiry.has_value();
  if (const auto* whole = std::get_if<std::string>(&record.value)) return string_footprint(record.key, *whole, expires);
  if (const auto* part = std::get_if<rdb::StringPart>(&record.value))
    return record.last ? external_footprint(record.key, part->whole_size, expires) : 0;
  const auto* stream = std::get_if<store::StreamImage>(&record.value);
  if (stream != nullptr && !(record.first && record.last)) return stream_part_footprint(*stream);
  if (rdb::least_stored_bytes(record) == 0 && stream == nullptr) return 0;  // an empty last part

  thread_local store::Keyspace scratch(0, kSlotCount);  // it has slot 0 only
  scratch.packed_limits() = packing;
  const std::string name = record.key;
  const store::KeyRef key(Slot(0), name);
  record.first = record.last = true;
  if (Status loaded = rdb::load(scratch, key.slot, std::move(record)); !loaded) return std::unexpected(loaded.error());
  const uint64_t bytes = scratch.memory_usage(*scratch.find(key));
  scratch.erase(key);
  while (scratch.free_step(SIZE_MAX)) {
  }
  return bytes;
}

}  // namespace guccho::transfer
