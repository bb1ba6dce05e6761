// Changes the filter at a key. Each change first tells a snapshot's walk and the undo journal what it replaces.
#pragma once

#include <string_view>

#include "node/store/keyspace.h"
#include "node/types/bloom/filter.h"

namespace guccho::bloom {

class Editor {
 public:
  enum class Outcome : uint8_t { kAdded, kPresent, kFull, kCannotGrow };

  // Makes an absent key. All its bits are zero.
  static store::Entry* create(store::Keyspace& keyspace, const store::KeyRef& key, const Shape& shape);

  Editor(store::Keyspace& keyspace, const store::KeyRef& key, const store::Entry& entry)
      : keyspace_(keyspace), key_(key), filter_(filter_of(entry)) {}

  Outcome add(std::string_view item);
  // The bytes must lie within one layer.
  void write(Place place, std::string_view bytes);
  // For a filter that is loaded in parts: `shape` continues the present one.
  void extend(const Shape& shape);

 private:
  void begin_change();
  void grow(const LayerShape& shape);
  void set_bits(ItemHash hash);
  void set_byte(Place place, uint8_t value);
  void write_within_page(Place place, std::string_view bytes);

  store::Keyspace& keyspace_;
  const store::KeyRef& key_;
  Filter& filter_;
  bool has_begun_ = false;
};

}  // namespace guccho::bloom
