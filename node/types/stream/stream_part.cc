// Measures, unpacks and joins the parts of a stream.
#include "node/types/stream/stream_part.h"

#include <fmt/format.h>

#include <deque>

#include "node/types/stream/stream_block.h"

namespace guccho::rdb {
namespace {

using store::StreamImage;

template <class Item>
void move_behind(std::vector<Item>& to, std::vector<Item>& from) {
  to.insert(to.end(), std::make_move_iterator(from.begin()), std::make_move_iterator(from.end()));
}

}  // namespace

Sizes StreamPart::sizes() const {
  Sizes sum;
  for (const auto& block : stream.blocks) sum.add_element(block.listpack, sizeof block);
  for (const auto& group : stream.groups) {
    sum.add_bytes(group.name, sizeof group + group.pending.size() * sizeof(StreamImage::Pending));
    for (const auto& consumer : group.consumers) {
      sum.add_bytes(consumer.name, sizeof consumer + consumer.pending.size() * sizeof(store::StreamId));
    }
  }
  return sum;
}

void StreamPart::for_each_element(ElementSink& sink) const {
  for (const StreamImage::Block& block : stream.blocks) for_each_entry(block.master, block.listpack, sink);
}

Result<store::Entry*> StreamPart::load(const Destination& to) {
  return store::extend_stream(to.keyspace, to.key, to.begun, std::move(stream));
}

std::optional<uint64_t> StreamPart::estimate_part(const Record& /*record*/) const {
  constexpr uint64_t kPerBlock = 48;
  constexpr uint64_t kPerPendingEntry = 80;
  constexpr uint64_t kPerName = 128;
  uint64_t bytes = 0;
  for (const auto& block : stream.blocks) bytes += store::SlabAllocator::footprint(block.listpack.size()) + kPerBlock;
  for (const auto& group : stream.groups)
    bytes += group.pending.size() * kPerPendingEntry + (1 + group.consumers.size()) * kPerName;
  return bytes;
}

std::string text_of(const store::StreamId& id) {
  return fmt::format("{}-{}", id.ms, id.seq);
}

void for_each_entry(const store::StreamId& master, std::string_view listpack, ElementSink& sink) {
  store::StreamBlockWalk walk(listpack, master);
  std::deque<store::IntText> numbers;
  std::vector<std::string_view> words;
  for (store::StreamEntry entry; walk.next(entry);) {
    if (entry.deleted) continue;
    const std::string id = text_of(entry.id);
    numbers.clear();
    words.assign({id});
    entry.for_each_field([&](const store::ListpackElement& field, const store::ListpackElement& value) {
      words.push_back(field.text(numbers.emplace_back()));
      words.push_back(value.text(numbers.emplace_back()));
    });
    sink.element(words, 0);
  }
}

void add_numbers_and_groups(StreamImage& whole, StreamImage&& part) {
  std::vector<StreamImage::Group> groups = std::move(whole.groups);
  for (StreamImage::Group& group : part.groups) {
    if (!group.continued) {
      groups.push_back(std::move(group));
      continue;
    }
    move_behind(groups.back().pending, group.pending);
    std::vector<StreamImage::Consumer>& consumers = groups.back().consumers;
    for (StreamImage::Consumer& consumer : group.consumers) {
      consumer.continued ? move_behind(consumers.back().pending, consumer.pending)
                         : consumers.push_back(std::move(consumer));
    }
  }
  if (part.has_numbers) whole = std::move(part);
  whole.blocks.clear();
  whole.groups = std::move(groups);
}

}  // namespace guccho::rdb
