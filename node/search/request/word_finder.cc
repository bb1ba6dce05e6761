// Finds the words of a query in the text of a hit.
#include "node/search/request/word_finder.h"

#include <algorithm>

#include "node/search/index/conditions/pattern.h"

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
  Wanted wanted{word->pattern, &word->fields};
  if (query_stemmer && !word->verbatim && word->pattern.kind == Pattern::Kind::kExact)
    wanted.stem = query_stemmer->stem(wanted.pattern.text);
  wanted_.push_back(std::move(wanted));
}

std::vector<TextWord> WordFinder::find(std::string_view text, size_t field, indexing::Budget& budget) {
  std::vector<TextWord> words;
  budget.spend(text.size());
  bool ends_wanted_bigram = false;
  for (Tokenizer tokens(text, definition_.accents()); const Token* token = tokens.next();) {
    if (budget.exhausted()) break;
    const std::optional<size_t> matched = matched_bytes(*token, field, budget);
    words.push_back({token->start, token->end, matched || ends_wanted_bigram});
    ends_wanted_bigram = token->kind == Token::Kind::kBigram && matched >= token->text.size();
  }
  return words;
}

std::optional<size_t> WordFinder::matched_bytes(const Token& token, size_t field, indexing::Budget& budget) {
  budget.spend(kFoldAndStemCost + wanted_.size());
  if (stop_words_.excludes(token)) return std::nullopt;
  const std::optional<std::string> stem =
      definition_.fields[field].no_stem ? std::nullopt : std::optional(stemmer_.stem(token.text));
  std::optional<size_t> longest;
  for (const Wanted& wanted : wanted_) {
    if (!wanted.fields->test(field) || budget.exhausted()) continue;
    if ((stem && stem == wanted.stem) || indexing::matches_pattern(wanted.pattern, token.text, budget))
      longest = std::max(longest.value_or(0), wanted.pattern.text.size());
  }
  return longest;
}

}  // namespace guccho::search
