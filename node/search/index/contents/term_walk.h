// Walks the terms with a prefix and their documents, in steps between which the index may change.
#pragma once

#include "node/search/index/contents/dictionary.h"

namespace guccho::search::indexing {

struct TermWalk {
  std::string name;              // of the next term; it starts as the prefix
  DocumentId next_document = 0;  // within that term

  // Calls wants(TermId) for a term, perhaps again in the next step. If that is true, it calls visit(term, DocumentId)
  // for the term's documents until that is false. Returns true at the end, and advances even without a budget.
  template <class Wants, class Visit>
  bool step(const Dictionary& dictionary, std::string_view prefix, Budget& budget, Wants wants, Visit visit) {
    budget.spend(2 * kLookupCost);
    auto cursor = dictionary.lower_bound(name);
    if (!cursor.at_end() && dictionary[*cursor].name() != name) next_document = 0;
    auto ahead = cursor;
    prefetch_terms(dictionary, ahead, 8);
    for (; !cursor.at_end() && dictionary[*cursor].name().starts_with(prefix); cursor.next()) {
      const Term& term = dictionary[*cursor];
      prefetch_terms(dictionary, ahead, 1);
      budget.spend(2 * kCacheMissCost);
      const bool finished = !wants(*cursor) || step_in(term, budget, visit);
      if (finished) next_document = 0;
      if (!budget.exhausted()) continue;
      name = term.name();
      if (finished) name.push_back('\0');
      return false;
    }
    return true;
  }

  // Walks the documents of one term.
  template <class Visit>
  bool step_in(const Term& term, Budget& budget, Visit visit) {
    Term::Cursor documents(term);
    do {
      const DocumentId id = documents.seek(next_document);
      if (id == kNoId || !visit(term, id)) return true;
      next_document = id + 1;
      budget.spend(1);
    } while (!budget.exhausted());
    return false;
  }

 private:
  static void prefetch_terms(const Dictionary& dictionary, SortedSet<TermId>::Cursor& cursor, size_t count) {
    for (; count > 0 && !cursor.at_end(); --count, cursor.next()) prefetch(&dictionary[*cursor]);
  }
};

}  // namespace guccho::search::indexing
