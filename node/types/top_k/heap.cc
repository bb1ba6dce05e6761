// Keeps the heap in the order of Redis' module, since that order decides which of two equal items leaves first.
#include "node/types/top_k/heap.h"

namespace guccho::top_k {
namespace {

using sketches::Editor;

// Puts `entry` at `index` or below it. Only the first step passes an equal count.
void sift_down(Editor& list, uint64_t index, const HeapEntry& entry) {
  const auto shape = list.sketch().head().as<Shape>();
  const Heap heap(list.sketch());
  for (const uint64_t first = index; 2 * index + 1 < shape.k;) {
    uint64_t child = 2 * index + 1;
    if (child + 1 < shape.k && heap.at(child + 1).count < heap.at(child).count) ++child;
    const HeapEntry smaller = heap.at(child);
    if (smaller.count > entry.count || (smaller.count == entry.count && index != first)) break;
    list.set(shape.entry_offset(index), smaller);
    index = child;
  }
  list.set(shape.entry_offset(index), entry);
}

// The spare room grows with the work of this function, so a new name costs constant time on average.
void drop_old_names(Editor& list, uint64_t needed_bytes) {
  const Heap heap(list.sketch());
  std::vector<HeapEntry> entries = heap.entries();
  const std::string names = heap.names_of(entries);
  write_heap(list, entries, names, needed_bytes + names.size() + sizeof(HeapEntry) * entries.size());
}

// Returns the name's offset.
uint32_t replace_name(Editor& list, const HeapEntry& old, std::string_view name) {
  auto shape = list.sketch().head().as<Shape>();
  if (shape.names_begin() + shape.names_end + name.size() > list.sketch().size()) {
    drop_old_names(list, name.size());
    shape = list.sketch().head().as<Shape>();
  }
  const uint32_t offset = shape.names_end;
  list.write(shape.names_begin() + offset, name);
  shape.names_end += static_cast<uint32_t>(name.size());
  shape.live_name_bytes += static_cast<uint32_t>(name.size()) - old.name_size;
  list.set_shape(shape);
  return offset;
}

}  // namespace

Item::Item(std::string_view bytes) : name(bytes) {
  constexpr uint32_t kSeedOfRedis = 1919;
  fingerprint = murmur_hash_2(bytes, kSeedOfRedis);
}

std::vector<HeapEntry> Heap::entries() const {
  std::vector<HeapEntry> all(shape_.k);
  list_.read(shape_.entry_offset(0), all.size() * sizeof(HeapEntry), all.data());
  return all;
}

std::string Heap::names_of(std::span<const HeapEntry> some) const {
  std::string names;
  names.reserve(shape_.live_name_bytes);
  for (const HeapEntry& entry : some) names += name_of(entry);
  return names;
}

std::optional<uint64_t> Heap::find(const Item& item) const {
  for (uint64_t index = shape_.k; index-- > 0;) {
    const HeapEntry entry = at(index);
    if (entry.fingerprint == item.fingerprint && entry.name_size == item.name.size() && name_of(entry) == item.name)
      return index;
  }
  return std::nullopt;
}

std::optional<std::string> offer(Editor& list, const Item& item, uint32_t count) {
  const Heap heap(list.sketch());
  const HeapEntry root = heap.at(0);
  if (count < root.count) return std::nullopt;
  if (const std::optional<uint64_t> index = heap.find(item)) {
    HeapEntry own = heap.at(*index);
    own.count = count;
    sift_down(list, *index, own);
    return std::nullopt;
  }
  std::optional<std::string> expelled = root.is_used() ? std::optional(heap.name_of(root)) : std::nullopt;
  const uint32_t offset = replace_name(list, root, item.name);
  sift_down(list, 0, {item.fingerprint, count, offset, static_cast<uint32_t>(item.name.size())});
  return expelled;
}

void write_heap(Editor& list, std::span<HeapEntry> entries, std::string_view names, uint64_t spare_bytes) {
  auto shape = list.sketch().head().as<Shape>();
  shape.names_end = 0;
  for (HeapEntry& entry : entries) {
    entry.name_offset = shape.names_end;
    shape.names_end += entry.name_size;
  }
  shape.live_name_bytes = shape.names_end;
  list.resize(shape.names_begin() + names.size() + spare_bytes);
  list.write(shape.entry_offset(0), sketches::as_text(entries));
  list.write(shape.names_begin(), names);
  list.set_shape(shape);
}

}  // namespace guccho::top_k
