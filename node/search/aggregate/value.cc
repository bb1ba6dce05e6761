// Converts values, and encodes them for sorting and for partial results.
#include "node/search/aggregate/value.h"

#include <fmt/core.h>

#include <cmath>

#include "node/search/aggregate/limits.h"
#include "node/search/schema/arguments.h"

namespace guccho::search::aggregate {
namespace {

void append_number_key(std::string& out, double number) {
  constexpr uint64_t kSign = uint64_t{1} << 63;
  const auto bits = std::bit_cast<uint64_t>(number);
  const uint64_t big_endian = std::byteswap((bits & kSign) != 0 ? ~bits : bits | kSign);
  out.append(reinterpret_cast<const char*>(&big_endian), sizeof big_endian);
}

// The bytes 0 0 end the text, and 0 1 stand for a zero byte in it.
void append_text_key(std::string& out, std::string_view text) {
  for (const char byte : text) {
    out.push_back(byte);
    if (byte == '\0') out.push_back('\1');
  }
  out.append(2, '\0');
}

}  // namespace

Value::Value(double number) : kind_(Kind::kNumber), number_(std::isnan(number) ? NAN : number + 0.0) {}

Value::Value(std::vector<Value> list) : kind_(Kind::kList) {
  const size_t bytes = memory_of(list);
  list_ = std::make_shared<const List>(List{std::move(list), bytes});
}

Value Value::null() {
  Value value;
  value.kind_ = Kind::kNull;
  return value;
}

std::span<const Value> Value::elements() const {
  if (is_list()) return list_->elements;
  return {this, 1};
}

bool Value::is_true() const {
  return is_list() ? !elements().empty() : number_ != 0 || !text_.empty();
}

std::optional<double> Value::to_number() const {
  if (is_number()) return number_;
  if (!is_text()) return std::nullopt;
  return text_.empty() ? 0 : to_real(text_);
}

std::string Value::to_text() const {
  if (!is_number()) return text_;
  if (number_ == std::trunc(number_) && std::abs(number_) < 0x1p63)
    return std::to_string(static_cast<int64_t>(number_));
  return fmt::format("{:.12g}", number_);
}

size_t Value::memory() const {
  return sizeof(Value) + (is_list() ? list_->memory : text_.size());
}

void Value::append_sort_key(std::string& out, bool descending) const {
  if (!exists()) {
    out.push_back('\xff');
    return;
  }
  const size_t start = out.size();
  out.push_back(static_cast<char>(1 + std::to_underlying(kind_)));
  if (is_number()) {
    append_number_key(out, number_);
  } else if (is_text()) {
    append_text_key(out, text_);
  } else {
    for (const Value& element : elements()) element.append_sort_key(out);
    out.push_back('\0');
  }
  if (!descending) return;
  for (char& byte : std::span(out).subspan(start)) byte = static_cast<char>(~byte);
}

void Value::save(WireWriter& out) const {
  out.integer(std::to_underlying(kind_));
  if (is_number()) {
    out.real(number_);
  } else if (is_text()) {
    out.text(text_);
  } else if (is_list()) {
    out.integer(elements().size());
    save_values(elements(), out);
  }
}

std::optional<Value> Value::load(WireReader& in, size_t depth) {
  // Each step of a pipeline nests lists by at most one level.
  if (depth > kMostSteps) return std::nullopt;
  switch (in.integer()) {
    case std::to_underlying(Kind::kNumber):
      return Value(in.real());
    case std::to_underlying(Kind::kText):
      return Value(std::string(in.text()));
    case std::to_underlying(Kind::kList):
      if (auto list = load_values(in, in.integer(), depth + 1)) return Value(std::move(*list));
      return std::nullopt;
    case std::to_underlying(Kind::kNull):
      return null();
    case std::to_underlying(Kind::kMissing):
      return Value();
    default:
      return std::nullopt;
  }
}

size_t memory_of(std::span<const Value> values) {
  size_t bytes = 0;
  for (const Value& value : values) bytes += value.memory();
  return bytes;
}

void save_values(std::span<const Value> values, WireWriter& out) {
  for (const Value& value : values) value.save(out);
}

std::optional<std::vector<Value>> load_values(WireReader& in, uint64_t count, size_t depth) {
  std::vector<Value> values;
  values.reserve(std::min<uint64_t>(count, kMostLoads));  // The count may be false.
  while (values.size() < count) {
    std::optional<Value> value = Value::load(in, depth);
    if (!value || in.failed()) return std::nullopt;
    values.push_back(std::move(*value));
  }
  return values;
}

}  // namespace guccho::search::aggregate
