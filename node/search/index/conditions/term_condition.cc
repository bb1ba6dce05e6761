// Follows the posting list of a term, which it looks up again in each epoch.
#include "node/search/index/conditions/term_condition.h"

namespace guccho::search::indexing {

TermCondition::TermCondition(Evaluation& evaluation, std::string name, std::optional<TextFields> fields)
    : Condition(evaluation),
      name_(std::move(name)),
      hits_(fields),
      rarity_(fields ? evaluation.scoring.rarity(name_) : 0) {}

// It spends no budget, or a query of many terms would use up each step on its lookups.
void TermCondition::look_up() {
  if (looked_up_in_ == evaluation_.epoch) return;
  looked_up_in_ = evaluation_.epoch;
  term_ = evaluation_.contents.dictionary.find(name_);
  documents_ = term_ ? Term::Cursor(evaluation_.contents.dictionary[*term_]) : Term::Cursor();
}

size_t TermCondition::estimate() {
  look_up();
  return term_ ? evaluation_.contents.dictionary[*term_].documents() : 0;
}

DocumentId TermCondition::propose(DocumentId from) {
  look_up();
  evaluation_.budget.spend(1);
  return documents_.seek(from);
}

bool TermCondition::test() {
  look_up();
  if (!term_) return false;
  const Occurrences occurrences = evaluation_.record->occurrences_of(*term_);
  evaluation_.budget.spend(std::bit_width(evaluation_.record->length) + occurrences.size());
  if (!hits_) return !occurrences.empty();
  hits_->clear();
  hits_->add(occurrences);
  return !hits_->empty();
}

double TermCondition::unweighted_score() {
  return hits_ ? hits_->score(evaluation_, rarity_) : 1;
}

void TermCondition::append_positions(Positions& out) {
  if (hits_) hits_->append_positions(out);
}

}  // namespace guccho::search::indexing
