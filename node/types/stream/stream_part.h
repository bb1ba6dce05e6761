// A stream, or a part of a big one, as it was read from RDB.
#pragma once

#include <string>

#include "node/rdb/image.h"
#include "node/types/stream/stream_image.h"

namespace guccho::rdb {

struct StreamPart final : Image {
  explicit StreamPart(store::StreamImage read) : Image(store::Type::kStream), stream(std::move(read)) {}

  // A stream without entries keeps its key.
  bool empty() const override { return false; }
  Sizes sizes() const override;
  void for_each_element(ElementSink& sink) const override;
  Result<store::Entry*> load(const Destination& to) override;
  std::optional<uint64_t> estimate_part(const Record& record) const override;

  store::StreamImage stream;
};

std::string text_of(const store::StreamId& id);
// Gives the sink each entry of a block that is not deleted.
void for_each_entry(const store::StreamId& master, std::string_view listpack, ElementSink& sink);
// Adds the numbers and the groups of a stream's next part to those of its earlier parts.
void add_numbers_and_groups(store::StreamImage& whole, store::StreamImage&& part);

}  // namespace guccho::rdb
