// The allocator of objects between 1 KiB and 2 MiB: blocks of any multiple of 16 bytes, side by side in chunks.
//
// It does malloc's job, but knows which of its pages are resident. So it can count them, give free ones back, and tell
// which objects are worth moving. A block has a header of 8 bytes. A freed block joins its free neighbours, and lists
// by size find a close fit in constant time, as in TLSF (Masmano et al., 2004).
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>

#include "node/base/arena.h"
#include "node/base/relaxed.h"

namespace guccho::store {

// Single-threaded but for held().
class BlockHeap {
 public:
  static constexpr size_t kMaxFootprint = size_t{2} << 20;
  static constexpr size_t kChunkSize = size_t{16} << 20;
  static constexpr size_t footprint(size_t size) { return (size + kHeader + 15) / 16 * 16; }

  BlockHeap(Arena& arena, size_t page_size);
  BlockHeap(const BlockHeap&) = delete;
  BlockHeap& operator=(const BlockHeap&) = delete;

  // Aligned to 16, and to 64 when `size` is a multiple of 64.
  void* allocate(size_t size);
  void free(void* object);
  // False: the object would have to move.
  bool resize(void* object, size_t size);
  // Whether the holes beside the object waste enough for it to move: they become one when it is gone.
  bool sparse(const void* object) const;

  // Gives free pages back to the system, the oldest first, until at most `keep` bytes of them are left.
  void release_free(size_t keep);
  // Resident bytes, with free pages that were kept for reuse. Any thread.
  size_t held() const { return held_.get(); }
  size_t kept() const { return kept_pages_ << page_bits_; }

 private:
  static constexpr size_t kHeader = 8;
  // 16 lists for each power of two. No object fits a smaller block, so it is in no list.
  static constexpr size_t kLeastListed = 1024;
  static constexpr size_t kLists = 14 * 16;

  struct Block;
  struct Chunk;
  // Pages, by their address over the page size.
  struct Pages {
    uintptr_t begin;
    uintptr_t end;
  };

  static size_t list_of(size_t size);
  size_t next_filled_list(size_t from) const;
  Block* find(size_t size, bool aligned) const;
  Block* add_chunk();
  // Takes the first `size` bytes of a free block, and leaves the rest free.
  void take_front(Block* block, size_t size);
  void insert(char* at, size_t size, size_t kept_pages);
  void remove(Block* block);
  void stop_keeping(Block* block);
  size_t kept_pages_of(const Block* block) const;

  // The pages of a free block that hold none of its own fields.
  Pages inner_pages(const char* at, size_t size) const;
  template <class Visit>
  void visit_bits(Pages pages, Visit visit) const;
  size_t count_resident(Pages pages) const;
  void mark_resident(const char* begin, const char* end);

  Arena& arena_;
  const unsigned page_bits_;
  std::array<Block*, kLists> lists_{};
  std::array<uint64_t, (kLists + 63) / 64> filled_lists_{};
  // Free blocks with resident inner pages.
  Block* oldest_ = nullptr;
  Block* newest_ = nullptr;
  size_t kept_pages_ = 0;
  Relaxed<size_t> held_;
};

}  // namespace guccho::store
