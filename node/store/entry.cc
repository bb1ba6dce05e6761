// The byte layout of an entry.
#include "node/store/entry.h"

#include <algorithm>
#include <new>

#include "node/base/copy.h"
#include "node/store/stored_type.h"

namespace guccho::store {

std::string_view type_name(Type type) {
  return stored_type(type).name();
}

std::string_view encoding_name(Encoding encoding) {
  switch (encoding) {
    case Encoding::kInt:
      return "int";
    case Encoding::kEmbstr:
      return "embstr";
    case Encoding::kRaw:
      return "raw";
    case Encoding::kListpack:
      return "listpack";
    case Encoding::kListpackEx:
      return "listpackex";
    case Encoding::kHashtable:
      return "hashtable";
    case Encoding::kQuicklist:
      return "quicklist";
    case Encoding::kIntset:
      return "intset";
    case Encoding::kSkiplist:
      return "skiplist";
    case Encoding::kStream:
      return "stream";
  }
  return "unknown";
}

Encoding Entry::encoding() const {
  return stored_type(type()).encoding(*this);
}

std::optional<UnixMillis> Entry::expiry() const {
  if (!has_expiry()) return std::nullopt;
  return UnixMillis(Millis(expiry_millis()));
}

void Entry::set_expiry_in_place(UnixMillis when) {
  const int64_t millis = when.time_since_epoch().count();
  std::memcpy(bytes() + header_size(), &millis, sizeof(millis));
}

bool Entry::needs_wide(size_t key_size, size_t payload_size) {
  return key_size > 255 || payload_size > 255;
}

size_t Entry::allocation_size(size_t key_size, size_t payload_size, bool has_expiry) {
  return (needs_wide(key_size, payload_size) ? kWideHeader : kNarrowHeader) + (has_expiry ? kExpirySize : 0) +
         key_size + payload_size;
}

bool Entry::can_hold(size_t payload_size, bool with_expiry) const {
  return has_expiry() == with_expiry && wide() == needs_wide(key_size(), payload_size);
}

void Entry::set_payload_size(size_t size) {
  if (wide()) {
    store32(8, static_cast<uint32_t>(size));
  } else {
    bytes()[5] = static_cast<char>(size);
  }
}

Entry* Entry::format(void* memory, Type type, uint8_t repr, std::string_view key, size_t payload_size,
                     std::optional<UnixMillis> expiry) {
  auto* entry = new (memory) Entry;
  const bool wide = needs_wide(key.size(), payload_size);
  entry->store32(0, 0);
  const auto id = static_cast<uint32_t>(type);
  const uint32_t type_and_repr =
      id < kTypeMask ? id | (uint32_t{repr} << kReprShift) : kTypeMask | ((id - kTypeMask) << kReprShift);
  entry->set_kind(type_and_repr | (expiry ? kExpiryBit : 0) | (wide ? kWideBit : 0));
  if (wide) {
    entry->store32(4, static_cast<uint32_t>(key.size()));
  } else {
    entry->bytes()[4] = static_cast<char>(key.size());
  }
  entry->set_payload_size(payload_size);
  if (expiry) entry->set_expiry_in_place(*expiry);
  copy_bytes(key, entry->bytes() + entry->key_offset());
  return entry;
}

}  // namespace guccho::store
