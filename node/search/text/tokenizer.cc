// Splits texts into words and tags.
#include "node/search/text/tokenizer.h"

#include "node/search/text/fold.h"

namespace guccho::search {
namespace {

std::string_view without_outer_space(std::string_view text) {
  constexpr std::string_view kSpace = " \t\n\v\f\r";
  const size_t first = text.find_first_not_of(kSpace);
  if (first == std::string_view::npos) return {};
  return text.substr(first, text.find_last_not_of(kSpace) + 1 - first);
}

}  // namespace

bool is_separator(char byte) {
  const bool letter = (byte >= 'a' && byte <= 'z') || (byte >= 'A' && byte <= 'Z');
  const bool digit = byte >= '0' && byte <= '9';
  return !letter && !digit && byte != '_' && byte != '\\' && static_cast<unsigned char>(byte) < 0x80;
}

std::vector<std::string> split_words(std::string_view text) {
  std::vector<std::string> words;
  std::string word;
  for (size_t i = 0; i < text.size(); ++i) {
    word.clear();
    for (; i < text.size() && !is_separator(text[i]); ++i) {
      if (text[i] == '\\') ++i;
      if (i < text.size()) word.push_back(text[i]);
    }
    if (!word.empty()) words.push_back(fold_case(word));
  }
  return words;
}

std::vector<std::string_view> split_tags(std::string_view text, std::optional<char> separator) {
  if (!separator) return {text};
  std::vector<std::string_view> tags;
  while (true) {
    const size_t end = text.find(*separator);
    tags.push_back(without_outer_space(text.substr(0, end)));
    if (end == std::string_view::npos) return tags;
    text.remove_prefix(end + 1);
  }
}

}  // namespace guccho::search
