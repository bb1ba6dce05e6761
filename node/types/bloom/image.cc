// Loads and measures the parts of a filter.
#include "node/types/bloom/image.h"

#include "node/rdb/record.h"
#include "node/types/bloom/editor.h"

namespace guccho::bloom {

rdb::Sizes Image::sizes() const {
  rdb::Sizes sizes{.memory = shape_.layers.size() * sizeof(LayerShape), .longest_element = kMaxSentChunk};
  for (const Page& page : pages_) sizes.add_bytes(page.bytes, sizeof page);
  for (const LayerShape& layer : shape_.layers)
    sizes.least_stored += is_last_ ? Bitmap::footprint_when_empty(layer.bytes()) : 0;
  return sizes;
}

void Image::for_each_element(rdb::ElementSink& sink) const {
  for (const Page& page : pages_) sink.give({std::to_string(page.offset), page.bytes});
  if (is_last_) sink.give({encode_header(shape_)});
}

Result<store::Entry*> Image::load(const rdb::Destination& to) {
  store::Entry* entry = to.begun != nullptr ? to.begun : Editor::create(to.keyspace, to.key, shape_);
  Editor editor(to.keyspace, to.key, *entry);
  editor.extend(shape_);
  for (const Page& page : pages_) editor.write(*filter_of(*entry).locate(page.offset), page.bytes);
  return entry;
}

std::optional<uint64_t> Image::estimate_part(const rdb::Record& record) const {
  using store::SlabAllocator;
  uint64_t bytes = 0;
  for (const Page& page : pages_) bytes += SlabAllocator::footprint(page.bytes.size());
  if (!is_last_) return bytes;
  for (const LayerShape& layer : shape_.layers) bytes += Bitmap::footprint_when_empty(layer.bytes());
  const size_t entry = store::Entry::allocation_size(record.key.size(), sizeof(store::External), !!record.expiry);
  return bytes + SlabAllocator::footprint(entry) + SlabAllocator::footprint(sizeof(Filter)) +
         SlabAllocator::footprint(shape_.layers.size() * sizeof(Layer));
}

}  // namespace guccho::bloom
