// Pages, classes and free lists of the slab allocator.
#include "node/store/slab.h"

#include <algorithm>
#include <cstdlib>
#include <cstring>
#include <new>

#include "node/base/growth.h"

namespace guccho::store {

void SlabAllocator::PageList::push(Page* page) {
  page->prev = nullptr;
  page->next = head;
  if (head) head->prev = page;
  head = page;
  ++size;
}

void SlabAllocator::PageList::remove(Page* page) {
  (page->prev ? page->prev->next : head) = page->next;
  if (page->next) page->next->prev = page->prev;
  --size;
}

SlabAllocator::Backing SlabAllocator::default_backing() {
#ifdef __SANITIZE_ADDRESS__
  return Backing::kMalloc;
#else
  return Backing::kPages;
#endif
}

SlabAllocator::SlabAllocator(Backing backing, size_t system_page)
    : backing_(backing), group_pages_(std::max<size_t>(1, system_page / kPageSize)), blocks_(*arena_, system_page) {}

// Another thread may read the counters between two of their changes.
size_t SlabAllocator::held() const {
  const size_t bytes = held_.get() + blocks_.held() + mapped_.held() + arena_->balance();
  return static_cast<ptrdiff_t>(bytes) < 0 ? 0 : bytes;
}

SlabAllocator::Page* SlabAllocator::page_of(const void* object) {
  const auto address = reinterpret_cast<uintptr_t>(object);
  auto* chunk = reinterpret_cast<Chunk*>(address & ~(kChunkSize - 1));
  return &chunk->pages[(address & (kChunkSize - 1)) / kPageSize];
}

char* SlabAllocator::memory_of(Page* page) {
  const auto address = reinterpret_cast<uintptr_t>(page);
  auto* chunk = reinterpret_cast<Chunk*>(address & ~(kChunkSize - 1));
  return reinterpret_cast<char*>(chunk) + static_cast<size_t>(page - chunk->pages.data()) * kPageSize;
}

void* SlabAllocator::part_of(Page* page) {
  return reinterpret_cast<void*>(reinterpret_cast<uintptr_t>(memory_of(page)) & ~(kHugePage - 1));
}

SlabAllocator::PageList* SlabAllocator::list_of(const Page& page) {
  if (page.live == page.capacity) return nullptr;
  return page.live >= dense_from(page) ? &dense_[page.size_class] : &sparse_[page.size_class];
}

void* SlabAllocator::allocate(size_t size) {
  used_.add(footprint(size));
  return size <= kMaxSmall && backing_ == Backing::kPages ? allocate_small(class_of(size)) : allocate_large(size);
}

void SlabAllocator::free(void* object, size_t size) {
  used_.subtract(footprint(size));
  if (Arena* lender = lender_of(object, size)) [[unlikely]]
    return hand_back(object, size, *lender);
  size <= kMaxSmall && backing_ == Backing::kPages ? free_small(object) : free_large(object, size);
}

void* SlabAllocator::allocate_large(size_t size) {
  if (is_mapped(size)) return mapped_.allocate(footprint(size));
  if (backing_ == Backing::kPages) {
    void* block = blocks_.allocate(size);
    idle_block_bytes_ = std::min(idle_block_bytes_, blocks_.kept());
    return block;
  }
  held_.add(footprint(size));
  void* object = (size != 0 && size % 64 == 0) ? std::aligned_alloc(64, size) : std::malloc(usable(size));
  if (!object) throw std::bad_alloc();
  return object;
}

void SlabAllocator::free_large(void* object, size_t size) {
  if (is_mapped(size)) return mapped_.free(object, footprint(size), *arena_);
  if (backing_ == Backing::kMalloc) {
    held_.subtract(footprint(size));
    return std::free(object);
  }
  free_block(object);
}

void SlabAllocator::free_block(void* object) {
  blocks_.free(object);
  blocks_.release_free(most_kept_free(kMostKeptBlocks));
}

void* SlabAllocator::reallocate(void* object, size_t old_size, size_t new_size) {
  Arena* lender = lender_of(object, old_size);
  if (is_mapped(old_size) && is_mapped(new_size)) {
    if (lender != nullptr) arena_->move_balance(*lender, footprint(old_size));
    void* moved =
        mapped_.reallocate(object, footprint(old_size), footprint(new_size), lender != nullptr ? *lender : *arena_);
    used_.add(footprint(new_size) - footprint(old_size));
    return moved;
  }
  const auto is_block = [](size_t size) { return size > kMaxSmall && !is_mapped(size); };
  if (backing_ == Backing::kPages && lender == nullptr && is_block(old_size) && is_block(new_size) &&
      blocks_.resize(object, new_size)) {
    idle_block_bytes_ = std::min(idle_block_bytes_, blocks_.kept());
    used_.add(footprint(new_size) - footprint(old_size));
    return object;
  }
  if (footprint(old_size) == footprint(new_size) && backing_ == Backing::kPages) return object;
  void* moved = allocate(new_size);
  std::memcpy(moved, object, std::min(old_size, new_size));
  free(object, old_size);
  return moved;
}

// ---- borrowed objects ----

// The lender may have borrowed some of the objects itself.
void SlabAllocator::borrow(SlabAllocator& lender, size_t bytes) {
  const auto keep = [this](const std::shared_ptr<Arena>& arena) {
    if (arena != arena_ && !std::ranges::contains(lenders_, arena)) lenders_.push_back(arena);
  };
  keep(lender.arena_);
  std::ranges::for_each(lender.lenders_, keep);
  lender.used_.subtract(bytes);
  used_.add(bytes);
  lender.arena_->move_balance(*arena_, bytes);
}

Arena* SlabAllocator::find_lender(const void* object, size_t size) const {
  if (is_mapped(size)) {
    const auto found = std::ranges::find_if(lenders_, [object](const auto& arena) { return arena->has_mapping(object); });
    return found != lenders_.end() ? found->get() : nullptr;
  }
  if (backing_ == Backing::kMalloc) return nullptr;
  Arena& arena = Arena::of(object, size <= kMaxSmall ? kChunkSize : BlockHeap::kChunkSize);
  return &arena != arena_.get() ? &arena : nullptr;
}

void SlabAllocator::hand_back(void* object, size_t size, Arena& lender) {
  arena_->move_balance(lender, footprint(size));
  if (is_mapped(size)) return mapped_.free(object, footprint(size), lender);
  (size <= kMaxSmall ? lender.small_objects : lender.blocks).push(object);
}

void SlabAllocator::take_returned(size_t& budget) {
  constexpr size_t kCostOfBlock = 4;
  while (void* object = budget != 0 ? arena_->blocks.pop() : nullptr) {
    free_block(object);
    spend(budget, kCostOfBlock);
  }
  while (void* object = budget != 0 ? arena_->small_objects.pop() : nullptr) {
    free_small(object);
    spend(budget, 1);
  }
}

// ---- pages ----

void* SlabAllocator::allocate_small(size_t size_class) {
  Page* page = dense_[size_class].head;
  if (!page) page = sparse_[size_class].head;
  if (!page) page = take_page(size_class);
  char* memory = memory_of(page);
  char* object;
  if (page->free_head != kNone) {
    object = memory + page->free_head * kStep;
    std::memcpy(&page->free_head, object, sizeof(page->free_head));
  } else {
    object = memory + page->fresh * kStep;
    page->fresh = static_cast<uint16_t>(page->fresh + size_class + 1);
  }
  PageList* before = list_of(*page);
  ++page->live;
  PageList* after = list_of(*page);
  if (after != before) {
    before->remove(page);
    if (after) after->push(page);
  }
  return object;
}

void SlabAllocator::free_small(void* object) {
  Page* page = page_of(object);
  std::memcpy(object, &page->free_head, sizeof(page->free_head));
  page->free_head = static_cast<uint16_t>((reinterpret_cast<uintptr_t>(object) & (kPageSize - 1)) / kStep);
  PageList* before = list_of(*page);
  --page->live;
  PageList* after = page->live == 0 ? nullptr : list_of(*page);
  if (after != before) {
    if (before) before->remove(page);
    if (after) after->push(page);
  }
  if (page->live == 0) give_back(page);
}

bool SlabAllocator::sparse(const void* object, size_t size) const {
  if (is_mapped(size) || backing_ == Backing::kMalloc) return false;
  if (lender_of(object, size) != nullptr) return true;
  if (size > kMaxSmall) return blocks_.sparse(object);
  const Page* page = page_of(object);
  if (page->live >= (thorough_ ? size_t{page->capacity} * 15 / 16 : dense_from(*page))) return false;
  // Not the page that the next object would go to.
  const Page* target = dense_[page->size_class].head;
  if (!target) target = sparse_[page->size_class].head;
  return target != page;
}

SlabAllocator::Page* SlabAllocator::take_page(size_t size_class) {
  Page* page;
  if (resident_free_.head) {
    page = resident_free_.head;
    resident_free_.remove(page);
    idle_pages_ = std::min(idle_pages_, resident_free_.size);
  } else if (released_free_.head) {
    page = released_free_.head;
    if (released_group(page)) held_.add(group_pages_ * kPageSize);
    released_free_.remove(page);
    note_growth(kPageSize);
  } else {
    page = fresh_page();
    held_.add(kPageSize);
    note_growth(kPageSize);
  }
  *page = Page{};
  page->size_class = static_cast<uint16_t>(size_class);
  page->capacity = static_cast<uint16_t>(kPageSize / class_size(size_class));
  sparse_[size_class].push(page);
  return page;
}

SlabAllocator::Page* SlabAllocator::fresh_page() {
  if (next_fresh_page_ == kPagesPerChunk) add_chunk();
  Page* page = &newest_chunk_->pages[next_fresh_page_++];
  if (next_fresh_page_ % kPagesPerPart != 0) return page;
  // A huge page would make the released pages of the part resident again.
  const bool whole = std::none_of(page + 1 - kPagesPerPart, page, [](const Page& p) { return p.live == kReleased; });
  if (whole) {
    allow_huge_page(part_of(page));
    filled_parts_.push_back(part_of(page));
  }
  return page;
}

void SlabAllocator::give_back(Page* page) {
  resident_free_.size < most_kept_free(kMostKept) / kPageSize ? resident_free_.push(page) : release(page);
}

void SlabAllocator::release(Page* page) {
  page->live = kReleased;
  released_free_.push(page);
  Page* first = released_group(page);
  if (!first) return;
  std::erase(filled_parts_, part_of(page));
  release_pages(memory_of(first), group_pages_ * kPageSize);
  held_.subtract(group_pages_ * kPageSize);
}

SlabAllocator::Page* SlabAllocator::released_group(Page* page) const {
  Page* first = page - reinterpret_cast<uintptr_t>(memory_of(page)) / kPageSize % group_pages_;
  return std::all_of(first, first + group_pages_, [](const Page& p) { return p.live == kReleased; }) ? first : nullptr;
}

void SlabAllocator::release_resident(size_t most_pages) {
  for (; most_pages != 0 && resident_free_.head; --most_pages) {
    Page* page = resident_free_.head;
    resident_free_.remove(page);
    release(page);
  }
  idle_pages_ = std::min(idle_pages_, resident_free_.size);
}

void SlabAllocator::release_free() {
  release_resident(SIZE_MAX);
  blocks_.release_free(0);
}

void SlabAllocator::release_some() {
  constexpr size_t kCallsOfPeriod = 10;
  constexpr size_t kPagesPerCall = 64;
  constexpr size_t kBlockBytesPerCall = size_t{8} << 20;
  due_pages_ = std::min(due_pages_, idle_pages_ - std::min(idle_pages_, kSparePages));
  const size_t pages = std::min(due_pages_, kPagesPerCall);
  release_resident(pages);
  due_pages_ -= pages;
  due_block_bytes_ = std::min(due_block_bytes_, idle_block_bytes_);
  const size_t kept = blocks_.kept();
  blocks_.release_free(kept - std::min({kept, due_block_bytes_, kBlockBytesPerCall}));
  due_block_bytes_ -= std::min(due_block_bytes_, kept - blocks_.kept());
  idle_block_bytes_ = std::min(idle_block_bytes_, blocks_.kept());
  if (++release_calls_ % kCallsOfPeriod != 0) return;
  due_pages_ = std::exchange(idle_pages_, resident_free_.size);
  due_block_bytes_ = std::exchange(idle_block_bytes_, blocks_.kept());
}

void SlabAllocator::add_chunk() {
  newest_chunk_ = new (arena_->map_chunk(kChunkSize)) Chunk{.arena = arena_.get(), .pages = {}};
  next_fresh_page_ = 1;  // page 0 holds the Chunk
}

}  // namespace guccho::store
