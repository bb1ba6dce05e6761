// Highlights and summarizes the text of one field.
#include "node/search/request/markup.h"

#include <algorithm>

namespace guccho::search {
namespace {

// A run of words, by their places in the text.
struct TextFragment {
  size_t first = 0;
  size_t last = 0;
  size_t matches = 0;
};

// Groups the wanted words, and returns the groups with the most of them, in the order of the text.
std::vector<TextFragment> best_fragments(std::span<const TextWord> words, const MarkupOptions& options) {
  std::vector<TextFragment> fragments;
  for (size_t i = 0; i < words.size(); ++i) {
    if (!words[i].is_wanted) continue;
    if (fragments.empty() || i - fragments.back().first >= options.fragment_words) fragments.push_back({i});
    fragments.back().last = i;
    ++fragments.back().matches;
  }
  std::ranges::sort(fragments, [](const TextFragment& a, const TextFragment& b) {
    return a.matches != b.matches ? a.matches > b.matches : a.first < b.first;
  });
  fragments.resize(std::min(fragments.size(), options.fragments));
  std::ranges::sort(fragments, {}, &TextFragment::first);
  return fragments;
}

// Widens each fragment equally on both sides, but not into its neighbours.
void add_context(std::span<TextFragment> fragments, size_t word_count, size_t most_words) {
  for (size_t i = 0; i < fragments.size(); ++i) {
    TextFragment& fragment = fragments[i];
    const size_t context = (most_words - (fragment.last - fragment.first + 1)) / 2;
    const size_t lowest = i == 0 ? 0 : fragments[i - 1].last + 1;
    const size_t highest = (i + 1 == fragments.size() ? word_count : fragments[i + 1].first) - 1;
    fragment.first -= std::min(context, fragment.first - lowest);
    fragment.last = std::min(fragment.last + context, highest);
  }
}

// Returns the text from `start` on, with tags around the wanted ones of `words`.
std::string with_tags(std::string_view text, size_t start, std::span<const TextWord> words,
                      const MarkupOptions& options) {
  std::string out;
  for (const TextWord& word : words) {
    if (!word.is_wanted) continue;
    // Letters of an unspaced script share their tags.
    if (word.start == start && !out.empty()) {
      out.resize(out.size() - options.close_tag.size());
    } else {
      out.append(text, start, word.start - start).append(options.open_tag);
    }
    out.append(text, word.start, word.end - word.start).append(options.close_tag);
    start = word.end;
  }
  out.append(text, start);
  return out;
}

}  // namespace

std::string marked_up(std::string_view text, std::span<const TextWord> words, size_t field,
                      const MarkupOptions& options) {
  if (!options.summarized[field]) return with_tags(text, 0, words, options);
  std::vector<TextFragment> fragments = best_fragments(words, options);
  if (fragments.empty()) {
    const size_t most_words = options.fragments * options.fragment_words;
    return std::string(words.size() <= most_words ? text : text.substr(0, words[most_words - 1].end));
  }
  add_context(fragments, words.size(), options.fragment_words);
  std::string summary;
  for (const TextFragment& fragment : fragments) {
    const size_t tagged = options.highlighted[field] ? fragment.last - fragment.first + 1 : 0;
    summary += with_tags(text.substr(0, words[fragment.last].end), words[fragment.first].start,
                         words.subspan(fragment.first, tagged), options);
    summary += options.separator;
  }
  return summary;
}

}  // namespace guccho::search
