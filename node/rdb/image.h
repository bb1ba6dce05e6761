// An image is a value, or a part of a big value, as it was read from RDB. It has passed the checks of its type.
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <span>
#include <string_view>

#include "node/base/result.h"
#include "node/store/entry.h"
#include "node/store/feature_gate.h"
#include "node/store/key.h"
#include "node/store/stored_type.h"

namespace guccho::rdb {

struct Record;

class ElementSink {
 public:
  virtual ~ElementSink() = default;
  // The words that a command would take for one element: a string's next bytes; an item or a member; a score and a
  // member; a field and its value; a stream entry's ID, fields and values. `expiry` is a hash field's; 0: none.
  virtual void element(std::span<const std::string_view> words, int64_t expiry) = 0;
  void give(std::initializer_list<std::string_view> words, int64_t expiry = 0) { element(words, expiry); }
};

struct Sizes {
  size_t memory = 0;           // of the image
  size_t least_stored = 0;     // in a keyspace
  size_t longest_element = 0;  // or about that

  // `holder` is the size of the object that holds the bytes.
  Sizes& add_bytes(std::string_view bytes, size_t holder = sizeof(std::string)) {
    memory += bytes.size() + holder;
    // A short string may be a number, which is stored in fewer bytes.
    least_stored += bytes.size() > sizeof(store::IntText) ? bytes.size() : 1;
    return *this;
  }
  Sizes& add_element(std::string_view bytes, size_t holder = sizeof(std::string)) {
    longest_element = std::max(longest_element, bytes.size());
    return add_bytes(bytes, holder);
  }
};

// The most that a table takes for an element, beside the element's bytes.
inline constexpr uint64_t kStoredPerElement = 48;

struct Destination {
  store::Keyspace& keyspace;
  const store::KeyRef& key;
  store::Entry* begun;  // by earlier parts; null: the key is absent
  bool last;            // no part follows
  size_t elements = 0;  // see Record::elements
};

class Image {
 public:
  explicit Image(store::Type type) : type_(type) {}
  virtual ~Image() = default;

  store::Type type() const { return type_; }
  // The reader leaves the key of an empty collection out, as Redis does.
  virtual bool empty() const = 0;
  virtual Sizes sizes() const = 0;
  // The memory that load() takes for a whole value, at most about. RESTORE asks for that room. The default suits a type
  // whose values are about as large as their images.
  virtual uint64_t most_stored() const {
    const Sizes size = sizes();
    return size.least_stored + size.least_stored / 4 + 2 * (size.memory - std::min(size.memory, size.least_stored));
  }
  virtual void for_each_element(ElementSink& sink) const = 0;
  virtual std::optional<store::Feature> feature() const { return store::feature_of(type_); }
  // Makes the key, or adds this part to it. It may take the image's content.
  virtual Result<store::Entry*> load(const Destination& to) = 0;
  // Whether load() would fail because a field or a member comes twice. RESTORE asks before it changes the key.
  virtual bool has_duplicates() const { return false; }
  // The memory in a keyspace of a part that cannot be loaded without the other parts. Nullopt: the part can be.
  virtual std::optional<uint64_t> estimate_part(const Record& /*record*/) const { return std::nullopt; }

 private:
  const store::Type type_;
};

}  // namespace guccho::rdb
