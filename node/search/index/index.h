// The index of one definition over the keys of one worker.
#pragma once

#include <memory>
#include <memory_resource>

#include "node/search/index/match.h"
#include "node/search/index/stepwise.h"

namespace guccho::search {

namespace indexing {
struct Contents;
}

class Index {
 public:
  Index(std::shared_ptr<const Definition> definition, std::pmr::memory_resource* memory);
  ~Index();

  const Definition& definition() const;

  // Inserts the document, or replaces it under its ID. An invalid value removes the document. The caller has
  // checked the document against schema/limits.h.
  Status put(const Document& document);
  void remove(std::string_view key);
  // The same in steps, for one document at a time. Until the last step, other documents may change, but no query may
  // run. If the work is dropped before, the index can only be freed.
  Stepwise put(const Document& document, Pace& pace, Status& status);
  Stepwise remove(std::string_view key, Pace& pace);
  // The size of the key's record, which the cost of its removal follows. 0: the index lacks the key.
  size_t bytes_of(std::string_view key) const;

  std::optional<DocumentId> find(std::string_view key) const;
  size_t size() const;
  DocumentId id_limit() const;
  // Returns nullopt for a free ID.
  std::optional<std::pair<Slot, std::string_view>> key_of(DocumentId id) const;

  // The first value of a NUMERIC field.
  std::optional<double> number(DocumentId id, size_t field) const;
  // The first value of a SORTABLE TEXT, TAG or GEO field. It is folded, unless the field is UNF or CASESENSITIVE.
  std::optional<std::string_view> sort_text(DocumentId id, size_t field) const;

  // The changes that the graphs of vector fields have yet to take in.
  size_t backlog() const;
  // About how much memory work() will free.
  size_t retired_bytes() const;
  void work(size_t budget);

  // Returns true while more is left to free. After the first call, the index can only be freed or destroyed.
  bool free_step(size_t budget);

  // The distinct words of TEXT fields.
  size_t term_count() const;
  // The pairs of a document and one of its words, tags, numbers or points.
  size_t record_count() const;

  // Appends the next tags of visible documents in ascending order, and returns true after the last one. `after` is an
  // opaque position that starts as nullopt.
  bool tag_values(size_t field, const Visibility& visibility, std::optional<std::string>& after, size_t budget,
                  std::vector<std::string>& out) const;

 private:
  friend class Matcher;
  friend class StatisticsScan;

  std::unique_ptr<indexing::Contents> contents_;
};

}  // namespace guccho::search
