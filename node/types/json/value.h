// A view of one packed JSON value. docs/internals/json.md has the format and the terms.
#pragma once

#include <array>
#include <cstdint>
#include <cstring>
#include <iterator>
#include <optional>
#include <span>
#include <string_view>

namespace guccho::json {

enum class Kind : uint8_t { kNull, kBoolean, kInteger, kReal, kString, kArray, kObject };

// A value's first byte. Each of the first three begins a range.
enum Tag : uint8_t {
  kShortString = 0x00,   // + the length
  kSmallInteger = 0x80,  // + the number
  kDecimal = 0xc0,       // + the number of decimal places; the digits follow as an int32
  kNull = 0xe0,
  kFalse,
  kTrue,
  kInt16,
  kInt32,
  kInt64,
  kUint64,
  kDouble,
  kChunkedArray,  // a pointer to a Container follows
  kChunkedObject,
  kShortArray,  // the size of the elements and their count follow, each in one byte
  kShortObject,
  kLongArray,  // likewise, each in four bytes
  kLongObject,
  kLongString,  // the length follows in four bytes
};
inline constexpr size_t kShortHeaderBytes = 3;
inline constexpr size_t kLongHeaderBytes = 9;

// A double holds each of these exactly, so a decimal's division gives the same double as the parsing of its text.
inline constexpr std::array kPowersOfTen = {1e0,  1e1,  1e2,  1e3,  1e4,  1e5,  1e6,  1e7,  1e8,  1e9,  1e10, 1e11,
                                            1e12, 1e13, 1e14, 1e15, 1e16, 1e17, 1e18, 1e19, 1e20, 1e21, 1e22};

class Children;
class Container;
struct Element;

// Packed elements in a row.
struct Run {
  std::string_view bytes = {};
  uint32_t count = 0;
};

// The positions of the elements that lead from a document's root to a value.
using Location = std::span<const uint32_t>;

// It is valid until its document changes.
class Value {
 public:
  // An absent value, which is not JSON's null.
  Value() = default;
  explicit Value(const char* packed) : packed_(packed) {}
  explicit operator bool() const { return packed_ != nullptr; }

  uint8_t tag() const { return static_cast<uint8_t>(*packed_); }
  Kind kind() const;
  bool is_number() const { return kind() == Kind::kInteger || kind() == Kind::kReal; }
  bool is_container() const { return tag() >= kChunkedArray && tag() <= kLongObject; }
  std::string_view bytes() const { return {packed_, packed_size()}; }
  template <class T>
  T field(size_t offset = 1) const {
    T value;
    std::memcpy(static_cast<void*>(&value), packed_ + offset, sizeof(T));
    return value;
  }

  bool boolean() const { return tag() == kTrue; }
  // Nullopt for a real number, and for an integer above INT64_MAX.
  std::optional<int64_t> integer() const;
  double real() const;
  // Holds any integer and any double without rounding.
  long double exact() const;
  std::string_view string() const {
    return tag() == kLongString ? std::string_view(packed_ + 5, field<uint32_t>())
                                : std::string_view(packed_ + 1, tag());
  }

  // Null unless the value is an array or an object whose elements lie in chunks.
  Container* chunked() const {
    return tag() == kChunkedArray || tag() == kChunkedObject ? static_cast<Container*>(field<void*>()) : nullptr;
  }

  // ---- for arrays and objects ----

  // The value must not be chunked.
  Run run() const {
    if (tag() >= kLongArray) return {{packed_ + kLongHeaderBytes, field<uint32_t>()}, field<uint32_t>(5)};
    return {{packed_ + kShortHeaderBytes, field<uint8_t>()}, field<uint8_t>(2)};
  }
  uint32_t count() const;
  Children children(uint32_t from = 0) const;
  Element child(uint32_t position) const;
  // The element's value is absent if the object has no such member.
  Element member(std::string_view name) const;
  Value at(Location location) const;

 private:
  size_t packed_size() const;

  const char* packed_ = nullptr;
};

// An array's item, or an object's member.
struct Element {
  const char* begin = nullptr;
  Value value = {};
  uint32_t position = 0;

  std::string_view name() const { return Value(begin).string(); }
  // Empty in an array.
  std::string_view packed_name() const { return {begin, value.bytes().begin()}; }
  std::string_view bytes() const { return {begin, value.bytes().end()}; }
};

// A range of elements, which is its own iterator.
class Children {
 public:
  Children(Kind kind, std::string_view elements, uint32_t position = 0)
      : at_(elements.begin()), end_(elements.end()), position_(position), has_names_(kind == Kind::kObject) {}
  // From the start of a chunk to the end of its container.
  Children(const Container& container, size_t chunk, uint32_t position);

  Children begin() const { return *this; }
  static std::default_sentinel_t end() { return {}; }
  bool operator==(std::default_sentinel_t /*end*/) const { return at_ == end_; }
  Element operator*() const { return {at_, Value(has_names_ ? Value(at_).bytes().end() : at_), position_}; }
  Children& operator++() {
    at_ = (**this).value.bytes().end();
    ++position_;
    if (at_ == end_ && container_ != nullptr) enter_next_chunk();
    return *this;
  }

  Children& skip_to(uint32_t position) {
    while (position_ < position) ++*this;
    return *this;
  }
  Element find(std::string_view name) const;
  // Where the next element begins, or the last one has ended.
  const char* address() const { return at_; }

 private:
  void enter_next_chunk();

  const char* at_;
  const char* end_;
  const Container* container_ = nullptr;
  size_t next_chunk_ = 0;
  uint32_t position_;
  bool has_names_;
};

inline Kind Value::kind() const {
  using enum Kind;
  static constexpr std::array kKinds = {Kind::kNull, kBoolean, kBoolean, kInteger, kInteger, kInteger, kInteger, kReal,
                                        kArray,      kObject,  kArray,   kObject,  kArray,   kObject,  kString};
  if (tag() < kSmallInteger) return kString;
  if (tag() >= Tag::kNull) return kKinds[tag() - Tag::kNull];
  return tag() < kDecimal ? kInteger : kReal;
}

inline size_t Value::packed_size() const {
  static constexpr std::array<uint8_t, 10> kFixedSizes = {1, 1, 1, 3, 5, 9, 9, 9, 9, 9};
  if (tag() < kSmallInteger) return size_t{1} + tag();
  if (tag() < kNull) return tag() < kDecimal ? 1 : 5;
  if (tag() < kShortArray) return kFixedSizes[tag() - kNull];
  if (tag() < kLongArray) return kShortHeaderBytes + field<uint8_t>();
  return (tag() == kLongString ? 5 : kLongHeaderBytes) + field<uint32_t>();
}

// The name that JSON.TYPE answers.
std::string_view name_of(Kind kind);
// A scalar has depth 0.
size_t depth_of(Value value);

}  // namespace guccho::json
