// Decomposes a word by utf8proc, removes its accents if the index asks for that, and composes it again.
#include "node/search/text/normalize.h"

#include <utf8proc.h>

#include <algorithm>
#include <array>
#include <span>
#include <utility>

#include "node/search/text/fold.h"

namespace guccho::search {
namespace {

using CodePoint = utf8proc_int32_t;

// utf8proc sorts the accents of a letter in quadratic time.
constexpr size_t kMaxNormalizedBytes = 256;
constexpr auto kNfkcCasefold =
    static_cast<utf8proc_option_t>(UTF8PROC_STABLE | UTF8PROC_COMPOSE | UTF8PROC_COMPAT | UTF8PROC_CASEFOLD |  // NOLINT
                                   UTF8PROC_IGNORE);

// Unicode's case folding alone would give the Turkish İ a dot that a typed i lacks.
CodePoint to_lower(CodePoint character, void* /*context*/) {
  return utf8proc_tolower(character);
}

// The vowel signs of the Indic scripts and of Thai are letters to their readers, so they are no accents.
bool is_accent(CodePoint mark, CodePoint letter) {
  if (mark == U'\u0306' && letter == U'и') return false;  // й is a letter of its own
  const bool is_arabic = (mark >= 0x64b && mark <= 0x65f) || mark == 0x640 || mark == 0x670;
  const bool is_hebrew = mark >= 0x591 && mark <= 0x5c7 && utf8proc_category(mark) == UTF8PROC_CATEGORY_MN;
  return (mark >= 0x300 && mark <= 0x36f) || is_arabic || is_hebrew;
}

// Unicode does not decompose these letters.
std::u32string_view plain_letters(CodePoint letter) {
  constexpr std::pair<char32_t, std::u32string_view> kPlain[] = {
      {U'æ', U"ae"}, {U'ð', U"d"}, {U'ø', U"o"}, {U'đ', U"d"}, {U'ħ', U"h"}, {U'ı', U"i"}, {U'ł', U"l"}, {U'œ', U"oe"}};
  for (const auto& [special, plain] : kPlain) {
    if (special == static_cast<char32_t>(letter)) return plain;
  }
  return {};
}

// Returns the number of characters in `out`, which has room for twice the input.
size_t fold_accents(std::span<const CodePoint> decomposed, std::span<CodePoint> out) {
  size_t size = 0;
  for (const CodePoint character : decomposed) {
    if (is_accent(character, size == 0 ? 0 : out[size - 1])) continue;
    const std::u32string_view plain = plain_letters(character);
    if (plain.empty()) out[size++] = character;
    for (const char32_t letter : plain) out[size++] = static_cast<CodePoint>(letter);
  }
  return size;
}

// It overwrites the characters with their UTF-8, and needs one more place behind them.
void append_composed(CodePoint* characters, size_t count, std::string& out) {
  const utf8proc_ssize_t bytes = utf8proc_reencode(characters, static_cast<utf8proc_ssize_t>(count), kNfkcCasefold);
  out.append(reinterpret_cast<const char*>(characters), static_cast<size_t>(std::max<utf8proc_ssize_t>(bytes, 0)));
}

}  // namespace

std::string_view without_final_accents(std::string_view prefix) {
  size_t end = 0;
  for (std::string_view rest = prefix; !rest.empty();) {
    if (!is_accent(static_cast<CodePoint>(take_character(rest)), 0) || end == 0) end = prefix.size() - rest.size();
  }
  return prefix.substr(0, end);
}

void append_normalized(std::string_view word, Accents accents, std::string& out) {
  constexpr size_t kMaxCharacters = 2 * kMaxNormalizedBytes;
  std::array<CodePoint, kMaxCharacters + 1> decomposed;  // NOLINT(cppcoreguidelines-pro-type-member-init)
  const utf8proc_ssize_t count =
      word.size() > kMaxNormalizedBytes || is_ascii(word)
          ? -1
          : utf8proc_decompose_custom(reinterpret_cast<const utf8proc_uint8_t*>(word.data()), std::ssize(word),
                                      decomposed.data(), kMaxCharacters, kNfkcCasefold, to_lower, nullptr);
  if (count < 0 || std::cmp_greater(count, kMaxCharacters)) return void(out += fold_case(word));
  const auto characters = std::span(decomposed).first(static_cast<size_t>(count));
  if (accents == Accents::kKeep) return append_composed(characters.data(), characters.size(), out);
  std::array<CodePoint, 2 * kMaxCharacters + 1> folded;  // NOLINT(cppcoreguidelines-pro-type-member-init)
  append_composed(folded.data(), fold_accents(characters, folded), out);
}

}  // namespace guccho::search
