// A bitmap of hashes counts the distinct words.
#include "node/indexer/growth.h"

#include <algorithm>

#include "node/search/text/word_parts.h"
#include "node/store/key.h"

namespace guccho::indexer {
namespace {

constexpr size_t kBytesPerTerm = 240;
constexpr size_t kBytesPerValue = 32;
constexpr size_t kHashBits = size_t{1} << 21;

bool ends_word(unsigned char byte) {
  const int letter = byte | 0x20;
  return byte < 0x80 && byte != '_' && (letter < 'a' || letter > 'z') && (byte < '0' || byte > '9');
}

}  // namespace

size_t estimate_growth(const search::Document& document) {
  std::vector<bool> seen(kHashBits);
  size_t bytes = 0;
  const auto add_word = [&](std::string_view word) {
    const size_t bit = store::hash_bytes(word) % kHashBits;
    bytes += seen[bit] ? kBytesPerValue : kBytesPerTerm;
    seen[bit] = true;
  };
  for (const search::FieldValues& values : document.fields) {
    bytes += values.numbers.size() * kBytesPerValue + values.texts.size() * kBytesPerTerm;
    for (std::string_view rest : values.texts) {
      bytes += 2 * rest.size();
      while (!rest.empty()) {
        const std::string_view word(rest.begin(), std::ranges::find_if(rest, ends_word));
        rest.remove_prefix(std::min(rest.size(), word.size() + 1));
        if (word.empty()) continue;
        add_word(word);
        for (const std::string& part : search::plain_parts(word)) add_word(part);
      }
    }
  }
  return bytes;
}

}  // namespace guccho::indexer
