// Loads and measures fragments.
#include "node/types/json/image.h"

#include "node/base/crc.h"
#include "node/types/json/document.h"
#include "node/types/json/matches.h"

namespace guccho::json {
namespace {

void give_value(rdb::ElementSink& sink, uint64_t path, Value value, Buffer& selector);

void give_elements(rdb::ElementSink& sink, uint64_t path, Kind kind, Children elements, Buffer& selector) {
  for (const Element element : elements) {
    selector.clear();
    print_selector(selector, kind, element);
    give_value(sink, crc64(path, selector.view()), element.value, selector);
  }
}

void give_value(rdb::ElementSink& sink, uint64_t path, Value value, Buffer& selector) {
  sink.give({{reinterpret_cast<const char*>(&path), sizeof path},
             value.is_container() ? name_of(value.kind()) : value.bytes()});
  if (value.is_container()) give_elements(sink, path, value.kind(), value.children(), selector);
}

Status load_addition(Document& document, const Fragment::Addition& addition) {
  Path path;
  if (Status parsed = path.parse(addition.path); !parsed) return parsed;
  Budget unlimited;
  Matches matches;
  matches.locate(path.query, document.root(), unlimited);
  if (matches.size() != 1 || matches.values()[0].kind() != addition.kind)
    return fail("a part of a JSON document does not continue the earlier parts");
  const Location location = matches.location(0);
  Buffer scratch;
  // Only a damaged file repeats a name. The last value wins.
  for (const Element added : addition.children()) {
    if (addition.kind != Kind::kObject) break;
    const Element earlier = document.root().at(location).member(added.name());
    if (earlier.value) document.splice({location, earlier.position, 1}, scratch);
  }
  document.splice({location, document.root().at(location).count(), 0, addition.elements}, scratch);
  return {};
}

}  // namespace

rdb::Sizes Image::sizes() const {
  rdb::Sizes sizes;
  for (const Fragment& fragment : fragments_) {
    sizes.memory += sizeof fragment + fragment.packed.capacity();
    sizes.least_stored += fragment.packed.size();
    sizes.longest_element = std::max(sizes.longest_element, fragment.text_bytes);
  }
  return sizes;
}

void Image::for_each_element(rdb::ElementSink& sink) const {
  Buffer selector;
  for (const Fragment& fragment : fragments_) {
    if (fragment.is_first()) give_value(sink, crc64(0, "$"), fragment.root(), selector);
    for (const Fragment::Addition& addition : fragment.additions())
      give_elements(sink, crc64(0, addition.path), addition.kind, addition.children(), selector);
  }
}

Result<store::Entry*> Image::load(const rdb::Destination& to) {
  Document document(to.keyspace, to.key, to.begun);
  for (const Fragment& fragment : fragments_) {
    if (fragment.is_first()) document.assign(fragment.root());
    for (const Fragment::Addition& addition : fragment.additions()) {
      if (Status loaded = load_addition(document, addition); !loaded) return std::unexpected(loaded.error());
    }
  }
  return document.entry();
}

// Each fragment is measured as a document of its own.
std::optional<uint64_t> Image::estimate_part(const rdb::Record& /*record*/) const {
  store::SlabAllocator slabs(store::SlabAllocator::Backing::kMalloc);
  uint64_t bytes = 0;
  for (const Fragment& fragment : fragments_) {
    Tree* tree = Tree::make(slabs, fragment.root());
    bytes += tree->bytes();
    tree->drain_all(slabs);
  }
  return bytes;
}

}  // namespace guccho::json
