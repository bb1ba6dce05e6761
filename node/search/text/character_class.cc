// Classifies characters by their Unicode category and block.
#include "node/search/text/character_class.h"

#include <utf8proc.h>

#include <algorithm>

namespace guccho::search {
namespace {

struct CodeRange {
  char32_t first;
  char32_t last;
};

// Korean has spaces, but it attaches particles to its nouns.
constexpr CodeRange kUnspacedScripts[] = {
    {0x0e00, 0x0eff},    // Thai and Lao
    {0x1000, 0x109f},    // Myanmar
    {0x1100, 0x115f},    // the first letters of decomposed Korean syllables
    {0x1780, 0x17ff},    // Khmer
    {0x3005, 0x9fff},    // kana, Bopomofo and Han
    {0xac00, 0xd7af},    // Korean syllables
    {0xf900, 0xfaff},    // Han for compatibility
    {0xff66, 0xff9d},    // kana of half width
    {0x20000, 0x3ffff},  // rare Han
};

// They are letters by their category, but they compose with the letter before them.
constexpr CodeRange kComposingLetters[] = {{0x1160, 0x11ff}, {0xff9e, 0xff9f}};

bool is_in(const auto& ranges, char32_t character) {
  return std::ranges::any_of(ranges,
                             [=](CodeRange range) { return character >= range.first && character <= range.last; });
}

}  // namespace

CharacterClass class_of(char32_t character) {
  using enum CharacterClass;
  constexpr char32_t kZeroWidthSpace = 0x200b;
  constexpr char32_t kByteOrderMark = 0xfeff;
  switch (utf8proc_category(static_cast<utf8proc_int32_t>(character))) {
    case UTF8PROC_CATEGORY_LO:
    case UTF8PROC_CATEGORY_LM:
    case UTF8PROC_CATEGORY_NL:
      if (is_in(kComposingLetters, character)) return kMark;
      return is_in(kUnspacedScripts, character) ? kUnspaced : kLetter;
    case UTF8PROC_CATEGORY_MN:
    case UTF8PROC_CATEGORY_MC:
    case UTF8PROC_CATEGORY_ME:
      return kMark;
    case UTF8PROC_CATEGORY_CF:
      return character == kZeroWidthSpace || character == kByteOrderMark ? kGap : kMark;
    case UTF8PROC_CATEGORY_SM:
    case UTF8PROC_CATEGORY_SC:
    case UTF8PROC_CATEGORY_SO:
      return kSymbol;
    case UTF8PROC_CATEGORY_PD:
    case UTF8PROC_CATEGORY_PS:
    case UTF8PROC_CATEGORY_PE:
    case UTF8PROC_CATEGORY_PI:
    case UTF8PROC_CATEGORY_PF:
    case UTF8PROC_CATEGORY_PO:
    case UTF8PROC_CATEGORY_SK:
    case UTF8PROC_CATEGORY_ZS:
    case UTF8PROC_CATEGORY_ZL:
    case UTF8PROC_CATEGORY_ZP:
    case UTF8PROC_CATEGORY_CC:
      return kGap;
    default:
      return kLetter;
  }
}

}  // namespace guccho::search
