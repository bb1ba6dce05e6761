// Loads and measures the parts of a series.
#include "node/types/series/image.h"

#include <fmt/core.h>

#include "node/types/series/editor.h"

namespace guccho::series {

rdb::Sizes Image::sizes() const {
  constexpr size_t kLongestSentChunk = size_t{96} << 10;
  rdb::Sizes sizes{.memory = saved_->head.bytes(), .longest_element = saved_->head.bytes() + kLongestSentChunk};
  for (const std::string& chunk : chunks_) sizes.add_bytes(chunk);
  return sizes;
}

// The elements leave out what differs between servers: hidden samples, and the links, which Redis omits in DUMP.
void Image::for_each_element(rdb::ElementSink& sink) const {
  const Settings& settings = saved_->head.settings;
  for_each_run([&](Run run) {
    for (const Sample& sample : part_between(run, settings.horizon(saved_->last_time), kLatestTime))
      sink.give({std::string_view(reinterpret_cast<const char*>(&sample), sizeof sample)});
  });
  if (!is_last_) return;
  // A node stores the directive's policy with a series at its first write, where Redis may leave the policy unset.
  const DuplicatePolicy policy = settings.policy == DuplicatePolicy::kUnset ? DuplicatePolicy::kBlock : settings.policy;
  sink.give({fmt::format("{} {} {} {} {} {}", settings.retention, settings.ignored_time, settings.ignored_difference,
                         settings.chunk_size, settings.is_compressed, std::to_underlying(policy))});
  for (const Label& label : saved_->head.labels) sink.give({label.name, label.value});
}

Result<store::Entry*> Image::load(const rdb::Destination& to) {
  store::Entry* entry = to.begun;
  if (entry == nullptr) {
    Head head = saved_->head;
    if (saved_->key != to.key.bytes) head.drop_links();
    entry = Editor::create(to.keyspace, to.key, head);
  }
  Editor editor(to.keyspace, to.key, *entry);
  for_each_run([&editor](Run run) { editor.append(run); });
  return entry;
}

}  // namespace guccho::series
