// Classifies and composes characters by utf8proc.
#include "node/search/text/word_parts.h"

#include <utf8proc.h>

#include <algorithm>
#include <cstdlib>
#include <memory>

#include "node/search/text/fold.h"

namespace guccho::search {
namespace {

bool divides_words(char32_t character) {
  constexpr char32_t kZeroWidthSpace = 0x200b;
  constexpr char32_t kByteOrderMark = 0xfeff;
  if (character == kZeroWidthSpace || character == kByteOrderMark) return true;
  // This range has all punctuation but the connectors, all symbols, and all spaces.
  const utf8proc_category_t category = utf8proc_category(static_cast<utf8proc_int32_t>(character));
  return character >= 0x80 && category >= UTF8PROC_CATEGORY_PD && category <= UTF8PROC_CATEGORY_ZP;
}

// Invalid UTF-8 stays as it is.
std::string composed(std::string_view part) {
  constexpr size_t kLongestComposedPart = 256;  // utf8proc sorts accents in quadratic time
  if (part.size() > kLongestComposedPart) return std::string(part);
  utf8proc_uint8_t* bytes = nullptr;
  const utf8proc_ssize_t size =
      utf8proc_map(reinterpret_cast<const utf8proc_uint8_t*>(part.data()), std::ssize(part), &bytes, UTF8PROC_COMPOSE);
  const std::unique_ptr<void, void (*)(void*)> owner(bytes, std::free);
  return size < 0 ? std::string(part) : std::string(bytes, bytes + size);
}

}  // namespace

std::vector<std::string> plain_parts(std::string_view folded_word) {
  std::vector<std::string> parts;
  if (std::ranges::all_of(folded_word, [](unsigned char byte) { return byte < 0x80; })) return parts;
  for (std::string_view rest = folded_word; !rest.empty();) {
    const std::string_view start = rest;
    size_t size = 0;
    while (!rest.empty() && !divides_words(take_character(rest))) size = start.size() - rest.size();
    if (size != 0) parts.push_back(composed(start.substr(0, size)));
  }
  if (parts.size() == 1 && parts.front() == folded_word) parts.clear();
  return parts;
}

}  // namespace guccho::search
