// Finds slots, makes room by evictions, and compacts.
#include "node/types/cuckoo/filter.h"

#include <bit>

#include "node/base/murmur.h"

namespace guccho::cuckoo {
namespace {

using sketches::Editor;
using sketches::Sketch;

constexpr uint8_t kFreeSlot = 0;

// Names one table, and steps to its neighbours.
class Table {
 public:
  static Table oldest(const Shape& shape) { return {shape, 0, shape.buckets, 0}; }
  static Table newest(const Sketch& filter) {
    const auto shape = filter.head().as<Shape>();
    const uint64_t buckets = shape.buckets << (shift_of(shape) * (shape.tables - 1));
    return {shape, shape.tables - 1, buckets, filter.size() - buckets * shape.bucket_size};
  }

  uint64_t index() const { return index_; }
  uint64_t begin() const { return begin_; }
  uint64_t end() const { return begin_ + buckets_ * bucket_size_; }
  uint64_t bucket_at(uint64_t slot) const { return (slot - begin_) / bucket_size_; }
  uint64_t first_slot(Item item) const { return begin_ + (item.bucket & (buckets_ - 1)) * bucket_size_; }

  // Returns false at the oldest table.
  bool step_to_older() {
    if (index_ == 0) return false;
    --index_;
    buckets_ >>= shift_;
    begin_ -= buckets_ * bucket_size_;
    return true;
  }
  void step_to_newer() {
    ++index_;
    begin_ = end();
    buckets_ <<= shift_;
  }

  // These return the first slot that holds `wanted`.
  std::optional<uint64_t> find_in_bucket(const Sketch& filter, Item item, uint8_t wanted) const {
    for (uint64_t slot = first_slot(item), last = slot + bucket_size_; slot < last; ++slot) {
      if (filter.get<uint8_t>(slot) == wanted) return slot;
    }
    return std::nullopt;
  }
  std::optional<uint64_t> find_in_both_buckets(const Sketch& filter, Item item, uint8_t wanted) const {
    const std::optional<uint64_t> slot = find_in_bucket(filter, item, wanted);
    return slot ? slot : find_in_bucket(filter, item.in_other_bucket(), wanted);
  }

 private:
  static uint64_t shift_of(const Shape& shape) {
    return shape.expansion == 0 ? 0 : static_cast<uint64_t>(std::countr_zero(shape.expansion));
  }
  Table(const Shape& shape, uint64_t index, uint64_t buckets, uint64_t begin)
      : bucket_size_(shape.bucket_size), shift_(shift_of(shape)), index_(index), buckets_(buckets), begin_(begin) {}

