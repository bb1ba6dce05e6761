// mmap, munmap and madvise behind pages.h.
#include "node/base/pages.h"

#include <sys/mman.h>
#include <unistd.h>

#include <algorithm>
#include <cstdint>
#include <cstring>
#include <fstream>
#include <string>

// Linux 6.1; Debian 12's headers are older than its kernel.
#ifndef MADV_COLLAPSE
#define MADV_COLLAPSE 25
#endif

namespace guccho {

size_t system_page_size() {
  static const auto size = static_cast<size_t>(::sysconf(_SC_PAGESIZE));
  return size;
}

void* map_aligned(size_t size) {
  // Twice the size, then the ends that stick out go back.
  void* raw = ::mmap(nullptr, 2 * size, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
  if (raw == MAP_FAILED) return nullptr;
  const auto start = reinterpret_cast<uintptr_t>(raw);
  const uintptr_t aligned = (start + size - 1) & ~(size - 1);
  const uintptr_t end = aligned + size;
  if (aligned > start) ::munmap(raw, aligned - start);
  if (start + 2 * size > end) ::munmap(reinterpret_cast<void*>(end), start + 2 * size - end);
  // Where huge pages are the machine's default, the first touch would take 2 MiB.
  ::madvise(reinterpret_cast<void*>(aligned), size, MADV_NOHUGEPAGE);
  return reinterpret_cast<void*>(aligned);
}

void* map_pages(size_t size) {
  void* memory = ::mmap(nullptr, size, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS | MAP_POPULATE, -1, 0);
  return memory == MAP_FAILED ? nullptr : memory;
}

void* remap_pages(void* memory, size_t old_size, size_t new_size) {
#ifdef __SANITIZE_THREAD__
  // ThreadSanitizer does not follow mremap, and would take the next use of the old address for a race.
  void* copy = map_pages(new_size);
  if (copy == nullptr) return nullptr;
  std::memcpy(copy, memory, std::min(old_size, new_size));
  unmap(memory, old_size);
  return copy;
#else
  void* moved = ::mremap(memory, old_size, new_size, MREMAP_MAYMOVE);
  return moved == MAP_FAILED ? nullptr : moved;
#endif
}

void unmap(void* memory, size_t size) {
  ::munmap(memory, size);
}

void discard_pages(void* memory, size_t size) {
  // The kernel rounds a length up to its page size, 64 KiB on some arm64 machines, and would clear the neighbours too.
  const uintptr_t page = system_page_size();
  const uintptr_t begin = (reinterpret_cast<uintptr_t>(memory) + page - 1) & ~(page - 1);
  const uintptr_t end = (reinterpret_cast<uintptr_t>(memory) + size) & ~(page - 1);
  if (begin < end) ::madvise(reinterpret_cast<void*>(begin), end - begin, MADV_DONTNEED);
}

void release_pages(void* memory, size_t size) {
  // Else the system would fill the hole again, to have its huge page back.
  auto* huge = reinterpret_cast<void*>(reinterpret_cast<uintptr_t>(memory) & ~(kHugePage - 1));
  ::madvise(huge, std::max(size, kHugePage), MADV_NOHUGEPAGE);
  // This splits a huge page at once. After only a discard, the hole would leave the resident size but still count
  // against the container's limit, and the kernel may end the process before it splits the page by itself.
  ::madvise(memory, size, MADV_COLD);
  discard_pages(memory, size);
}

void allow_huge_page(void* memory) {
  ::madvise(memory, kHugePage, MADV_HUGEPAGE);
}

bool may_have_huge_pages() {
  std::ifstream file("/sys/kernel/mm/transparent_hugepage/enabled");
  std::string line;
  return std::getline(file, line) && line.find("[never]") == std::string::npos;
}

bool make_huge_page(void* memory) {
  return ::madvise(memory, kHugePage, MADV_COLLAPSE) == 0;
}

}  // namespace guccho
