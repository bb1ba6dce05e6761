// The allocator of one Keyspace: small objects in 8-byte size steps from 16 KiB pages. Larger ones come from
// block_heap.h and mapped_objects.h.
//
// General allocators go from 40 to 48 bytes in one step; a 38-byte entry then wastes a quarter of what we allow for a
// key's whole overhead. Here classes are 8 bytes apart up to 1 KiB. A page serves one class at a time, knows how many
// of its objects live, and may serve another class once it is empty. New objects go to pages that are nearly full, so
// that sparse ones empty by themselves; an owner that can move its objects hurries that on (sparse()). Frees are sized:
// nothing is stored per object.
#pragma once

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <utility>
#include <vector>

#include "node/base/pages.h"
#include "node/base/relaxed.h"
#include "node/store/block_heap.h"
#include "node/store/mapped_objects.h"

namespace guccho::store {

// Memory is freed in steps whose budgets count frees of small objects; a large one costs a further one for each page
// that goes back to the system with it.
inline size_t free_cost(size_t size) {
  return 1 + size / 4096;
}
inline void spend(size_t& budget, size_t cost) {
  budget -= std::min(budget, cost);
}

// Single-threaded but for the counters.
class SlabAllocator {
 public:
  static constexpr size_t kMaxSmall = 1024;
  static constexpr size_t kStep = 8;
  static constexpr size_t kPageSize = size_t{16} << 10;
  // Pages are cut from chunks that are aligned to their size, so that an object's page is found by masking.
  static constexpr size_t kChunkSize = size_t{4} << 20;
  // Free pages stay resident up to this much, for small and for larger objects, until release_some() or
  // release_free(). To give a page back and get it again costs more than to fill it. A memory limit lowers both.
  static constexpr size_t kMostKept = size_t{32} << 20;
  static constexpr size_t kMostKeptBlocks = size_t{256} << 20;
  // release_some() leaves so many pages of small objects.
  static constexpr size_t kSparePages = 64;

  // kMalloc takes objects up to 2 MiB from malloc, so that AddressSanitizer sees each one; it is the default under it.
  enum class Backing : uint8_t { kPages, kMalloc };
  static Backing default_backing();

  explicit SlabAllocator(Backing backing = default_backing(), size_t system_page = system_page_size());
  SlabAllocator(const SlabAllocator&) = delete;
  SlabAllocator& operator=(const SlabAllocator&) = delete;

  // Never nullptr (std::bad_alloc ends the process at the caller's border). Aligned to 8, and to 64 when `size` is a
  // multiple of 64.
  void* allocate(size_t size);
  // `size` must be what was asked for, or any size of the same footprint().
  void free(void* object, size_t size);
  // Keeps the first min(old_size, new_size) bytes. Aligned to 8.
  void* reallocate(void* object, size_t old_size, size_t new_size);

  // Objects of `lender` with these footprints in all are this allocator's from now on (base/arena.h). The caller has both.
  void borrow(SlabAllocator& lender, size_t bytes);
  // Whether borrowers have freed objects of this allocator. Any thread.
  bool has_returned() const { return !arena_->small_objects.empty() || !arena_->blocks.empty(); }
  // Makes their memory usable again, until `budget` (free_cost) is used up.
  void take_returned(size_t& budget);

  // Whether the object lies in a page less than three quarters full, while its class has another page with room:
  // freeing it after allocating anew brings that page nearer to being empty. See also BlockHeap::sparse().
  // A borrowed object always counts.
  bool sparse(const void* object, size_t size) const;
  // While set, a page counts as sparse until it is fifteen sixteenths full.
  void set_thorough(bool thorough) { thorough_ = thorough; }
  // Gives all free pages back to the system.
  void release_free();
  // Gives some of the pages back that nobody has needed for ten calls. It takes at most about a millisecond.
  void release_some();

  static constexpr bool is_mapped(size_t size) { return footprint(size) > BlockHeap::kMaxFootprint; }
  MappedObjects& mapped() { return mapped_; }
  const MappedObjects& mapped() const { return mapped_; }

  // The memory of an object of `size`: the class for small ones, a block with its header for larger ones.
  static constexpr size_t footprint(size_t size) {
    return size <= kMaxSmall ? rounded(size) : BlockHeap::footprint(size);
  }
  // How much of the footprint is usable.
  static constexpr size_t usable(size_t size) { return size <= kMaxSmall ? rounded(size) : size; }

