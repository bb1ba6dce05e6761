// Levenshtein's distance: letters to insert, remove or replace.
#include "node/base/spelling.h"

#include <algorithm>
#include <vector>

namespace guccho {
namespace {

size_t edit_distance(std::string_view a, std::string_view b) {
  std::vector<size_t> row(b.size() + 1);
  for (size_t j = 0; j <= b.size(); ++j) row[j] = j;
  for (size_t i = 1; i <= a.size(); ++i) {
    size_t diagonal = row[0];
    row[0] = i;
    for (size_t j = 1; j <= b.size(); ++j) {
      const size_t replaced = diagonal + (a[i - 1] != b[j - 1]);
      diagonal = row[j];
      row[j] = std::min({replaced, row[j] + 1, row[j - 1] + 1});
    }
  }
  return row.back();
}

}  // namespace

std::string_view nearest_word(std::string_view word, std::span<const std::string_view> known) {
  constexpr size_t kLongest = 64;  // the cost is quadratic, and no known word is longer
  if (word.size() > kLongest) return {};
  std::string_view best;
  // Two letters, so that two swapped ones count as near.
  size_t best_distance = std::max<size_t>(word.size() / 3, word.size() < 4 ? 1 : 2) + 1;
  for (const std::string_view candidate : known) {
    const size_t distance = edit_distance(word, candidate);
    if (distance < best_distance) {
      best_distance = distance;
      best = candidate;
    }
  }
  return best;
}

std::string did_you_mean(std::string_view word, std::span<const std::string_view> known) {
  const std::string_view near = nearest_word(word, known);
  return near.empty() ? "" : " (did you mean '" + std::string(near) + "'?)";
}

}  // namespace guccho
