// Strings and numbers as Redis prints them.
#include "node/types/json/text.h"

#include <algorithm>
#include <charconv>
#include <cmath>

namespace guccho::json {
namespace {

constexpr size_t kLongestNumber = 32;
constexpr std::string_view kShortEscaped = "\"\\\b\f\n\r\t";
constexpr std::string_view kShortEscapes = "\"\\bfnrt";

constexpr auto kEscapedSizes = [] {
  std::array<uint8_t, 256> sizes{};
  for (size_t byte = 0; byte < sizes.size(); ++byte) sizes[byte] = byte < ' ' ? 6 : 1;
  for (const char escaped : kShortEscaped) sizes[static_cast<uint8_t>(escaped)] = 2;
  return sizes;
}();

size_t escaped_size(char byte) {
  return kEscapedSizes[static_cast<uint8_t>(byte)];
}

char* write_text(char* out, std::string_view text) {
  return std::copy(text.begin(), text.end(), out);
}

// The number is 0.DIGITS times ten to the power of `point`. Its text always has a point or an exponent.
char* write_digits(char* out, std::string_view digits, int point) {
  const auto size = static_cast<int>(digits.size());
  if (point > 16 || point < -4) {
    *out++ = digits.front();
    if (size > 1) out = write_text(write_text(out, "."), digits.substr(1));
    *out++ = 'e';
    return std::to_chars(out, out + 4, point - 1).ptr;
  }
  if (point <= 0) return write_text(std::fill_n(write_text(out, "0."), -point, '0'), digits);
  if (point >= size) return write_text(std::fill_n(write_text(out, digits), point - size, '0'), ".0");
  const auto whole = static_cast<size_t>(point);
  return write_text(write_text(write_text(out, digits.substr(0, whole)), "."), digits.substr(whole));
}

// Writes the fewest digits that parse to the same double.
char* write_real(char* out, Value value) {
  std::array<char, kLongestNumber> text{};
  if (value.tag() != kDouble) {
    if (value.field<int32_t>() < 0) *out++ = '-';
    char* end = std::to_chars(text.begin(), text.end(), std::abs(value.field<int32_t>())).ptr;
    return write_digits(out, {text.begin(), end}, static_cast<int>(end - text.begin()) - (value.tag() - kDecimal));
  }
  if (std::signbit(value.real())) *out++ = '-';
  char* end = std::to_chars(text.begin(), text.end(), std::abs(value.real()), std::chars_format::scientific).ptr;
  char* letter = std::find(text.begin(), end, 'e');
  int exponent = 0;
  std::from_chars(letter + (letter[1] == '+' ? 2 : 1), end, exponent);
  return write_digits(out, {text.begin(), std::remove(text.begin(), letter, '.')}, exponent + 1);
}

// For any scalar but a string.
char* write_short_scalar(char* out, Value value) {
  if (value.kind() == Kind::kReal) return write_real(out, value);
  if (value.tag() == kUint64) return std::to_chars(out, out + kLongestNumber, value.field<uint64_t>()).ptr;
  if (value.kind() == Kind::kInteger) return std::to_chars(out, out + kLongestNumber, *value.integer()).ptr;
  if (value.tag() == kNull) return write_text(out, "null");
  return write_text(out, value.boolean() ? "true" : "false");
}

// Each element counts with one comma or closing bracket.
int64_t elements_text_size(Children each, uint32_t count) {
  size_t size = 0;
  for (; count > 0; --count, ++each) {
    const Element element = *each;
    if (!element.packed_name().empty()) size += text_size(Value(element.begin)) + 1;
    size += text_size(element.value) + 1;
  }
  return static_cast<int64_t>(size);
}

int64_t brackets_size(uint32_t count) {
  return count == 0 ? 2 : 1;
}

}  // namespace

void print_string(Buffer& out, std::string_view text) {
  constexpr std::string_view kHexDigits = "0123456789abcdef";
  out.push_back('"');
  for (;;) {
    const char* special = std::ranges::find_if(text, [](char byte) { return escaped_size(byte) != 1; });
    out.append({text.begin(), special});
    if (special == text.end()) break;
    if (escaped_size(*special) == 2) {
      out.push_back('\\');
      out.push_back(kShortEscapes[kShortEscaped.find(*special)]);
    } else {
      out.append(*special < 16 ? "\\u000" : "\\u001");
      out.push_back(kHexDigits[static_cast<uint8_t>(*special) % 16]);
    }
    text = {special + 1, text.end()};
  }
  out.push_back('"');
}

void print_scalar(Buffer& out, Value value) {
  if (value.kind() == Kind::kString) return print_string(out, value.string());
  char* begin = out.reserve(kLongestNumber);
  out.commit(static_cast<size_t>(write_short_scalar(begin, value) - begin));
}

size_t text_size(Value value) {
  if (value.is_container())
    return static_cast<size_t>(brackets_size(value.count()) + elements_text_size(value.children(), value.count()));
  if (value.kind() == Kind::kString) {
    size_t size = 2;
    for (const char byte : value.string()) size += escaped_size(byte);
    return size;
  }
  std::array<char, kLongestNumber> text{};
  return static_cast<size_t>(write_short_scalar(text.data(), value) - text.data());
}

int64_t text_growth(Value container, const Splice& splice) {
  const uint32_t count = container.count();
  return elements_text_size({container.kind(), splice.added.bytes}, splice.added.count) -
         elements_text_size(container.children(splice.position), splice.removed) +
         brackets_size(count + splice.added.count - splice.removed) - brackets_size(count);
}

}  // namespace guccho::json
