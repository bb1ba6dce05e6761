// Bloom filters and suggestions. Each accepted value must be usable, and must survive a DUMP unchanged.
#include "node/types/bloom/codec.h"
#include "node/types/bloom/editor.h"
#include "node/types/suggestions/changes.h"
#include "node/types/suggestions/codec.h"
#include "node/types/suggestions/completion.h"
#include "node/types/suggestions/dictionary.h"
#include "tests/fuzz/scratch_key.h"

namespace guccho::fuzz {
namespace {

void use_filter(const ScratchKey& scratch) {
  constexpr uint64_t kMaxDumpedBytes = 1 << 20;
  const bloom::Filter& filter = bloom::filter_of(scratch.entry());
  std::vector<std::string_view> taken;
  for (const std::string_view item : {"", "one", "a longer item"}) {
    if (bloom::Editor(ScratchKey::keyspace(), scratch.key, scratch.entry()).add(item) == bloom::Editor::Outcome::kAdded)
      taken.push_back(item);
  }
  if (filter.bitmap_bytes() <= kMaxDumpedBytes) scratch.require_same_after_dump();
  const bloom::Filter& loaded = bloom::filter_of(scratch.entry());
  for (const std::string_view item : taken) require(loaded.contains(bloom::ItemHash::of(item, loaded.rules())));
}

std::vector<bloom::Shape> sample_shapes() {
  bloom::Shape grown = *bloom::plan_filter({.capacity = 2, .error_rate = 0.1, .expansion = 2});
  grown.rules.flags = 0;
  grown.layers[0].items = 2;
  grown.layers.push_back(*bloom::plan_next_layer(grown.rules, grown.layers[0], grown.bytes()));
  return {grown, *bloom::plan_filter({.capacity = 50000, .error_rate = 0.01, .is_fixed = true})};
}

}  // namespace

// The input is the size of a header in one byte, the header, an offset in two bytes, and a chunk.
bool bloom_chunks(std::string_view input) {
  constexpr uint64_t kMaxBytes = 64 << 20;  // larger filters only slow the search down
  rdb::Input in(input);
  const std::string_view header = in.take(in.u8());
  const Result<bloom::Shape> shape = bloom::decode_header(header);
  if (!shape) return false;
  require(bloom::encode_header(*shape) == header);
  if (shape->bytes() > kMaxBytes) return true;
  const ScratchKey scratch;
  const bloom::Filter& filter = bloom::filter_of(*bloom::Editor::create(ScratchKey::keyspace(), scratch.key, *shape));
  if (const std::optional<bloom::Place> place = filter.locate(in.little_endian(2))) {
    const uint64_t room = filter.layers()[place->layer].bitmap.size() - place->offset;
    bloom::Editor(ScratchKey::keyspace(), scratch.key, scratch.entry())
        .write(*place, input.substr(in.position(), room));
  }
  use_filter(scratch);
  return true;
}

std::vector<std::string> bloom_chunks_seeds() {
  std::vector<std::string> seeds;
  for (const bloom::Shape& shape : sample_shapes()) {
    const std::string header = bloom::encode_header(shape);
    seeds.push_back(static_cast<char>(header.size()) + header + "\xfc\x0f" + "two pages");
  }
  return seeds;
}

bool bloom_value(std::string_view input) {
  const ScratchKey scratch;
  if (!scratch.load_fields(bloom::kModuleType, input)) return false;
  use_filter(scratch);
  return true;
}

std::vector<std::string> bloom_value_seeds() {
  std::vector<std::string> seeds;
  for (const bloom::Shape& shape : sample_shapes()) {
    const ScratchKey scratch;
    store::Entry* entry = bloom::Editor::create(ScratchKey::keyspace(), scratch.key, shape);
    bloom::Editor(ScratchKey::keyspace(), scratch.key, *entry).write({}, "bits");
    seeds.push_back(scratch.fields());
  }
  return seeds;
}

bool suggestions_value(std::string_view input) {
  const ScratchKey scratch;
  if (!scratch.load_fields(suggestions::kModuleType, input)) return false;
  scratch.require_same_after_dump();
  const suggestions::Dictionary& dictionary = suggestions::dictionary_of(scratch.entry());
  const auto all = suggestions::complete(dictionary.tree(), "", suggestions::Tolerance::kNone, SIZE_MAX);
  require(all.size() == dictionary.elements());
  const std::string_view text = all.back().suggestion->text();
  if (text.size() > suggestions::kMaxPrefixBytes) return true;
  const auto found = suggestions::complete(dictionary.tree(), text, suggestions::Tolerance::kOneEdit, SIZE_MAX);
  require(std::ranges::count(found, all.back().suggestion, &suggestions::Completion::suggestion) == 1);
  return true;
}

std::vector<std::string> suggestions_value_seeds() {
  const ScratchKey scratch;
  store::Entry* entry = nullptr;
  for (const std::string_view text : {"Straße", "strasse", "文件系统", "a\xff"})
    entry = suggestions::put(ScratchKey::keyspace(), scratch.key, entry, text, 1.5F, text.substr(2));
  return {scratch.fields()};
}

}  // namespace guccho::fuzz