  // Sum of the footprints of the living objects. Any thread.
  size_t used() const { return used_.get(); }
  // Bytes resident: pages in use or kept, and large objects. A borrowed object counts for its borrower. Any thread.
  size_t held() const;
  // Of those, the free pages that are kept for reuse.
  size_t kept() const { return resident_free_.size * kPageSize + blocks_.kept(); }

  // Parts of chunks, of kHugePage each, whose pages have all been handed out since the last call and none given back:
  // worth make_huge_page(). While they fill they consist of small pages, since touching a huge one means to clear 2 MB
  // first, which a client would wait for.
  bool has_filled_parts() const { return !filled_parts_.empty(); }
  std::vector<void*> take_filled_parts() { return std::exchange(filled_parts_, {}); }

 private:
  static constexpr size_t kPagesPerChunk = kChunkSize / kPageSize;
  static constexpr size_t kPagesPerPart = kHugePage / kPageSize;
  static constexpr size_t kClasses = kMaxSmall / kStep;
  static constexpr uint16_t kNone = 0xffff;
  static constexpr uint16_t kReleased = 0xffff;

  // Objects are named by their offset in the page, in steps of 8 bytes: 0 to 2047.
  struct Page {
    Page* prev = nullptr;
    Page* next = nullptr;
    uint16_t size_class = 0;
    uint16_t capacity = 0;       // in objects
    uint16_t live = 0;           // kReleased: the page is in released_free_
    uint16_t fresh = 0;          // offset of the part that was never handed out
    uint16_t free_head = kNone;  // freed objects, each holding the next offset in its first two bytes
  };
  // Lies in the first page of each chunk.
  struct Chunk {
    Arena* arena;
    std::array<Page, kPagesPerChunk> pages;
  };
  static_assert(sizeof(Chunk) <= kPageSize);
  // Pages of one kind, linked through Page::prev and next.
  struct PageList {
    Page* head = nullptr;
    size_t size = 0;
    void push(Page* page);
    void remove(Page* page);
  };

  static constexpr size_t rounded(size_t size) { return size == 0 ? kStep : (size + kStep - 1) / kStep * kStep; }
  static constexpr size_t class_of(size_t size) { return rounded(size) / kStep - 1; }
  static constexpr size_t class_size(size_t size_class) { return (size_class + 1) * kStep; }
  static Page* page_of(const void* object);
  static char* memory_of(Page* page);
  static void* part_of(Page* page);
  static constexpr size_t dense_from(const Page& page) { return size_t{page.capacity} * 3 / 4; }
  // The list of pages with room that this page belongs to; nullptr for a full one.
  PageList* list_of(const Page& page);

  void* allocate_small(size_t size_class);
  void free_small(void* object);
  Page* take_page(size_t size_class);
  void give_back(Page* page);
  void release_resident(size_t most_pages);
  void release(Page* page);
  // The first of the pages that share a page of the system with this one, if all of them are released; else nullptr.
  Page* released_group(Page* page) const;
  void* allocate_large(size_t size);
  void free_large(void* object, size_t size);
  void free_block(void* object);
  // Null: the object is this allocator's own.
  Arena* lender_of(const void* object, size_t size) const {
    return lenders_.empty() ? nullptr : find_lender(object, size);
  }
  Arena* find_lender(const void* object, size_t size) const;
  void hand_back(void* object, size_t size, Arena& lender);
  void add_chunk();
  Page* fresh_page();

  const std::shared_ptr<Arena> arena_ = std::make_shared<Arena>();
  std::vector<std::shared_ptr<Arena>> lenders_;
  const Backing backing_;
  const size_t group_pages_;  // that share a page of the system, and so go back together
  bool thorough_ = false;
  // Pages of each class with room: at least three quarters full, and less.
  std::array<PageList, kClasses> dense_;
  std::array<PageList, kClasses> sparse_;
  PageList resident_free_;
  PageList released_free_;
  // For release_some(): the least that was free since its last tenth call, and the pages that it has yet to release.
  size_t release_calls_ = 0;
  size_t idle_pages_ = 0;
  size_t idle_block_bytes_ = 0;
  size_t due_pages_ = 0;
  size_t due_block_bytes_ = 0;
  Chunk* newest_chunk_ = nullptr;
  size_t next_fresh_page_ = kPagesPerChunk;  // in the newest chunk
  std::vector<void*> filled_parts_;
  Relaxed<size_t> used_;
  Relaxed<size_t> held_;
  BlockHeap blocks_;
  MappedObjects mapped_{*arena_};
};

}  // namespace guccho::store
