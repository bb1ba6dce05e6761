// The memory of a sketch after an undo. undo_test.cc checks the content.
#include <gtest/gtest.h>

#include "node/types/cuckoo/filter.h"

namespace guccho::sketches {
namespace {

TEST(SketchUndo, FreesThePagesAndTablesOfItsWrites) {
  store::Keyspace keyspace(0, 1);
  keyspace.allow_journals();
  const store::KeyRef key{Slot(0), "filter"};
  const auto shape = cuckoo::Shape::of({.capacity = 1 << 20, .bucket_size = 2, .iterations = 20, .expansion = 2});
  const store::Entry* entry = cuckoo::format().create(keyspace, key, Head::of(shape));
  const size_t empty = keyspace.slot_bytes(key.slot);

  store::Journal journal(store::Journal::WhenFull::kThrow, [](size_t, size_t) { return true; });
  {
    const store::Journal::Scope scope(&journal);
    Editor filter(keyspace, key, *entry);
    for (int item = 0; item < 2000; ++item) {
      if (item == 1000) cuckoo::grow(filter);
      cuckoo::add(filter, cuckoo::Item::of(std::to_string(item)));
    }
  }
  ASSERT_GT(keyspace.slot_bytes(key.slot), size_t{2} << 20);
  journal.undo();
  EXPECT_EQ(keyspace.slot_bytes(key.slot), empty);
  EXPECT_LT(keyspace.memory_usage(*entry), size_t{4} << 10);
}

}  // namespace
}  // namespace guccho::sketches
