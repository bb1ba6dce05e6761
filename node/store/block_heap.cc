// Splitting and joining blocks, and the record of resident pages.
#include "node/store/block_heap.h"

#include <algorithm>
#include <bit>
#include <cstring>
#include <new>

#include "node/base/growth.h"
#include "node/base/pages.h"
#include "node/base/prefault.h"

namespace guccho::store {

// A block begins 8 bytes before a multiple of 16. A free block repeats its size in its last 8 bytes.
struct BlockHeap::Block {
  static constexpr size_t kFree = 1;
  static constexpr size_t kFollowsFree = 2;

  size_t header;  // the size and the two flags
  // Only in a free block of kLeastListed bytes or more:
  Block* next;
  Block* previous;
  size_t kept_pages;
  Block* newer;
  Block* older;

  // A block in use may be shorter than this struct, so these read bytes.
  static size_t header_at(const char* at) {
    size_t value = 0;
    std::memcpy(&value, at, sizeof value);
    return value;
  }
  static void set_header(char* at, size_t value) { std::memcpy(at, &value, sizeof value); }
  static size_t size_at(const char* at) { return header_at(at) & ~size_t{15}; }
  static size_t free_size_at(const char* at) { return (header_at(at) & kFree) != 0 ? size_at(at) : 0; }
  static size_t free_size_before(const char* at) {
    return (header_at(at) & kFollowsFree) != 0 ? header_at(at - sizeof(size_t)) : 0;
  }
  static Block* at(char* place) { return reinterpret_cast<Block*>(place); }

