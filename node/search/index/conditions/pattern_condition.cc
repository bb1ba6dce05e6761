// Expands patterns into bitmaps of terms and documents, so no expansion has to be cut short.
#include "node/search/index/conditions/pattern_condition.h"

#include "node/search/index/conditions/pattern.h"

namespace guccho::search::indexing {

PatternCondition::PatternCondition(Evaluation& evaluation, size_t space, std::vector<Pattern> patterns,
                                   std::optional<TextFields> fields)
    : GatheringCondition(evaluation), space_(space), patterns_(std::move(patterns)), hits_(fields) {
  inexact_ =
      std::ranges::partition(patterns_, [](const Pattern& pattern) { return pattern.kind == Pattern::Kind::kExact; });
  exact_ = std::span(patterns_).first(patterns_.size() - inexact_.size());
  std::ranges::sort(exact_, {}, &Pattern::text);
}

size_t PatternCondition::test_cost() const {
  const Contents& contents = evaluation_.contents;
  const size_t terms_per_document = 1 + contents.dictionary.postings() / (1 + contents.records.size());
  // A test reads the record, and for each term its entry and its name.
  return (1 + terms_per_document) * 2 * kCacheMissCost;
}

bool PatternCondition::gather_step(Budget& budget) {
  for (; next_pattern_ < patterns_.size(); ++next_pattern_, walk_.reset()) {
    if (budget.exhausted() || !gather_pattern(patterns_[next_pattern_], budget)) return false;
  }
  return true;
}

bool PatternCondition::gather_pattern(const Pattern& pattern, Budget& budget) {
  const Dictionary& dictionary = evaluation_.contents.dictionary;
  const auto take_if_matching = [&](TermId term) {
    if (!matches_pattern(pattern, dictionary[term].text(), budget)) return false;
    terms_.insert(term);
    return true;
  };
  const auto take_document = [&](const Term&, DocumentId id) {
    documents_.insert(id);
    return true;
  };
  const std::string prefix = term_name(space_, fixed_prefix(pattern));
  if (!walk_) walk_ = TermWalk{prefix};
  if (pattern.kind != Pattern::Kind::kExact)
    return walk_->step(dictionary, prefix, budget, take_if_matching, take_document);

  budget.spend(kLookupCost);
  const std::optional<TermId> term = dictionary.find(prefix);
  if (!term) return true;
  terms_.insert(*term);
  return walk_->step_in(dictionary[*term], budget, take_document);
}

bool PatternCondition::accepts(const Term& term) {
  evaluation_.budget.spend(kCacheMissCost);
  if (term.space() != space_) return false;
  const auto accepts_term = [&](const Pattern& pattern) {
    return matches_pattern(pattern, term.text(), evaluation_.budget);
  };
  return std::ranges::binary_search(exact_, term.text(), {}, &Pattern::text) ||
         std::ranges::any_of(inexact_, accepts_term);
}

bool PatternCondition::test() {
  // The terms of an unchanged document have kept their IDs since the gathering began.
  const bool gathered = complete() && !evaluation_.changes->replaced.contains(evaluation_.id);
  if (gathered && !documents_.contains(evaluation_.id)) return false;
  if (gathered && !hits_) return true;

  if (hits_) hits_->clear();
  Occurrences rest = evaluation_.record->occurrences();
  evaluation_.budget.spend(rest.size() / 2);
  while (!rest.empty() && !evaluation_.budget.overrun()) {
    const Occurrences occurrences = take_term(rest);
    const TermId term = occurrences.front().term;
    const bool accepted = gathered ? terms_.contains(term) : accepts(evaluation_.contents.dictionary[term]);
    if (!accepted) continue;
    if (!hits_) return true;
    hits_->add(occurrences);
  }
  return hits_ && !hits_->empty();
}

// A pattern scores as one word of a fixed rarity, so workers need not exchange its expansions.
double PatternCondition::unweighted_score() {
  if (!hits_) return 1;
  hits_->sort_by_position();
  return hits_->score(evaluation_, 1);
}

void PatternCondition::append_positions(Positions& out) {
  if (hits_) hits_->append_positions(out);
}

}  // namespace guccho::search::indexing
