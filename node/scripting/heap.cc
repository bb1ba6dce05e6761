// Lua's allocator, the questions for room, and the collector's pace.
#include "node/scripting/heap.h"

#include <malloc.h>

#include <algorithm>
#include <atomic>
#include <cstdlib>

namespace guccho::scripting {
namespace {

constexpr size_t kPublishedWithin = size_t{32} << 10;
// From this size on, a block becomes resident before another interpreter gets the same room.
constexpr size_t kLargeBlock = size_t{1} << 20;
constexpr size_t kSmallestPage = 4096;
constexpr size_t kKeptScratch = size_t{256} << 10;
// After a script, growth of this size is worth a collection, and freed memory of this size a trim.
constexpr size_t kWorthCollecting = size_t{4} << 20;
constexpr size_t kWorthTrimming = size_t{16} << 20;
// In a tight heap, a collection begins when the heap has this percentage of its live data.
constexpr int kTightPause = 110;
// The collector frees thousands of blocks at once, far more than malloc's fast lists hold.
#ifdef __SANITIZE_ADDRESS__
constexpr size_t kMostSpareBytes = 0;
#else
constexpr size_t kMostSpareBytes = size_t{256} << 10;
#endif
constexpr std::string_view kNoMemory = "not enough memory";

std::atomic<uint64_t> all_heaps{0};
// Large blocks that were asked for and are not resident yet.
std::atomic<uint64_t> promised{0};

// A block with malloc's header and alignment.
size_t footprint(size_t size) {
  return size == 0 ? 0 : std::max<size_t>(32, (size + 8 + 15) & ~size_t{15});
}

// A spare block must fit every size of its footprint.
size_t usable(size_t size) {
  return kMostSpareBytes == 0 ? size : footprint(size) - 8;
}

}  // namespace

uint64_t script_memory() {
  return all_heaps.load(std::memory_order_relaxed);
}

Heap::~Heap() {
  std::free(scratch_);
  free_spares();
  all_heaps.fetch_sub(published_, std::memory_order_relaxed);
  if (freed_ >= kWorthTrimming) trim();
}

lua_State* Heap::new_state() {
  lua_ = lua_newstate(allocate, this);
  return lua_;
}

Heap& Heap::of(lua_State* lua) {
  void* heap = nullptr;
  lua_getallocf(lua, &heap);
  return *static_cast<Heap*>(heap);
}

// ---- blocks ----

void* Heap::allocate(void* heap, void* block, size_t old_size, size_t size) {
  return static_cast<Heap*>(heap)->resize(block, old_size, size);
}

// Lua relies on it that a block can always shrink.
void* Heap::resize(void* block, size_t old_size, size_t size) {
  const size_t before = footprint(old_size);
  const size_t after = footprint(size);
  void* moved = nullptr;
  if (size == 0) {
    keep_or_free(block, old_size);
  } else if (size > old_size && size >= kLargeBlock) {
    moved = grow_large(block, old_size, size);
  } else if (size <= old_size || admits(after)) {
    moved = block == nullptr ? take_block(size) : std::realloc(block, usable(size));
  }
  if (size != 0 && moved == nullptr) return nullptr;
  used_ += after - before;
  freed_ += before;
  fresh_ += after;
  if (used_ > published_ + kPublishedWithin || used_ + kPublishedWithin < published_) publish();
  return moved;
}

void* Heap::take_block(size_t size) {
  const size_t list = footprint(size) / 16;
  if (list >= spares_.size() || spares_[list] == nullptr) return std::malloc(usable(size));
  spare_bytes_ -= footprint(size);
  return std::exchange(spares_[list], *static_cast<void**>(spares_[list]));
}

void Heap::keep_or_free(void* block, size_t size) {
  const size_t list = footprint(size) / 16;
  if (block == nullptr || list >= spares_.size() || spare_bytes_ + footprint(size) > kMostSpareBytes)
    return std::free(block);
  spare_bytes_ += footprint(size);
  *static_cast<void**>(block) = std::exchange(spares_[list], block);
}

void Heap::free_spares() {
  for (void*& first : spares_) {
    while (first != nullptr) std::free(std::exchange(first, *static_cast<void**>(first)));
  }
  spare_bytes_ = 0;
}

// The question is for the whole size, since realloc may copy.
void* Heap::grow_large(void* block, size_t old_size, size_t size) {
  const uint64_t others = promised.fetch_add(size);
  void* moved = admits(size + others) ? std::realloc(block, size) : nullptr;
  if (moved != nullptr && memory_limit() != 0) {
    for (size_t at = old_size; at < size; at += kSmallestPage) static_cast<volatile char*>(moved)[at] = 0;
  }
  promised.fetch_sub(size);
  return moved;
}

void Heap::publish() {
  all_heaps.fetch_add(used_ - published_, std::memory_order_relaxed);
  published_ = used_;
  peak_ = std::max(peak_, used_);
}

char* Heap::scratch(size_t bytes) {
  if (bytes <= scratch_size_) return scratch_;
  const size_t size = std::max({bytes, scratch_size_ + scratch_size_ / 2, size_t{1024}});
  void* grown = resize(scratch_, scratch_size_, size);
  if (grown == nullptr) return nullptr;
  scratch_ = static_cast<char*>(grown);
  scratch_size_ = size;
  return scratch_;
}

void Heap::shrink_scratch() {
  if (scratch_size_ > kKeptScratch) resize(std::exchange(scratch_, nullptr), std::exchange(scratch_size_, 0), 0);
}

// ---- room ----

bool Heap::ask(size_t bytes) {
  if (!limited_) {
    credit_ = 0;
    return true;
  }
  approved_ = std::min(approved_, used_);
  const size_t wanted = bytes + kStep;
  if (has_room_(wanted + used_)) return grant(bytes);
  if (!tight_) collect_soon();
  if (has_room_(wanted)) return grant(bytes);
  if (used_ + bytes <= approved_ + kAllowance) {
    // A collection takes time in proportion to the heap, so it must have something to gain.
    if (fresh_ >= used_ / 16) collect_soon();
    credit_ = kStep / 8;
    refusing_ = false;
    return true;
  }
  if (trim() && has_room_(wanted)) return grant(bytes);
  refused_ = true;
  credit_ = 0;
  if (!std::exchange(refusing_, true)) {
    // A script that catches the error needs a few blocks before it reaches a point where Lua collects.
    collect_soon();
    credit_ = kSmallestPage;
  }
  return false;
}

bool Heap::grant(size_t bytes) {
  approved_ = used_ + bytes;
  credit_ = kStep;
  refusing_ = false;
  return true;
}

// malloc keeps freed pages resident until it is told otherwise.
bool Heap::trim() {
  if (freed_ < kStep) return false;
  freed_ = 0;
  free_spares();
  ::malloc_trim(0);
  return true;
}

// These calls only set numbers, so they are safe inside an allocation. Lua then does a whole cycle at its next safe
// point.
void Heap::collect_soon() {
  tight_ = true;
  fresh_ = 0;
  lua_gc(lua_, LUA_GCSETPAUSE, kTightPause);
  lua_gc(lua_, LUA_GCSETSTEPMUL, 0);
  lua_gc(lua_, LUA_GCRESTART, 0);
}

// ---- between scripts ----

bool Heap::has_grown() const {
  return refusing_ || peak_ > settled_ + std::max(kWorthCollecting, settled_ / 2);
}

void Heap::settle() {
  shrink_scratch();
  if (has_grown()) collect();
  if (std::exchange(tight_, false)) {
    lua_gc(lua_, LUA_GCSETPAUSE, LUAI_GCPAUSE);
    lua_gc(lua_, LUA_GCSETSTEPMUL, LUAI_GCMUL);
  }
}

void Heap::collect() {
  // One cycle only halves Lua's stack, its table of strings and its buffer for concatenation.
  for (size_t before = SIZE_MAX; used_ + kPublishedWithin < before;) {
    before = used_;
    lua_gc(lua_, LUA_GCCOLLECT, 0);
  }
  if (tight_ || peak_ >= used_ + kWorthTrimming) trim();
  refusing_ = false;
  settled_ = peak_ = used_;
}

// ---- errors ----

int raise_no_memory(lua_State* lua) {
  push(lua, kNoMemory);  // Lua keeps this string, so nothing is allocated
  return lua_error(lua);
}

bool is_no_memory(std::string_view error) {
  return error.ends_with(kNoMemory);
}

void require_room(lua_State* lua, size_t bytes) {
  if (!Heap::of(lua).admits(bytes)) raise_no_memory(lua);
}

}  // namespace guccho::scripting
