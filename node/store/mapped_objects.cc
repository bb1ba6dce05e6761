// Mapping, growing and pinning large objects.
#include "node/store/mapped_objects.h"

#include <algorithm>
#include <new>

#include "node/base/growth.h"
#include "node/base/pages.h"

namespace guccho::store {
namespace {

size_t mapped_length(size_t bytes) {
  return (bytes + system_page_size() - 1) / system_page_size() * system_page_size();
}

}  // namespace

void* MappedObjects::allocate(size_t bytes) {
  const size_t length = mapped_length(bytes);
  void* object = map_pages(length);
  if (object == nullptr) throw std::bad_alloc();
  arena_.add_mapping(object, length);
  note_growth(length);
  return object;
}

void MappedObjects::free(void* object, size_t bytes, Arena& from) {
  const size_t length = mapped_length(bytes);
  from.remove_mapping(object);
  Pin* pin = pin_of(object);
  if (pin == nullptr) return unmap(object, length);
  pin->freed_bytes = length;
  pinned_.add(length);
}

void* MappedObjects::reallocate(void* object, size_t old_bytes, size_t new_bytes, Arena& from) {
  const size_t old_length = mapped_length(old_bytes);
  const size_t length = mapped_length(new_bytes);
  from.remove_mapping(object);
  void* moved = remap_pages(object, old_length, length);
  if (moved == nullptr) throw std::bad_alloc();
  if (Pin* pin = pin_of(object)) pin->data = static_cast<char*>(moved);
  arena_.add_mapping(moved, length);
  note_growth(length - std::min(length, old_length));
  return moved;
}

void MappedObjects::unpin(Pin& pin) {
  std::erase(pins_, &pin);
  if (pin.freed_bytes == 0) return;
  unmap(pin.data, pin.freed_bytes);
  pinned_.subtract(pin.freed_bytes);
}

MappedObjects::Pin* MappedObjects::pin_of(const void* object) const {
  const auto pin = std::ranges::find_if(pins_, [object](const Pin* each) { return each->data == object; });
  return pin == pins_.end() ? nullptr : *pin;
}

}  // namespace guccho::store
