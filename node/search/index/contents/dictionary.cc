// Creates and removes terms.
#include "node/search/index/contents/dictionary.h"

namespace guccho::search::indexing {

SortedSet<TermId>::Cursor Dictionary::lower_bound(std::string_view name) const {
  auto cursor = by_name_.first();
  cursor.skip_while([&](TermId id) { return terms_[id]->name() < name; });
  return cursor;
}

TermId Dictionary::find_or_create(std::string_view name) {
  if (const auto id = find(name)) return *id;
  const TermId id = terms_.add(Term::create(memory_, name));
  by_name_.insert_at(memory_, lower_bound(name), id);
  if (terms_[id]->space() == kWordSpace) ++words_;
  return id;
}

void Dictionary::add_posting(TermId term, DocumentId document) {
  terms_[term]->add(memory_, document);
  ++postings_;
}

void Dictionary::remove_posting(TermId term, DocumentId document) {
  Term* entry = terms_[term];
  entry->remove(memory_, document);
  --postings_;
  if (entry->documents() > 0 || pinned_.contains(term)) return;

  if (entry->space() == kWordSpace) --words_;
  by_name_.erase_at(memory_, lower_bound(entry->name()));
  terms_.remove(term);
  Budget unlimited{SIZE_MAX};
  entry->free_step(memory_, unlimited);
}

bool Dictionary::free_step(Budget& budget) {
  return by_name_.free_step(memory_, budget) &&
         terms_.free_step(budget, [&](Term* term) { return term->free_step(memory_, budget); });
}

}  // namespace guccho::search::indexing
