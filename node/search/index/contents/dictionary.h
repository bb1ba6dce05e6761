// The inverted index: all terms, by ID, by name and in the order of their names.
#pragma once

#include "node/search/index/containers/name_table.h"
#include "node/search/index/contents/term.h"

namespace guccho::search::indexing {

class Dictionary {
 public:
  explicit Dictionary(Memory& memory) : memory_(memory), terms_(memory) {}

  size_t words() const { return words_; }
  size_t postings() const { return postings_; }

  const Term& operator[](TermId id) const { return *terms_[id]; }
  std::optional<TermId> find(std::string_view name) const { return terms_.find(name); }
  SortedSet<TermId>::Cursor lower_bound(std::string_view name) const;

  // The caller must give a new term a posting.
  TermId find_or_create(std::string_view name);
  void add_posting(TermId term, DocumentId document);
  // A term is removed with its last posting, and its ID is used again.
  void remove_posting(TermId term, DocumentId document);
  // A pinned term stays without a posting, so other documents may change while a long one is analyzed.
  void pin(TermId term) { pinned_.insert(term); }
  // Each pinned term has a posting by now.
  void unpin_all() { pinned_ = {}; }

  bool free_step(Budget& budget);

 private:
  Memory& memory_;
  NameTable<Term> terms_;
  SortedSet<TermId> by_name_;
  IdSet pinned_;
  size_t words_ = 0;
  size_t postings_ = 0;
};

}  // namespace guccho::search::indexing
