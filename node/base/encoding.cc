// Byte-order marks, UTF-16, and what is no UTF-8.
#include "node/base/encoding.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstdint>
#include <optional>

namespace guccho {
namespace {

constexpr size_t kUtf16Unit = 2;

uint8_t byte_at(std::string_view bytes, size_t at) {
  return static_cast<uint8_t>(bytes[at]);
}

bool is_surrogate(char32_t c) {
  return c >= 0xD800 && c <= 0xDFFF;
}

void append_utf8(std::string& out, char32_t c) {
  const auto continuation = [&](int shift) { out += static_cast<char>(0x80 | ((c >> shift) & 0x3F)); };
  if (c < 0x80) {
    out += static_cast<char>(c);
  } else if (c < 0x800) {
    out += static_cast<char>(0xC0 | (c >> 6));
    continuation(0);
  } else if (c < 0x10000) {
    out += static_cast<char>(0xE0 | (c >> 12));
    continuation(6);
    continuation(0);
  } else {
    out += static_cast<char>(0xF0 | (c >> 18));
    continuation(12);
    continuation(6);
    continuation(0);
  }
}

Result<std::string> from_utf16(std::string_view bytes, bool big_endian) {
  std::string out;
  const auto unit = [&](size_t at) -> char32_t {
    const char32_t first = byte_at(bytes, at);
    const char32_t second = byte_at(bytes, at + 1);
    return big_endian ? first << 8 | second : second << 8 | first;
  };
  if (bytes.size() % kUtf16Unit != 0) return fail("UTF-16 that ends within a character");
  for (size_t at = 0; at < bytes.size(); at += kUtf16Unit) {
    char32_t c = unit(at);
    // The first half of a pair, then the second.
    if (c >= 0xD800 && c < 0xDC00 && at + kUtf16Unit < bytes.size()) {
      const char32_t low = unit(at + kUtf16Unit);
      if (low >= 0xDC00 && low <= 0xDFFF) {
        c = 0x10000 + ((c - 0xD800) << 10) + (low - 0xDC00);
        at += kUtf16Unit;
      }
    }
    if (is_surrogate(c)) {
      return fail(fmt::format("line {}: half a character in UTF-16", 1 + std::ranges::count(out, '\n')));
    }
    append_utf8(out, c);
  }
  return out;
}

// How many bytes the character at the front takes; 0 when it is none.
size_t character_size(std::string_view text) {
  const uint8_t first = byte_at(text, 0);
  if (first < 0x80) return 1;
  const size_t size = first >= 0xF0 ? 4 : first >= 0xE0 ? 3 : 2;
  if (first < 0xC2 || first > 0xF4 || text.size() < size) return 0;
  char32_t c = first & (0x7F >> size);
  for (size_t i = 1; i < size; ++i) {
    if ((byte_at(text, i) & 0xC0) != 0x80) return 0;
    c = c << 6 | (byte_at(text, i) & 0x3F);
  }
  const bool too_long = (size == 3 && c < 0x800) || (size == 4 && c < 0x10000);
  return too_long || is_surrogate(c) || c > 0x10FFFF ? 0 : size;
}

// The number of a control character (C0, DEL, C1) or of Unicode's separators of lines and paragraphs. Nothing: it is
// another character.
std::optional<uint16_t> control_code(std::string_view character) {
  const uint8_t first = byte_at(character, 0);
  if (first < 0x20 || first == 0x7F) return first;
  if (first == 0xC2 && byte_at(character, 1) < 0xA0) return byte_at(character, 1);
  if (character == "\u2028") return 0x2028;
  if (character == "\u2029") return 0x2029;
  return std::nullopt;
}

}  // namespace

Result<std::string> text_of_file(std::string_view bytes) {
  using std::string_view_literals::operator""sv;
  if (bytes.starts_with("\xFF\xFE"sv)) return from_utf16(bytes.substr(kUtf16Unit), /*big_endian=*/false);
  if (bytes.starts_with("\xFE\xFF"sv)) return from_utf16(bytes.substr(kUtf16Unit), /*big_endian=*/true);
  if (bytes.size() >= kUtf16Unit && (bytes[0] == '\0') != (bytes[1] == '\0')) {
    return from_utf16(bytes, /*big_endian=*/bytes[0] == '\0');
  }
  if (bytes.starts_with("\xEF\xBB\xBF"sv)) bytes.remove_prefix(3);
  std::string text(bytes);
  if (!text.contains('\n')) std::ranges::replace(text, '\r', '\n');
  return text;
}

Result<std::string> utf8_of(std::string_view bytes) {
  Result<std::string> text = text_of_file(bytes);
  if (!text) return text;
  bytes = *text;
  for (size_t at = 0; at < bytes.size();) {
    const size_t size = character_size(bytes.substr(at));
    if (size == 0) {
      return fail(fmt::format("line {}: byte {:#04x} is no UTF-8: save the file in UTF-8",
                              1 + std::ranges::count(bytes.substr(0, at), '\n'), byte_at(bytes, at)));
    }
    at += size;
  }
  return text;
}

std::string_view cut_at_character(std::string_view text, size_t size) {
  if (text.size() <= size) return text;
  for (size_t back = 1; back <= std::min<size_t>(size, 3); ++back) {
    if (character_size(text.substr(size - back)) > back) return text.substr(0, size - back);
  }
  return text.substr(0, size);
}

std::string escape_invalid_utf8(std::string_view bytes) {
  std::string out;
  while (!bytes.empty()) {
    const size_t size = character_size(bytes);
    out += size == 0 ? fmt::format("\\x{:02x}", byte_at(bytes, 0)) : std::string(bytes.substr(0, size));
    bytes.remove_prefix(std::max<size_t>(size, 1));
  }
  return out;
}

std::string printable(std::string_view bytes) {
  std::string out;
  while (!bytes.empty()) {
    const size_t size = character_size(bytes);
    // The other bytes of a control character belong to no character once its first is gone.
    const bool plain = size != 0 && !control_code(bytes.substr(0, size));
    out += plain ? std::string(bytes.substr(0, size)) : fmt::format("\\x{:02x}", byte_at(bytes, 0));
    bytes.remove_prefix(plain ? size : 1);
  }
  return out;
}

std::string escape_for_json(std::string_view bytes) {
  std::string out;
  while (!bytes.empty()) {
    const size_t size = character_size(bytes);
    const std::string_view character = bytes.substr(0, std::max<size_t>(size, 1));
    const std::optional<uint16_t> code = size == 0 ? byte_at(bytes, 0) : control_code(character);
    if (character == "\"" || character == "\\") out += '\\';
    out += code ? fmt::format("\\u{:04x}", *code) : std::string(character);
    bytes.remove_prefix(character.size());
  }
  return out;
}

}  // namespace guccho
