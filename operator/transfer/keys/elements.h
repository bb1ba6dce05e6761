// The elements of a value, whatever form its server gave it in RDB.
#pragma once

#include <span>
#include <string_view>

#include "node/rdb/record.h"

namespace guccho::transfer {

enum class KeyType : uint8_t { kString, kList, kSet, kSortedSet, kHash, kStream };
KeyType type_of(const rdb::Value& value);

class ElementSink {
 public:
  virtual ~ElementSink() = default;
  // The words that a command would take for one element: a string's next bytes; an item or a member; a score and a
  // member; a field and its value; a stream entry's ID, fields and values. `expiry` is a hash field's; 0: none.
  virtual void element(std::span<const std::string_view> words, int64_t expiry) = 0;
};

void for_each_element(const rdb::Value& value, ElementSink& sink);
void for_each_entry(const store::StreamImage::Block& block, ElementSink& sink);
std::string text_of(const store::StreamId& id);

// Adds the numbers and the groups of a stream's next part to those of its earlier parts.
void add_numbers_and_groups(store::StreamImage& whole, store::StreamImage&& part);
// RESTORE's payload.
std::string payload_of(const store::StreamImage& stream);

}  // namespace guccho::transfer
