// The node's operator new and operator delete. They announce each allocation to the meter of the running command, and
// charge it to the reservation whose work runs on this thread. So no code has to estimate its own memory.
#include <malloc.h>

#include <cstdlib>
#include <new>

#include "node/base/memory_reservation.h"

namespace {

using guccho::MemoryReservation;

// With malloc's header.
size_t size_of_block(void* block) {
  return malloc_usable_size(block) + sizeof(size_t);
}

// A new block is not resident yet, so it may still be refused.
void* allocate_block(size_t bytes) {
  guccho::claim_growth(bytes);
  void* block = std::malloc(bytes);
  if (block == nullptr) throw std::bad_alloc();
  if (MemoryReservation* reservation = MemoryReservation::running()) [[unlikely]] {
    try {
      reservation->charge(size_of_block(block));
    } catch (const std::bad_alloc&) {
      std::free(block);
      throw;
    }
  }
  return block;
}

void* allocate_block_or_null(size_t bytes) noexcept {
  try {
    return allocate_block(bytes);
  } catch (const std::bad_alloc&) {
    return nullptr;
  }
}

void free_block(void* block) noexcept {
  if (MemoryReservation* reservation = MemoryReservation::running(); reservation != nullptr && block != nullptr)
      [[unlikely]]
    reservation->credit(size_of_block(block));
  std::free(block);
}

}  // namespace

// A sanitizer has its own version of each form, so all forms without an alignment are replaced.
void* operator new(size_t bytes) {
  return allocate_block(bytes);
}
void* operator new[](size_t bytes) {
  return allocate_block(bytes);
}
void* operator new(size_t bytes, const std::nothrow_t& /*tag*/) noexcept {
  return allocate_block_or_null(bytes);
}
void* operator new[](size_t bytes, const std::nothrow_t& /*tag*/) noexcept {
  return allocate_block_or_null(bytes);
}
void operator delete(void* block) noexcept {
  free_block(block);
}
void operator delete[](void* block) noexcept {
  free_block(block);
}
void operator delete(void* block, size_t /*bytes*/) noexcept {
  free_block(block);
}
void operator delete[](void* block, size_t /*bytes*/) noexcept {
  free_block(block);
}
void operator delete(void* block, const std::nothrow_t& /*tag*/) noexcept {
  free_block(block);
}
void operator delete[](void* block, const std::nothrow_t& /*tag*/) noexcept {
  free_block(block);
}
