// Strings in RDB.
#pragma once

#include "node/rdb/codec.h"

namespace guccho::rdb {

const Codec& string_codec();

// The memory of a string's key in a node, without the key's place in its slot's table.
uint64_t string_footprint(std::string_view key, std::string_view value, bool expires);

// The next bytes of a long string.
struct StringPart final : Image {
  StringPart(std::string next, uint64_t size) : Image(store::Type::kString), bytes(std::move(next)), whole_size(size) {}

  bool empty() const override { return false; }
  Sizes sizes() const override { return Sizes().add_bytes(bytes); }
  void for_each_element(ElementSink& sink) const override { sink.give({bytes}); }
  Result<store::Entry*> load(const Destination& to) override;
  std::optional<uint64_t> estimate_part(const Record& record) const override;

  const std::string bytes;
  const uint64_t whole_size;
};

}  // namespace guccho::rdb
