// What an RDB holds: keys with their values, in the forms in which they come. Strings in packed forms were checked.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <variant>

#include "node/base/time.h"
#include "node/rdb/image.h"

namespace guccho::rdb {

// A whole string needs no image. An image is never null.
using Value = std::variant<std::string, std::unique_ptr<Image>>;

struct Record {
  std::string key;
  std::optional<UnixMillis> expiry;
  std::optional<uint64_t> idle_seconds;
  std::optional<uint8_t> frequency;
  Value value;
  // A big value may come in parts: records in a row with the same key and the same form of value. Only the last one may
  // be empty, and only the last one has the expiry, the idle time and the frequency.
  bool first = true;
  bool last = true;
  // In the first part: about how many elements the whole value has. 0: that is not known.
  size_t elements = 0;

  // Null for a whole string.
  Image* image() const { return value.index() == 0 ? nullptr : std::get<1>(value).get(); }
  // Linear in the value's elements.
  Sizes sizes() const { return value.index() == 0 ? Sizes().add_element(std::get<0>(value)) : image()->sizes(); }
  uint64_t most_stored() const { return value.index() == 0 ? std::get<0>(value).size() : image()->most_stored(); }
};

// About the bytes that the record takes in memory. Linear in its elements.
inline size_t memory_of(const Record& record) {
  return sizeof record + record.key.size() + record.sizes().memory;
}

}  // namespace guccho::rdb
