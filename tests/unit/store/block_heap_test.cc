// The allocator of larger objects: contents survive, its count of resident pages is the kernel's, and holes close.
#include "node/store/block_heap.h"

#include <gtest/gtest.h>
#include <sys/mman.h>

#include <algorithm>
#include <cstring>
#include <set>
#include <vector>

#include "node/base/pages.h"
#include "node/base/random.h"

namespace guccho::store {
namespace {

constexpr size_t kChunk = size_t{16} << 20;

// The parameter is the page size that the heap is told.
struct BlockHeapTest : testing::TestWithParam<size_t> {
  struct Object {
    char* data;
    size_t size;
    char fill;
  };
  const size_t page = std::max(GetParam(), system_page_size());
  Arena arena;
  BlockHeap heap{arena, page};
  Rng rng{7};
  std::vector<Object> objects;
  std::set<char*> chunks;

  Object make(size_t size) {
    const Object object{static_cast<char*>(heap.allocate(size)), size, static_cast<char>(1 + rng.below(100))};
    EXPECT_EQ(reinterpret_cast<uintptr_t>(object.data) % (size % 64 == 0 ? 64 : 16), 0U);
    std::memset(object.data, object.fill, size);
    chunks.insert(object.data - reinterpret_cast<uintptr_t>(object.data) % kChunk);
    return object;
  }
  static bool is_intact(const Object& o) {
    return o.data[0] == o.fill && std::memcmp(o.data, o.data + 1, o.size - 1) == 0;
  }
  void free_one() {
    std::swap(objects[rng.below(objects.size())], objects.back());
    EXPECT_TRUE(is_intact(objects.back()));
    heap.free(objects.back().data);
    objects.pop_back();
  }
  size_t used() const {
    size_t bytes = 0;
    for (const Object& o : objects) bytes += BlockHeap::footprint(o.size);
    return bytes;
  }
  // In pages of the heap's size.
  size_t resident() const {
    size_t bytes = 0;
    std::vector<unsigned char> flags(page / system_page_size());
    for (char* chunk : chunks) {
      for (size_t at = 0; at < kChunk; at += page) {
        EXPECT_EQ(mincore(chunk + at, page, flags.data()), 0);
        if (std::ranges::any_of(flags, [](unsigned char f) { return (f & 1) != 0; })) bytes += page;
      }
    }
    return bytes;
  }
  size_t any_size() {
    const size_t size = 1025 + rng.below(rng.below(100) == 0 ? 1'000'000 : rng.below(4) == 0 ? 40'000 : 2000);
    return rng.below(4) == 0 ? (size + 63) / 64 * 64 : size;
  }
};

TEST_P(BlockHeapTest, RandomLifetimesKeepContentsAndTheCountOfPages) {
  for (int step = 0; step < 30'000; ++step) {
    const uint64_t choice = rng.below(100);
    if (objects.empty() || choice < (step < 20'000 ? 48U : 35U)) {
      objects.push_back(make(any_size()));
    } else if (choice < 88) {
      free_one();
    } else if (choice == 88) {
      heap.release_free(heap.kept() / 2);
    } else {
      Object& o = objects[rng.below(objects.size())];
      const size_t size = any_size();
      if (!heap.resize(o.data, size)) continue;
      if (size > o.size) std::memset(o.data + o.size, o.fill, size - o.size);
      o.size = size;
    }
    if (step % 3000 != 0) continue;
    // The heap also counts a page that only the spare fields of a free block reach into.
    ASSERT_GE(heap.held(), resident());
    ASSERT_LE(heap.held(), resident() + resident() / 100 + page);
  }
  while (!objects.empty()) free_one();
  heap.release_free(0);
  EXPECT_EQ(heap.kept(), 0U);
  EXPECT_EQ(heap.held(), chunks.size() * 2 * page);
  EXPECT_EQ(resident(), heap.held());
}

TEST_P(BlockHeapTest, ValuesOfOneSizeReuseEachOthersPlaces) {
  for (const size_t size : {1100U, 4096U, 10'000U}) {
    for (int i = 0; i < 1000; ++i) objects.push_back(make(size));
    const size_t held = heap.held();
    for (int i = 0; i < 10'000; ++i) {
      free_one();
      objects.push_back(make(size));
    }
    EXPECT_LE(heap.held(), held + held / 100) << size;
    while (!objects.empty()) free_one();
    heap.release_free(0);
  }
}

TEST_P(BlockHeapTest, MovingSparseObjectsClosesTheHoles) {
  for (int i = 0; i < 12'000; ++i) objects.push_back(make(1025 + rng.below(2000)));
  for (int i = 0; i < 6000; ++i) free_one();
  heap.release_free(0);
  EXPECT_GT(heap.held(), used() * 3 / 2);
  for (Object& o : objects) {
    if (!heap.sparse(o.data)) continue;
    const Object moved = make(o.size);
    heap.free(o.data);
    o = moved;
  }
  heap.release_free(0);
  if (page == 4096) {
    EXPECT_LT(heap.held(), used() * 6 / 5);
  }
  EXPECT_TRUE(std::ranges::all_of(objects, is_intact));
}

INSTANTIATE_TEST_SUITE_P(PageSizes, BlockHeapTest, testing::Values(4096, 65536));

}  // namespace
}  // namespace guccho::store
