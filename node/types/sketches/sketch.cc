// Allocates, moves and frees pages.
#include "node/types/sketches/sketch.h"

namespace guccho::sketches {
namespace {

// An empty array has a page table too, so the table always exists.
size_t page_table_bytes(uint64_t size) {
  return std::max<uint64_t>(pages_for(size), 1) * sizeof(char*);
}

}  // namespace

using store::SlabAllocator;

Sketch* Sketch::make(const Head& head, SlabAllocator& alloc) {
  auto* sketch = new (alloc.allocate(sizeof(Sketch))) Sketch(head);
  sketch->pages_ = static_cast<char**>(alloc.allocate(page_table_bytes(0)));
  return sketch;
}

size_t Sketch::bytes_without_pages(uint64_t size) {
  return SlabAllocator::footprint(sizeof(Sketch)) + SlabAllocator::footprint(page_table_bytes(size));
}

void Sketch::read(uint64_t offset, uint64_t length, void* out) const {
  for (uint64_t done = 0; done < length;) {
    const uint64_t within = (offset + done) % kPageBytes;
    const uint64_t piece = std::min(length - done, kPageBytes - within);
    const char* bytes = pages_[(offset + done) / kPageBytes];
    char* to = static_cast<char*>(out) + done;
    bytes != nullptr ? std::memcpy(to, bytes + within, piece) : std::memset(to, 0, piece);
    done += piece;
  }
}

std::string Sketch::read(uint64_t offset, uint64_t length) const {
  std::string bytes(length, '\0');
  read(offset, length, bytes.data());
  return bytes;
}

char* Sketch::writable_page(uint64_t index, SlabAllocator& alloc) {
  if (pages_[index] != nullptr) return pages_[index];
  const size_t length = size_of_page(size_, index);
  pages_[index] = static_cast<char*>(std::memset(alloc.allocate(length), 0, length));
  written_bytes_ += length;
  page_footprints_ += SlabAllocator::footprint(length);
  return pages_[index];
}

void Sketch::drop_page(uint64_t index, SlabAllocator& alloc) {
  if (pages_[index] == nullptr) return;
  const size_t length = size_of_page(size_, index);
  alloc.free(std::exchange(pages_[index], nullptr), length);
  written_bytes_ -= length;
  page_footprints_ -= SlabAllocator::footprint(length);
}

void Sketch::resize(uint64_t size, SlabAllocator& alloc) {
  // The page that holds the nearer end changes its length, so it is allocated anew.
  const uint64_t common = std::min(size, size_);
  const uint64_t edge = common / kPageBytes;
  std::array<char, kPageBytes> edge_bytes;
  const size_t kept = common % kPageBytes != 0 ? page(edge).copy(edge_bytes.data(), common % kPageBytes) : 0;
  for (uint64_t index = edge; index < pages_for(size_); ++index) drop_page(index, alloc);
  if (page_table_bytes(size) != page_table_bytes(size_)) {
    pages_ = static_cast<char**>(
        alloc.reallocate(static_cast<void*>(pages_), page_table_bytes(size_), page_table_bytes(size)));
  }
  size_ = size;
  std::fill(pages_ + edge, pages_ + pages_for(size), nullptr);
  if (kept != 0) std::memcpy(writable_page(edge, alloc), edge_bytes.data(), kept);
}

// With this unit, the snapshot walks each sketch of more than 256 KiB, even if few of its pages exist.
size_t Sketch::elements() const {
  constexpr uint64_t kBytesPerElement = 256;
  return 1 + size_ / kBytesPerElement;
}

store::Structure* Sketch::copy(SlabAllocator& alloc) const {
  Sketch* made = make(head_, alloc);
  made->resize(size_, alloc);
  for (uint64_t index = 0; index < pages_for(size_); ++index) {
    if (pages_[index] != nullptr) page(index).copy(made->writable_page(index, alloc), kPageBytes);
  }
  return made;
}

bool Sketch::drain(size_t& budget, SlabAllocator& alloc) {
  for (; drained_pages_ < pages_for(size_); ++drained_pages_) {
    if (pages_[drained_pages_] == nullptr) continue;
    if (budget == 0) return true;
    drop_page(drained_pages_, alloc);
    store::spend(budget, store::free_cost(size_of_page(size_, drained_pages_)));
  }
  alloc.free(static_cast<void*>(pages_), page_table_bytes(size_));
  store::spend(budget, store::free_cost(page_table_bytes(size_)));
  this->~Sketch();
  alloc.free(this, sizeof(Sketch));
  return false;
}

void Sketch::defragment(const Move& move, SlabAllocator& /*alloc*/) {
  pages_ = static_cast<char**>(move(static_cast<void*>(pages_), page_table_bytes(size_)));
  for (uint64_t index = 0; index < pages_for(size_); ++index) {
    if (pages_[index] != nullptr) pages_[index] = static_cast<char*>(move(pages_[index], size_of_page(size_, index)));
  }
}

}  // namespace guccho::sketches
