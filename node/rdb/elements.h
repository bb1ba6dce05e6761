// Helpers for codecs: the elements of a listpack, and the check that each name comes once.
#pragma once

#include <functional>
#include <string_view>
#include <vector>

#include "node/rdb/image.h"
#include "node/store/distinct_names.h"
#include "node/store/listpack.h"

namespace guccho::rdb {

template <class Elements, class Name = std::identity>
bool repeats_a_name(const Elements& elements, Name name = {}) {
  const auto name_at = [&](size_t index) { return std::string_view(std::invoke(name, elements[index])); };
  store::DistinctNames names(elements.size());
  for (size_t index = 0; index < elements.size(); ++index) {
    if (names.index_of(name_at(index), name_at) != index) return true;
  }
  return false;
}

// The names are the first of every `every` elements of a valid listpack.
inline bool has_distinct_names(std::string_view listpack, size_t every) {
  const store::Listpack pack(listpack);
  store::IntText text;
  store::IntText earlier_text;
  const auto name_at = [&](size_t at) { return pack.get(at).text(earlier_text); };
  store::DistinctNames names(pack.count() / every);
  for (size_t at = pack.first(); at != store::Listpack::kEnd; at = pack.skip(at, every)) {
    if (names.place_of(pack.get(at).text(text), at, name_at) != at) return false;
  }
  return true;
}

inline void give_each(std::string_view listpack, ElementSink& sink) {
  const store::Listpack pack(listpack);
  store::IntText scratch;
  for (size_t at = pack.first(); at != store::Listpack::kEnd; at = pack.next(at))
    sink.give({pack.get(at).text(scratch)});
}

// The image of a collection in one valid listpack.
class PackedImage : public Image {
 public:
  PackedImage(store::Type type, std::string listpack) : Image(type), listpack_(std::move(listpack)) {}

  bool empty() const final { return store::Listpack(listpack_).count() == 0; }
  Sizes sizes() const final { return Sizes().add_bytes(listpack_); }
  // A long listpack becomes a table.
  uint64_t most_stored() const final {
    return Image::most_stored() + store::Listpack(listpack_).count() * kStoredPerElement;
  }

 protected:
  template <class Take>
  void for_each_pair(const Take& take) const {
    const store::Listpack pack(listpack_);
    store::IntText first;
    store::IntText second;
    for (size_t at = pack.first(); at != store::Listpack::kEnd; at = pack.next(at)) {
      const std::string_view name = pack.get(at).text(first);
      at = pack.next(at);
      take(name, pack.get(at).text(second));
    }
  }

  const std::string listpack_;
};

// The image of a collection whose elements were read one by one.
template <store::Type kType, class Element>
class ListedImage : public Image {
 public:
  explicit ListedImage(std::vector<Element> elements) : Image(kType), elements_(std::move(elements)) {}

  bool empty() const final { return elements_.empty(); }
  const std::vector<Element>& elements() const { return elements_; }

 private:
  const std::vector<Element> elements_;
};

}  // namespace guccho::rdb
