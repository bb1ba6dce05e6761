// The functions of expressions that work on texts. Lengths and offsets count bytes.
#include <fmt/core.h>
#include <utf8proc.h>

#include <algorithm>
#include <array>
#include <bitset>
#include <cmath>

#include "node/search/aggregate/functions.h"
#include "node/search/aggregate/limits.h"

namespace guccho::search::aggregate {
namespace {

using ByteSet = std::bitset<256>;

bool all_texts(Operands operands) {
  return std::ranges::all_of(operands, &Value::is_text);
}

std::unexpected<Error> wrong_operands(std::string_view function, std::string_view expected) {
  return fail(fmt::format("Invalid type of argument for function '{}': expected {}", function, expected));
}

// Bytes that are not valid UTF-8 stay as they are.
Result<Value> map_characters(const Value& value, utf8proc_int32_t (*map)(utf8proc_int32_t)) {
  if (!value.is_text()) return Value::null();
  std::string out;
  for (std::string_view rest = value.text(); !rest.empty();) {
    utf8proc_int32_t character = 0;
    const auto size = utf8proc_iterate(reinterpret_cast<const uint8_t*>(rest.data()), std::ssize(rest), &character);
    if (size > 0) {
      std::array<uint8_t, 4> bytes{};
      out.append(reinterpret_cast<const char*>(bytes.data()), utf8proc_encode_char(map(character), bytes.data()));
    } else {
      out.push_back(rest.front());
    }
    rest.remove_prefix(size > 0 ? size : 1);
  }
  return Value(std::move(out));
}

Result<Value> text_length(Operands operands) {
  if (!all_texts(operands)) return wrong_operands("strlen", "a string");
  return Value::count(operands[0].text().size());
}

Result<Value> has_prefix(Operands operands) {
  if (!all_texts(operands)) return wrong_operands("startswith", "strings");
  return Value::boolean(operands[0].text().starts_with(operands[1].text()));
}

// Occurrences may overlap. The Knuth-Morris-Pratt algorithm counts them in linear time.
Result<Value> count_occurrences(Operands operands) {
  if (!all_texts(operands)) return wrong_operands("contains", "strings");
  const std::string& text = operands[0].text();
  const std::string& pattern = operands[1].text();
  if (pattern.empty()) return Value::count(text.size() + 1);

  std::vector<uint32_t> borders(pattern.size());
  const auto advance = [&](uint32_t length, char byte) {
    while (length > 0 && (length == pattern.size() || pattern[length] != byte)) length = borders[length - 1];
    return pattern[length] == byte ? length + 1 : 0;
  };
  for (size_t i = 1; i < pattern.size(); ++i) borders[i] = advance(borders[i - 1], pattern[i]);

  size_t count = 0;
  uint32_t matched = 0;
  for (const char byte : text) {
    matched = advance(matched, byte);
    if (matched == pattern.size()) ++count;
  }
  return Value::count(count);
}

// A negative offset counts from the end, and a negative length omits that many bytes at the end.
Result<Value> substring(Operands operands) {
  if (!operands[0].is_text() || !operands[1].is_number() || !operands[2].is_number()) {
    return wrong_operands("substr", "a string and two numbers");
  }
  const std::string& text = operands[0].text();
  const auto size = static_cast<double>(text.size());
  double offset = std::trunc(*operands[1].to_number());
  double length = std::trunc(*operands[2].to_number());
  if (offset < 0) offset += size;
  if (length < 0) length += size - offset;
  const bool has_bytes = offset >= 0 && offset < size && length > 0;  // false for NaN
  if (!has_bytes) return Value(std::string());
  return Value(text.substr(static_cast<size_t>(offset), static_cast<size_t>(std::min(length, size))));
}

Result<Value> format_text(Operands operands) {
  if (!operands[0].is_text()) return wrong_operands("format", "a string first");
  const std::string& format = operands[0].text();
  std::string out;
  size_t next = 1;
  for (size_t i = 0; i < format.size(); ++i) {
    if (format[i] != '%') {
      out.push_back(format[i]);
    } else if (const char specifier = format[++i]; specifier == '%') {
      out.push_back('%');
    } else {
      if (specifier != 's') return fail("Unknown format specifier passed: format knows only %s and %%");
      if (next == operands.size()) return fail("Not enough arguments for format");
      const Value& operand = operands[next++];
      out += operand.exists() ? operand.to_text() : "(null)";
    }
    if (out.size() > kMostFormattedBytes) {
      return fail(fmt::format("The result of format is longer than {} bytes", kMostFormattedBytes));
    }
  }
  return Value(std::move(out));
}

ByteSet byte_set(std::string_view bytes) {
  ByteSet set;
  for (const char byte : bytes) set.set(static_cast<uint8_t>(byte));
  return set;
}

std::string_view strip(std::string_view text, const ByteSet& padding) {
  while (!text.empty() && padding[static_cast<uint8_t>(text.front())]) text.remove_prefix(1);
  while (!text.empty() && padding[static_cast<uint8_t>(text.back())]) text.remove_suffix(1);
  return text;
}

Result<Value> split_text(Operands operands) {
  if (!all_texts(operands)) return wrong_operands("split", "strings");
  const std::string_view text = operands[0].text();
  const ByteSet separators = byte_set(operands.size() > 1 ? operands[1].text() : ",");
  const ByteSet padding = byte_set(operands.size() > 2 ? operands[2].text() : " ");
  std::vector<Value> parts;
  for (size_t start = 0, end = 0; end <= text.size(); ++end) {
    if (end < text.size() && !separators[static_cast<uint8_t>(text[end])]) continue;
    const std::string_view part = strip(text.substr(start, end - start), padding);
    if (!part.empty()) parts.emplace_back(std::string(part));
    if (parts.size() > kMostSplitParts) return fail(fmt::format("split gives more than {} parts", kMostSplitParts));
    start = end + 1;
  }
  return Value(std::move(parts));
}

constexpr Function kTextFunctions[] = {
    {"lower", 1, 1, [](Operands in) { return map_characters(in[0], utf8proc_tolower); }},
    {"upper", 1, 1, [](Operands in) { return map_characters(in[0], utf8proc_toupper); }},
    {"strlen", 1, 1, text_length},
    {"startswith", 2, 2, has_prefix},
    {"contains", 2, 2, count_occurrences},
    {"substr", 3, 3, substring},
    {"format", 1, SIZE_MAX, format_text},
    {"split", 1, 3, split_text},
    {"to_str", 1, 1, [](Operands in) -> Result<Value> { return Value(in[0].to_text()); }},
};

}  // namespace

std::span<const Function> text_functions() {
  return kTextFunctions;
}

}  // namespace guccho::search::aggregate
