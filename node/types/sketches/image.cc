// Loads and measures the parts of a sketch.
#include "node/types/sketches/image.h"

#include "node/rdb/record.h"

namespace guccho::sketches {

rdb::Sizes Image::sizes() const {
  rdb::Sizes sizes{.longest_element = kMaxSentChunk};
  for (const Page& page : content_.pages) sizes.add_bytes(page.bytes, sizeof page);
  if (!content_.tail) return sizes;
  sizes.memory += content_.tail->size();
  sizes.longest_element = std::max(sizes.longest_element, content_.tail->size());
  sizes.least_stored += Sketch::bytes_without_pages(format_.array_size(content_.head));
  return sizes;
}

void Image::for_each_element(rdb::ElementSink& sink) const {
  for (const Page& page : content_.pages) sink.give({std::to_string(page.offset), page.bytes});
  if (content_.tail) sink.give({format_.compared_text(content_.head, *content_.tail)});
}

Result<store::Entry*> Image::load(const rdb::Destination& to) {
  store::Entry* entry = to.begun != nullptr ? to.begun : format_.create(to.keyspace, to.key, content_.head);
  Editor editor(to.keyspace, to.key, *entry);
  for (const Page& page : content_.pages) editor.write(page.offset, page.bytes);
  if (content_.tail) format_.load_tail(editor, *content_.tail);
  return entry;
}

std::optional<uint64_t> Image::estimate_part(const rdb::Record& record) const {
  using store::SlabAllocator;
  uint64_t bytes = 0;
  for (const Page& page : content_.pages) bytes += SlabAllocator::footprint(page.bytes.size());
  if (!content_.tail) return bytes;
  const size_t entry = store::Entry::allocation_size(record.key.size(), sizeof(store::External), !!record.expiry);
  return bytes + SlabAllocator::footprint(entry) + Sketch::bytes_without_pages(format_.array_size(content_.head)) +
         content_.tail->size();
}

}  // namespace guccho::sketches
