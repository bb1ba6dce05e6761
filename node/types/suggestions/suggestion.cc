// Folds texts, and lays a suggestion out in memory.
#include "node/types/suggestions/suggestion.h"

#include <algorithm>
#include <limits>
#include <new>

#include "node/base/copy.h"
#include "node/search/text/fold.h"
#include "node/search/text/normalize.h"

namespace guccho::suggestions {

// Normalization passes over very long words, so it gets the text word by word, and a long word in pieces.
std::string fold(std::string_view text) {
  constexpr size_t kPieceBytes = 240;
  std::string folded;
  while (!text.empty()) {
    const std::string_view word = text.substr(0, text.find(' ', 1));
    std::string_view rest = word.size() > kPieceBytes ? word : "";
    while (!rest.empty() && word.size() - rest.size() < kPieceBytes) search::take_character(rest);
    search::append_normalized(word.substr(0, word.size() - rest.size()), search::Accents::kKeep, folded);
    text.remove_prefix(word.size() - rest.size());
  }
  return folded;
}

uint32_t count_characters(std::string_view text) {
  uint32_t count = 0;
  for (; !text.empty(); ++count) search::take_character(text);
  return count;
}

float to_score(double number) {
  constexpr double kMax = std::numeric_limits<float>::max();
  return static_cast<float>(std::clamp(number, -kMax, kMax));
}

// Normalization makes a text at most 11 times as long, so `folded_size` has enough bits.
Suggestion* Suggestion::make(std::string_view text, float score, std::string_view payload,
                             store::SlabAllocator& alloc) {
  const std::string folded = fold(text);
  const std::string_view own_folded = folded != text ? std::string_view(folded) : "";
  auto* made = new (alloc.allocate(sizeof(Suggestion) + text.size() + own_folded.size() + payload.size())) Suggestion;
  made->score = score;
  made->length = count_characters(folded);
  made->payload_size = static_cast<uint32_t>(payload.size());
  made->folded_size = own_folded.size() & 0x3ffff;
  made->text_size = text.size() & 0x1fff;
  made->is_folded = folded == text ? 1 : 0;
  char* next = reinterpret_cast<char*>(made + 1);
  for (const std::string_view part : {text, own_folded, payload}) {
    copy_bytes(part, next);
    next += part.size();
  }
  return made;
}

}  // namespace guccho::suggestions
