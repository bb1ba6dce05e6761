// A value in a row or an expression: a number, a text, a list or null.
#pragma once

#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "node/search/schema/wire.h"

namespace guccho::search::aggregate {

class Value {
 public:
  // These numbers are part of the format of partial results. They also give the order of values of different kinds.
  enum class Kind : uint8_t { kNumber, kText, kList, kNull, kMissing };

  // A field that the document lacks. Replies omit it.
  Value() = default;
  // Zero and NaN lose their signs, so that equal numbers have equal bits on every processor.
  explicit Value(double number);
  explicit Value(std::string text) : kind_(Kind::kText), text_(std::move(text)) {}
  explicit Value(std::vector<Value> list);
  static Value null();
  static Value boolean(bool truth) { return Value(truth ? 1.0 : 0.0); }
  static Value count(size_t number) { return Value(static_cast<double>(number)); }

  bool is_number() const { return kind_ == Kind::kNumber; }
  bool is_text() const { return kind_ == Kind::kText; }
  bool is_list() const { return kind_ == Kind::kList; }
  bool is_missing() const { return kind_ == Kind::kMissing; }
  bool exists() const { return kind_ < Kind::kNull; }

  // Empty unless is_text().
  const std::string& text() const { return text_; }
  // The elements of a list, or else the value itself.
  std::span<const Value> elements() const;
  Value or_null() const { return exists() ? *this : null(); }

  bool is_true() const;
  // An empty text counts as 0.
  std::optional<double> to_number() const;
  // Empty for a list and for null.
  std::string to_text() const;
  size_t memory() const;

  // Appends bytes that compare as the values do. No such key is a prefix of another. Values that do not exist come
  // last in both directions.
  void append_sort_key(std::string& out, bool descending = false) const;

  void save(WireWriter& out) const;
  static std::optional<Value> load(WireReader& in, size_t depth = 0);

 private:
  struct List {
    std::vector<Value> elements;
    size_t memory = 0;
  };

  Kind kind_ = Kind::kMissing;
  double number_ = 0;
  std::string text_;
  std::shared_ptr<const List> list_;
};

size_t memory_of(std::span<const Value> values);
void save_values(std::span<const Value> values, WireWriter& out);
std::optional<std::vector<Value>> load_values(WireReader& in, uint64_t count, size_t depth = 0);

}  // namespace guccho::search::aggregate
