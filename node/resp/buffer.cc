// How a buffer grows and shrinks.
#include "node/resp/buffer.h"

#include <algorithm>
#include <bit>
#include <new>

#include "node/base/growth.h"
#include "node/base/pages.h"

namespace guccho::resp {
namespace {

// A larger buffer grows by an eighth, so that its capacity stays near its content. realloc moves its pages without a
// copy.
constexpr size_t kMostDoubled = size_t{1} << 20;

size_t next_capacity(size_t capacity, size_t needed) {
  if (needed <= kMostDoubled) return std::max<size_t>(1024, std::bit_ceil(needed));
  return std::max(needed + 4096, capacity + capacity / 8);
}

}  // namespace

Buffer::Buffer(size_t capacity) {
  claim_growth(capacity);
  reallocate(capacity);
}

void Buffer::grow(size_t n) {
  // Moving the content pays when it frees a quarter of its length or more.
  if (begin_ > 0 && begin_ >= size() / 4) move_to_front();
  if (capacity_ - end_ >= n) return;
  const size_t capacity = next_capacity(capacity_, end_ + n);
  const size_t growth = capacity - capacity_;
  ask_growth_guard(this, n, growth);
  claim_growth(growth);
  reallocate(capacity);
}

void Buffer::fit() {
  if (empty()) return shrink(0);
  const size_t capacity = next_capacity(0, size());
  if (capacity > capacity_ / 2) return;
  move_to_front();
  reallocate(capacity);
}

void Buffer::pour_long(std::string_view bytes) {
  reserve(bytes.size());
  while (!bytes.empty()) {
    const std::string_view part = bytes.substr(0, kMostDoubled);
    append(part);
    discard_pages(const_cast<char*>(part.data()), part.size());
    bytes.remove_prefix(part.size());
  }
}

void Buffer::move_to_front() {
  std::memmove(data_, data_ + begin_, size());
  end_ -= std::exchange(begin_, 0);
}

void Buffer::reallocate(size_t capacity) {
  // Without content, realloc would copy for nothing.
  if (end_ == 0) shrink(0);
  char* moved = static_cast<char*>(std::realloc(data_, capacity));
  if (moved == nullptr) throw std::bad_alloc();
  data_ = moved;
  capacity_ = capacity;
}

}  // namespace guccho::resp
