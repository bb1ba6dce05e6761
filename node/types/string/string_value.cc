// Reading and changing strings in their four representations.
#include "node/types/string/string_value.h"

#include <algorithm>
#include <cassert>
#include <cstring>

#include "node/base/copy.h"

namespace guccho::store {

namespace {

using Repr = Entry::StringRepr;

// An external string that grows gets a quarter more room, up to this much.
constexpr size_t kMaxSlack = size_t{1} << 20;

Repr repr_of(const Entry& entry) {
  return static_cast<Repr>(entry.repr());
}

// Gives back the memory that an external string took for a write that was undone.
void restore_capacity(Keyspace& keyspace, Slot slot, Entry& entry, uint32_t capacity) {
  const External grown = entry.external();
  if (grown.capacity <= capacity) return;
  const Keyspace::Charge charge(keyspace, slot);
  entry.set_external({keyspace.allocator().reallocate(grown.data, grown.capacity, capacity), grown.size, capacity});
}

}  // namespace

std::string_view string_bytes(const Entry& entry, IntText& scratch) {
  switch (repr_of(entry)) {
    case Repr::kInt:
      return print_integer(unpack_integer(entry.payload()), scratch);
    case Repr::kEmbstr:
    case Repr::kRawInline:
      return entry.payload();
    case Repr::kRawExternal:
      break;
  }
  const External external = entry.external();
  return {static_cast<const char*>(external.data), external.size};
}

std::optional<int64_t> string_integer(const Entry& entry) {
  if (repr_of(entry) == Repr::kInt) return unpack_integer(entry.payload());
  IntText scratch;
  return parse_integer(string_bytes(entry, scratch));
}

size_t string_size(const Entry& entry) {
  IntText scratch;
  return string_bytes(entry, scratch).size();
}

void StringValue::assign(int64_t number) {
  const size_t size = packed_integer_size(number);
  keyspace_.before_change(key_);
  Keyspace::Charge charge(keyspace_, key_.slot);
  if (!entry_) {
    entry_ = keyspace_.create(key_, Type::kString, uint8_t(Repr::kInt), size);
  } else if (repr_of(*entry_) == Repr::kRawExternal) {
    const External external = entry_->external();
    keyspace_.allocator().free(external.data, external.capacity);
    entry_ = keyspace_.resize_payload(key_, entry_, uint8_t(Repr::kInt), size);
  } else {
    entry_ = keyspace_.resize_payload(key_, entry_, uint8_t(Repr::kInt), size);
  }
  pack_integer(number, entry_->payload_data(), size);
}

void StringValue::assign(std::string_view bytes) {
  entry_ = keyspace_.set_string(key_, bytes, Ttl::keep());
}

void StringValue::assign_text(std::string_view bytes) {
  copy_bytes(bytes, overwrite(bytes.size()).data());
}

std::span<char> StringValue::overwrite(size_t size) {
  keyspace_.before_change(key_);
  Keyspace::Charge charge(keyspace_, key_.slot);
  before_write({0, this->size()});
  return reshape(size, 0);
}

void StringValue::reserve(size_t size) {
  assert(!entry_);
  keyspace_.before_change(key_);
  Keyspace::Charge charge(keyspace_, key_.slot);
  void* data = keyspace_.allocator().allocate(size);
  entry_ = keyspace_.create(key_, Type::kString, uint8_t(Repr::kRawExternal), sizeof(External));
  entry_->set_external({data, 0, static_cast<uint32_t>(SlabAllocator::usable(size))});
}

// Makes the value plain text of `size` bytes, zero-padded or cut: inline while short, external from then on. The caller
// fills the bytes from `filled_from` on.
std::span<char> StringValue::reshape(size_t size, size_t filled_from) {
  const auto pad = [end = std::min(size, filled_from)](char* data, size_t from) {
    if (from < end) std::memset(data + from, 0, end - from);
  };
  SlabAllocator& alloc = keyspace_.allocator();
  if (entry_ && repr_of(*entry_) == Repr::kRawExternal) {
    External external = entry_->external();
    if (size > external.capacity) {
      const size_t capacity = std::min<size_t>(size + std::min(size / 4, kMaxSlack), UINT32_MAX);
      external.data = alloc.reallocate(external.data, external.capacity, capacity);
      external.capacity = static_cast<uint32_t>(capacity);
    }
    char* data = static_cast<char*>(external.data);
    pad(data, external.size);
    external.size = static_cast<uint32_t>(size);
    entry_->set_external(external);
    return {data, size};
  }
  IntText scratch;
  const std::string_view old = entry_ ? string_bytes(*entry_, scratch) : std::string_view();
  const size_t kept = std::min(old.size(), size);
  if (size > Entry::kMaxInlineString) {
    char* data = static_cast<char*>(alloc.allocate(size));
    std::copy_n(old.data(), kept, data);
    pad(data, kept);
    const External external{data, static_cast<uint32_t>(size), static_cast<uint32_t>(SlabAllocator::usable(size))};
    entry_ = entry_ ? keyspace_.resize_payload(key_, entry_, uint8_t(Repr::kRawExternal), sizeof(External))
                    : keyspace_.create(key_, Type::kString, uint8_t(Repr::kRawExternal), sizeof(External));
    entry_->set_external(external);
    return {data, size};
  }
  const bool integer = entry_ && repr_of(*entry_) == Repr::kInt;
  entry_ = entry_ ? keyspace_.resize_payload(key_, entry_, uint8_t(Repr::kRawInline), size)
                  : keyspace_.create(key_, Type::kString, uint8_t(Repr::kRawInline), size);
  char* data = entry_->payload_data();
  if (integer) std::copy_n(old.data(), kept, data);  // `old` is in scratch
  pad(data, kept);
  return {data, size};
}

size_t StringValue::append(std::string_view tail) {
  if (!entry_) {
    assign(tail);
    return tail.size();
  }
  if (tail.empty()) writable(0, {});  // plain text from now on, as after any append
  return set_range(size(), tail);
}

size_t StringValue::set_range(size_t offset, std::string_view bytes) {
  const size_t old_size = size();
  if (bytes.empty()) return old_size;
  const Range range{offset, bytes.size()};
  const std::span<char> text = writable(offset + bytes.size(), {&range, 1}, offset);
  copy_bytes(bytes, text.data() + offset);
  return text.size();
}

void StringValue::restore(size_t size, size_t offset, std::string_view bytes) {
  keyspace_.before_change(key_);
  before_write({offset, bytes.size()});
  if (size < this->size()) before_write({size, this->size() - size});  // A snapshot may still need the end.
  Keyspace::Charge charge(keyspace_, key_.slot);
  copy_bytes(bytes, reshape(size).data() + offset);
}

void StringValue::before_write(Range range) {
  if (Journal* journal = Journal::of_elements(range.length)) {
    IntText scratch;
    const std::string_view all = string_bytes(*entry_, scratch);
    const size_t offset = std::min(range.offset, all.size());
    journal->add([size = all.size(), capacity = entry_->external().capacity, offset,
                  old = journal->copy(all.substr(offset, range.length))](Keyspace& keyspace, const KeyRef& key) {
      StringValue value(keyspace, key, keyspace.find(key));
      value.restore(size, offset, old);
      restore_capacity(keyspace, key.slot, *value.entry_, capacity);
    });
  }
  if (!entry_ || repr_of(*entry_) != Repr::kRawExternal || !SlabAllocator::is_mapped(entry_->external().capacity)) return;
  keyspace_.before_bytes_change(entry_->external().data, range.offset, range.length);
}

std::span<char> StringValue::writable(size_t min_size) {
  const Range whole{0, size()};
  return writable(min_size, {&whole, 1});
}

std::span<char> StringValue::writable(size_t min_size, std::span<const Range> ranges) {
  return writable(min_size, ranges, SIZE_MAX);
}

std::span<char> StringValue::writable(size_t min_size, std::span<const Range> ranges, size_t filled_from) {
  keyspace_.before_change(key_);
  if (ranges.empty() && min_size > size()) before_write({size(), 0});
  for (const Range& range : ranges) before_write(range);
  Keyspace::Charge charge(keyspace_, key_.slot);
  return reshape(std::max(size(), min_size), filled_from);
}

}  // namespace guccho::store
