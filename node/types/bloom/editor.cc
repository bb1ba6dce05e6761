// The changes of a filter, and the steps that undo them.
#include "node/types/bloom/editor.h"

#include <cstring>

#include "node/types/bloom/page_walk.h"

namespace guccho::bloom {

using store::Journal;
using store::KeyRef;
using store::Keyspace;

store::Entry* Editor::create(Keyspace& keyspace, const KeyRef& key, const Shape& shape) {
  keyspace.admit(store::Feature::kBloomOrSuggestions);
  keyspace.before_change(key);
  const Keyspace::Charge charge(keyspace, key.slot);
  store::Entry* entry = keyspace.create(key, store::Type::kBloom, 0, sizeof(store::External));
  Filter* filter = Filter::make(shape.rules, keyspace.allocator());
  for (const LayerShape& layer : shape.layers) filter->add_layer(layer, keyspace.allocator());
  entry->set_external(store::External::of(filter));
  return entry;
}

void Editor::begin_change() {
  if (!std::exchange(has_begun_, true)) keyspace_.before_change(key_);
}

Editor::Outcome Editor::add(std::string_view item) {
  const ItemHash hash = ItemHash::of(item, filter_.rules());
  if (filter_.contains(hash)) return Outcome::kPresent;
  if (const LayerShape& last = filter_.layers().back().shape; last.is_full()) {
    if (filter_.rules().has(Rules::kFixed)) return Outcome::kFull;
    const std::optional<LayerShape> next = plan_next_layer(filter_.rules(), last, filter_.bitmap_bytes());
    if (!next || filter_.layers().size() == kMaxLayers) return Outcome::kCannotGrow;
    grow(*next);
  }
  set_bits(hash);
  return Outcome::kAdded;
}

void Editor::grow(const LayerShape& shape) {
  begin_change();
  if (Journal* journal = Journal::of_elements()) {
    journal->add([](Keyspace& keyspace, const KeyRef& key) {
      keyspace.before_change(key);
      const Keyspace::Charge charge(keyspace, key.slot);
      filter_of(*keyspace.find(key)).drop_last_layer(keyspace.allocator());
    });
  }
  const Keyspace::Charge charge(keyspace_, key_.slot);
  filter_.add_layer(shape, keyspace_.allocator());
}

void Editor::set_bits(ItemHash hash) {
  begin_change();
  const auto index = static_cast<uint32_t>(filter_.layers().size() - 1);
  Layer& layer = filter_.layers()[index];
  const uint64_t used_bits = layer.shape.used_bits();
  if (Journal* journal = Journal::of_elements(layer.shape.hashes)) {
    char* old = journal->allocate(layer.shape.hashes);
    for (uint32_t i = 0; i < layer.shape.hashes; ++i)
      old[i] = static_cast<char>(layer.bitmap.byte(hash.bit(i, used_bits) / 8));
    journal->add([hash, index, old](Keyspace& keyspace, const KeyRef& key) {
      Editor editor(keyspace, key, *keyspace.find(key));
      editor.begin_change();
      LayerShape& shape = editor.filter_.layers()[index].shape;
      const Keyspace::Charge charge(keyspace, key.slot);
      for (uint32_t i = 0; i < shape.hashes; ++i) {
        const Place place{index, hash.bit(i, shape.used_bits()) / 8};
        editor.set_byte(place, static_cast<uint8_t>(old[i]));
        editor.filter_.free_page_if_blank(place, keyspace.allocator());
      }
      --shape.items;
    });
  }
  const Keyspace::Charge charge(keyspace_, key_.slot);
  for (uint32_t i = 0; i < layer.shape.hashes; ++i) {
    const uint64_t bit = hash.bit(i, used_bits);
    set_byte({index, bit / 8}, static_cast<uint8_t>(layer.bitmap.byte(bit / 8) | 1U << (bit % 8)));
  }
  ++layer.shape.items;
}

void Editor::set_byte(Place place, uint8_t value) {
  if (auto* walk = static_cast<PageWalk*>(filter_.walk())) [[unlikely]] {
    walk->before_byte_change(place);
    keyspace_.before_bytes_change(&filter_, 0, 0);
  }
  *filter_.writable(place, keyspace_.allocator()) = static_cast<char>(value);
}

void Editor::write(Place place, std::string_view bytes) {
  begin_change();
  while (!bytes.empty()) {
    const std::string_view piece = bytes.substr(0, kPageBytes - place.offset % kPageBytes);
    write_within_page(place, piece);
    place.offset += piece.size();
    bytes.remove_prefix(piece.size());
  }
}

void Editor::write_within_page(Place place, std::string_view bytes) {
  const std::string_view page = filter_.layers()[place.layer].bitmap.page(place.offset / kPageBytes);
  if (page.empty() && is_all_zero(bytes)) return;
  if (Journal* journal = Journal::of_elements(bytes.size())) {
    const std::string_view old = journal->copy(page.empty() ? std::string(bytes.size(), '\0')
                                                            : page.substr(place.offset % kPageBytes, bytes.size()));
    journal->add([place, old](Keyspace& keyspace, const KeyRef& key) {
      Editor editor(keyspace, key, *keyspace.find(key));
      editor.write(place, old);
      const Keyspace::Charge charge(keyspace, key.slot);
      editor.filter_.free_page_if_blank(place, keyspace.allocator());
    });
  }
  if (auto* walk = static_cast<PageWalk*>(filter_.walk())) {
    walk->before_page_change(place);
    keyspace_.before_bytes_change(&filter_, 0, 0);
  }
  const Keyspace::Charge charge(keyspace_, key_.slot);
  std::memcpy(filter_.writable(place, keyspace_.allocator()), bytes.data(), bytes.size());
}

void Editor::extend(const Shape& shape) {
  begin_change();
  for (size_t i = 0; i < shape.layers.size(); ++i) {
    if (i == filter_.layers().size()) grow(shape.layers[i]);
    filter_.layers()[i].shape.items = shape.layers[i].items;
  }
}

}  // namespace guccho::bloom