  char* bytes() { return reinterpret_cast<char*>(this); }
  size_t size() const { return header & ~size_t{15}; }
  // Bytes to skip for an object that is aligned to 64.
  size_t padding() const { return (0 - (reinterpret_cast<uintptr_t>(this) + kHeader)) % 64; }
};

// The blocks follow it. An empty block in use ends them.
struct alignas(16) BlockHeap::Chunk {
  Arena* arena;
  std::array<uint64_t, kChunkSize / 4096 / 64> resident;  // a bit for each page
};

BlockHeap::BlockHeap(Arena& arena, size_t page_size)
    : arena_(arena), page_bits_(static_cast<unsigned>(std::countr_zero(page_size))) {}

// ---- resident pages ----

BlockHeap::Pages BlockHeap::inner_pages(const char* at, size_t size) const {
  const auto address = reinterpret_cast<uintptr_t>(at);
  return {.begin = ((address + sizeof(Block) - 1) >> page_bits_) + 1, .end = (address + size - kHeader) >> page_bits_};
}

// Calls visit(word, mask) for the bits of the pages, which are of one chunk.
template <class Visit>
void BlockHeap::visit_bits(Pages pages, Visit visit) const {
  if (pages.begin >= pages.end) return;
  const uintptr_t start = (pages.begin << page_bits_) & ~(kChunkSize - 1);
  auto& words = reinterpret_cast<Chunk*>(start)->resident;  // NOLINT(performance-no-int-to-ptr)
  const size_t end = pages.end - (start >> page_bits_);
  for (size_t bit = pages.begin - (start >> page_bits_); bit < end;) {
    const size_t count = std::min(64 - bit % 64, end - bit);
    visit(words[bit / 64], (~uint64_t{0} >> (64 - count)) << (bit % 64));
    bit += count;
  }
}

size_t BlockHeap::count_resident(Pages pages) const {
  size_t count = 0;
  visit_bits(pages, [&](uint64_t word, uint64_t mask) { count += static_cast<size_t>(std::popcount(word & mask)); });
  return count;
}

void BlockHeap::mark_resident(const char* begin, const char* end) {
  size_t fresh = 0;
  const Pages pages{.begin = reinterpret_cast<uintptr_t>(begin) >> page_bits_,
                    .end = (reinterpret_cast<uintptr_t>(end - 1) >> page_bits_) + 1};
  visit_bits(pages, [&](uint64_t& word, uint64_t mask) {
    fresh += static_cast<size_t>(std::popcount(~word & mask));
    word |= mask;
  });
  if (fresh == 0) return;
  held_.add(fresh << page_bits_);
  note_growth(fresh << page_bits_);
  constexpr size_t kLeastPrefaulted = 4;
  if (fresh < kLeastPrefaulted) return;
  const size_t before = reinterpret_cast<uintptr_t>(begin) - (pages.begin << page_bits_);
  prefault(begin - before, (pages.end - pages.begin) << page_bits_);
}

void BlockHeap::release_free(size_t keep) {
  while (kept() > keep) {
    Block* block = oldest_;
    const Pages pages = inner_pages(block->bytes(), block->size());
    const size_t skipped = (pages.begin << page_bits_) - reinterpret_cast<uintptr_t>(block);
    discard_pages(block->bytes() + skipped, (pages.end - pages.begin) << page_bits_);
    visit_bits(pages, [](uint64_t& word, uint64_t mask) { word &= ~mask; });
    held_.subtract(block->kept_pages << page_bits_);
    stop_keeping(block);
  }
}

// ---- free blocks ----

size_t BlockHeap::list_of(size_t size) {
  const auto power = static_cast<size_t>(std::bit_width(size)) - 1;
  return (power - 10) * 16 + ((size >> (power - 4)) & 15);
}

size_t BlockHeap::next_filled_list(size_t from) const {
  for (size_t word = from / 64; word < filled_lists_.size(); ++word) {
    const uint64_t bits = filled_lists_[word] & (word == from / 64 ? ~uint64_t{0} << (from % 64) : ~uint64_t{0});
    if (bits != 0) return word * 64 + static_cast<size_t>(std::countr_zero(bits));
  }
  return kLists;
}

size_t BlockHeap::kept_pages_of(const Block* block) const {
  return Block::size_at(reinterpret_cast<const char*>(block)) < kLeastListed ? 0 : block->kept_pages;
}

// Neither neighbour is free.
void BlockHeap::insert(char* at, size_t size, size_t kept_pages) {
  Block::set_header(at, size | Block::kFree);
  Block::set_header(at + size - kHeader, size);
  Block::set_header(at + size, Block::header_at(at + size) | Block::kFollowsFree);
  if (size < kLeastListed) return;
  Block* block = Block::at(at);
  const size_t list = list_of(size);
  block->previous = nullptr;
  block->next = lists_[list];
  if (block->next != nullptr) block->next->previous = block;
  lists_[list] = block;
  filled_lists_[list / 64] |= uint64_t{1} << (list % 64);
  block->kept_pages = kept_pages;
  if (kept_pages == 0) return;
  kept_pages_ += kept_pages;
  block->newer = nullptr;
  block->older = newest_;
  (newest_ != nullptr ? newest_->newer : oldest_) = block;
  newest_ = block;
}

void BlockHeap::remove(Block* block) {
  const size_t size = Block::size_at(reinterpret_cast<const char*>(block));
  if (size < kLeastListed) return;
  const size_t list = list_of(size);
  (block->previous != nullptr ? block->previous->next : lists_[list]) = block->next;
  if (block->next != nullptr) block->next->previous = block->previous;
  if (lists_[list] == nullptr) filled_lists_[list / 64] &= ~(uint64_t{1} << (list % 64));
  if (block->kept_pages != 0) stop_keeping(block);
}

void BlockHeap::stop_keeping(Block* block) {
  (block->older != nullptr ? block->older->newer : oldest_) = block->newer;
  (block->newer != nullptr ? block->newer->older : newest_) = block->older;
  kept_pages_ -= block->kept_pages;
  block->kept_pages = 0;
}

// The list of the size itself comes first, so that values of one size reuse each other's places.
BlockHeap::Block* BlockHeap::find(size_t size, bool aligned) const {
  constexpr int kTried = 4;
  for (size_t list = next_filled_list(list_of(size)); list < kLists; list = next_filled_list(list + 1)) {
    Block* block = lists_[list];
    for (int tried = 0; block != nullptr && tried < kTried; block = block->next, ++tried) {
      if (block->size() >= size + (aligned ? block->padding() : 0)) return block;
    }
  }
  return nullptr;
}

BlockHeap::Block* BlockHeap::add_chunk() {
  char* memory = static_cast<char*>(arena_.map_chunk(kChunkSize));
  new (memory) Chunk{.arena = &arena_, .resident = {}};
  char* first = memory + sizeof(Chunk) + kHeader;
  char* last = memory + kChunkSize - kHeader;
  mark_resident(memory, first + sizeof(Block));
  mark_resident(last, last + kHeader);
  insert(first, static_cast<size_t>(last - first), 0);
  return Block::at(first);
}

void BlockHeap::take_front(Block* block, size_t size) {
  char* at = reinterpret_cast<char*>(block);
  const size_t whole = Block::size_at(at);
  size_t kept_pages = kept_pages_of(block);
  remove(block);
  if (kept_pages != 0) {
    const Pages before = inner_pages(at, whole);
    kept_pages -= count_resident({before.begin, std::min(inner_pages(at + size, whole - size).begin, before.end)});
  }
  mark_resident(at, at + std::min(whole, size + sizeof(Block)));
  if (size == whole) return Block::set_header(at + whole, Block::header_at(at + whole) & ~Block::kFollowsFree);
  insert(at + size, whole - size, kept_pages);
}

// ---- objects ----

void* BlockHeap::allocate(size_t size) {
  const size_t bytes = footprint(size);
  const bool aligned = size % 64 == 0;
  Block* block = find(bytes, aligned);
  if (block == nullptr) block = add_chunk();
  const size_t padding = aligned ? block->padding() : 0;
  char* at = block->bytes();
  take_front(block, padding + bytes);
  Block::set_header(at + padding, bytes);
  if (padding != 0) insert(at, padding, 0);
  return at + padding + kHeader;
}

void BlockHeap::free(void* object) {
  char* at = static_cast<char*>(object) - kHeader;
  const size_t size = Block::size_at(at);
  const size_t before = Block::free_size_before(at);
  const size_t after = Block::free_size_at(at + size);
  // The neighbours' inner pages are counted already. Those between them become inner pages now.
  Pages between = inner_pages(at - before, before + size + after);
  size_t kept_pages = 0;
  if (before != 0) {
    between.begin = std::max(between.begin, inner_pages(at - before, before).end);
    kept_pages += kept_pages_of(Block::at(at - before));
    remove(Block::at(at - before));
  }
  if (after != 0) {
    between.end = std::min(between.end, inner_pages(at + size, after).begin);
    kept_pages += kept_pages_of(Block::at(at + size));
    remove(Block::at(at + size));
  }
  insert(at - before, before + size + after, kept_pages + count_resident(between));
}

bool BlockHeap::resize(void* object, size_t size) {
  char* at = static_cast<char*>(object) - kHeader;
  const size_t old_bytes = Block::size_at(at);
  const size_t bytes = footprint(size);
  if (bytes > old_bytes + Block::free_size_at(at + old_bytes)) return false;
  if (bytes > old_bytes) take_front(Block::at(at + old_bytes), bytes - old_bytes);
  Block::set_header(at, bytes | (Block::header_at(at) & Block::kFollowsFree));
  if (bytes < old_bytes) {
    Block::set_header(at + bytes, old_bytes - bytes);
    free(at + bytes + kHeader);
  }
  return true;
}

bool BlockHeap::sparse(const void* object) const {
  const char* at = static_cast<const char*>(object) - kHeader;
  const size_t size = Block::size_at(at);
  // A hole keeps at most the two pages at its ends resident. The padding of an aligned object is no hole.
  const auto waste = [this](size_t hole) { return hole < 64 ? 0 : std::min(hole, size_t{2} << page_bits_); };
  const auto [smaller, larger] = std::minmax({Block::free_size_before(at), Block::free_size_at(at + size)});
  if (waste(smaller) == 0 && larger >= size_t{16} << page_bits_) return false;  // it ends a full stretch
  return (waste(smaller) + waste(larger)) * 16 >= size;
}

}  // namespace guccho::store
