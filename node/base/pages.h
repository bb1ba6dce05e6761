// Memory in pages from the system, for allocators.
#pragma once

#include <cstddef>

namespace guccho {

// Of x86-64, and of arm64 with small pages of 4 KiB.
inline constexpr size_t kHugePage = size_t{2} << 20;

// 4 KiB, or up to 64 KiB on arm64.
size_t system_page_size();

// Zeroed memory of `size` bytes, aligned to `size`, which is a power of two and a multiple of 4 KiB; it consists of
// small pages, none resident before it is touched. nullptr when the system has none.
void* map_aligned(size_t size);
// The same for any multiple of the page size, aligned to a page and resident at once.
void* map_pages(size_t size);
// Gives memory of map_pages() another size, perhaps at another address. nullptr: it stays as it was.
void* remap_pages(void* memory, size_t old_size, size_t new_size);
void unmap(void* memory, size_t size);
// The contents are lost. Each page of the system that lies wholly inside goes back to it, until it is touched again.
void discard_pages(void* memory, size_t size);
// The same for a part of memory that allow_huge_page() may have named. It is then no longer made huge.
void release_pages(void* memory, size_t size);

// Whether the machine's owner lets programs ask for huge pages.
bool may_have_huge_pages();
// The kHugePage bytes at `memory`, from map_aligned(), may become one huge page.
void allow_huge_page(void* memory);
// Makes one huge page of the kHugePage bytes at `memory`, all of which become resident: random reads then need not walk
// the page tables. The contents stay, and other threads may use them meanwhile; one that writes may have to wait. Takes
// about a millisecond, several when memory is fragmented: not for a thread that answers clients. False when the system
// did not: the part is not allowed to be huge, the system has none to spare, the memory is no longer mapped, or Linux is
// older than 6.1, which makes the page later by itself.
bool make_huge_page(void* memory);

}  // namespace guccho
