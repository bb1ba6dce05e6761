// Finds the words of a query in the text of a hit.
#include "node/search/request/word_finder.h"

#include <algorithm>

#include "node/search/index/conditions/pattern.h"
#include "node/search/text/fold.h"
#include "node/search/text/tokenizer.h"
#include "node/search/text/word_parts.h"

namespace guccho::search {
namespace {

constexpr size_t kFoldAndStemCost = 30;

// The words of a negation are no reason for a hit.
std::span<const Clause> positive_children(const Clause& clause) {
  if (const auto* all = std::get_if<Intersection>(&clause.node)) return all->children;
  if (const auto* any = std::get_if<Union>(&clause.node)) return any->children;
  if (const auto* optional = std::get_if<Optional>(&clause.node)) return optional->children;
  return {};
}

}  // namespace

WordFinder::WordFinder(const Definition& definition, const Query& query)
    : definition_(definition), stop_words_(definition), stemmer_(definition.language) {
  Stemmer query_stemmer(query.language.empty() ? definition.language : query.language);
  add_words(query.root, query.verbatim ? nullptr : &query_stemmer);
}

void WordFinder::add_words(const Clause& clause, Stemmer* query_stemmer) {
  for (const Clause& child : positive_children(clause)) add_words(child, query_stemmer);
  const auto* word = std::get_if<Word>(&clause.node);
  if (!word) return;
  Wanted wanted{{word->pattern.kind, fold_case(word->pattern.text), word->pattern.distance}, &word->fields};
  if (query_stemmer && !word->verbatim && word->pattern.kind == Pattern::Kind::kExact)
    wanted.stem = query_stemmer->stem_of_query(wanted.pattern.text);
  wanted_.push_back(std::move(wanted));
}

std::vector<TextWord> WordFinder::find(std::string_view text, size_t field, indexing::Budget& budget) {
  std::vector<TextWord> words;
  budget.spend(text.size());
  for (size_t end = 0; end < text.size() && !budget.exhausted(); ++end) {
    const size_t start = end;
    while (end < text.size() && !is_separator(text[end]))
      end = std::min(end + (text[end] == '\\' ? 2 : 1), text.size());
    for (const std::string& word : split_words(text.substr(start, end - start)))
      words.push_back({start, end, is_wanted(word, field, budget)});
  }
  return words;
}

bool WordFinder::is_wanted(const std::string& word, size_t field, indexing::Budget& budget) {
  budget.spend(kFoldAndStemCost + wanted_.size());
  if (stop_words_.contains(word)) return false;
  std::vector<std::string> stems;
  if (!definition_.fields[field].no_stem) {
    stems = plain_parts(word);
    budget.spend(stems.size() * (kFoldAndStemCost + wanted_.size()));
    stems.push_back(word);
    for (std::string& stem : stems) stem = stemmer_.stem(stem);
  }
  return std::ranges::any_of(wanted_, [&](const Wanted& wanted) {
    if (!wanted.fields->test(field) || budget.exhausted()) return false;
    return (wanted.stem && std::ranges::count(stems, *wanted.stem) != 0) ||
           indexing::matches_pattern(wanted.pattern, word, budget);
  });
}

}  // namespace guccho::search