  uint64_t bucket_size_;
  uint64_t shift_;
  uint64_t index_;
  uint64_t buckets_;
  uint64_t begin_;
};

std::optional<uint64_t> find_newest_first(const Sketch& filter, Item item, uint8_t wanted) {
  Table table = Table::newest(filter);
  do {
    if (const std::optional<uint64_t> slot = table.find_in_both_buckets(filter, item, wanted)) return slot;
  } while (table.step_to_older());
  return std::nullopt;
}

// The item takes a slot of the newest table. Each item that loses its slot tries its other bucket.
bool add_by_evictions(Editor& filter, const Shape& shape, Item homeless) {
  const Table table = Table::newest(filter.sketch());
  const auto swap_with = [&](uint64_t iteration) {
    const uint64_t slot = table.first_slot(homeless) + iteration % shape.bucket_size;
    const auto evicted = filter.sketch().get<uint8_t>(slot);
    filter.set(slot, std::exchange(homeless.fingerprint, evicted));
  };
  for (uint64_t i = 0; i < shape.iterations; ++i) {
    swap_with(i);
    homeless = homeless.in_other_bucket();
    if (const std::optional<uint64_t> slot = table.find_in_bucket(filter.sketch(), homeless, kFreeSlot)) {
      filter.set(*slot, homeless.fingerprint);
      return true;
    }
  }
  for (uint64_t i = shape.iterations; i-- > 0;) {
    homeless = homeless.in_other_bucket();
    swap_with(i);
  }
  return false;
}

// Moves the items of some slots of `table` to the oldest tables with room. Returns whether the slots are all free.
bool move_to_older_tables(Editor& filter, const Table& table, uint64_t begin, uint64_t end) {
  const Sketch& sketch = filter.sketch();
  const Table oldest = Table::oldest(sketch.head().as<Shape>());
  bool are_all_free = true;
  for (uint64_t slot = begin; slot < end; ++slot) {
    if (sketch.page(slot / sketches::kPageBytes).empty()) slot |= sketches::kPageBytes - 1;
    if (slot >= end || sketch.get<uint8_t>(slot) == kFreeSlot) continue;
    const Item item{sketch.get<uint8_t>(slot), table.bucket_at(slot)};
    std::optional<uint64_t> vacancy;
    for (Table older = oldest; !vacancy && older.index() < table.index(); older.step_to_newer())
      vacancy = older.find_in_both_buckets(sketch, item, kFreeSlot);
    are_all_free &= vacancy.has_value();
    if (!vacancy) continue;
    filter.set(*vacancy, item.fingerprint);
    filter.set(slot, kFreeSlot);
  }
  return are_all_free;
}

enum class Pass : bool { kEndsAtFirstKeptTable, kAllTables };

void compact_tables(Editor& filter, Pass pass) {
  auto shape = filter.sketch().head().as<Shape>();
  for (Table table = Table::newest(filter.sketch()); table.index() > 0; table.step_to_older()) {
    const bool is_empty = move_to_older_tables(filter, table, table.begin(), table.end());
    if (is_empty && table.index() + 1 == shape.tables) {
      filter.resize(table.begin());
      --shape.tables;
    }
    if (!is_empty && pass == Pass::kEndsAtFirstKeptTable) break;
  }
  shape.deletes = 0;
  filter.set_shape(shape);
}

// A whole pass over a big filter would hold the worker. So each delete there compacts the next few slots of the newest
// table, which keeps room for evictions.
void compact_after_delete(Editor& filter, const Shape& shape) {
  constexpr uint64_t kMaxProbesOfPass = uint64_t{1} << 20;
  constexpr uint64_t kSlotsPerDelete = 32;
  const uint64_t later_slots = filter.sketch().size() - Table::oldest(shape).end();
  if (later_slots * (shape.tables - 1) <= kMaxProbesOfPass) {
    if (shape.deletes > shape.items / 10) compact_tables(filter, Pass::kEndsAtFirstKeptTable);
    return;
  }
  const Table table = Table::newest(filter.sketch());
  const uint64_t runs = (table.end() - table.begin() + kSlotsPerDelete - 1) / kSlotsPerDelete;
  const uint64_t begin = table.begin() + shape.deletes % runs * kSlotsPerDelete;
  move_to_older_tables(filter, table, begin, std::min(begin + kSlotsPerDelete, table.end()));
}

}  // namespace

Item Item::of(std::string_view bytes) {
  const uint64_t hash = murmur_hash_64a(bytes, 0);
  return {static_cast<uint8_t>(hash % UINT8_MAX + 1), hash};
}

Item Item::in_other_bucket() const {
  constexpr uint64_t kFactor = 0x5bd1e995;
  return {fingerprint, bucket ^ (fingerprint * kFactor)};
}

bool contains(const Sketch& filter, Item item) {
  return find_newest_first(filter, item, item.fingerprint).has_value();
}

// As in Redis, an item whose two buckets are the same counts twice.
uint64_t count(const Sketch& filter, Item item) {
  const uint64_t bucket_size = filter.head().as<Shape>().bucket_size;
  uint64_t found = 0;
  Table table = Table::newest(filter);
  do {
    for (const uint64_t first : {table.first_slot(item), table.first_slot(item.in_other_bucket())}) {
      for (uint64_t i = 0; i < bucket_size; ++i) found += filter.get<uint8_t>(first + i) == item.fingerprint ? 1 : 0;
    }
  } while (table.step_to_older());
  return found;
}

bool add(Editor& filter, Item item) {
  auto shape = filter.sketch().head().as<Shape>();
  if (const std::optional<uint64_t> slot = find_newest_first(filter.sketch(), item, kFreeSlot)) {
    filter.set(*slot, item.fingerprint);
  } else if (!add_by_evictions(filter, shape, item)) {
    return false;
  }
  ++shape.items;
  filter.set_shape(shape);
  return true;
}

std::optional<uint64_t> size_after_growth(const Sketch& filter) {
  auto shape = filter.head().as<Shape>();
  ++shape.tables;
  return shape.bytes();
}

void grow(Editor& filter) {
  auto shape = filter.sketch().head().as<Shape>();
  ++shape.tables;
  filter.resize(*shape.bytes());
  filter.set_shape(shape);
}

void remove(Editor& filter, Item item) {
  auto shape = filter.sketch().head().as<Shape>();
  filter.set(*find_newest_first(filter.sketch(), item, item.fingerprint), kFreeSlot);
  if (shape.items > 0) --shape.items;  // A chunk may have brought items that the header did not count.
  ++shape.deletes;
  filter.set_shape(shape);
  if (shape.tables > 1) compact_after_delete(filter, shape);
}

void compact(Editor& filter) {
  compact_tables(filter, Pass::kAllTables);
}

}  // namespace guccho::cuckoo
