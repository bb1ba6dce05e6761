// Removes the byte order mark of a text file, and escapes bytes. utf8proc decodes the characters.
#include "node/base/encoding.h"

#include <fmt/format.h>
#include <utf8proc.h>

#include <algorithm>
#include <cstdint>

namespace guccho {
namespace {

std::unexpected<Error> fail_in_line(std::string_view text_before, std::string_view why) {
  return fail(fmt::format("line {}: {}", 1 + std::ranges::count(text_before, '\n'), why));
}

struct Character {
  std::string_view bytes;
  utf8proc_int32_t code = 0;
  bool valid = false;

  // C0, DEL, C1, and Unicode's separators of lines and paragraphs.
  bool is_control() const {
    const utf8proc_category_t category = utf8proc_category(code);
    return category == UTF8PROC_CATEGORY_CC || category == UTF8PROC_CATEGORY_ZL || category == UTF8PROC_CATEGORY_ZP;
  }
};

// The text must not be empty. A byte that begins no character is returned alone, with its value as the code.
Character first_character(std::string_view text) {
  utf8proc_int32_t code = 0;
  const auto size = utf8proc_iterate(reinterpret_cast<const utf8proc_uint8_t*>(text.data()), std::ssize(text), &code);
  if (size <= 0) return {text.substr(0, 1), static_cast<uint8_t>(text.front()), false};
  return {text.substr(0, static_cast<size_t>(size)), code, true};
}

void append_escaped(std::string& out, std::string_view bytes, bool escape_controls) {
  const auto plain_end = std::ranges::find_if(bytes, [](char byte) { return byte < ' ' || byte > '~'; });
  out.append(bytes.begin(), plain_end);
  bytes = {plain_end, bytes.end()};
  while (!bytes.empty()) {
    const Character character = first_character(bytes);
    if (character.valid && !(escape_controls && character.is_control())) {
      out += character.bytes;
    } else {
      for (const char byte : character.bytes) out += fmt::format("\\x{:02x}", static_cast<uint8_t>(byte));
    }
    bytes.remove_prefix(character.bytes.size());
  }
}

}  // namespace

Result<std::string> text_of_file(std::string_view bytes) {
  constexpr std::string_view kByteOrderMark = "\xEF\xBB\xBF";
  // In UTF-16, each line end and each ASCII character has a zero byte.
  const size_t wrong = bytes.starts_with("\xFF\xFE") || bytes.starts_with("\xFE\xFF") ? 0 : bytes.find('\0');
  if (wrong != std::string_view::npos) {
    return fail_in_line(bytes.substr(0, wrong), "the file is in UTF-16 or has a zero byte: save it as UTF-8");
  }
  if (bytes.starts_with(kByteOrderMark)) bytes.remove_prefix(kByteOrderMark.size());
  std::string text(bytes);
  // Otherwise, a comment in the first line of such a file would hide all the other lines.
  if (!text.contains('\n')) std::ranges::replace(text, '\r', '\n');
  return text;
}

Result<std::string> utf8_of(std::string_view bytes) {
  Result<std::string> text = text_of_file(bytes);
  if (!text) return text;
  bytes = *text;
  for (size_t at = 0; at < bytes.size();) {
    const Character character = first_character(bytes.substr(at));
    if (!character.valid) {
      return fail_in_line(bytes.substr(0, at),
                          fmt::format("byte {:#04x} is no UTF-8: save the file in UTF-8", character.code));
    }
    at += character.bytes.size();
  }
  return text;
}

std::string_view cut_at_character(std::string_view text, size_t size) {
  if (text.size() <= size) return text;
  for (size_t back = 1; back <= std::min<size_t>(size, 3); ++back) {
    if (first_character(text.substr(size - back)).bytes.size() > back) return text.substr(0, size - back);
  }
  return text.substr(0, size);
}

std::string escape_invalid_utf8(std::string_view bytes) {
  std::string out;
  append_escaped(out, bytes, /*escape_controls=*/false);
  return out;
}

void append_printable(std::string& out, std::string_view bytes) {
  append_escaped(out, bytes, /*escape_controls=*/true);
}

std::string printable(std::string_view bytes) {
  std::string out;
  append_printable(out, bytes);
  return out;
}

std::string escape_for_json(std::string_view bytes) {
  std::string out;
  while (!bytes.empty()) {
    const Character character = first_character(bytes);
    if (character.code == '"' || character.code == '\\') out += '\\';
    if (character.valid && !character.is_control()) {
      out += character.bytes;
    } else {
      out += fmt::format("\\u{:04x}", character.code);
    }
    bytes.remove_prefix(character.bytes.size());
  }
  return out;
}

}  // namespace guccho
