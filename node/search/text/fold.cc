// Decodes and folds characters by utf8proc.
#include "node/search/text/fold.h"

#include <utf8proc.h>

#include <array>

namespace guccho::search {
namespace {

constexpr char32_t kFirstInvalidByte = 0x110000;  // above all code points
constexpr char32_t kFinalSigma = 0x3c2;
constexpr char32_t kSigma = 0x3c3;

void append_folded(char32_t character, std::string& out) {
  if (character < 0x80) {
    out.push_back(static_cast<char>(character >= 'A' && character <= 'Z' ? character + ('a' - 'A') : character));
  } else if (character >= kFirstInvalidByte) {
    out.push_back(static_cast<char>(character - kFirstInvalidByte));
  } else {
    const auto lower = utf8proc_tolower(static_cast<utf8proc_int32_t>(character == kFinalSigma ? kSigma : character));
    std::array<utf8proc_uint8_t, 4> bytes{};
    out.append(bytes.begin(), bytes.begin() + utf8proc_encode_char(lower, bytes.data()));
  }
}

}  // namespace

char32_t take_character(std::string_view& text) {
  const auto* bytes = reinterpret_cast<const utf8proc_uint8_t*>(text.data());
  utf8proc_int32_t character = bytes[0];
  const auto size = character < 0x80 ? 1 : utf8proc_iterate(bytes, std::ssize(text), &character);
  text.remove_prefix(size > 0 ? static_cast<size_t>(size) : 1);
  return size > 0 ? static_cast<char32_t>(character) : kFirstInvalidByte + bytes[0];
}

std::string fold_case(std::string_view text) {
  std::string folded;
  folded.reserve(text.size());
  while (!text.empty()) append_folded(take_character(text), folded);
  return folded;
}

}  // namespace guccho::search
